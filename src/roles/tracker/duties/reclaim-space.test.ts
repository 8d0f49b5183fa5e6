import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { chunkedFile, entriesOf } from '../../../../test/meta/state-world.ts';
import { never } from '../../../../test/support/seeder-world.ts';
import { TrackerWorld } from '../../../../test/support/tracker-world.ts';
import { limits, second } from '../../../base/limits.ts';
import { noUpkeep } from '../../../model/upkeep.ts';
import { silentLog } from '../../../observe/log.ts';
import { bytesToReclaim } from '../core/low-space.ts';
import { SpaceReclaimer } from './reclaim-space.ts';

interface Fixture {
  readonly world: TrackerWorld;
  /** Has every seeder report `freeBytes` out of 10,000 bytes, then runs one round of the duty. */
  round(freeBytes: number): Promise<void>;
  /** The removed paths that are still in history. */
  remaining(): Promise<readonly string[]>;
}

/** Creates three files of 100 bytes, and removes them in order. */
async function removedFiles(directory = ''): Promise<Fixture> {
  const world = await TrackerWorld.ready();
  const { raft, proposer, roster, clock, state } = world;
  if (directory !== '') {
    await state.mkdir(directory);
    await state.must({ kind: 'set-retention', path: directory, retention: { ageMs: 100 * second } });
  }
  const paths = ['a', 'b', 'c'].map((name) => `${directory}/${name}`);
  for (const path of paths) await state.must(chunkedFile(path, entriesOf(path), state.index));
  for (const path of paths) await state.must({ kind: 'remove', path, what: 'file' });
  const duty = new SpaceReclaimer({ raft, proposer, roster, clock, log: silentLog });
  return {
    world,
    round: async (freeBytes) => {
      await clock.advance(limits.yieldWaitMsMax);
      for (const seeder of [1, 2, 3]) world.beat(seeder, { totalBytes: 10_000, freeBytes });
      await duty.round(world.mustLead(), never);
    },
    remaining: async () => {
      const { nodes } = await state.machine.queries.removed({} as never);
      return nodes.map(({ path }) => path).sort();
    },
  };
}

test('removed files are retained while there is enough space', async () => {
  const { round, remaining } = await removedFiles();
  await round(5000);
  assert.equal(await remaining(), ['/a', '/b', '/c']);
});

test('when space is low, removed files are pruned immediately and their chunks are condemned', async () => {
  const { world, round, remaining } = await removedFiles();
  await round(0);
  assert.equal(await remaining(), []);
  const condemned = world.entries.flatMap(({ commands }) =>
    commands.flatMap((each) => (each.kind === 'condemn' ? each.chunks : [])),
  );
  assert.is(condemned.length, 3);
});

test('the retention setting of a directory is honored even when space is low', async () => {
  const { round, remaining } = await removedFiles('/kept');
  await round(0);
  assert.equal(await remaining(), ['/kept/a', '/kept/b', '/kept/c']);
});

test('once history is empty, an unreferenced chunk is condemned as soon as seeders have deleted the previous chunk', async () => {
  const world = await TrackerWorld.ready();
  const { raft, proposer, roster, clock, state } = world;
  const { queries } = state.machine;
  const duty = new SpaceReclaimer({ raft, proposer, roster, clock, log: silentLog });
  const round = async (): Promise<void> => {
    const upkeep = { ...noUpkeep, collectedThrough: state.index };
    for (const seeder of [1, 2, 3]) world.beat(seeder, { totalBytes: 100, freeBytes: 0, upkeep });
    await duty.round(world.mustLead(), never);
  };
  const unused = async (): Promise<number> => (await queries.condemnable(9, 'skipped', proposer.clusterAge())).length;
  await round();
  for (const path of ['/a', '/b']) {
    await state.must(chunkedFile(path, entriesOf(path), state.index));
    await state.must({ kind: 'remove', path, what: 'file' });
    const { changes } = await queries.yieldable(undefined, 9);
    await state.command({ kind: 'prune', changes: changes.map(({ change }) => change), age: 'skipped' });
    await state.command({ kind: 'reap', trees: await queries.reapable(9) });
    assert.is(await unused(), 1);
    await round();
    assert.equal([await unused(), duty.pressure], [0, 'history-gone']);
  }
});

test('history is not pruned when only one of three seeders is low on space', () => {
  const ample = { totalBytes: 1000, freeBytes: 500 };
  const short = { totalBytes: 1000, freeBytes: 50 };
  assert.is(bytesToReclaim([ample, ample, short]), 0);
  assert.is(bytesToReclaim([ample, short, short]), 200);
  assert.is(bytesToReclaim([short]), 100);
  assert.is(bytesToReclaim([]), 0);
});

test.run();
