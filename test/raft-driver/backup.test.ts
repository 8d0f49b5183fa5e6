// Founders that begin with a backup: the same cluster goes on, none of them without the state, and far behind what was before.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { mustExist } from '../../src/base/assert.ts';
import { concatBytes } from '../../src/base/bytes.ts';
import { isOffshoreError, OffshoreError } from '../../src/base/errors.ts';
import type { ClusterId, NodeId } from '../../src/base/ids.ts';
import type { FoundingBackup } from '../../src/raft/driver/members/founding-backup.ts';
import { decodeIdentityAnswer } from '../../src/raft/driver/members/identity-answer.ts';
import { writeList } from '../support/append-list-machine.ts';
import { RaftCluster, type Seat } from '../support/raft-cluster.ts';

const names = ['a', 'b', 'c'];

interface Saved {
  readonly cluster: ClusterId;
  readonly backup: Omit<FoundingBackup, 'load'>;
}

/** Of a cluster that wrote x and y before the backup and z after it. */
async function save(): Promise<Saved> {
  await using cluster = await RaftCluster.start({ names });
  await cluster.append('x');
  await cluster.append('y');
  const { node } = await cluster.leader();
  const { applied, term } = node.status();
  const answer = decodeIdentityAnswer(concatBytes(mustExist(await node.handle({ method: 'GET', path: '/raft/v1/identity' }), 'it answers').body));
  if (answer.kind !== 'member') throw new Error('it is a member');
  await cluster.append('z');
  return { cluster: answer.cluster, backup: { digest: 'd1', founding: answer.founding, nextId: 4 as NodeId, at: { index: applied, term } } };
}

/** Starts an empty tracker with the backup, whose state holds x and y. */
function bootWith(cluster: RaftCluster, name: string, saved: Saved, { digest = 'd1', fails = false } = {}): Promise<Seat> {
  const load: FoundingBackup['load'] = async (folder, progress) => {
    if (fails) throw new OffshoreError('local-io');
    const kv = await cluster.seat(name).disk.open(`/data/${folder}`);
    await writeList(kv, progress, ['x', 'y']);
    await kv.close();
  };
  return cluster.boot(name, { backup: { ...saved.backup, digest, load } });
}

test('the cluster goes on from the backup under its old name, with new ids and indexes nobody used', async () => {
  const saved = await save();
  await using cluster = new RaftCluster({ names });
  for (const name of names) await bootWith(cluster, name, saved);
  await cluster.append('w');
  const leader = await cluster.leader();
  await cluster.until(() => [...cluster.seats.values()].every((seat) => seat.node.status().applied === leader.node.status().applied), 'all follow');
  assert.equal((await cluster.lists()).map((list) => list.join()), ['x,y,w', 'x,y,w', 'x,y,w']);
  const status = leader.node.status();
  assert.equal([status.cluster, status.voters], [saved.cluster, [4, 5, 6]]);
  assert.ok(status.first > saved.backup.at.index + 2 ** 32);
});

test('a founder whose backup could not be loaded at first loads it later, and an ordinary restart needs none', async () => {
  const saved = await save();
  await using cluster = new RaftCluster({ names });
  for (const name of names) await bootWith(cluster, name, saved, { fails: name === 'c' });
  await cluster.append('w');
  assert.is(cluster.seat('c').node.status().phase, 'failed');
  await cluster.kill('c');
  const without = await cluster.boot('c');
  assert.ok(isOffshoreError(await cluster.while(without.started.catch((error: unknown) => error)), 'bad-option'));
  await cluster.kill('c');
  await bootWith(cluster, 'c', saved);
  await cluster.until(() => cluster.seat('c').node.status().applied > 2 ** 32, 'it follows');
  assert.is(cluster.seat('c').events.some((event) => event.kind === 'snapshot-receiving'), false);
  await cluster.stop('c');
  await cluster.boot('c');
  await cluster.append('v');
  await cluster.until(() => cluster.seat('c').node.status().phase === 'running', 'it runs');
});

test('founders with different backups found nothing', async () => {
  const saved = await save();
  await using cluster = new RaftCluster({ names });
  const seats = [await bootWith(cluster, 'a', saved), await bootWith(cluster, 'b', saved, { digest: 'd2' }), await bootWith(cluster, 'c', saved)];
  const refusals = await cluster.while(Promise.all(seats.map((seat) => seat.started.then(() => 'started', (error: unknown) => error))));
  assert.ok(refusals.every((refusal) => isOffshoreError(refusal, 'bad-option')), refusals.join());
});

test.run();
