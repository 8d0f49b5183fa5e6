// Duty: read again what somebody doubts (read-repair). A reader's word deletes nothing: the store compares the copy with its name, and drops it
// only when it is damaged. What is missing here already is fetched sooner. Doubts beyond the bound are forgotten, scrubbing finds the rest.

import { mustExist } from '../../../base/assert.ts';
import type { ChunkId } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { sleep } from '../../../async/sleep.ts';
import type { Clock } from '../../../base/clock.ts';
import { type ClassCode, fromClassCode, slotsOf } from '../../../model/storage-class.ts';
import type { Logger } from '../../../observe/log.ts';
import type { ChunkStore } from '../../../storage/chunks/chunk-store.ts';
import type { Pace } from '../pace.ts';

export interface DoubtedChunk {
  readonly classCode: ClassCode;
  readonly chunk: ChunkId;
}

export interface SecondLookDeps {
  readonly store: Pick<ChunkStore, 'verify' | 'condition'>;
  readonly pace: Pace;
  readonly clock: Clock;
  readonly log: Logger;
  /** Has a chunk fetched as soon as possible, if it is wanted. */
  readonly hurry: (doubted: DoubtedChunk) => void;
}

export class SecondLook {
  readonly #deps: SecondLookDeps;
  /** By user. Users take turns, so that one cannot push out or delay the doubts of others. */
  readonly #doubted = new Map<string, Map<string, DoubtedChunk>>();
  #doubts = 0;

  constructor(deps: SecondLookDeps) {
    this.#deps = deps;
  }

  /** How many came so far: the number of those that wait may be the same again when the duty looks. */
  get doubts(): number {
    return this.#doubts;
  }

  doubt(doubted: DoubtedChunk, user = ''): void {
    const own = this.#doubted.get(user) ?? new Map<string, DoubtedChunk>();
    if (own.size >= limits.doubtsMax || (own.size === 0 && this.#doubted.size >= limits.doubtReportersMax)) return;
    this.#doubted.set(user, own.set(`${doubted.classCode}/${doubted.chunk}`, doubted));
    this.#doubts += 1;
  }

  async round(signal: AbortSignal): Promise<void> {
    const { store, pace, clock } = this.#deps;
    for (const [user, own] of this.#doubted) {
      if (store.condition() === 'closed') return;
      const [name, doubted] = mustExist(own.entries().next().value, 'a user is kept only with a doubt');
      own.delete(name);
      this.#doubted.delete(user);
      if (own.size > 0) this.#doubted.set(user, own);
      const endStep = pace.beginStep();
      await this.#look(doubted);
      const restMs = endStep();
      if (restMs > 0) await sleep(restMs, clock, signal);
    }
  }

  async #look(doubted: DoubtedChunk): Promise<void> {
    let intact = 0;
    for (let shard = 0; shard < slotsOf(fromClassCode(doubted.classCode)); shard += 1) {
      const found = await this.#deps.store.verify({ ...doubted, shard });
      if (found === 'intact') intact += 1;
      if (found === 'damaged') this.#deps.log.warn('chunk.corrupt', { chunk: doubted.chunk });
    }
    if (intact === 0) this.#deps.hurry(doubted);
  }
}
