// What a seeder deletes and what it reports, against a real state machine: only what the log condemned, and only while nobody counts on it.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { LogIndex } from '../../../base/ids.ts';
import { hour, limits } from '../../../base/limits.ts';
import { FeedWorld } from '../../../../test/support/feed-world.ts';
import { keyNamed, SeederSeat } from '../../../../test/support/seeder-seat.ts';
import { chunkNamed, copies3 } from '../../../../test/meta/state-world.ts';
import { codeOf } from '../../../../test/support/seeder-world.ts';

const upload = 'ab'.repeat(16);

async function deskOf(options: { readonly totalBytes?: number } = {}): Promise<{ readonly world: FeedWorld; readonly seat: SeederSeat }> {
  const world = await FeedWorld.ready({ partitions: 1 });
  return { world, seat: await SeederSeat.in(world, options) };
}

test('what the log condemned goes; what is live, and what nobody published yet, stays', async () => {
  const { world, seat } = await deskOf();
  await world.publish('live');
  await world.stage(upload, 'gone', 'live');
  await seat.hold(['live', 'gone', 'fresh']);
  await world.drop(upload, 'gone', 'live');
  await seat.round();

  assert.equal(seat.holds('live', 'gone', 'fresh'), ['live', 'fresh']);
});

test('a chunk that a file names again by the time the log is asked stays', async () => {
  const { world, seat } = await deskOf();
  await world.stage(upload, 'back', 'gone');
  await seat.hold(['back', 'gone']);
  await world.drop(upload, 'back', 'gone');
  await seat.follow();
  await world.publish('back');
  await seat.collect();

  assert.equal(seat.holds('back', 'gone'), ['back']);
});

test('one that is named again right after the log was asked is wanted as soon as the feed tells', async () => {
  const { world, seat } = await deskOf();
  await world.stage(upload, 'back');
  await seat.hold(['back']);
  await world.drop(upload, 'back');
  await seat.follow();
  const verdicts = world.verdicts.bind(world);
  world.verdicts = async (request) => {
    const answer = await verdicts(request);
    // Its writer did not reach this seeder, which therefore does not count among the copies.
    await world.publish('back');
    return answer;
  };
  await seat.collect();
  await seat.follow();

  assert.equal(seat.holds('back'), []);
  assert.equal((await seat.store.wanted(undefined, 10)).map(({ chunk }) => chunk), [chunkNamed('back')]);
});

test('a chunk touched after the question stays', async () => {
  const { world, seat } = await deskOf();
  await world.stage(upload, 'touched');
  await seat.hold(['touched']);
  await world.drop(upload, 'touched');
  await seat.follow();
  const verdicts = world.verdicts.bind(world);
  world.verdicts = async (request) => {
    const answer = await verdicts(request);
    assert.equal(await seat.store.touch([keyNamed('touched')], world.state.index), [true]);
    return answer;
  };
  await seat.collect();

  assert.equal(seat.holds('touched'), ['touched']);
});

test('an upload that nobody published is reported once it is older than the grace, and goes when the log says so', async () => {
  const { world, seat } = await deskOf();
  await seat.hold(['stray']);
  await world.state.session();
  world.state.age = limits.collectGraceMs - hour;
  await world.state.session();
  await seat.round();
  assert.not.ok(world.calls.includes('strays'));

  world.state.age = limits.collectGraceMs + 2 * hour;
  await world.state.session();
  await seat.round();
  assert.ok(world.calls.includes('strays'));
  assert.equal(seat.holds('stray'), ['stray'], 'a report alone deletes nothing');
  await seat.round();

  assert.equal(seat.holds('stray'), []);
});

test('`gc run --now` makes strays of everything that was sent before, and of nothing later', async () => {
  const { world, seat } = await deskOf();
  await seat.hold(['before']);
  await world.state.command({ kind: 'collect-now', what: 'chunks' });
  await seat.hold(['after']);
  for (let i = 0; i < 3; i += 1) await seat.round();

  assert.equal(seat.holds('before', 'after'), ['after']);
  assert.ok(seat.collector.collectedThrough >= seat.upkeep.orders.purgeThrough, 'it says that nothing of it is left');
});

test('what was condemned before this seeder had to list everything anew is condemned once more', async () => {
  const { world, seat } = await deskOf();
  await world.stage(upload, 'stray');
  await seat.hold(['stray']);
  await seat.follow();
  await world.drop(upload, 'stray');
  const { index } = world.state;
  await seat.store.relist([{ classCode: copies3, partition: 0, of: 1, index, chunks: [] }]);
  await seat.store.follow({ after: seat.store.cursor(), index, events: [] });
  assert.is(seat.store.lookup(keyNamed('stray'))?.liveness, 'fresh');
  await world.state.command({ kind: 'collect-now', what: 'chunks' });
  for (let i = 0; i < 2; i += 1) await seat.round();

  assert.equal(seat.holds('stray'), []);
});

test('a condemnation that the log has forgotten is asked for again', async () => {
  const { world, seat } = await deskOf();
  await seat.follow();
  await world.stage(upload, 'old');
  await seat.hold(['old']);
  await world.drop(upload, 'old');
  await seat.follow();
  world.state.age = limits.stampHorizonMs + 2 * hour;
  await world.state.session();
  await world.state.command({ kind: 'forget-condemned', chunks: await world.state.machine.queries.forgettable(10) });
  await seat.collect();
  assert.equal(seat.holds('old'), ['old']);
  await seat.round();

  assert.equal(seat.holds('old'), []);
});

for (const verdict of [{ kind: 'condemned', index: 0 as LogIndex }, { kind: 'unknown' }] as const) {
  test(`a condemnation that a restore has lost is no pending deletion, if the verdict is now ${verdict.kind}`, async () => {
    const { world, seat } = await deskOf();
    await seat.follow();
    await world.stage(upload, 'old');
    await seat.hold(['old']);
    await world.drop(upload, 'old');
    await seat.follow();
    world.verdicts = async () => [verdict];
    seat.upkeep.obey({ ...seat.upkeep.orders, keptBefore: world.state.index });
    await seat.collect();

    assert.is(seat.store.lookup(keyNamed('old'))?.liveness, 'fresh');
  });
}

test('a full store deletes too', async () => {
  const { world, seat } = await deskOf({ totalBytes: 250 });
  await world.stage(upload, 'a', 'b');
  await seat.hold(['a', 'b']);
  assert.is(await codeOf(seat.hold(['c'])), 'disk-full');
  await world.drop(upload, 'a', 'b');
  await seat.round();

  assert.equal(seat.holds('a', 'b'), []);
});

test('without a tracker nothing goes', async () => {
  const { world, seat } = await deskOf();
  await world.stage(upload, 'gone');
  await seat.hold(['gone']);
  await world.drop(upload, 'gone');
  await seat.follow();
  world.verdicts = () => Promise.reject(new Error('unreachable'));
  assert.is(await codeOf(seat.collect()), 'Error: unreachable');

  assert.equal(seat.holds('gone'), ['gone']);
  assert.is(seat.collector.collectedThrough, 0 as LogIndex);
});

test.run();
