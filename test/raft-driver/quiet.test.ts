// Quiet mode: when a Raft group enters it, how many messages it saves, and the events that must resume normal ticking.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../src/base/limits.ts';
import { settle } from '../support/manual-clock.ts';
import { RaftCluster, testTiming } from '../support/raft-cluster.ts';

const names = ['a', 'b', 'c'];
const { electionTicks } = testTiming;
const periodTicks = limits.quietPeriodElections * electionTicks;
const { signal } = new AbortController();

const quietCount = (cluster: RaftCluster): number =>
  [...cluster.seats.values()].filter(({ node }) => node.isQuiet).length;

async function quietCluster(seed = 1): Promise<RaftCluster> {
  const cluster = await RaftCluster.start({ names, seed, mayBeQuiet: () => true });
  await cluster.append('first');
  await cluster.until(() => quietCount(cluster) === 3, 'all members are quiet');
  return cluster;
}

test('a quiet group sends each follower one heartbeat per period, and keeps its leader', async () => {
  await using cluster = await quietCluster();
  const leader = await cluster.leader();
  const { term } = leader.node.status();
  await cluster.tick(1);
  let writes = 0;
  cluster.network.carry = (deliver) => {
    writes += 1;
    deliver();
  };
  await cluster.tick(12 * periodTicks);

  assert.is(writes, 12 * 2 * 2);
  assert.equal([quietCount(cluster), leader.node.isLeader(), leader.node.status().term], [3, true, term]);
});

test('a group never enters quiet mode unless all its members support it', async () => {
  await using cluster = await RaftCluster.start({ names, mayBeQuiet: () => false });
  await cluster.append('first');
  await cluster.tick(2 * periodTicks);

  assert.not([...cluster.seats.values()].some(({ events }) => events.some(({ kind }) => kind === 'quiet-changed')));
});

test('reads are served in quiet mode, and a write wakes every member', async () => {
  await using cluster = await quietCluster();
  for (const { node } of cluster.seats.values()) await cluster.while(node.readBarrier(signal));
  assert.is(quietCount(cluster), 3);

  await cluster.append('second');
  assert.is(quietCount(cluster), 0);
  for (const list of await cluster.lists()) assert.equal(list, ['first', 'second']);
});

/** Advances one tick while the leader has a read that no follower has confirmed yet. */
async function tickDuringRead(cluster: RaftCluster): Promise<void> {
  const { node } = await cluster.leader();
  const delayed: (() => void)[] = [];
  cluster.network.carry = (deliver) => delayed.push(deliver);
  const read = node.readBarrier(signal);
  await settle();
  await cluster.tick(1);
  cluster.network.carry = setImmediate;
  for (const deliver of delayed) deliver();
  await read;
  await settle();
}

test('followers enter quiet mode while the leader is confirming a read, and do not start an election', async () => {
  await using cluster = await RaftCluster.start({ names, mayBeQuiet: () => true });
  await cluster.append('first');
  const leader = await cluster.leader();
  const { term } = leader.node.status();
  for (let tick = 0; tick < periodTicks && !leader.node.isQuiet; tick += 1) await tickDuringRead(cluster);
  assert.is(quietCount(cluster), 3);

  await cluster.tick(2 * periodTicks);
  assert.equal([leader.node.isLeader(), leader.node.status().term], [true, term]);
});

test('reads that overlap the periodic heartbeat do not wake the group', async () => {
  await using cluster = await quietCluster();
  for (let tick = 0; tick < 3 * periodTicks; tick += 1) {
    await tickDuringRead(cluster);
    assert.is(quietCount(cluster), 3, `after ${tick} ticks`);
  }
});

for (const [trigger, wake] of [
  ['a client queries a follower for the leader', (node) => node.endQuiet()],
  ['a read waits at a follower', (node) => void node.readBarrier(signal).catch(() => undefined)],
] as const satisfies readonly (readonly [string, (node: ReturnType<RaftCluster['seat']>['node']) => void])[]) {
  test(`an unreachable leader is replaced within the normal election time once ${trigger}`, async () => {
    for (let seed = 1; seed <= 5; seed += 1) {
      await using cluster = await quietCluster(seed);
      const [oldLeader, follower] = [await cluster.leader(), await cluster.follower()];
      cluster.network.silence(oldLeader.url);
      await cluster.tick(2 * electionTicks);
      assert.is(quietCount(cluster), 3);

      wake(follower.node);
      await cluster.until(
        () => cluster.leaders().some((member) => member !== oldLeader),
        'another node leads',
        4 * electionTicks,
      );
    }
  });
}

test('without any request, followers detect an overdue heartbeat and the isolated leader steps down', async () => {
  await using cluster = await quietCluster();
  const oldLeader = await cluster.leader();
  await cluster.tick(1);
  cluster.network.silence(oldLeader.url);

  await cluster.until(
    () => cluster.leaders().some((member) => member !== oldLeader),
    'another node leads',
    periodTicks + 5 * electionTicks,
  );
  await cluster.until(() => !oldLeader.node.isLeader(), 'the old leader steps down', periodTicks + 3 * electionTicks);
});

test('a killed leader is replaced without waiting for the quiet period', async () => {
  await using cluster = await quietCluster();
  const oldLeader = await cluster.leader();
  await cluster.kill(oldLeader.name);

  await cluster.until(
    () => cluster.leaders().some((member) => member !== oldLeader),
    'another node leads',
    4 * electionTicks,
  );
});

test('the group stays awake while a follower is unreachable, and returns to quiet mode when it reconnects', async () => {
  await using cluster = await quietCluster();
  const leader = await cluster.leader();
  cluster.network.silence((await cluster.follower()).url);
  await cluster.tick(3 * periodTicks);
  assert.not(leader.node.isQuiet);

  cluster.network.heal();
  await cluster.until(() => quietCount(cluster) === 3, 'all members are quiet');
  assert.ok(leader.node.isLeader());
});

test('a quiet leader transfers leadership when it shuts down', async () => {
  await using cluster = await quietCluster();
  const oldLeader = await cluster.leader();
  await cluster.while(oldLeader.node.stop());

  assert.is(cluster.leaders().length, 1);
});

test.run();
