// Decides which spans of content numbers the leader searches for small files to merge, and when.

import { limits } from '../../../base/limits.ts';
import { spanOf } from '../../../storage/meta/core/content/bundles.ts';

/** The next content number at some time. */
interface Sample {
  readonly atMs: number;
  readonly next: number;
}

/** `orphans`: only bundles that contain the bytes of a rejected file. These cannot wait for a better time. */
export type MergeScope = 'all' | 'orphans';

export class MergeSchedule {
  /** Spans before this sample are old enough to merge once the next one is taken. */
  #checkpoint: Sample | undefined;
  #idleSpans = 0;
  #nextIdleMs = 0;
  /** The first span that each scope has not finished. */
  readonly #spans: Record<MergeScope, number> = { all: 0, orphans: 0 };
  #rateSample: Sample | undefined;
  #isBusy = false;
  #scope: MergeScope = 'all';

  get scope(): MergeScope {
    return this.#scope;
  }

  /** The span to search now, if any. */
  get span(): number | undefined {
    const span = this.#spans[this.#scope];
    return span < this.#idleSpans ? span : undefined;
  }

  /** When there may be more to search. Postponed spans are due at once, since the load may end at any time. */
  get dueMs(): number {
    return this.#spans.all < this.#idleSpans ? 0 : this.#nextIdleMs;
  }

  /** `idleMs`: how long a span must have been left alone. */
  update(now: Sample, idleMs: number, isSpaceShort: boolean): void {
    this.#rateSample ??= now;
    const elapsedMs = now.atMs - this.#rateSample.atMs;
    if (elapsedMs >= Math.min(idleMs, limits.bundleRateWindowMs)) {
      this.#isBusy = (now.next - this.#rateSample.next) * 1000 > limits.bundleBusyFilesPerSecond * elapsedMs;
      this.#rateSample = now;
    }
    this.#scope = this.#isBusy || isSpaceShort ? 'orphans' : 'all';
    if (this.#checkpoint === undefined || now.atMs - this.#checkpoint.atMs >= idleMs) {
      const old = this.#checkpoint?.next ?? 0;
      if (old !== now.next) {
        this.#spans.all = Math.min(this.#spans.all, spanOf(old));
        this.#spans.orphans = Math.min(this.#spans.orphans, spanOf(old));
      }
      // The last span qualifies once it stops growing.
      this.#idleSpans = spanOf(old) + (old === now.next ? 1 : 0);
      this.#checkpoint = now;
    }
    this.#nextIdleMs = this.#checkpoint.atMs + idleMs;
  }

  finishSpan(): void {
    this.#spans[this.#scope] += 1;
    this.#spans.orphans = Math.max(this.#spans.orphans, this.#spans.all);
  }
}
