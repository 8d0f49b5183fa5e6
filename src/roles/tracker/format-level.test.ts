import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { never } from '../../../test/support/seeder-world.ts';
import { type PeerKind, fakePeers } from '../../../test/support/tracker-peers.ts';
import { TrackerWorld } from '../../../test/support/tracker-world.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { firstLevel, supportedLevel } from '../../storage/meta/core/levels.ts';
import { changeLevel, type LevelDeps } from './format-level.ts';

async function levelOne(t2: PeerKind, t3: PeerKind): Promise<{ world: TrackerWorld; deps: LevelDeps }> {
  const world = await TrackerWorld.founded(firstLevel);
  return {
    world,
    deps: { raft: world.raft, proposer: world.proposer, clock: world.clock, send: fakePeers(world, { t2, t3 }) },
  };
}

async function levelOf(world: TrackerWorld): Promise<number | undefined> {
  return (await world.state.machine.queries.facts())?.level;
}

test('the format level can be raised once every tracker supports it', async () => {
  const { world, deps } = await levelOne('new', 'new');
  const value = String(supportedLevel);

  const planned = await changeLevel({ value, mode: 'plan' }, deps, never);
  assert.equal([planned.before.value, planned.after.value, await levelOf(world)], ['1', value, firstLevel]);

  await changeLevel({ value, mode: 'run' }, deps, never);
  assert.is(await levelOf(world), supportedLevel);
  assert.is((await changeLevel({ value, mode: 'run' }, deps, never)).before.value, value);
});

test('raising the level fails, naming the trackers that are too old or unreachable', async () => {
  const { world, deps } = await levelOne('old', 'silent');
  try {
    await changeLevel({ value: '2', mode: 'run' }, deps, never);
    assert.unreachable();
  } catch (error) {
    assert.ok(isOffshoreError(error, 'unsafe-change'));
    assert.is(error.message, 'Not every tracker supports format level 2: t2 supports level 1, t3 is not responding');
  }
  assert.is(await levelOf(world), firstLevel);
});

test('the level cannot be lowered, or raised beyond what this release supports', async () => {
  const { deps } = await levelOne('new', 'new');
  await changeLevel({ value: '2', mode: 'run' }, deps, never);
  for (const value of ['1', '0', String(supportedLevel + 1), 'two', '']) {
    const refused = await changeLevel({ value, mode: 'run' }, deps, never).catch((error: unknown) => error);
    assert.ok(isOffshoreError(refused, 'bad-option'), value);
  }
});

test.run();
