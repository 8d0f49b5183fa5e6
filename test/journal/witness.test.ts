// Tests journal records stored on witnesses, with the production mount and tracker code in a simulated cluster.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Ino, LogIndex } from '../../src/base/ids.ts';
import { limits } from '../../src/base/limits.ts';
import { headerNames } from '../../src/protocol/headers.ts';
import { pathTo } from '../../src/protocol/routes.ts';
import { witnessRequest } from '../../src/protocol/witness-api.ts';
import { metaMachine, type TrackerRaft } from '../../src/roles/tracker/tracker-raft.ts';
import { journalTable } from '../../src/storage/meta/core/journal/records.ts';
import type { TreeLease } from '../../src/storage/meta/core/records/records-leases.ts';
import type { SimTracker } from '../sim/tracker.ts';
import { chunkBytes, setUpMount } from './mount-fixture.ts';

const { signal } = new AbortController();

/** Sets up a mount that has synced one record, which opens the journal stream of `/d/large`. */
async function withOpenStream(trackers = 3) {
  const { script, mount, play, kill, read } = await setUpMount(3 * chunkBytes, 'd', 2, trackers);
  const { world, tracker: leader } = script;
  const file = await play(() => mount.open('large'));
  const sync = (text: string) => play(() => file.write(0, Buffer.from(text)).then(file.fsync));
  await sync('opened');
  const machine = () => metaMachine(script.tracker.tracker?.raft as TrackerRaft);
  const { top, holder } = machine().treeLeases()[0] as TreeLease;
  const journal = () => machine().rows.get(journalTable, top);
  const { file: ino, opened } = journal()?.witnessed?.[0] ?? { file: 0 as Ino, opened: 0 as LogIndex };
  const send = world.requests.sendFrom(world.spawn('sender'));
  const post = async (body: Uint8Array, holderId = holder) => {
    const message = { to: leader.url, method: 'POST', path: pathTo('witness'), body: [body] } as const;
    return (await play(() => send({ ...message, headers: { [headerNames.holder]: holderId } }, signal))).status;
  };
  return {
    script,
    leader,
    followers: world.trackers.filter((each) => each !== leader) as [SimTracker, SimTracker],
    sync,
    kill,
    journal,
    post,
    record: (number: number, bytes = 1) =>
      witnessRequest.encode({ top, file: ino, opened, number, record: new Uint8Array(bytes) }),
    readBack: async () => (await read('large')).toString('latin1', 0, 6),
    /** Blocks the mount's records from reaching these trackers. */
    blockWitnesses: (...blocked: SimTracker[]) =>
      world.requests.holdBack((_, { to, path }) => path === pathTo('witness') && blocked.some(({ url }) => url === to)),
  };
}

for (const trackers of [1, 3, 5]) {
  test(`records after the first bypass the log, and survive a power failure of all ${trackers} trackers`, async () => {
    const { script, sync, kill, journal, readBack } = await withOpenStream(trackers);
    for (const text of ['second', 'third ', 'fourth']) await sync(text);
    assert.is(journal()?.streams[0]?.records, 1);
    kill();
    for (const tracker of script.world.trackers) tracker.kill('machine');
    for (const tracker of script.world.trackers) void tracker.boot();
    assert.is(await readBack(), 'fourth');
  });
}

for (const downCount of [0, 1]) {
  test(`a leader that was not a witness recovers the records with ${downCount} of the witnesses down`, async () => {
    const { script, leader, followers, sync, kill, readBack, blockWitnesses, journal } = await withOpenStream();
    blockWitnesses(leader);
    await sync('second');
    assert.is(journal()?.streams[0]?.records, 1);
    kill();
    for (const follower of followers.slice(0, downCount)) follower.kill('machine');
    const slow = script.world.requests.holdBack((_, { path }) => path === pathTo('witnessed'));
    script.world.later(limits.treeLeaseMs + 2000, slow.release);
    assert.is(await readBack(), 'second');
  });
}

