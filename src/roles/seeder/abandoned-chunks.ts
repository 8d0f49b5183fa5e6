// Chunks that a failed upload has just abandoned. The log condemns them without a grace period, so another upload of
// the same bytes may still be running with an older stamp. Such an upload rescues the chunks that it touches. This
// class deletes nothing: it tells the collector which condemned chunks to keep, and which need no quarantine.

import type { Clock } from '../../base/clock.ts';
import { limits } from '../../base/limits.ts';
import type { FeedPage } from '../../model/feed.ts';
import { type ChunkName, formatChunkName } from './unreferenced-chunks.ts';

export type AbandonState = 'abandoned' | 'rescued';

export class AbandonedChunks {
  readonly #clock: Clock;
  /** Oldest first. */
  readonly #marks = new Map<string, { rescues: number; readonly untilMs: number }>();

  constructor(deps: { readonly clock: Clock }) {
    this.#clock = deps.clock;
  }

  abandon(name: ChunkName): void {
    const nowMs = this.#clock.monotonicMs();
    for (const [text, { untilMs }] of this.#marks) {
      if (untilMs > nowMs && this.#marks.size < limits.abandonedChunksMax) break;
      this.#marks.delete(text);
    }
    this.#marks.delete(formatChunkName(name));
    this.#marks.set(formatChunkName(name), { rescues: 0, untilMs: nowMs + limits.abandonedMsMax });
  }

  /**
   * Rescues the chunks before `request` reaches the store: a deletion that was queued earlier then makes a touch return
   * false. No upload relies on a request that it has cancelled, which may be the failed upload's own.
   */
  async rescue<T>(names: readonly ChunkName[], signal: AbortSignal, request: () => Promise<T>): Promise<T> {
    const marks = names.flatMap((name) => this.#marks.get(formatChunkName(name)) ?? []);
    for (const mark of marks) mark.rescues += 1;
    try {
      return await request();
    } finally {
      if (signal.aborted) for (const mark of marks) mark.rescues -= 1;
    }
  }

  /** Clears the mark of each chunk that a file now references. */
  applyFeed({ events }: FeedPage): void {
    if (this.#marks.size === 0) return;
    for (const event of events) if (event.liveness === 'live') this.#marks.delete(formatChunkName(event));
  }

  /** For a chunk that the log has condemned. The mark stays, because each seeder's report may condemn it again. */
  stateOf(name: ChunkName): AbandonState | undefined {
    const mark = this.#marks.get(formatChunkName(name));
    if (mark === undefined || mark.untilMs <= this.#clock.monotonicMs()) return undefined;
    return mark.rescues > 0 ? 'rescued' : 'abandoned';
  }
}
