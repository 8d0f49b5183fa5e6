// Access to a leased tree recalls the lease and waits for its holder. These tests cover the length of the wait,
// redirects to the leader, and the commands that the leader proposes.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isOffshoreError, type OffshoreError } from '../../base/errors.ts';
import type { LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import type { Operation } from '../../model/operation.ts';
import { LeaseHolder, flushOf } from '../../../test/meta/lease-holder.ts';
import { inlineFile } from '../../../test/meta/state-world.ts';
import { settle } from '../../../test/support/manual-clock.ts';
import { never } from '../../../test/support/seeder-world.ts';
import { TrackerWorld } from '../../../test/support/tracker-world.ts';
import { recallLeasesWithQuotas, rejectLeasesWithQuotas } from './lease-quotas.ts';
import type { LeaseReadScope } from './tree-recalls.ts';

const inTree: LeaseReadScope = {
  holder: undefined,
  reach: { looks: [{ path: '/t/f', follow: 'never', extent: 'itself' }] },
};

/** Ann has a lease on `/t`, with a file in it. */
async function leased() {
  const world = await TrackerWorld.ready();
  await world.state.mkdir('/t');
  await world.state.put('/t/f', 'old');
  const ann = await LeaseHolder.of(world.state, 'a');
  await ann.take('/t');
  const read = (scope = inTree): Promise<NodeInfo> =>
    world.recalls.read(scope, never, (queries) => queries.stat('/t/f', 'never')).then(({ value }) => value);
  const release = async (): Promise<void> => {
    for (const { top } of world.state.machine.treeLeases()) await ann.must({ kind: 'drop-lease', top });
    world.wakeUps.recheck();
  };
  const proposed = (): readonly string[] => world.entries.flatMap(({ commands }) => commands.map(({ kind }) => kind));
  return { world, ann, read, release, proposed };
}

async function settleAll(): Promise<void> {
  for (let turn = 0; turn < 20; turn += 1) await settle();
}

async function errorOf(request: Promise<unknown>): Promise<OffshoreError> {
  const error: unknown = await request.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  if (!isOffshoreError(error)) throw new Error(`refused nothing: ${String(error)}`);
  return error;
}

test('a read waits until the lease is released, and sees every change flushed before the release', async () => {
  const { world, ann, read, release, proposed } = await leased();
  let hasResponded = false;
  const reading = read().finally(() => {
    hasResponded = true;
  });
  await settleAll();
  assert.equal([proposed(), hasResponded], [['recall-leases'], false]);
  assert.type(world.state.machine.treeLeases()[0]?.recalled, 'number');
  await ann.must(flushOf(world.state, [[inlineFile('/t/f', 'newest')]]));
  world.wakeUps.recheck();
  await settleAll();
  assert.is(hasResponded, false);
  await release();
  assert.is((await reading).bytes, 6);
  assert.is(world.clock.pending, 0);
});

test('a read does not wait if it comes from the holder, is outside the tree, or finds no lease', async () => {
  const { ann, read, release, proposed } = await leased();
  await read({ ...inTree, holder: ann.holder });
  await read({ holder: undefined, reach: { looks: [{ path: '/', follow: 'never', extent: 'itself' }] } });
  await release();
  await read();
  await read({ holder: undefined, reach: 'everywhere' });
  assert.equal(proposed(), []);
});

test('a lease is recalled once, however many reads are waiting', async () => {
  const { read, release, proposed } = await leased();
  const reading = Array.from({ length: 50 }, () => read());
  await settleAll();
  assert.equal(proposed(), ['recall-leases']);
  await release();
  assert.ok((await Promise.all(reading)).every(({ bytes }) => bytes === 3));
});

test('an unresponsive holder blocks readers only until its lease expires', async () => {
  const { world, read, proposed } = await leased();
  let node: NodeInfo | undefined;
  let tries = 0;
  const startMs = world.clock.monotonicMs();
  const reading = (async () => {
    while (node === undefined) {
      tries += 1;
      node = await read().catch((error: unknown) => {
        if (!isOffshoreError(error, 'not-leader')) throw error;
        assert.is(error.details['leader'], 'http://t1', 'it is the one to ask again');
        return undefined;
      });
    }
  })();
  while (node === undefined && world.clock.monotonicMs() < startMs + 2 * limits.treeLeaseMs) {
    await settleAll();
    await world.clock.advance(100);
  }
  await reading;
  const ms = world.clock.monotonicMs() - startMs;
  assert.ok(ms >= limits.treeLeaseMs && ms < limits.treeLeaseMs + 500, `${ms} ms`);
  assert.is(tries, 1 + Math.floor(limits.treeLeaseMs / limits.leaseReadWaitMs));
  assert.equal(proposed(), ['recall-leases', 'expire-leases']);
});

test('a follower redirects to the leader only for reads inside a leased tree', async () => {
  const { world, read } = await leased();
  world.leadership = undefined;
  world.leader = { name: 't2', url: 'http://t2' };
  const error = await errorOf(read());
  assert.equal([error.code, error.details['leader']], ['not-leader', 'http://t2']);
  await read({ holder: undefined, reach: { looks: [{ path: '/', follow: 'never', extent: 'itself' }] } });
});

test('a recall and its start time survive a change of leader', async () => {
  const { world, read, release, proposed } = await leased();
  const reading = errorOf(read());
  await settleAll();
  const [before] = world.state.machine.treeLeases();
  world.leadership = undefined;
  world.wakeUps.recheck();
  assert.ok(['not-leader', 'no-leader'].includes((await reading).code));
  await world.clock.advance(500);
  world.lead(2);
  const again = read();
  await settleAll();
  assert.equal(world.state.machine.treeLeases(), [before]);
  assert.equal(proposed(), ['recall-leases']);
  await release();
  await again;
});

test('a write also waits for the lease, and is then applied exactly once', async () => {
  const { world, release } = await leased();
  const bob = await LeaseHolder.of(world.state, 'b');
  const batch = bob.batch([inlineFile('/free', 'x'), { kind: 'rename', from: '/t/f', to: '/t/g', replace: 'never' }]);
  const changing = world.recalls.change(batch, never, 'ordinary');
  await settleAll();
  await errorOf(world.state.machine.queries.stat('/free', 'never'));
  await release();
  const { results } = await changing;
  assert.ok(results.kind === 'batch' && results.outcomes.every(({ ok }) => ok));
  assert.equal((await world.recalls.change(batch, never, 'ordinary')).results, results);
});

test('a lost wake-up only delays a read', async () => {
  const { world, ann, read } = await leased();
  const reading = read();
  await settleAll();
  await ann.must({ kind: 'drop-lease', top: (await world.state.machine.queries.stat('/t', 'never')).ino });
  await world.clock.advance(limits.leaseRecheckMs);
  assert.is((await reading).bytes, 3);
});

test('a lease on a tree that contains a quota is released before the client gets its response', async () => {
  const { world, ann, release } = await leased();
  await release();
  await world.state.mkdir('/t/q');
  await world.state.must({ kind: 'set-quota', path: '/t/q', quota: { bytes: 100 } });
  const operations: readonly Operation[] = [{ kind: 'take-lease', path: '/t' }];
  const batch = ann.batch(operations);
  // Simulate a retry after a lost response.
  for (let tries = 0; tries < 2; tries += 1) {
    const result = await world.state.command(batch);
    if (result.kind !== 'batch') throw new Error(result.kind);
    assert.ok(result.outcomes[0]?.ok);
    const [outcome] = await rejectLeasesWithQuotas(batch, result.outcomes, world, never);
    assert.is(outcome?.ok === false && outcome.code, 'locked');
    assert.equal(world.state.machine.treeLeases(), []);
  }
  ann.sequence += 1;
  await world.state.must({ kind: 'set-quota', path: '/t/q' });
  const free = ann.batch(operations);
  const result = await world.state.command(free);
  if (result.kind !== 'batch') throw new Error(result.kind);
  assert.equal(await rejectLeasesWithQuotas(free, result.outcomes, world, never), result.outcomes);
});

test('moving a directory with a quota into a leased tree recalls the lease', async () => {
  const { world, ann } = await leased();
  for (const path of ['/free', '/bound/below']) await world.state.mkdir(path);
  await world.state.must({ kind: 'set-quota', path: '/bound/below', quota: { bytes: 100 } });
  const recalls: boolean[] = [];
  for (const name of ['free', 'bound']) {
    const batch = ann.batch([{ kind: 'rename', from: `/${name}`, to: `/t/${name}`, replace: 'never' }]);
    ann.sequence += 1;
    await world.state.command(batch);
    await recallLeasesWithQuotas(batch, world, never);
    recalls.push(world.state.machine.treeLeases()[0]?.recalled !== undefined);
  }
  assert.equal(recalls, [false, true]);
});

test('a shared read that ran during its barrier is repeated if the barrier found newer entries', async () => {
  const world = await TrackerWorld.ready();
  await world.state.put('/f', 'old');
  const size = () =>
    world.recalls.beginReads(
      undefined,
      never,
    )(async (_view, _isUnleased, queries) => (await queries.stat('/f', 'never')).bytes);
  assert.is(await size(), 3);
  let confirm: (index: LogIndex) => void = () => undefined;
  world.raft.readBarrier = () => new Promise((resolve) => (confirm = resolve));
  const reading = size();
  await world.clock.advance(1);
  await settleAll();
  await world.state.put('/f', 'newest');
  confirm(world.state.index);
  assert.is(await reading, 6);
});

test.run();
