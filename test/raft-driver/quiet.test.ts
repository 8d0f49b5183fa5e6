// Quiet mode: when a group enters it, what it saves, and that everything which needs Raft's time ends it.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../src/base/limits.ts';
import { settle } from '../support/manual-clock.ts';
import { RaftCluster, testTiming } from '../support/raft-cluster.ts';

const names = ['a', 'b', 'c'];
const { electionTicks } = testTiming;
const periodTicks = limits.quietPeriodElections * electionTicks;
const { signal } = new AbortController();

const quietOnes = (cluster: RaftCluster): number =>
  [...cluster.seats.values()].filter(({ node }) => node.isQuiet).length;

async function quietCluster(seed = 1): Promise<RaftCluster> {
  const cluster = await RaftCluster.start({ names, seed, mayBeQuiet: () => true });
  await cluster.append('first');
  await cluster.until(() => quietOnes(cluster) === 3, 'all are quiet');
  return cluster;
}

test('a quiet group sends one heartbeat a period to each follower, and keeps its leader', async () => {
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
  assert.equal([quietOnes(cluster), leader.node.isLeader(), leader.node.status().term], [3, true, term]);
});

test('a group with a member that does not know quiet mode never enters it', async () => {
  await using cluster = await RaftCluster.start({ names, mayBeQuiet: () => false });
  await cluster.append('first');
  await cluster.tick(2 * periodTicks);

  assert.not([...cluster.seats.values()].some(({ events }) => events.some(({ kind }) => kind === 'quiet-changed')));
});

test('reads are answered in quiet mode, and a write ends it everywhere', async () => {
  await using cluster = await quietCluster();
  for (const { node } of cluster.seats.values()) await cluster.while(node.readBarrier(signal));
  assert.is(quietOnes(cluster), 3);

  await cluster.append('second');
  assert.is(quietOnes(cluster), 0);
  for (const list of await cluster.lists()) assert.equal(list, ['first', 'second']);
});

/** One tick, during which the leader has a read that no follower has confirmed yet. */
async function tickDuringRead(cluster: RaftCluster): Promise<void> {
  const { node } = await cluster.leader();
  const held: (() => void)[] = [];
  cluster.network.carry = (deliver) => held.push(deliver);
  const read = node.readBarrier(signal);
  await settle();
  await cluster.tick(1);
  cluster.network.carry = setImmediate;
  for (const deliver of held) deliver();
  await read;
  await settle();
}

test('followers enter quiet mode with a leader that is confirming a read, and start no election', async () => {
  await using cluster = await RaftCluster.start({ names, mayBeQuiet: () => true });
  await cluster.append('first');
  const leader = await cluster.leader();
  const { term } = leader.node.status();
  for (let tick = 0; tick < periodTicks && !leader.node.isQuiet; tick += 1) await tickDuringRead(cluster);
  assert.is(quietOnes(cluster), 3);

  await cluster.tick(2 * periodTicks);
  assert.equal([leader.node.isLeader(), leader.node.status().term], [true, term]);
});

test('reads that overlap the periodic heartbeat do not end quiet mode', async () => {
  await using cluster = await quietCluster();
  for (let tick = 0; tick < 3 * periodTicks; tick += 1) {
    await tickDuringRead(cluster);
    assert.is(quietOnes(cluster), 3, `after ${tick} ticks`);
  }
});

for (const [what, wake] of [
  ['a client asks a follower who leads', (node) => node.endQuiet()],
  ['a read waits at a follower', (node) => void node.readBarrier(signal).catch(() => undefined)],
] as const satisfies readonly (readonly [string, (node: ReturnType<RaftCluster['seat']>['node']) => void])[]) {
  test(`a silent leader is replaced within the usual time once ${what}`, async () => {
    for (let seed = 1; seed <= 5; seed += 1) {
      await using cluster = await quietCluster(seed);
      const [old, follower] = [await cluster.leader(), await cluster.follower()];
      cluster.network.silence(old.url);
      await cluster.tick(2 * electionTicks);
      assert.is(quietOnes(cluster), 3);

      wake(follower.node);
      await cluster.until(() => cluster.leaders().some((seat) => seat !== old), 'another one leads', 4 * electionTicks);
    }
  });
}

test('without any request, followers notice an overdue heartbeat, and the leader that nobody answers steps down', async () => {
  await using cluster = await quietCluster();
  const old = await cluster.leader();
  await cluster.tick(1);
  cluster.network.silence(old.url);

  await cluster.until(
    () => cluster.leaders().some((seat) => seat !== old),
    'another one leads',
    periodTicks + 5 * electionTicks,
  );
  await cluster.until(() => !old.node.isLeader(), 'it steps down', periodTicks + 3 * electionTicks);
});

test('a killed leader is replaced without waiting for the period', async () => {
  await using cluster = await quietCluster();
  const old = await cluster.leader();
  await cluster.kill(old.name);

  await cluster.until(() => cluster.leaders().some((seat) => seat !== old), 'another one leads', 4 * electionTicks);
});

test('the group stays awake while a follower does not answer, and is quiet again when it is back', async () => {
  await using cluster = await quietCluster();
  const leader = await cluster.leader();
  cluster.network.silence((await cluster.follower()).url);
  await cluster.tick(3 * periodTicks);
  assert.not(leader.node.isQuiet);

  cluster.network.heal();
  await cluster.until(() => quietOnes(cluster) === 3, 'all are quiet');
  assert.ok(leader.node.isLeader());
});

test('a quiet leader that stops hands over', async () => {
  await using cluster = await quietCluster();
  const old = await cluster.leader();
  await cluster.while(old.node.stop());

  assert.is(cluster.leaders().length, 1);
});

test.run();
