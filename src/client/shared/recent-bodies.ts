// The small chunks that the clients of this process have just stored. Programs often read what they have just written, and
// such a read then needs no seeder. It still gets the chunk's id from a tracker, and verifies the bytes (docs/decisions/0293).

import { registerReclaimableMemory } from '../../async/reclaimable-memory.ts';
import type { Clock } from '../../base/clock.ts';
import type { ChunkId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { ChunkPart } from '../../model/chunk-parts.ts';

/** Chunks that are evicted together. */
interface Generation {
  readonly chunks: Map<ChunkId, Uint8Array>;
  readonly startedMs: number;
  bytes: number;
}

export class RecentBodies {
  readonly #clock: Clock;
  /** At most two, newest first. */
  #generations: readonly Generation[] = [];

  constructor(deps: { readonly clock: Clock }) {
    this.#clock = deps.clock;
    registerReclaimableMemory(this);
  }

  /** Keeps a copy. */
  put(chunk: ChunkId, bytes: Uint8Array): void {
    const newest = this.#generationFor(bytes.length);
    newest.chunks.set(chunk, new Uint8Array(bytes));
    newest.bytes += bytes.length;
  }

  /** Returns a copy. */
  read(chunk: ChunkId, { offset, bytes }: ChunkPart): Uint8Array | undefined {
    const generation = this.#generations.find(({ chunks }) => chunks.has(chunk));
    if (generation === undefined || this.#clock.monotonicMs() - generation.startedMs >= limits.recentBodiesMs)
      return undefined;
    return generation.chunks.get(chunk)?.slice(offset, offset + bytes);
  }

  releaseMemory(): void {
    this.#generations = [];
  }

  #generationFor(bytes: number): Generation {
    const nowMs = this.#clock.monotonicMs();
    const [newest] = this.#generations;
    const isYoung = newest !== undefined && nowMs - newest.startedMs < limits.recentBodiesMs / 2;
    if (isYoung && newest.bytes + bytes <= limits.recentBodiesBytesMax / 2) return newest;
    const next: Generation = { chunks: new Map(), startedMs: nowMs, bytes: 0 };
    this.#generations = newest === undefined ? [next] : [next, newest];
    return next;
  }
}
