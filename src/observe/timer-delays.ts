// Measures event loop delay by how late this process's timers fire, without a timer of its own. It is the first sign of
// a busy loop, or of a machine that is too small for its nodes.

import type { Clock } from '../base/clock.ts';
import { limits } from '../base/limits.ts';

export interface DelaySummary {
  readonly min: number;
  readonly max: number;
  readonly mean: number;
  readonly stddev: number;
  readonly p50: number;
  readonly p90: number;
  readonly p99: number;
}

export class TimerDelays {
  /** The clock whose timers are measured. */
  readonly clock: Clock;
  /** A ring buffer of the latest delays, in milliseconds. */
  readonly #delaysMs: number[] = [];
  #next = 0;

  constructor(clock: Clock) {
    this.clock = {
      monotonicMs: () => clock.monotonicMs(),
      wallMs: () => clock.wallMs(),
      schedule: (delayMs, callback) => {
        const dueMs = clock.monotonicMs() + delayMs;
        return clock.schedule(delayMs, () => {
          this.#record(clock.monotonicMs() - dueMs);
          callback();
        });
      },
    };
  }

  /** Statistics of the latest delays, in seconds. All are 0 until a timer has fired. */
  summary(): DelaySummary {
    const sorted = [...this.#delaysMs].sort((a, b) => a - b);
    const quantile = (share: number): number =>
      (sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))] ?? 0) / 1000;
    const mean = sorted.reduce((sum, each) => sum + each, 0) / Math.max(1, sorted.length);
    const variance = sorted.reduce((sum, each) => sum + (each - mean) ** 2, 0) / Math.max(1, sorted.length);
    const stddev = Math.sqrt(variance) / 1000;
    return {
      min: quantile(0),
      max: quantile(1),
      mean: mean / 1000,
      stddev,
      p50: quantile(0.5),
      p90: quantile(0.9),
      p99: quantile(0.99),
    };
  }

  #record(delayMs: number): void {
    this.#delaysMs[this.#next] = Math.max(0, delayMs);
    this.#next = (this.#next + 1) % limits.timerDelaysKept;
  }
}
