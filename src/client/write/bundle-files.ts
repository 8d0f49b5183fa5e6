// Packs small files into bundles in the given order, so that files of one directory are adjacent and are read together.

import { concatBytes } from '../../base/bytes.ts';
import type { ChunkId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';

/** A file in memory, and the hash of its bytes. */
export interface FileToBundle {
  readonly bytes: Uint8Array;
  readonly chunk: ChunkId;
}

export interface FileBundle<File> {
  readonly bytes: Uint8Array;
  readonly files: readonly { readonly file: File; readonly offset: number }[];
}

/**
 * A file that would be alone in its bundle is left out: as a chunk of its own it is deduplicated with identical files.
 */
export function bundleFiles<File extends FileToBundle>(files: readonly File[]): readonly FileBundle<File>[] {
  const bundles: FileBundle<File>[] = [];
  let parts: Uint8Array[] = [];
  let bytes = 0;
  let members: { readonly file: File; readonly offset: number }[] = [];
  /** Identical files in one bundle share an offset. */
  let offsets = new Map<ChunkId, number>();
  const close = (): void => {
    if (members.length > 1) bundles.push({ bytes: concatBytes(parts), files: members });
    [parts, bytes, members, offsets] = [[], 0, [], new Map<ChunkId, number>()];
  };
  for (const file of files) {
    if (members.length >= limits.bundleFilesMax || bytes + file.bytes.length > limits.bundleBytesMax) close();
    const offset = offsets.get(file.chunk) ?? bytes;
    if (offset === bytes) {
      parts.push(file.bytes);
      bytes += file.bytes.length;
      offsets.set(file.chunk, offset);
    }
    members.push({ file, offset });
  }
  close();
  return bundles;
}
