// In quiet mode the leader holds its response to a seeder's heartbeat (a long poll), so that the seeder sends few
// heartbeats and still learns of a change at once. A seeder's silence is measured from the end of the hold. If the
// seeder is killed, the hold ends when its connection closes.

import { notNeeded, orAborted } from '../../async/abort.ts';
import { sleep } from '../../async/sleep.ts';
import type { Clock } from '../../base/clock.ts';
import type { SeederId } from '../../base/ids.ts';

interface HeartbeatHold {
  untilMs: number;
  readonly released: AbortController;
}

export class HeartbeatHolds {
  readonly #clock: Clock;
  /** The latest hold of each seeder. */
  readonly #holds = new Map<SeederId, HeartbeatHold>();

  constructor(deps: { readonly clock: Clock }) {
    this.#clock = deps.clock;
  }

  /** Resolves after `ms`, when the hold is released, or when the seeder disconnects. */
  async hold(seeder: SeederId, ms: number, signal: AbortSignal): Promise<void> {
    this.release(seeder);
    const hold = { untilMs: this.#clock.monotonicMs() + ms, released: new AbortController() };
    this.#holds.set(seeder, hold);
    await orAborted(sleep(ms, this.#clock, hold.released.signal), signal).catch(() => undefined);
    this.#end(hold);
  }

  /** When the seeder's last hold ended; the current time during a hold. */
  heldUntilMs(seeder: SeederId): number {
    return Math.min(this.#holds.get(seeder)?.untilMs ?? 0, this.#clock.monotonicMs());
  }

  release(seeder: SeederId): void {
    const hold = this.#holds.get(seeder);
    if (hold !== undefined) this.#end(hold);
  }

  releaseAll(): void {
    for (const hold of this.#holds.values()) this.#end(hold);
  }

  #end(hold: HeartbeatHold): void {
    hold.untilMs = Math.min(hold.untilMs, this.#clock.monotonicMs());
    hold.released.abort(notNeeded);
  }
}
