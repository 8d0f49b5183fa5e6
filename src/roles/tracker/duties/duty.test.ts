// When a duty has its next round: after a cause, at its own date, and after the safety period whatever was lost.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../base/limits.ts';
import { openLog } from '../../../observe/log.ts';
import { layoutFact } from '../../../storage/meta/core/records/records-facts.ts';
import { TrackerWorld } from '../../../../test/support/tracker-world.ts';
import { type Duty, runDuty } from './duty.ts';
import { type Cause, WakeUps } from './wake-ups.ts';

interface Desk {
  readonly world: TrackerWorld;
  readonly wakeUps: WakeUps;
  /** When each round began. */
  readonly rounds: number[];
  /** What the next rounds answer. */
  answer: number | undefined;
  lost: 'no' | 'yes';
  stop(): Promise<void>;
}

async function deskOf(wokenBy: readonly Cause[]): Promise<Desk> {
  const world = await TrackerWorld.ready();
  const { clock } = world;
  const { machine } = world.state;
  const wakeUps = new WakeUps({
    clock,
    state: () => ({ changeCounts: machine.changeCounts, index: machine.progress().index }),
    isMissed: () => desk.lost === 'yes',
  });
  const stopping = new AbortController();
  const duty: Duty = {
    name: 'test',
    restMs: 500,
    wokenBy,
    round: async () => {
      desk.rounds.push(clock.monotonicMs());
      return desk.answer;
    },
  };
  const log = openLog({ node: 't1', level: 'info' }, { sink: () => undefined, clock });
  const desk: Desk = {
    world,
    wakeUps,
    rounds: [],
    answer: undefined,
    lost: 'no',
    stop: async () => {
      stopping.abort();
      await running;
    },
  };
  const running = runDuty(duty, { leadership: () => world.leadership, wakeUps, clock, log }, stopping.signal);
  await clock.advance(0);
  return desk;
}

test('a duty rests while its tables stay as they are, and runs at once when one changed', async () => {
  const { world, rounds, wakeUps, stop } = await deskOf([layoutFact]);
  await world.clock.advance(2000);
  await world.state.session();
  wakeUps.look();
  await world.clock.advance(2000);
  assert.equal(rounds, [0], 'a session is no matter of the layout');

  await world.state.registerSeeder('s4');
  wakeUps.look();
  await world.clock.advance(2000);

  assert.equal(rounds, [0, 4000]);
  await stop();
  assert.is(world.clock.pending, 0);
});

test('what happens during a round has another one follow', async () => {
  const { world, rounds, wakeUps, stop } = await deskOf(['reports']);
  wakeUps.tell('reports');
  await world.clock.advance(2000);
  assert.equal(rounds, [0, 500]);
  await stop();
});

test('a duty runs at its own date without a cause', async () => {
  const desk = await deskOf([]);
  await desk.world.clock.advance(limits.dutySafetyMs - 1);
  desk.answer = 4000;
  await desk.world.clock.advance(1 + 8000);
  assert.equal(desk.rounds, [0, limits.dutySafetyMs, limits.dutySafetyMs + 4000, limits.dutySafetyMs + 8000]);
  await desk.stop();
});

test('a lost wake-up costs the safety period and nothing else', async () => {
  const desk = await deskOf(['presence']);
  await desk.world.clock.advance(1000);
  desk.lost = 'yes';
  desk.wakeUps.tell('presence');
  await desk.world.clock.advance(limits.dutySafetyMs - 1001);
  assert.equal(desk.rounds, [0]);
  await desk.world.clock.advance(1);
  assert.equal(desk.rounds, [0, limits.dutySafetyMs]);
  await desk.stop();
});

test('a duty runs only while this tracker leads, and as soon as it does', async () => {
  const { world, rounds, wakeUps, stop } = await deskOf(['any-entry']);
  await world.clock.advance(1000);
  world.leadership = undefined;
  wakeUps.look();
  await world.state.session();
  wakeUps.look();
  await world.clock.advance(3 * limits.dutySafetyMs);
  assert.equal(rounds, [0]);

  world.lead(2);
  wakeUps.look();
  await world.clock.advance(0);

  assert.equal(rounds, [0, 1000 + 3 * limits.dutySafetyMs]);
  await stop();
});

test.run();
