// Changes the format of a store's new records, and tracks the segments that were written before its current key.
// `store.identity` announces each change durably before the first record that needs it.

import { assert } from '../../../base/assert.ts';
import type { FileIo } from '../../file-io.ts';
import type { ChunkIndex } from '../chunk-index.ts';
import type { SegmentRow } from '../core/index-codec.ts';
import type { SegmentPool } from '../segment-pool.ts';
import type { SegmentWriter } from '../segment-writer.ts';
import { type StoreIdentity, type StoreVersion, writeStoreIdentity } from '../store-identity.ts';
import type { BodyCodec, BodyFormat } from './body-codec.ts';

export interface StoreFormatDeps {
  readonly io: FileIo;
  readonly codec: BodyCodec;
  readonly index: ChunkIndex;
  readonly pool: SegmentPool;
  readonly writer: SegmentWriter;
}

export class StoreFormat {
  readonly #store: StoreIdentity & { readonly folder: string };
  readonly #deps: StoreFormatDeps;
  #version: StoreVersion;

  constructor(
    { store, version }: { readonly store: StoreIdentity & { readonly folder: string }; readonly version: StoreVersion },
    deps: StoreFormatDeps,
  ) {
    this.#store = store;
    this.#version = version;
    this.#deps = deps;
  }

  /** Segments of an earlier generation are stale: they are unencrypted, or use an older key. */
  get keyGeneration(): number {
    return this.#version.key?.generation ?? 0;
  }

  staleSegments(): readonly SegmentRow[] {
    return [...this.#deps.index.segments.values()].filter(({ generation }) => generation < this.keyGeneration);
  }

  /** Returns false if it must be tried again, because the store is too full. */
  async set(format: BodyFormat): Promise<boolean> {
    const { io, codec, pool, writer } = this.#deps;
    if (format.key?.id === codec.format.key?.id && format.compresses === codec.format.compresses) return true;
    assert(format.key !== undefined || codec.format.key === undefined, 'encryption is never turned off');
    return writer.alone(0, async () => {
      const newKey = format.key?.id === this.#version.key?.id ? undefined : format.key;
      if (newKey !== undefined || this.#version.number === 1) {
        // Compaction needs a free segment once the active one is sealed.
        await pool.refresh();
        if (pool.available === 0 && writer.activeSlot !== undefined) return false;
        const version = { number: 2, key: newKey && { id: newKey.id, generation: pool.nextGeneration() } } as const;
        await writeStoreIdentity(this.#store, version, io);
        this.#version = version;
      }
      if (newKey !== undefined) await writer.sealActive();
      codec.setFormat(format);
      return true;
    });
  }
}
