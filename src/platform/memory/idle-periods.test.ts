// When an idle process releases memory, on an idle machine and on a busy machine.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { IdlePeriods } from './idle-periods.ts';

const idle = { processMs: 100, machineBusyMs: 1000 };
const idleOnBusyMachine = { processMs: 100, machineBusyMs: 45_000 };
const working = { processMs: 5000, machineBusyMs: 6000 };

/** Returns the index of the period that triggers the first cleanup, on a machine with two cores. */
function firstCleanUp(used: readonly (typeof idle)[]) {
  let times = { processMs: 0, machineBusyMs: 0, machineIdleMs: 0 };
  const periods = new IdlePeriods(times);
  return used.findIndex(({ processMs, machineBusyMs }) => {
    times = {
      processMs: times.processMs + processMs,
      machineBusyMs: times.machineBusyMs + machineBusyMs,
      machineIdleMs: times.machineIdleMs + 60_000 - machineBusyMs,
    };
    return periods.end(times) === 'clean-up';
  });
}

test('a process cleans up once both it and its machine are idle', () => {
  assert.is(firstCleanUp([working, idleOnBusyMachine, idle]), 2);
});

test('on a busy machine, a process cleans up after ten consecutive idle periods', () => {
  assert.is(firstCleanUp([idleOnBusyMachine, working, ...Array(20).fill(idleOnBusyMachine)]), 11);
});

test.run();