test('a mount that reaches only one witness publishes the file instead, then falls back to the log', async () => {
  const { leader, followers, sync, kill, readBack, blockWitnesses, journal } = await withOpenStream();
  blockWitnesses(...followers);
  await sync('second');
  assert.equal(journal()?.streams, []);
  for (const text of ['third ', 'fourth']) await sync(text);
  assert.equal([journal()?.streams[0]?.records, journal()?.witnessed], [2, undefined]);
  kill();
  leader.kill('machine');
  assert.is(await readBack(), 'fourth');
});

test('the records survive the removal of all their witnesses', async () => {
  const { script, leader, followers, sync, kill, readBack, blockWitnesses } = await withOpenStream();
  blockWitnesses(leader);
  await sync('second');
  kill();
  for (const follower of followers) await script.play(script.world.operator.remove(follower));
  assert.is(leader.tracker?.raft.status().voters.length, 1);
  assert.is(await readBack(), 'second');
});

test('a backup includes the witnessed records, and the mount keeps working', async () => {
  const { script, leader, sync, kill, readBack, journal } = await withOpenStream();
  await sync('second');
  const backupParts = script.client().trackers.backup(signal)[Symbol.asyncIterator]();
  const { value } = await script.play(backupParts.next());
  assert.is(value.tracker, leader.name);
  assert.equal([journal()?.streams[0]?.records, journal()?.witnessed], [2, undefined]);
  await sync('third ');
  kill();
  assert.is(await readBack(), 'third ');
});

test('witnesses remove the records once the file is published', async () => {
  const { script, sync } = await withOpenStream();
  const rows = () => script.world.trackers.flatMap(({ disk }) => disk.contentsOf('/data/witness'));
  const records = () => rows().filter(({ key }) => key[0] === 'w'.charCodeAt(0)).length;
  await sync('second');
  assert.ok(records() >= 2);
  await script.pass(2 * limits.mountTellMsMax);
  assert.is(records(), 0);
});

test('a witness that has deleted records can reopen its store after a power failure', async () => {
  const { script, leader, sync, kill, readBack } = await withOpenStream(1);
  for (let round = 0; round < 10; round += 1) {
    await sync('second');
    await script.pass(2 * limits.mountTellMsMax);
    await sync('opened');
  }
  await sync('third ');
  kill();
  leader.kill('machine');
  void leader.boot();
  assert.is(await readBack(), 'third ');
});

test('a witness rejects other clients, malformed bodies, and records that exceed the limits', async () => {
  const { kill, post, record } = await withOpenStream();
  kill();
  assert.is(await post(record(1), 'f'.repeat(32)), 409);
  assert.is(await post(record(1).subarray(0, -1)), 400);
  assert.is(await post(record(1, 2 * limits.journalRecordBytesMax)), 413);
  const recordsMax = limits.journalBytesMax / limits.journalRecordBytesMax;
  for (let number = 1; number <= recordsMax; number += 1)
    assert.is(await post(record(number, limits.journalRecordBytesMax)), 200);
  assert.is(await post(record(recordsMax + 1)), 409);
});

test('a full stream is recovered in several log entries', async () => {
  const { script, kill, post, record, journal } = await withOpenStream(1);
  kill();
  const recordsMax = limits.journalBytesMax / limits.journalRecordBytesMax;
  for (let number = 1; number <= recordsMax; number += 1) await post(record(number, limits.journalRecordBytesMax));
  await script.play(script.client().trackers.backup(signal)[Symbol.asyncIterator]().next());
  assert.is(journal()?.streams[0]?.records, 1 + recordsMax);
  assert.is(await post(record(recordsMax + 1)), 409);
});

test('a stream rejects records once its authorization has expired', async () => {
  const { script, kill, post, record } = await withOpenStream();
  kill();
  assert.is(await post(record(1)), 200);
  await script.pass(limits.witnessedStreamMs);
  await script.play(script.put('/other', 1));
  assert.is(await post(record(2)), 409);
});

test.run();
