// Plans a bundle of small files: the parts to request from a seeder, and each file's offset in the new chunk.

import { mustExist } from '../../../base/assert.ts';
import { limits } from '../../../base/limits.ts';
import type { ChunkPart, ChunkWithParts } from '../../../model/chunk-parts.ts';
import type { BundleChunk } from '../../../model/operation.ts';

/** A file, and the chunk that it is a part of. */
export interface FileInChunk extends ChunkPart {
  readonly chunk: BundleChunk;
}

export interface BundlePlan<File> {
  readonly chunks: readonly ChunkWithParts[];
  readonly files: readonly { readonly file: File; readonly offset: number }[];
  readonly bytes: number;
}

/** Takes as many files as fit, in order. Files that share a range also share one in the new bundle. */
export function planBundle<File extends FileInChunk>(candidates: readonly File[]): BundlePlan<File> {
  const chunks = new Map<string, { readonly chunk: BundleChunk; readonly parts: Map<string, ChunkPart> }>();
  const selected: File[] = [];
  let bytes = 0;
  for (const file of candidates) {
    const source = chunks.get(file.chunk.chunk) ?? { chunk: file.chunk, parts: new Map<string, ChunkPart>() };
    const isNew = !source.parts.has(rangeKey(file));
    if (selected.length >= limits.bundleFilesMax || (isNew && bytes + file.bytes > limits.bundleBytesMax)) break;
    if (isNew) bytes += file.bytes;
    source.parts.set(rangeKey(file), { offset: file.offset, bytes: file.bytes });
    chunks.set(file.chunk.chunk, source);
    selected.push(file);
  }
  const sources = [...chunks.values()].map(({ chunk, parts }) => ({
    ...chunk,
    parts: [...parts.values()].sort((left, right) => left.offset - right.offset),
  }));
  const offsets = new Map<string, number>();
  let end = 0;
  for (const { chunk, parts } of sources) {
    for (const part of parts) {
      offsets.set(`${chunk} ${rangeKey(part)}`, end);
      end += part.bytes;
    }
  }
  const offsetOf = (file: File): number =>
    mustExist(offsets.get(`${file.chunk.chunk} ${rangeKey(file)}`), 'every selected file has a part');
  return { bytes, chunks: sources, files: selected.map((file) => ({ file, offset: offsetOf(file) })) };
}

/**
 * The files of the first chunk, and of the next ones while together they are small. On a full disk, a large bundle must
 * not outgrow the chunk that it replaces: it would take the reserve, and fit nowhere else once that chunk is deleted.
 */
export function filesOfFirstChunks<File extends FileInChunk>(files: readonly File[]): readonly File[] {
  const chunks = new Set<string>();
  let bytes = 0;
  const end = files.findIndex(({ chunk }) => {
    if (chunks.has(chunk.chunk)) return false;
    bytes += chunk.bytes;
    return chunks.add(chunk.chunk).size > 1 && bytes > limits.bundleSmallBytes;
  });
  return end === -1 ? files : files.slice(0, end);
}

function rangeKey({ offset, bytes }: ChunkPart): string {
  return `${offset} ${bytes}`;
}
