// How everything that a seeder holds gets read: evenly, at once when asked for, and once also across restarts.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { JobId } from '../../../base/ids.ts';
import { limits, second } from '../../../base/limits.ts';
import { openLog, type LogRecord } from '../../../observe/log.ts';
import { noMetrics } from '../../../observe/metrics.ts';
import { MemoryChunkStore } from '../../../../test/doubles/storage/memory-chunk-store.ts';
import { ManualClock } from '../../../../test/support/manual-clock.ts';
import { MemoryFileIo } from '../../../../test/support/memory-file-io.ts';
import { bodyOf, cluster, keyOf, never, sha256, toStore, type Body } from '../../../../test/support/seeder-world.ts';
import { Pace } from '../pace.ts';
import { Upkeep } from '../upkeep.ts';
import { Scrubber } from './scrub.ts';

interface Desk {
  readonly store: MemoryChunkStore;
  readonly lines: LogRecord[];
  upkeep: Upkeep;
  readonly read: string[];
  order(orders: { readonly scrubMs?: number; readonly scrubJob?: number; readonly restFactor?: number }): void;
  restart(): void;
  /** The duty is called as often as the station calls it. */
  pass(ms: number): Promise<void>;
}

async function deskOf(bodies: readonly Body[], stepMs = 0): Promise<Desk> {
  const clock = new ManualClock();
  const files = new MemoryFileIo();
  const store = new MemoryChunkStore({ cluster }, { clock, sha256 });
  await store.put(bodies.map((each) => toStore(each, 1)));
  const lines: LogRecord[] = [];
  const read: string[] = [];
  const scrub = store.scrub.bind(store);
  store.scrub = async (place) => {
    const step = await scrub(place);
    if (step.chunks > 0) read.push(step.next ?? '');
    clock.advanceNow(stepMs);
    return step;
  };
  const start = (upkeep: Upkeep): Scrubber => new Scrubber({ path: '/scrub' }, {
    store, files, upkeep, clock, metrics: noMetrics, pace: new Pace({ clock, upkeep }), log: openLog({ node: 's1', level: 'debug' }, { sink: (line) => lines.push(line), clock }),
  });
  const desk: Desk = {
    store, lines, read, upkeep: new Upkeep(),
    order: ({ scrubMs = limits.scrubMs, scrubJob, restFactor = 0 }) => {
      const { scrubJob: _, ...orders } = desk.upkeep.orders;
      desk.upkeep.obey({ ...orders, scrubMs, restFactor, ...(scrubJob === undefined ? {} : { scrubJob: scrubJob as JobId }) });
    },
    restart: () => {
      desk.upkeep = new Upkeep();
      scrubber = start(desk.upkeep);
    },
    pass: async (ms) => {
      const endMs = clock.monotonicMs() + ms;
      while (clock.monotonicMs() < endMs) {
        const round = scrubber.round(never);
        await clock.advance(Math.min(limits.dutyRestMs, endMs - clock.monotonicMs()));
        await round;
      }
    },
  };
  let scrubber = start(desk.upkeep);
  return desk;
}

const bodies = Array.from({ length: 8 }, (_, i) => bodyOf(`scrubbed ${i}`));

test('everything is read once in the time that the cluster says, evenly', async () => {
  const desk = await deskOf(bodies);
  desk.order({ scrubMs: 80 * second });
  await desk.pass(5 * second);
  assert.is(desk.read.length, 1);
  await desk.pass(30 * second);
  assert.is(desk.read.length, 4);
  await desk.pass(44 * second);
  assert.is(new Set(desk.read).size, 8);
  assert.is(desk.read.length, 8);
});

test('a large store is read in a few stretches, between which nothing is read, and whole within the period', async () => {
  const desk = await deskOf(Array.from({ length: 5 * limits.scrubStretchesMin }, (_, i) => bodyOf(`scrubbed ${100 + i}`)));
  desk.order({ scrubMs: 20 * second * limits.scrubStretchesMin });
  const counts: number[] = [];
  for (let stretch = 0; stretch < limits.scrubStretchesMin; stretch += 1) {
    await desk.pass(second);
    const { length } = desk.read;
    await desk.pass(18.5 * second);
    assert.is(desk.read.length, length);
    counts.push(length);
    await desk.pass(0.5 * second);
  }

  assert.equal(counts.slice(0, 3), [5, 10, 15]);
  assert.is(new Set(desk.read).size, 5 * limits.scrubStretchesMin);
});

