// Duty: hash every copy that was never hashed here, because the first release stored it or the index was rebuilt. It scans the
// index once after each start, paced like other background work. Later copies are hashed when they are stored.

import { sleep } from '../../../async/sleep.ts';
import type { Clock } from '../../../base/clock.ts';
import type { ChunkId } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { ClassCode } from '../../../model/storage-class.ts';
import type { Logger } from '../../../observe/log.ts';
import type { ChunkStore } from '../../../storage/chunks/chunk-store.ts';
import type { LayoutView } from '../layout-view.ts';
import type { Pace } from '../pace.ts';

export interface UnhashedVerifierDeps {
  readonly store: Pick<ChunkStore, 'held' | 'verify' | 'condition'>;
  readonly layout: Pick<LayoutView, 'current'>;
  readonly pace: Pace;
  readonly clock: Clock;
  readonly log: Logger;
}

export class UnhashedVerifier {
  readonly #deps: UnhashedVerifierDeps;
  /** The last chunk checked in each class, so that the next round resumes there after a failure. */
  readonly #cursors = new Map<ClassCode, ChunkId | 'done'>();

  constructor(deps: UnhashedVerifierDeps) {
    this.#deps = deps;
  }

  async round(signal: AbortSignal): Promise<void> {
    const { store, layout } = this.#deps;
    for (const { classCode } of layout.current()?.classes ?? []) {
      for (let cursor = this.#cursors.get(classCode); cursor !== 'done'; cursor = this.#cursors.get(classCode)) {
        if (store.condition() === 'closed') return;
        this.#cursors.set(classCode, await this.#step(classCode, cursor, signal));
      }
    }
  }

  async #step(classCode: ClassCode, after: ChunkId | undefined, signal: AbortSignal): Promise<ChunkId | 'done'> {
    const { store, log } = this.#deps;
    const page = await this.#paced(
      () => store.held({ classCode, partition: 0, of: 1 }, after, limits.scrubStepRecords),
      signal,
    );
    for (const { key, verifiedMs } of page) {
      if (verifiedMs > 0) continue;
      if ((await this.#paced(() => store.verify(key), signal)) === 'damaged')
        log.warn('chunk.corrupt', { chunk: key.chunk });
    }
    return page.at(-1)?.key.chunk ?? 'done';
  }

  async #paced<T>(work: () => Promise<T>, signal: AbortSignal): Promise<T> {
    const endStep = this.#deps.pace.beginStep();
    const result = await work();
    const pauseMs = endStep();
    if (pauseMs > 0) await sleep(pauseMs, this.#deps.clock, signal);
    signal.throwIfAborted();
    return result;
  }
}
