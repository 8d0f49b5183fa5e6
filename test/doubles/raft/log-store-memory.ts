// The log store without a disk, for tests and the simulator: what a write changed is "durable" as soon as it resolves.

import { assert } from '../../../src/base/assert.ts';
import { LogBlocks } from '../../../src/raft/driver/log/log-blocks.ts';
import { BlockLogStore } from '../../../src/raft/driver/log/log-store-blocks.ts';
import { emptyHardState, logStart } from '../../../src/raft/driver/log/log-start.ts';

export class MemoryLogStore extends BlockLogStore {
  #failNext: unknown;

  constructor() {
    super(new LogBlocks({ boundary: logStart, cacheBytesMax: Infinity }, neverLoaded), { hardState: emptyHardState });
  }

  /** The next write fails with this error and poisons the store. */
  failNext(error: unknown): void {
    this.#failNext = error;
  }

  async close(): Promise<void> {}

  protected async persist(): Promise<void> {
    if (this.#failNext !== undefined) throw this.#failNext;
  }
}

function neverLoaded(): never {
  assert(false, 'a log in memory is never loaded');
}
