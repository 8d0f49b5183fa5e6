// Byte ranges of chunks, used to read small files from a bundle and to build a new bundle.

import type { ChunkId } from '../base/ids.ts';

export interface ChunkPart {
  readonly offset: number;
  readonly bytes: number;
}

/** Parts of one chunk, in the requested order. */
export interface ChunkWithParts {
  readonly chunk: ChunkId;
  /** The length of the whole chunk. */
  readonly bytes: number;
  readonly parts: readonly ChunkPart[];
}
