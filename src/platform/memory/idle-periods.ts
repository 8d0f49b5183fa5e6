// Detects when a process can do expensive cleanup without delaying its own requests or other nodes on the machine.

import { cpus } from 'node:os';
import { limits } from '../../base/limits.ts';

/** Cumulative CPU time. The machine's times are summed over its cores. */
export interface CpuTimes {
  readonly processMs: number;
  readonly machineBusyMs: number;
  readonly machineIdleMs: number;
}

export function readCpuTimes(): CpuTimes {
  const { user, system } = process.cpuUsage();
  const cores = cpus().map(({ times }) => times);
  return {
    processMs: (user + system) / 1000,
    machineBusyMs: cores.reduce((sum, core) => sum + core.user + core.sys + core.irq, 0),
    machineIdleMs: cores.reduce((sum, core) => sum + core.idle + core.nice, 0),
  };
}

export class IdlePeriods {
  #before: CpuTimes;
  /** The number of consecutive periods in which the process was idle. */
  #count = 0;

  constructor(start: CpuTimes) {
    this.#before = start;
  }

  /**
   * Ends a period of `limits.idleCheckMs`. A machine that is more than half busy postpones the cleanup, but not
   * indefinitely.
   */
  end(now: CpuTimes): 'clean-up' | 'wait' {
    const before = this.#before;
    this.#before = now;
    const isIdle = now.processMs - before.processMs < limits.idleCheckMs * limits.idleCpuShare;
    const isMachineBusy = now.machineBusyMs - before.machineBusyMs > now.machineIdleMs - before.machineIdleMs;
    this.#count = isIdle ? this.#count + 1 : 0;
    return this.#count >= (isMachineBusy ? limits.idleChecksOnBusyMachine : 1) ? 'clean-up' : 'wait';
  }
}
