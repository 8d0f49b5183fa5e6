// Where the chunks of a file begin and end, and which of them are holes. A file is cut regularly: every entry of its manifest
// but the last is exactly `chunkBytes` long, holes too, so that an offset names its page without reading the pages before it.

import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { ManifestEntry } from '../../model/manifest.ts';

export interface ByteSpan {
  readonly start: number;
  readonly end: number;
}

/** One chunk of a file, by its number, and the part of it that a range wants (relative to the chunk). */
export interface ChunkSlice {
  readonly number: number;
  readonly bytes: number;
  readonly wanted: ByteSpan;
}

export function chunkCount(fileBytes: number, chunkBytes: number): number {
  return Math.ceil(fileBytes / chunkBytes);
}

/** The chunks that `range` needs, in order; the range is cut to the file. */
export function* slicesOfRange(range: ByteSpan, file: { readonly bytes: number; readonly chunkBytes: number }): Generator<ChunkSlice> {
  const end = Math.min(range.end, file.bytes);
  const start = Math.max(0, range.start);
  for (let number = Math.floor(start / file.chunkBytes); number * file.chunkBytes < end && start < end; number += 1) {
    const offset = number * file.chunkBytes;
    const bytes = Math.min(file.chunkBytes, file.bytes - offset);
    yield { number, bytes, wanted: { start: Math.max(0, start - offset), end: Math.min(bytes, end - offset) } };
  }
}

/** The longest file whose chunks a manifest can name. */
export function fileBytesMax(chunkBytes: number): number {
  return limits.uploadPagesMax * limits.pageEntriesMax * chunkBytes;
}

/** Throws `file-too-large` for a length that no manifest can name. */
export function mustFit(path: string, bytes: number, chunkBytes: number): void {
  const bytesMax = fileBytesMax(chunkBytes);
  if (bytes > bytesMax) throw new OffshoreError('file-too-large', { path, bytes, bytesMax });
}

export function pageOfChunk(number: number): { readonly page: number; readonly entry: number } {
  return { page: Math.floor(number / limits.pageEntriesMax), entry: number % limits.pageEntriesMax };
}

/** True when a page's entries are as long as a regular cut makes them. */
export function isRegularPage(entries: readonly ManifestEntry[], at: { readonly page: number; readonly fileBytes: number; readonly chunkBytes: number }): boolean {
  const first = at.page * limits.pageEntriesMax;
  const expected = Math.min(limits.pageEntriesMax, chunkCount(at.fileBytes, at.chunkBytes) - first);
  return entries.length === expected
    && entries.every((entry, i) => entry.bytes === Math.min(at.chunkBytes, at.fileBytes - (first + i) * at.chunkBytes));
}
