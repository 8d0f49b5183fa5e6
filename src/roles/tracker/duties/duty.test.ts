// A duty runs after a wake-up, at the time that it requested, and after the safety period in case a wake-up was lost.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../base/limits.ts';
import { openLog, silentLog } from '../../../observe/log.ts';
import { layoutFact } from '../../../storage/meta/core/records/records-facts.ts';
import { InProcessNetwork } from '../../../../test/support/in-process-send.ts';
import { TrackerWorld } from '../../../../test/support/tracker-world.ts';
import { Bundler } from './bundle.ts';
import { Collector } from './collect.ts';
import { type Duty, runDuty } from './duty.ts';
import { Liveness } from './liveness.ts';
import { Settler } from './settle.ts';
import { Thinner } from './thin.ts';
import { type WakeUpCause, WakeUps } from './wake-ups.ts';

interface Fixture {
  readonly world: TrackerWorld;
  readonly wakeUps: WakeUps;
  /** When each round began. */
  readonly rounds: number[];
  /** The value that each round returns: the delay until the next round. */
  nextRoundMs: number | undefined;
  lost: 'no' | 'yes';
  stop(): Promise<void>;
}

async function setUp(wokenBy: readonly WakeUpCause[]): Promise<Fixture> {
  const world = await TrackerWorld.ready();
  const { clock } = world;
  const { machine } = world.state;
  const wakeUps = new WakeUps({
    clock,
    state: () => ({
      changeCounts: machine.changeCounts,
      index: machine.progress().index,
      storedIndex: machine.storedIndex(),
    }),
    isMissed: () => fixture.lost === 'yes',
  });
  const stopping = new AbortController();
  const duty: Duty = {
    name: 'test',
    restMs: 500,
    wokenBy,
    round: async () => {
      fixture.rounds.push(clock.monotonicMs());
      return fixture.nextRoundMs;
    },
  };
  const log = openLog({ node: 't1', level: 'info' }, { sink: () => undefined, clock });
  const fixture: Fixture = {
    world,
    wakeUps,
    rounds: [],
    nextRoundMs: undefined,
    lost: 'no',
    stop: async () => {
      stopping.abort();
      await running;
    },
  };
  const running = runDuty(duty, { leadership: () => world.leadership, wakeUps, clock, log }, stopping.signal);
  await clock.advance(0);
  return fixture;
}

test('a duty sleeps until one of its tables changes, and then runs immediately', async () => {
  const { world, rounds, wakeUps, stop } = await setUp([layoutFact]);
  await world.clock.advance(2000);
  await world.state.session();
  wakeUps.recheck();
  await world.clock.advance(2000);
  assert.equal(rounds, [0], 'a session is no matter of the layout');

  await world.state.registerSeeder('s4');
  wakeUps.recheck();
  await world.clock.advance(2000);

  assert.equal(rounds, [0, 4000]);
  await stop();
  assert.is(world.clock.pending, 0);
});

test('a round that may have missed an unwritten entry is followed by another', async () => {
  const { world, rounds, wakeUps, stop } = await setUp(['any-entry']);
  await world.clock.advance(1000);
  world.state.write = 'later';
  await world.state.put('/a', 'x');
  wakeUps.recheck();
  await world.clock.advance(200);

  await world.state.machine.flush();
  await world.clock.advance(5000);

  assert.equal(rounds, [0, 1000, 1500]);
  await stop();
});

test('the duties that run every second do not flush the state', async () => {
  const world = await TrackerWorld.ready();
  const deps = {
    ...world,
    log: silentLog,
    send: new InProcessNetwork().send,
    reclaimer: { pressure: 'ample' },
  } as const;
  world.state.write = 'later';
  await world.state.put('/a', 'x');

  for (const Kind of [Bundler, Collector, Liveness, Settler, Thinner]) {
    await new Kind(deps).round(world.mustLead(), new AbortController().signal);
    assert.is(world.state.machine.storedIndex(), world.state.index - 1, Kind.name);
  }
});

test('a wake-up right after a round triggers another round after the minimum interval', async () => {
  const { world, rounds, wakeUps, stop } = await setUp(['reports']);
  wakeUps.notify('reports');
  await world.clock.advance(2000);
  assert.equal(rounds, [0, 500]);
  await stop();
});

test('a duty runs at the time that it requested, without a wake-up', async () => {
  const fixture = await setUp([]);
  await fixture.world.clock.advance(limits.dutySafetyMs - 1);
  fixture.nextRoundMs = 4000;
  await fixture.world.clock.advance(1 + 8000);
  assert.equal(fixture.rounds, [0, limits.dutySafetyMs, limits.dutySafetyMs + 4000, limits.dutySafetyMs + 8000]);
  await fixture.stop();
});

test('a lost wake-up delays a duty by at most the safety period', async () => {
  const fixture = await setUp(['presence']);
  await fixture.world.clock.advance(1000);
  fixture.lost = 'yes';
  fixture.wakeUps.notify('presence');
  await fixture.world.clock.advance(limits.dutySafetyMs - 1001);
  assert.equal(fixture.rounds, [0]);
  await fixture.world.clock.advance(1);
  assert.equal(fixture.rounds, [0, limits.dutySafetyMs]);
  await fixture.stop();
});

test('a duty runs only on the leader, and as soon as the tracker becomes leader', async () => {
  const { world, rounds, wakeUps, stop } = await setUp(['any-entry']);
  await world.clock.advance(1000);
  world.leadership = undefined;
  wakeUps.recheck();
  await world.state.session();
  wakeUps.recheck();
  await world.clock.advance(3 * limits.dutySafetyMs);
  assert.equal(rounds, [0]);

  world.lead(2);
  wakeUps.recheck();
  await world.clock.advance(0);

  assert.equal(rounds, [0, 1000 + 3 * limits.dutySafetyMs]);
  await stop();
});

test.run();
