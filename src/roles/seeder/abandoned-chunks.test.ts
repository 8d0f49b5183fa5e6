import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Clock } from '../../base/clock.ts';
import { limits } from '../../base/limits.ts';
import { AbandonedChunks } from './abandoned-chunks.ts';
import { bodyOf, keyOf, layoutOf, SeederWorld, watch, never } from '../../../test/support/seeder-world.ts';
import { pathTo } from '../../protocol/routes.ts';

const name = { classCode: 3, chunk: 'ab'.repeat(32) } as Parameters<AbandonedChunks['stateOf']>[0];

test('a rescued chunk survives the report of every seeder, until its mark expires', async () => {
  let nowMs = 0;
  const chunks = new AbandonedChunks({ clock: { monotonicMs: () => nowMs } as Clock });
  chunks.abandon(name);
  assert.is(chunks.stateOf(name), 'abandoned');
  await chunks.rescue([name], never, async () => {});
  assert.equal([chunks.stateOf(name), chunks.stateOf(name)], ['rescued', 'rescued']);
  nowMs = limits.abandonedMsMax;
  assert.is(chunks.stateOf(name), undefined);
});

for (const [request, state] of [
  ['completed', 'rescued'],
  ['cancelled', 'abandoned'],
])
  test(`an abandoned chunk is ${state} after a ${request} request has stored it`, async () => {
    const world = new SeederWorld(layoutOf({ version: 10, now: [1, 2] }));
    const [one] = [world.seeder(1), world.seeder(2)];
    const [body, sender] = [bodyOf('late'), new AbortController()];
    one.abandoned.abandon(keyOf(body));
    world.hang(2);
    const headers = { 'offshore-layout': '10', 'offshore-stamp': '10' };
    const path = pathTo('putChunk', { class: 'copies=3', chunk: body.chunk });
    const put = watch(world.send({ to: 'http://s1', method: 'PUT', path, headers, body: [body.bytes] }, sender.signal));
    while (one.store.lookup(keyOf(body)) === undefined) await world.settle();
    if (request === 'cancelled') sender.abort();
    world.heal();
    while (put.state() === 'pending') await world.settle();
    await world.settle();
    assert.is(one.abandoned.stateOf(keyOf(body)), state);
  });

test.run();
