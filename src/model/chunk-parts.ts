// Byte ranges of chunks, used to read small files from a bundle and to build a new bundle.

import type { ChunkId } from '../base/ids.ts';
import { limits } from '../base/limits.ts';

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

/** Sorts the files of a bundle, and splits them where many others lie between two of them. */
export function neighbours<Part extends ChunkPart>(parts: readonly Part[]): readonly (readonly Part[])[] {
  const runs: Part[][] = [];
  let end = -Infinity;
  for (const part of [...parts].sort((left, right) => left.offset - right.offset)) {
    if (part.offset - end > limits.bundledBytesMax) runs.push([]);
    runs.at(-1)?.push(part);
    end = Math.max(end, part.offset + part.bytes);
  }
  return runs;
}
