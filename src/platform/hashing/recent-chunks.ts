// A bounded map that keeps the values of the most recently set chunks.

import type { ChunkId } from '../../base/ids.ts';

/** Two generations, so that evicting costs nothing: it holds between half of `max` and `max`. */
export class RecentChunks<Value> {
  readonly #max: number;
  #young = new Map<ChunkId, Value>();
  #old = new Map<ChunkId, Value>();

  constructor(max: number) {
    this.#max = max;
  }

  get(chunk: ChunkId): Value | undefined {
    return this.#young.get(chunk) ?? this.#old.get(chunk);
  }

  set(chunk: ChunkId, value: Value): void {
    if (2 * this.#young.size >= this.#max) [this.#old, this.#young] = [this.#young, new Map()];
    this.#young.set(chunk, value);
  }
}
