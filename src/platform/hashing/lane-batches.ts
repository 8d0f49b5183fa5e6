// Hashes small bodies that are submitted together, such as the chunks of a pack, in parallel lanes on the calling
// thread.

import { totalBytes } from '../../base/bytes.ts';
import type { ChunkId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { nameInline } from '../hash-pool.ts';
import { lanes, type Sha256Lanes } from './sha256-lanes.ts';

interface PendingHash {
  readonly bytes: Uint8Array;
  readonly resolve: (chunk: ChunkId) => void;
}

export class LaneBatches {
  readonly #lanes: Pick<Sha256Lanes, 'hashEach'>;
  #pending: PendingHash[] = [];

  constructor(sha256: Pick<Sha256Lanes, 'hashEach'>) {
    this.#lanes = sha256;
  }

  name(bytes: Uint8Array): ChunkId | Promise<ChunkId> {
    if (bytes.length < limits.laneBodyBytesMin) return nameInline(bytes);
    return new Promise((resolve) => {
      if (this.#pending.push({ bytes, resolve }) === 1) void Promise.resolve().then(() => this.#flush());
    });
  }

  #flush(): void {
    // A batch takes as long as its longest body, so bodies of similar length are batched together.
    const pending = this.#pending.sort((left, right) => right.bytes.length - left.bytes.length);
    this.#pending = [];
    while (pending.length > 0) {
      const bodies = pending.slice(0, lanes).map(({ bytes }) => bytes);
      const longest = bodies[0] as Uint8Array;
      const shouldBatch = totalBytes(bodies) >= limits.laneBodiesMin * longest.length;
      for (const chunk of shouldBatch ? this.#lanes.hashEach(bodies) : [nameInline(longest)])
        pending.shift()?.resolve(chunk);
    }
  }
}
