// How long-poll heartbeats affect the detection of failed seeders.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { TrackerWorld } from '../../../test/support/tracker-world.ts';
import type { SeederId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { copies3 } from '../../../test/meta/state-world.ts';

const seeder = 1 as SeederId;

async function holding() {
  const world = await TrackerWorld.ready();
  const connection = new AbortController();
  world.beat(seeder);
  const held = world.roster.holds.hold(seeder, limits.heartbeatHoldMs, connection.signal);
  return { world, roster: world.roster, connection, held };
}

test('the failure timeout of a hung seeder starts when its long poll ends', async () => {
  const { world, roster } = await holding();
  await world.clock.advance(limits.heartbeatHoldMs + limits.suspectMs - 1);
  assert.ok(roster.isAlive(seeder));

  await world.clock.advance(1);
  assert.not(roster.isAlive(seeder));
  assert.is(roster.sinceHeartbeatMs(seeder), limits.heartbeatHoldMs + limits.suspectMs);
});

test('the failure timeout of a killed seeder starts when its connection closes', async () => {
  const { world, roster, connection, held } = await holding();
  await world.clock.advance(7000);
  connection.abort();
  await held;
  await world.clock.advance(1234);

  assert.is(roster.silentMs(seeder), 1234);
});

test('a long poll ends when the leader doubts the inventory of the seeder', async () => {
  const { roster, held } = await holding();
  roster.doubt(seeder, { classCode: copies3, partition: 0 });
  await held;

  assert.is(roster.takeDoubts(seeder).length, 1);
});

test.run();
