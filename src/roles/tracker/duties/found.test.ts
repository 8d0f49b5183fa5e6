import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { StateWorld } from '../../../../test/meta/state-world.ts';
import { never } from '../../../../test/support/seeder-world.ts';
import { type PeerKind, fakePeers } from '../../../../test/support/tracker-peers.ts';
import { TrackerWorld } from '../../../../test/support/tracker-world.ts';
import { limits } from '../../../base/limits.ts';
import { firstLevel, supportedLevel } from '../../../storage/meta/core/levels.ts';
import { Founder } from './found.ts';

interface Fixture {
  readonly world: TrackerWorld;
  readonly programs: { t2: PeerKind; t3: PeerKind };
  /** Runs one round and returns the format level, or undefined if the cluster has not been created. */
  round(): Promise<number | undefined>;
}

async function setUp(t2: PeerKind, t3: PeerKind): Promise<Fixture> {
  const world = new TrackerWorld(await StateWorld.bare());
  const programs = { t2, t3 };
  const founder = new Founder({
    raft: world.raft,
    proposer: world.proposer,
    clock: world.clock,
    send: fakePeers(world, programs),
  });
  return {
    world,
    programs,
    round: async () => {
      await founder.round(world.mustLead(), never);
      return (await world.state.machine.queries.facts())?.level;
    },
  };
}

test('a cluster is created at the highest format level that all its trackers support', async () => {
  assert.is(await (await setUp('new', 'new')).round(), supportedLevel);
  assert.is(await (await setUp('new', 'old')).round(), firstLevel);
});

test('cluster creation waits for a tracker that is briefly unreachable', async () => {
  const { programs, round } = await setUp('new', 'silent');
  assert.is(await round(), undefined);
  programs.t3 = 'new';
  assert.is(await round(), supportedLevel);
});

test('a cluster is created at the first level if a tracker stays unreachable, because it may run an older release', async () => {
  const { world, round } = await setUp('new', 'silent');
  assert.is(await round(), undefined);
  await world.clock.advance(limits.foundWaitMsMax);
  assert.is(await round(), firstLevel);
});

test.run();
