import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { never } from '../../../../test/support/seeder-world.ts';
import { TrackerWorld } from '../../../../test/support/tracker-world.ts';
import { day } from '../../../base/limits/measures.ts';
import { Proposer } from '../proposer.ts';

/** The time of an entry after the clock was shifted, and the safe time, in days from the entry before. */
async function afterShift(level: number, shiftDays: number) {
  const world = await TrackerWorld.founded(level);
  let shiftMs = 0;
  const clock = Object.assign(Object.create(world.clock), {
    wallMs: () => world.clock.wallMs() + shiftMs,
    monotonicMs: () => world.clock.monotonicMs(),
  });
  const proposer = new Proposer({ raft: world.raft, clock });
  const write = () => proposer.one({ kind: 'register-session', user: 'ann' }, never);
  await write();
  shiftMs = shiftDays * day;
  await write();
  const daysOf = (wallMs = 0): number => Math.floor((wallMs - world.clock.wallMs()) / day);
  return {
    entry: daysOf(world.entries.at(-1)?.wallMs),
    safe: daysOf((await proposer.time.safeTime(never)).wallMs),
    commands: world.entries.flatMap(({ commands }) => commands.map(({ kind }) => kind)).length,
  };
}

test('a clock that is behind or far ahead stamps nothing, and the log records the doubt', async () => {
  for (const days of [-9000, 400]) assert.equal(await afterShift(6, days), { entry: 0, safe: 0, commands: 3 });
});

test('below level 6 the log records nothing, time does not go back, and a leap is believed but is not safe', async () => {
  assert.equal(await afterShift(5, -9000), { entry: 0, safe: 0, commands: 2 });
  assert.equal(await afterShift(5, 400), { entry: 400, safe: 0, commands: 2 });
});

test.run();
