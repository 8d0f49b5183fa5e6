// What an administrator may do to seeders, and what the plan says of it first.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { hintOf, isOffshoreError } from '../../base/errors.ts';
import type { NodeName, SeederId } from '../../base/ids.ts';
import type { SeederChange, SeederChangeAnswer, SeederChangeRequest } from '../../protocol/seeder-admin-api.ts';
import { chunkedFile, copies3, entriesOf, incarnationOf } from '../../../test/meta/state-world.ts';
import { never } from '../../../test/support/seeder-world.ts';
import { TrackerWorld } from '../../../test/support/tracker-world.ts';
import { Drainer } from './duties/drain.ts';
import { Rebalancer } from './duties/rebalance.ts';
import { silentLog } from '../../observe/log.ts';
import { SeederChanges } from './seeder-changes.ts';

const id = (number: number): SeederId => number as SeederId;

/** Three seeders with data in all of four partitions, each proved whole. */
async function deskOf() {
  const world = await TrackerWorld.ready(4);
  await world.state.must(chunkedFile('/f', entriesOf(...Array.from({ length: 40 }, (_, i) => `c${i}`)), world.state.index));
  const changes = new SeederChanges(world);
  const ask = (change: SeederChange, how: Partial<SeederChangeRequest> = {}): Promise<SeederChangeAnswer> => changes.run({ change, mode: 'run', danger: 'refuse', ...how }, never);
  /** Code and message of a refusal. */
  const refused = async (change: SeederChange, how: Partial<SeederChangeRequest> = {}): Promise<string> => {
    try {
      await ask(change, how);
    } catch (error) {
      if (isOffshoreError(error)) return `${error.code}: ${error.message}`;
      throw error;
    }
    throw new Error('was not refused');
  };
  const beat = async (...seeders: readonly number[]): Promise<void> => {
    const inventory = await Promise.all([0, 1, 2, 3].map((partition) => world.trueReport(partition)));
    for (const seeder of seeders) world.beat(seeder, { inventory, totalBytes: 1_000_000, freeBytes: 1_000_000 });
  };
  const join = (capacityBytes: number) => world.state.command({
    kind: 'register-seeder', name: 's4' as NodeName, incarnation: incarnationOf('s4'), url: 'http://s4', zone: 'z', host: 's4', capacityBytes,
  });
  await beat(1, 2, 3);
  return { world, ask, refused, beat, join };
}

test('a drain is refused while nobody could take the places', async () => {
  const { refused } = await deskOf();
  assert.is(await refused({ kind: 'drain', seeder: id(2) }), 'unsafe-change: Without s2 there would be too few seeders with free space for copies=3');
  assert.is(await refused({ kind: 'drain', seeder: id(9) }), 'not-found: Seeder #9 is no longer in the cluster');
});

test('a drain says what travels, runs as a job that ends when no list names the seeder, and lets it be removed then', async () => {
  const { world, ask, refused, beat, join } = await deskOf();
  await join(1_000_000);
  await beat(4);
  const plan = await ask({ kind: 'drain', seeder: id(2) }, { mode: 'plan' });
  assert.equal([plan.state, plan.moves, plan.bytes, plan.risk], ['planned', 4, 4000, []]);
  assert.is(await world.stateOf(2), 'up', 'a plan changes nothing');
  assert.is((await ask({ kind: 'drain', seeder: id(2) })).job, 1);
  assert.equal(await ask({ kind: 'drain', seeder: id(2) }).then(({ state, job }) => ({ state, job })), { state: 'nothing-to-do', job: 1 }, 'repeated');

  const rebalancer = new Rebalancer({ ...world, log: silentLog }, { slotsMin: 1 });
  const drainer = new Drainer(world);
  const jobNow = async (): Promise<string> => {
    await drainer.round(world.mustLead(), never);
    const [job] = await world.state.machine.queries.jobs();
    return `${job?.state} ${job?.done}/${job?.total}`;
  };
  await rebalancer.round(world.mustLead(), never);
  assert.is(await jobNow(), 'running 0/4', 'its copies are needed until the lists have settled');
  assert.match(await refused({ kind: 'remove', seeder: id(2), data: 'moved' }), 'busy: s2 still holds data for 4 partitions');
  const { classes: [each] } = await world.state.machine.queries.layout();
  const items = (each?.partitions ?? []).map((lists, partition) => ({ classCode: copies3, partition, since: lists.since, proofs: lists.now.map((seeder) => ({ seeder, index: world.state.index, deletionsPending: 0 })) }));
  await world.state.command({ kind: 'settle', items: items.slice(0, 3) });
  assert.is(await jobNow(), 'running 3/4');
  await world.state.command({ kind: 'settle', items });
  assert.is(await jobNow(), 'done 4/4');

  assert.is((await ask({ kind: 'remove', seeder: id(2), data: 'moved' })).state, 'done');
  assert.is(await world.stateOf(2), 'removed');
});

