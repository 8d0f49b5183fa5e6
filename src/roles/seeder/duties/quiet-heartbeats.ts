// A seeder's heartbeats in quiet mode. While the seeder has nothing new to report, it lets the leader hold the response
// (a long poll), and cancels the wait when something changes locally. Checking for changes is most of an idle seeder's
// work.

import { notNeeded, onAbort } from '../../../async/abort.ts';
import type { CancelTimer, Clock } from '../../../base/clock.ts';
import type { LogIndex } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { Heartbeat } from './heartbeat.ts';

export interface QuietHeartbeatsDeps {
  readonly heartbeat: Pick<Heartbeat, 'round' | 'news' | 'isQuiet'>;
  readonly clock: Clock;
  /** Called at each check during a held heartbeat. */
  readonly onCheck: () => void;
}

export class QuietHeartbeats {
  readonly #deps: QuietHeartbeatsDeps;
  /** The content and time of the last heartbeat. */
  #sent: { readonly fingerprint: string; readonly atMs: number } | undefined;
  /** The time of the last heartbeat that was not held. */
  #lastActiveMs = 0;
  /** Reschedules the next check. Set only during a held heartbeat with infrequent checks. */
  #scheduleCheck: ((ms: number) => void) | undefined;

  constructor(deps: QuietHeartbeatsDeps) {
    this.#deps = deps;
  }

  /** Sends one heartbeat. Returns the newest layout version, or undefined if the wait was cancelled. */
  async send(signal: AbortSignal): Promise<LogIndex | undefined> {
    const { heartbeat, clock, onCheck } = this.#deps;
    const previous = this.#sent;
    const sent = { fingerprint: heartbeat.news(), atMs: clock.monotonicMs() };
    this.#sent = sent;
    if (!heartbeat.isQuiet || previous?.fingerprint !== sent.fingerprint) {
      this.#lastActiveMs = sent.atMs;
      return heartbeat.round(signal);
    }
    const longPoll = new AbortController();
    const unsubscribe = onAbort(signal, () => longPoll.abort(signal.reason));
    const periodMs =
      sent.atMs - this.#lastActiveMs < limits.idleSeederAfterMs ? limits.heartbeatMs : limits.idleSeederCheckMs;
    let cancel: CancelTimer | undefined;
    const scheduleCheck = (ms: number): void => {
      cancel?.();
      cancel = clock.schedule(ms, check);
    };
    const check = (): void => {
      scheduleCheck(periodMs);
      onCheck();
      if (this.#sent !== sent || heartbeat.news() !== sent.fingerprint) longPoll.abort(notNeeded);
    };
    if (periodMs > limits.heartbeatMs) this.#scheduleCheck = scheduleCheck;
    scheduleCheck(periodMs);
    try {
      const beats = Math.max(1, Math.round((sent.atMs - previous.atMs) / limits.heartbeatMs));
      return await heartbeat.round(longPoll.signal, { beats });
    } catch (error) {
      if (longPoll.signal.aborted && !signal.aborted) return undefined;
      throw error;
    } finally {
      this.#scheduleCheck = undefined;
      cancel?.();
      unsubscribe();
    }
  }

  /**
   * Cancels a held heartbeat at the next check, within a second, by which time it has reached the leader. The next
   * heartbeat is not held.
   */
  interrupt(): void {
    if (this.#sent !== undefined) this.#scheduleCheck?.(limits.heartbeatMs);
    this.#sent = undefined;
  }
}
