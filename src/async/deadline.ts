// A signal that also aborts when time is up, with `timeout`. Whoever makes one disposes of it, or its timer outlives the work.

import { Canceller } from './canceller.ts';
import type { CancelTimer, Clock } from '../base/clock.ts';
import { OffshoreError } from '../base/errors.ts';
import { onAbort } from './abort.ts';
import { Progress, progressOf } from './progress.ts';

export interface Deadline extends Disposable {
  readonly signal: AbortSignal;
  /** Milliseconds left; 0 when it is up. */
  remainingMs(): number;
}

/** Aborts after `timeoutMs`, or together with `signal` and for its reason. */
export function withTimeout(signal: AbortSignal, timeoutMs: number, clock: Clock): Deadline {
  const controller = new Canceller(progressOf(signal));
  const dueMs = clock.monotonicMs() + timeoutMs;
  const cancel = clock.schedule(timeoutMs, () => controller.abort(new OffshoreError('timeout', { timeoutMs })));
  return deadlineOf(controller, signal, cancel, () => Math.max(0, dueMs - clock.monotonicMs()));
}

/** The same, but the time starts again whenever bytes move under its signal. */
export function withStallTimeout(signal: AbortSignal, timeoutMs: number, clock: Clock): Deadline {
  const progress = new Progress(clock.monotonicMs(), progressOf(signal));
  const controller = new Canceller(progress);
  const cancel = progress.whenStalled(timeoutMs, clock, () => controller.abort(new OffshoreError('timeout', { timeoutMs })));
  return deadlineOf(controller, signal, cancel, () => Math.max(0, progress.stalledAtMs(timeoutMs) - clock.monotonicMs()));
}

/** Runs `work` under a deadline and disposes of it afterwards. */
export function within<T>(
  signal: AbortSignal, timeoutMs: number, clock: Clock, work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  return runUnder(withTimeout(signal, timeoutMs, clock), work);
}

/** The same for work whose size or link is unknown. */
export function unlessStalled<T>(
  signal: AbortSignal, timeoutMs: number, clock: Clock, work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  return runUnder(withStallTimeout(signal, timeoutMs, clock), work);
}

function deadlineOf(controller: Canceller, signal: AbortSignal, cancel: CancelTimer, remainingMs: () => number): Deadline {
  const off = onAbort(signal, () => controller.abort(signal.reason));
  const dispose = (): void => {
    cancel();
    off();
  };
  if (signal.aborted) dispose();
  return { signal: controller.signal, remainingMs, [Symbol.dispose]: dispose };
}

async function runUnder<T>(deadline: Deadline, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  try {
    return await work(deadline.signal);
  } finally {
    deadline[Symbol.dispose]();
  }
}