test('a job reads everything now, with rests between the steps, and is done once', async () => {
  const desk = await deskOf(bodies, 100);
  await desk.pass(second);
  desk.order({ scrubJob: 7, restFactor: 9 });
  await desk.pass(4 * second);
  assert.is(desk.upkeep.report.scrub, 'job');
  assert.ok(desk.upkeep.report.scrubbedChunks >= 4 && desk.upkeep.report.scrubbedChunks <= 6, `${desk.upkeep.report.scrubbedChunks} in 4 s, one a second`);
  await desk.pass(8 * second);
  assert.equal([desk.upkeep.report.scrub, desk.upkeep.report.scrubJob, desk.upkeep.report.scrubbedChunks], ['job-done', 7, 8]);

  const { length } = desk.read;
  desk.restart();
  desk.order({ scrubJob: 7 });
  await desk.pass(second);
  assert.equal([desk.upkeep.report.scrub, desk.upkeep.report.scrubbedChunks], ['job-done', 8]);
  assert.ok(desk.read.length <= length + 1, 'not again');
});

test('a restart goes on where the last note was', async () => {
  const desk = await deskOf(bodies);
  desk.order({ scrubMs: 8 * limits.scrubNoteMs });
  await desk.pass(5.5 * limits.scrubNoteMs);
  const before = new Set(desk.read);
  desk.restart();
  desk.order({ scrubMs: 8 * limits.scrubNoteMs });
  await desk.pass(2.5 * limits.scrubNoteMs);

  assert.is(new Set([...before, ...desk.read]).size, 8);
  assert.ok(desk.read.length <= 10, `${desk.read.length} read for 8`);
});

test('a cancelled job leaves its pass to the steady pace', async () => {
  const desk = await deskOf(bodies, 100);
  desk.order({ scrubJob: 3, restFactor: 9 });
  await desk.pass(3 * second);
  const { length } = desk.read;
  desk.order({});
  await desk.pass(60 * second);

  assert.is(desk.upkeep.report.scrub, 'steady');
  assert.is(desk.read.length, length);
});

test('damage is counted, told to the log, and gone from what is held', async () => {
  const desk = await deskOf(bodies);
  desk.store.flipBit(keyOf(bodies[2] as Body), 3);
  desk.order({ scrubJob: 1 });
  await desk.pass(second);

  assert.is(desk.upkeep.report.damagedChunks, 1);
  assert.equal(desk.lines.filter(({ event }) => event === 'chunk.corrupt').map(({ chunk }) => chunk), [bodies[2]?.chunk]);
  assert.is(desk.store.lookup(keyOf(bodies[2] as Body)), undefined);
});

test('an empty seeder is done with a job at once, and does not spin', async () => {
  const desk = await deskOf([]);
  await desk.pass(second);
  desk.order({ scrubJob: 1 });
  let steps = 0;
  const { scrub } = desk.store;
  desk.store.scrub = (place) => {
    steps += 1;
    return scrub(place);
  };
  await desk.pass(10 * second);

  assert.is(desk.upkeep.report.scrub, 'job-done');
  assert.ok(steps <= 3, `${steps} steps`);
  assert.is(desk.lines.length, 1, 'one line for the job, none for empty passes');
});

test('what arrives at an empty seeder is not read again at once', async () => {
  const desk = await deskOf([]);
  desk.order({ scrubMs: 4 * limits.scrubNoteMs * limits.scrubStretchesMin });
  await desk.pass(second);
  await desk.store.put([toStore(bodyOf('new'), 1)]);

  await desk.pass(3 * limits.scrubNoteMs);
  assert.is(desk.read.length, 0);
  await desk.pass(2 * limits.scrubNoteMs);
  assert.is(desk.read.length, 1);
});

test.run();
