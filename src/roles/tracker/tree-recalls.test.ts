// A client that comes into a leased tree waits for its holder: how long, on which tracker, and what the leader proposes meanwhile.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isOffshoreError, type OffshoreError } from '../../base/errors.ts';
import type { LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import type { Operation } from '../../model/operation.ts';
import { LeaseHolder, told } from '../../../test/meta/lease-holder.ts';
import { inlineFile } from '../../../test/meta/state-world.ts';
import { settle } from '../../../test/support/manual-clock.ts';
import { never } from '../../../test/support/seeder-world.ts';
import { TrackerWorld } from '../../../test/support/tracker-world.ts';
import { recallBounded, refuseBounded } from './bounded-leases.ts';
import type { Looking } from './tree-recalls.ts';

const inTree: Looking = { holder: undefined, reach: { looks: [{ path: '/t/f', follow: 'never', extent: 'itself' }] } };

/** Ann has a lease on `/t`, with a file in it. */
async function leased() {
  const world = await TrackerWorld.ready();
  await world.state.mkdir('/t');
  await world.state.put('/t/f', 'old');
  const ann = await LeaseHolder.of(world.state, 'a');
  await ann.take('/t');
  const look = (looking = inTree): Promise<NodeInfo> =>
    world.recalls.read(looking, never, (queries) => queries.stat('/t/f', 'never')).then(({ value }) => value);
  const giveBack = async (): Promise<void> => {
    for (const { top } of world.state.machine.treeLeases()) await ann.must({ kind: 'drop-lease', top });
    world.wakeUps.look();
  };
  const proposed = (): readonly string[] => world.entries.flatMap(({ commands }) => commands.map(({ kind }) => kind));
  return { world, ann, look, giveBack, proposed };
}

async function rest(): Promise<void> {
  for (let turn = 0; turn < 20; turn += 1) await settle();
}

async function refusal(asked: Promise<unknown>): Promise<OffshoreError> {
  const error: unknown = await asked.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  if (!isOffshoreError(error)) throw new Error(`refused nothing: ${String(error)}`);
  return error;
}

test('a read waits until the lease is given back, and sees everything that was told before', async () => {
  const { world, ann, look, giveBack, proposed } = await leased();
  let isAnswered = false;
  const reading = look().finally(() => {
    isAnswered = true;
  });
  await rest();
  assert.equal([proposed(), isAnswered], [['recall-leases'], false]);
  assert.type(world.state.machine.treeLeases()[0]?.recalled, 'number');
  await ann.must(told(world.state, [[inlineFile('/t/f', 'newest')]]));
  world.wakeUps.look();
  await rest();
  assert.is(isAnswered, false);
  await giveBack();
  assert.is((await reading).bytes, 6);
  assert.is(world.clock.pending, 0);
});

test('the holder does not wait, nor does a client that looks elsewhere, or comes when there is no lease', async () => {
  const { ann, look, giveBack, proposed } = await leased();
  await look({ ...inTree, holder: ann.holder });
  await look({ holder: undefined, reach: { looks: [{ path: '/', follow: 'never', extent: 'itself' }] } });
  await giveBack();
  await look();
  await look({ holder: undefined, reach: 'everywhere' });
  assert.equal(proposed(), []);
});

test('however many wait, the lease is recalled once', async () => {
  const { look, giveBack, proposed } = await leased();
  const reading = Array.from({ length: 50 }, () => look());
  await rest();
  assert.equal(proposed(), ['recall-leases']);
  await giveBack();
  assert.ok((await Promise.all(reading)).every(({ bytes }) => bytes === 3));
});

test('a holder that is silent keeps nobody for longer than its lease', async () => {
  const { world, look, proposed } = await leased();
  let node: NodeInfo | undefined;
  let tries = 0;
  const startMs = world.clock.monotonicMs();
  const reading = (async () => {
    while (node === undefined) {
      tries += 1;
      node = await look().catch((error: unknown) => {
        if (!isOffshoreError(error, 'not-leader')) throw error;
        assert.is(error.details['leader'], 'http://t1', 'it is the one to ask again');
        return undefined;
      });
    }
  })();
  while (node === undefined && world.clock.monotonicMs() < startMs + 2 * limits.treeLeaseMs) {
    await rest();
    await world.clock.advance(100);
  }
  await reading;
  const ms = world.clock.monotonicMs() - startMs;
  assert.ok(ms >= limits.treeLeaseMs && ms < limits.treeLeaseMs + 500, `${ms} ms`);
  assert.is(tries, 1 + Math.floor(limits.treeLeaseMs / limits.leaseReadWaitMs));
  assert.equal(proposed(), ['recall-leases', 'expire-leases']);
});

test('a follower points to the leader, for what is in a leased tree only', async () => {
  const { world, look } = await leased();
  world.leadership = undefined;
  world.leader = { name: 't2', url: 'http://t2' };
  const error = await refusal(look());
  assert.equal([error.code, error.details['leader']], ['not-leader', 'http://t2']);
  await look({ holder: undefined, reach: { looks: [{ path: '/', follow: 'never', extent: 'itself' }] } });
});

test('the next leader knows that the lease was recalled, and since when', async () => {
  const { world, look, giveBack, proposed } = await leased();
  const reading = refusal(look());
  await rest();
  const [before] = world.state.machine.treeLeases();
  world.leadership = undefined;
  world.wakeUps.look();
  assert.ok(['not-leader', 'no-leader'].includes((await reading).code));
  await world.clock.advance(500);
  world.lead(2);
  const again = look();
  await rest();
  assert.equal(world.state.machine.treeLeases(), [before]);
  assert.equal(proposed(), ['recall-leases']);
  await giveBack();
  await again;
});

test('a change waits too, and then happens once', async () => {
  const { world, giveBack } = await leased();
  const bob = await LeaseHolder.of(world.state, 'b');
  const batch = bob.batch([inlineFile('/free', 'x'), { kind: 'rename', from: '/t/f', to: '/t/g', replace: 'never' }]);
  const changing = world.recalls.change(batch, never, 'ordinary');
  await rest();
  await refusal(world.state.machine.queries.stat('/free', 'never'));
  await giveBack();
  const { results } = await changing;
  assert.ok(results.kind === 'batch' && results.outcomes.every(({ ok }) => ok));
  assert.equal((await world.recalls.change(batch, never, 'ordinary')).results, results);
});

test('a wake-up that is lost costs time and nothing else', async () => {
  const { world, ann, look } = await leased();
  const reading = look();
  await rest();
  await ann.must({ kind: 'drop-lease', top: (await world.state.machine.queries.stat('/t', 'never')).ino });
  await world.clock.advance(limits.leaseLookMs);
  assert.is((await reading).bytes, 3);
});

test('a lease on a directory with a quota somewhere below is given back before its client hears of it', async () => {
  const { world, ann, giveBack } = await leased();
  await giveBack();
  await world.state.mkdir('/t/q');
  await world.state.must({ kind: 'set-quota', path: '/t/q', quota: { bytes: 100 } });
  const operations: readonly Operation[] = [{ kind: 'take-lease', path: '/t' }];
  const batch = ann.batch(operations);
  // The answer to the first try is lost.
  for (let tries = 0; tries < 2; tries += 1) {
    const result = await world.state.command(batch);
    if (result.kind !== 'batch') throw new Error(result.kind);
    assert.ok(result.outcomes[0]?.ok);
    const [outcome] = await refuseBounded(batch, result.outcomes, world, never);
    assert.is(outcome?.ok === false && outcome.code, 'locked');
    assert.equal(world.state.machine.treeLeases(), []);
  }
  ann.sequence += 1;
  await world.state.must({ kind: 'set-quota', path: '/t/q' });
  const free = ann.batch(operations);
  const result = await world.state.command(free);
  if (result.kind !== 'batch') throw new Error(result.kind);
  assert.equal(await refuseBounded(free, result.outcomes, world, never), result.outcomes);
});

test('a client that moves a directory with a quota into its tree has to give the lease back', async () => {
  const { world, ann } = await leased();
  for (const path of ['/free', '/bound/below']) await world.state.mkdir(path);
  await world.state.must({ kind: 'set-quota', path: '/bound/below', quota: { bytes: 100 } });
  const recalls: boolean[] = [];
  for (const name of ['free', 'bound']) {
    const batch = ann.batch([{ kind: 'rename', from: `/${name}`, to: `/t/${name}`, replace: 'never' }]);
    ann.sequence += 1;
    await world.state.command(batch);
    await recallBounded(batch, world, never);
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
    )(async (_view, _isFree, queries) => (await queries.stat('/f', 'never')).bytes);
  assert.is(await size(), 3);
  let confirm: (index: LogIndex) => void = () => undefined;
  world.raft.readBarrier = () => new Promise((resolve) => (confirm = resolve));
  const reading = size();
  await world.clock.advance(1);
  await rest();
  await world.state.put('/f', 'newest');
  confirm(world.state.index);
  assert.is(await reading, 6);
});

test.run();
