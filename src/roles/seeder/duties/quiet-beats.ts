// A seeder's heartbeats in quiet mode. While the seeder has nothing new to report, it lets the leader hold the response
// (a long poll), and cancels the wait when something changes locally. Checking for changes is most of an idle seeder's
// work.

import { notNeeded, onAbort } from '../../../async/abort.ts';
import type { CancelTimer, Clock } from '../../../base/clock.ts';
import type { LogIndex } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { Heartbeat } from './heartbeat.ts';

export interface QuietBeatsDeps {
  readonly heartbeat: Pick<Heartbeat, 'round' | 'news' | 'isQuiet'>;
  readonly clock: Clock;
  /** Called at each check during a held heartbeat. */
  readonly onCheck: () => void;
}

export class QuietBeats {
  readonly #deps: QuietBeatsDeps;
  /** The content and time of the last heartbeat. */
  #sent: { readonly news: string; readonly atMs: number } | undefined;
  /** The time of the last heartbeat that was not held. */
  #busyMs = 0;
  /** Reschedules the next check. Set only during a held heartbeat with infrequent checks. */
  #checkIn: ((ms: number) => void) | undefined;

  constructor(deps: QuietBeatsDeps) {
    this.#deps = deps;
  }

  /** Sends one heartbeat. Returns the newest layout version, or undefined if the wait was cancelled. */
  async beat(signal: AbortSignal): Promise<LogIndex | undefined> {
    const { heartbeat, clock, onCheck } = this.#deps;
    const before = this.#sent;
    const sent = { news: heartbeat.news(), atMs: clock.monotonicMs() };
    this.#sent = sent;
    if (!heartbeat.isQuiet || before?.news !== sent.news) {
      this.#busyMs = sent.atMs;
      return heartbeat.round(signal);
    }
    const held = new AbortController();
    const off = onAbort(signal, () => held.abort(signal.reason));
    const periodMs =
      sent.atMs - this.#busyMs < limits.idleSeederAfterMs ? limits.heartbeatMs : limits.idleSeederCheckMs;
    let cancel: CancelTimer | undefined;
    const checkIn = (ms: number): void => {
      cancel?.();
      cancel = clock.schedule(ms, check);
    };
    const check = (): void => {
      checkIn(periodMs);
      onCheck();
      if (this.#sent !== sent || heartbeat.news() !== sent.news) held.abort(notNeeded);
    };
    if (periodMs > limits.heartbeatMs) this.#checkIn = checkIn;
    checkIn(periodMs);
    try {
      const beats = Math.max(1, Math.round((sent.atMs - before.atMs) / limits.heartbeatMs));
      return await heartbeat.round(held.signal, { beats });
    } catch (error) {
      if (held.signal.aborted && !signal.aborted) return undefined;
      throw error;
    } finally {
      this.#checkIn = undefined;
      cancel?.();
      off();
    }
  }

  /**
   * Cancels a held heartbeat at the next check, within a second, by which time it has reached the leader. The next
   * heartbeat is not held.
   */
  interrupt(): void {
    if (this.#sent !== undefined) this.#checkIn?.(limits.heartbeatMs);
    this.#sent = undefined;
  }
}
