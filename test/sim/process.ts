// One simulated process: everything that reaches its code comes as an event here, so that it can be slow, stand still or die between
// any two of them. It is also its clock, which may run fast or slow. What is left of a dead process waits for ever and touches nothing.

import type { CancelTimer, Clock } from '../../src/base/clock.ts';
import { randomInt, type Rng } from '../../src/base/rng.ts';
import type { Schedule } from './schedule.ts';
import type { Trace } from './trace.ts';

export interface ProcessDeps {
  readonly schedule: Schedule;
  readonly rng: Rng;
  readonly trace: Trace;
}

export interface ProcessOptions {
  readonly name: string;
  /** How many of its seconds pass in a second. */
  readonly clockRate: number;
  readonly wallOffsetMs: number;
}

/** Longest time that an event keeps a healthy process. */
export const quickMsMax = 0.1;

export class SimProcess implements Clock {
  readonly name: string;
  readonly #options: ProcessOptions;
  readonly #deps: ProcessDeps;
  #state: 'alive' | 'dead' = 'alive';
  /** Nothing of it runs before then. */
  #busyUntilMs = 0;
  #wallOffsetMs: number;
  #suspendedUntilMs = 0;
  /** Time that its machine slept through. */
  #lostMs = 0;
  /** Longest time one event may keep it. */
  workMsMax = quickMsMax;

  constructor(options: ProcessOptions, deps: ProcessDeps) {
    this.name = options.name;
    this.#options = options;
    this.#deps = deps;
    this.#wallOffsetMs = options.wallOffsetMs;
  }

  /** Time of the world, which no process knows. */
  get worldMs(): number {
    return this.#deps.schedule.nowMs;
  }

  get alive(): boolean {
    return this.#state === 'alive';
  }

  monotonicMs(): number {
    return (this.#deps.schedule.nowMs - this.#lostMs) * this.#options.clockRate;
  }

  wallMs(): number {
    return Math.floor(this.#deps.schedule.nowMs + this.#wallOffsetMs);
  }

  schedule(delayMs: number, call: () => void): CancelTimer {
    const dueMs = this.monotonicMs() + delayMs;
    let cancel: CancelTimer = () => undefined;
    // A suspended machine's timers wait with its clock: what is not due yet is planned again.
    const plan = (): void => {
      const leftMs = dueMs - this.monotonicMs();
      cancel = this.run('timer', Math.max(0, leftMs) / this.#options.clockRate, () => (this.monotonicMs() < dueMs - 1e-6 ? plan() : call()));
    };
    plan();
    return () => cancel();
  }

  /** Runs `call` as an event of this process, `delayMs` from now at the earliest; never when it is dead by then. */
  run(label: string, delayMs: number, call: () => void): CancelTimer {
    const { schedule } = this.#deps;
    let planned = schedule.after(delayMs, label, () => attempt());
    const attempt = (): void => {
      if (this.#state === 'dead') return;
      if (schedule.nowMs < this.#busyUntilMs) {
        planned = schedule.at(this.#busyUntilMs, label, attempt);
        return;
      }
      this.#busyUntilMs = schedule.nowMs + this.workMsMax * this.#deps.rng();
      this.#deps.trace.note(schedule.nowMs, this.name, label);
      call();
    };
    return () => { planned.cancelled = true; };
  }

  /** Resolves as an event of this process; never, when it dies before. */
  wait(label: string, delayMs: number): Promise<void> {
    return new Promise((resolve) => { this.run(label, delayMs, resolve); });
  }

  /** SIGSTOP, a long collection of garbage: nothing runs, time goes on. */
  pause(ms: number): void {
    this.#busyUntilMs = Math.max(this.#busyUntilMs, this.#deps.schedule.nowMs + ms);
  }

  /** The machine is suspended: its monotonic clock stands still too. */
  suspend(ms: number): void {
    const { nowMs } = this.#deps.schedule;
    if (nowMs < this.#suspendedUntilMs) return;
    this.#suspendedUntilMs = nowMs + ms;
    this.pause(ms);
    // Nobody reads the clock before the machine resumes.
    this.#lostMs += ms;
  }

  /** The wall clock is set by up to a day either way, or now and then by up to a year. */
  jumpWall(): void {
    const ms = randomInt(this.#deps.rng, -86_400_000, 86_400_000);
    this.setWallForward(ms % 4 === 0 ? 365 * ms : ms);
  }

  setWallForward(ms: number): void {
    this.#wallOffsetMs += ms;
  }

  die(): void {
    this.#state = 'dead';
  }
}
