// The bytes that a piece of work has moved over the network. Its abort signal carries the count from the socket to the
// deadlines and hedges above it, so that they can tell a slow link from a silent peer (docs/decisions/0322).

import type { CancelTimer, Clock } from '../base/clock.ts';
import { limits, second } from '../base/limits.ts';

/** `relayed`: the peer has the whole message, and passes it on to other nodes. */
export type Leg = 'direct' | 'relayed';

/** A message that arrives all at once is not counted: repeated refusals must not extend a deadline. */
export class Progress {
  bytes = 0;
  /** When its first byte moved, and when anything last did. Both are `startMs` until then. */
  firstMs: number;
  lastMs: number;
  /** Of the latest bytes. */
  leg: Leg = 'direct';
  /** The work has all of its bytes, and is only verifying them. */
  isReceived = false;
  readonly startMs: number;
  readonly #parent: Progress | undefined;

  /** Whatever moves also counts for `parent`. */
  constructor(nowMs: number, parent: Progress | undefined) {
    this.startMs = nowMs;
    this.firstMs = nowMs;
    this.lastMs = nowMs;
    this.#parent = parent;
  }

  add(bytes: number, nowMs: number, leg: Leg = 'direct'): void {
    if (this.bytes === 0) this.firstMs = nowMs;
    this.bytes += bytes;
    this.lastMs = nowMs;
    this.leg = leg;
    this.#parent?.add(bytes, nowMs, leg);
  }

  bytesPerMs(nowMs: number): number {
    return this.bytes / Math.max(1, nowMs - this.startMs);
  }

  /** When it will have stood still for `timeoutMs`, or have been too slow on average. */
  stalledAtMs(timeoutMs: number): number {
    const earnedMs = timeoutMs + (this.bytes * second) / limits.movingBytesPerSecondMin;
    return Math.min(this.lastMs, this.startMs + earnedMs) + timeoutMs;
  }

  /** Calls `call` at `stalledAtMs`. Progress costs no timer: the one timer is set again when it fires early. */
  whenStalled(timeoutMs: number, clock: Clock, call: () => void): CancelTimer {
    let dueMs = this.stalledAtMs(timeoutMs);
    const check = (): void => {
      const previousMs = dueMs;
      dueMs = this.stalledAtMs(timeoutMs);
      if (dueMs === previousMs) call();
      else cancel = clock.schedule(dueMs - clock.monotonicMs(), check);
    };
    let cancel = clock.schedule(timeoutMs, check);
    return () => cancel();
  }
}

/** Of the messages that a node sends on behalf of a request. */
export class RelayProgress extends Progress {
  override add(bytes: number, nowMs: number): void {
    super.add(bytes, nowMs, 'relayed');
  }
}

/** Undefined unless the signal is from a `Canceller` that was given one. */
export function progressOf(signal: AbortSignal): Progress | undefined {
  return (signal as { readonly progress?: Progress }).progress;
}
