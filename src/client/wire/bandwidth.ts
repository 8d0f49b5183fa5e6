// How many bytes of chunks travel at once, and how many a second if that is limited, of all transfers of one client together. A chunk waits for its turn
// and then travels at full speed, so that no request times out for it; and what is lost when the client dies is little.

import { Semaphore } from '../../async/semaphore.ts';
import { sleep } from '../../async/sleep.ts';
import type { Clock } from '../../base/clock.ts';
import { limits } from '../../base/limits.ts';
import { afterTravel, firstWindow, type TravelWindow } from '../core/travel-window.ts';

export type Direction = 'up' | 'down';

interface Lane {
  readonly room: Semaphore;
  window: TravelWindow;
  /** Bytes in flight that did not wait for room. */
  expressBytes: number;
}

function emptyLane(): Lane {
  return { room: new Semaphore({ permits: limits.travelBytesMax, waitersMax: limits.uploadWaitersMax }), window: firstWindow, expressBytes: 0 };
}

export class Bandwidth {
  readonly #clock: Clock;
  readonly #lanes: Readonly<Record<Direction, Lane>> = { up: emptyLane(), down: emptyLane() };
  readonly #limits = new Set<{ readonly bytesPerSecond: number }>();
  /** When what has had its turn will be through. */
  #freeMs = 0;

  constructor(deps: { readonly clock: Clock }) {
    this.#clock = deps.clock;
  }

  get isLimited(): boolean {
    return this.#limits.size > 0;
  }

  /** How many chunks a download reads ahead. */
  get chunksAhead(): number {
    return this.#lanes.down.window.link === 'distant' ? limits.chunksAheadDistant : limits.chunksAheadDefault;
  }

  /** Holds until the returned function is called; of several limits the lowest counts. */
  limit(bytesPerSecond: number): () => void {
    const limit = { bytesPerSecond };
    this.#limits.add(limit);
    return () => void this.#limits.delete(limit);
  }

  /** Runs `work`, which moves so many bytes, as soon as there is room for them. */
  async run<T>({ bytes, direction }: { readonly bytes: number; readonly direction: Direction }, signal: AbortSignal, work: () => Promise<T>): Promise<T> {
    const lane = this.#lanes[direction];
    if (this.#limits.size === 0 && lane.expressBytes + bytes <= limits.expressBytesMax) {
      lane.expressBytes += bytes;
      try {
        return await work();
      } finally {
        lane.expressBytes -= bytes;
      }
    }
    // The smaller the window, the more room each takes.
    const room = Math.ceil((bytes * limits.travelBytesMax) / lane.window.bytes);
    return lane.room.run(signal, async () => {
      if (this.#limits.size > 0) await this.#turn(bytes, signal);
      const startMs = this.#clock.monotonicMs();
      const result = await work();
      lane.window = afterTravel(lane.window, { bytes, ms: this.#clock.monotonicMs() - startMs });
      return result;
    }, Math.max(1, Math.min(room, limits.travelBytesMax)));
  }

  async #turn(bytes: number, signal: AbortSignal): Promise<void> {
    const bytesPerSecond = Math.min(...Array.from(this.#limits, (limit) => limit.bytesPerSecond));
    const nowMs = this.#clock.monotonicMs();
    const startMs = Math.max(nowMs, this.#freeMs);
    this.#freeMs = startMs + (bytes * 1000) / bytesPerSecond;
    if (startMs > nowMs) await sleep(startMs - nowMs, this.#clock, signal);
  }
}
