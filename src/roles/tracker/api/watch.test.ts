// The watch route: news at once, none after a while, and a clear end for whoever comes too late.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { concatBytes } from '../../../base/bytes.ts';
import { OffshoreError } from '../../../base/errors.ts';
import type { LogIndex } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { decodeUtf8 } from '../../../base/utf8.ts';
import { silentLog } from '../../../observe/log.ts';
import { noMetrics } from '../../../observe/metrics.ts';
import { LeaseHolder, mkdir, flushOf } from '../../../../test/meta/lease-holder.ts';
import { clusterId } from '../../../../test/meta/state-world.ts';
import { InProcessNetwork } from '../../../../test/support/in-process-send.ts';
import { never } from '../../../../test/support/seeder-world.ts';
import { settle } from '../../../../test/support/manual-clock.ts';
import { TrackerWorld } from '../../../../test/support/tracker-world.ts';
import { createApi } from '../../http/api.ts';
import { mountWatchApi } from './watch.ts';

interface News {
  readonly index: number;
  readonly changes: readonly { readonly what: string; readonly paths: readonly string[]; readonly index: number }[];
}

async function deskOf() {
  const world = await TrackerWorld.ready();
  const network = new InProcessNetwork();
  const app = createApi({ log: silentLog, clock: world.clock, metrics: noMetrics, cluster: () => clusterId, onBug: (error) => { throw error; } });
  mountWatchApi(app, world);
  network.connect('http://t1', app);
  const ask = async (query: string, headers = {}): Promise<{ readonly status: number; readonly value: News }> => {
    const answer = await network.send({ to: 'http://t1', method: 'GET', path: `/v1/watch?${query}`, headers, body: [] }, never);
    return { status: answer.status, value: JSON.parse(decodeUtf8(concatBytes(answer.body)) ?? '') as News };
  };
  return { world, ask };
}

test('a watch is answered once something changes where it looks, and not before', async () => {
  const { world, ask } = await deskOf();
  await world.state.mkdir('/d');
  const { value: start } = await ask('path=/d');
  assert.equal(start, { index: world.state.index, changes: [] });
  let answered = false;
  const waiting = ask(`path=/d&after=${start.index}`).finally(() => { answered = true; });
  await world.state.put('/elsewhere', 'x');
  await world.clock.advance(5 * limits.watchCollectMs);
  await settle();
  assert.is(answered, false);
  await world.state.put('/d/f', 'x');
  await world.clock.advance(2 * limits.watchCollectMs);
  const { value } = await waiting;
  assert.equal(value.changes.map(({ what, paths, index }) => [what, paths, index]), [['publish', ['/d/f'], world.state.index]]);
});

test('changes that follow each other quickly are answered together', async () => {
  const { world, ask } = await deskOf();
  let { index } = world.state;
  let answers = 0;
  let heard = 0;
  const watching = (async () => {
    while (heard < 100) {
      const { value } = await ask(`after=${index}`);
      index = value.index as LogIndex;
      heard += value.changes.length;
      answers += 1;
    }
  })();
  for (let i = 0; i < 100; i += 1) {
    await world.state.put(`/${i}`, 'x');
    await world.clock.advance(limits.watchCollectMs / 10);
  }
  await world.clock.advance(5 * limits.watchCollectMs);
  await watching;
  assert.ok(answers <= 12, `${answers} answers`);
});

test('a watch that is far behind catches up without rests', async () => {
  const { world, ask } = await deskOf();
  const start = world.state.index;
  for (let i = 0; i < limits.listPageMax; i += 1) await world.state.put('/f', 'x');
  const { value } = await ask(`after=${start}`);
  assert.is(value.changes.length, limits.listPageMax);
});

test('the holder of a lease is spared its own changes when it asks for that, and misses none of another client', async () => {
  const { world, ask } = await deskOf();
  await world.state.mkdir('/own');
  const [ann, bob] = [await LeaseHolder.of(world.state, 'a'), await LeaseHolder.of(world.state, 'b')];
  const ino = await ann.take('/own');
  const start = world.state.index;
  const heard = async (query: string, { holder }: LeaseHolder) => {
    const waiting = ask(`after=${start}&${query}`, { 'offshore-holder': holder });
    await settle();
    await world.clock.advance(limits.watchCollectMs);
    const { index, changes } = (await waiting).value;
    assert.is(index, world.state.index);
    return changes.flatMap(({ paths }) => paths);
  };
  await ann.must(flushOf(world.state, [[mkdir('/own/1'), ino]]));
  await ann.must(flushOf(world.state, [[mkdir('/own/2'), ino + 1]]));
  assert.equal(await heard('whose=others', ann), []);
  // The trackers did this one, so the mount's memory does not have it.
  await ann.must(mkdir('/asked'));
  await bob.must(mkdir('/theirs'));
  assert.equal(await heard('whose=others', ann), ['/asked', '/theirs']);
  assert.equal(await heard('', ann), ['/own/1', '/own/2', '/asked', '/theirs']);
  assert.equal(await heard('whose=others', bob), ['/own/1', '/own/2', '/asked', '/theirs']);
});

test('a tracker that was cut off does not say that there is nothing new', async () => {
  const { world, ask } = await deskOf();
  Object.assign(world.raft, { readBarrier: () => Promise.reject(new OffshoreError('no-leader')) });
  const waiting = ask(`after=${world.state.index}`);
  await settle();
  for (let ms = 0; ms <= limits.watchMs; ms += limits.watchCollectMs) await world.clock.advance(limits.watchCollectMs);
  assert.is((await waiting).status, 503);
});

test('without news a watch is answered after a while with where to go on', async () => {
  const { world, ask } = await deskOf();
  const waiting = ask(`after=${world.state.index}`);
  await settle();
  for (let ms = 0; ms <= limits.watchMs; ms += limits.watchCollectMs) await world.clock.advance(limits.watchCollectMs);
  assert.equal((await waiting).value, { index: world.state.index, changes: [] });
});

test('an index that the log has not reached is refused, instead of skipping all changes until then', async () => {
  const { world, ask } = await deskOf();
  const waiting = ask(`after=${world.state.index + 1000}`);
  await settle();
  for (let ms = 0; ms <= limits.watchMs; ms += limits.watchCollectMs) await world.clock.advance(limits.watchCollectMs);
  assert.is((await waiting).status, 410);
});

test('changes that are forgotten are refused with the oldest index to go on from', async () => {
  const { world, ask } = await deskOf();
  await world.state.put('/a', '1');
  const pruned = world.state.index;
  await world.state.put('/a', '2');
  await world.state.command({ kind: 'prune', changes: [{ index: pruned, position: 0 }], age: 'skipped' });
  const late = ask('after=1');
  await world.clock.advance(limits.watchCollectMs);
  const { status, value } = await late;
  assert.is(status, 410);
  assert.is((value as unknown as { error: { details: { oldest: number } } }).error.details.oldest, pruned);
  const next = ask(`after=${pruned}`);
  await world.clock.advance(limits.watchCollectMs);
  assert.equal((await next).value.changes.map(({ index }) => index), [pruned + 1]);
});

test.run();