test('a drain that would fill the others up is refused unless forced', async () => {
  const { world, ask, refused, join } = await deskOf();
  await join(1_000_000);
  world.beat(4, { chunkBytes: 10_000, freeBytes: 5_000 });
  assert.is(await refused({ kind: 'drain', seeder: id(2) }), 'unsafe-change: The data on s2 does not fit on the other seeders: s4 would be too full');
  assert.is((await ask({ kind: 'drain', seeder: id(2) }, { danger: 'accept' })).state, 'done');
});

test('an excused seeder keeps its places through silence, and the plan says who must not fail meanwhile', async () => {
  const { world, ask, refused } = await deskOf();
  const plan = await ask({ kind: 'maintenance', seeder: id(1), to: 'on' }, { mode: 'plan' });
  assert.equal([plan.risk, plan.pillars], [[{ losses: 1, partitions: 4 }], []]);
  world.roster.signOff(id(3));
  const thin = await ask({ kind: 'maintenance', seeder: id(1), to: 'on' });
  assert.equal([thin.risk, thin.pillars], [[{ losses: 0, partitions: 4 }], ['s2']]);
  assert.is(await world.stateOf(1), 'cordoned');
  world.roster.signOff(id(1));
  assert.is(await refused({ kind: 'maintenance', seeder: id(2), to: 'on' }), 'unsafe-change: Without s2, 4 partitions would be unreadable');
  await ask({ kind: 'maintenance', seeder: id(1), to: 'off' });
  assert.is(await world.stateOf(1), 'up');
});

test('a lost seeder is given up only when others have proved that they hold everything', async () => {
  const { world, ask, refused, beat } = await deskOf();
  const lose: SeederChange = { kind: 'remove', seeder: id(1), data: 'lost' };
  assert.is(await refused(lose), 'busy: s1 is running and has its data, so there is nothing to replace');
  await world.clock.advance(10_000);
  assert.is(await refused(lose), 'unsafe-change: No other seeder is known to have a complete copy of 4 partitions');
  assert.match(hintOf(await ask(lose).catch((error: unknown) => error)) ?? '', 'data stored only on s1');
  await beat(3);
  const plan = await ask(lose, { mode: 'plan' });
  assert.equal([plan.moves, plan.bytes, plan.risk, plan.pillars], [4, 4000, [{ losses: 0, partitions: 4 }], ['s3']]);
  await ask(lose);
  assert.is(await world.stateOf(1), 'removed');
});

test('a change waits for seeders that have just started, for a limited time', async () => {
  const { world, ask, refused, beat } = await deskOf();
  const lose: SeederChange = { kind: 'remove', seeder: id(1), data: 'lost' };
  /** Seeder 3 sends heartbeats without reports. */
  const pass = async (seconds: number): Promise<void> => {
    for (let at = 0; at < seconds; at += 1) {
      world.beat(3, { inventory: [] });
      await world.clock.advance(1000);
    }
  };
  await world.clock.advance(10_000);
  world.roster.forgetReports(id(3));
  await pass(1);
  const [refusal] = await Promise.all([refused(lose), pass(15)]);
  assert.match(refusal, 'unsafe-change: No other seeder is known');
  const [answer] = await Promise.all([ask(lose), pass(2).then(() => beat(3)).then(() => pass(2))]);
  assert.is(answer.state, 'done');
});

test('a label says what moves for it', async () => {
  const { ask, world } = await deskOf();
  await world.state.registerSeeder('s4');
  const label: SeederChange = { kind: 'label', seeder: id(4), label: 'b' };
  assert.ok((await ask(label, { mode: 'plan' })).moves === 4, 'copies spread over both zones');
  await ask(label);
  assert.is((await ask(label)).state, 'nothing-to-do');
  assert.is((await world.state.machine.queries.seeder(id(4)))?.label, 'b');
});

test.run();
