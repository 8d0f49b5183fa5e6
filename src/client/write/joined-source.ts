// Concatenates ranges of stored files as the source of a new file. Chunks that are aligned with the new file's chunks
// are reused without a transfer; the rest is copied.

import type { ByteRange } from '../../base/byte-range.ts';
import type { FileSource, RemoteFile } from '../../client/remote-files.ts';
import type { ManifestEntry } from '../../model/manifest.ts';
import { concatBytes } from '../../base/bytes.ts';

export interface SourceRange extends ByteRange {
  readonly file: RemoteFile;
}

export function joinedSource(ranges: readonly SourceRange[], signal: AbortSignal): FileSource {
  const offsets: number[] = [];
  let bytes = 0;
  for (const { start, end } of ranges) {
    offsets.push(bytes);
    bytes += end - start;
  }
  const read = async (offset: number, length: number): Promise<Uint8Array> => {
    const parts: Uint8Array[] = [];
    for (let at = offsets.findLastIndex((each) => each <= offset); (offsets[at] ?? bytes) < offset + length; at += 1) {
      const { file, start, end } = ranges[at] as SourceRange;
      const shift = start - (offsets[at] ?? 0);
      for await (const part of file.read(
        { start: Math.max(start, offset + shift), end: Math.min(end, offset + length + shift) },
        { signal },
      ))
        parts.push(part);
    }
    return concatBytes(parts);
  };
  const recall = async (chunkBytes: number): Promise<ReadonlyMap<number, ManifestEntry>> => {
    const reusable = new Map<number, ManifestEntry>();
    for (const [at, { file, start, end }] of ranges.entries()) {
      let from = 0;
      for await (const entry of file.entries(signal)) {
        if (from + entry.bytes > end) break;
        const offset = (offsets[at] ?? 0) + from - start;
        if (from >= start && offset % chunkBytes === 0) reusable.set(offset / chunkBytes, entry);
        from += entry.bytes;
      }
    }
    return reusable;
  };
  return { kind: 'file', bytes, read, memory: { recall, note: () => undefined } };
}

export function inMemory(bytes: Uint8Array): FileSource {
  return { kind: 'file', bytes: bytes.length, read: async (offset, length) => bytes.subarray(offset, offset + length) };
}
