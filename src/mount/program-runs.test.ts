import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../test/support/manual-clock.ts';
import { limits } from '../base/limits.ts';
import { seededRng } from '../base/rng.ts';
import { isFromMachine } from '../model/operation-origin.ts';
import { ProgramRuns } from './program-runs.ts';

test('all threads of a process share one operation id until the process pauses', async () => {
  const clock = new ManualClock({ wallMs: 1 });
  const device = { processOf: (thread: number) => Math.floor(thread / 10) };
  const machineOf = (uid: number): string => String(uid).padStart(10, '0');
  const runs = new ProgramRuns({ device, clock, rng: seededRng(1), machineOf });

  const first = runs.operationOf({ thread: 51, uid: 7 });
  await clock.advance(limits.mountRunPauseMs);
  assert.is(runs.operationOf({ thread: 52, uid: 7 }), first);
  assert.is.not(runs.operationOf({ thread: 60, uid: 7 }), first, 'another program');
  assert.ok(isFromMachine(first, { machine: machineOf(7), maker: 'program' }));

  await clock.advance(limits.mountRunPauseMs + 1);
  assert.is.not(runs.operationOf({ thread: 51, uid: 7 }), first);
});

test.run();
