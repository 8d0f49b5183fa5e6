// A file of `cmp` and `diff`, in the cluster or here (`local:PATH`), and where two of them begin to differ. Names are compared first: equal files cost no
// data, and of others only what comes after their equal chunks.

import type { ContentId } from '../../base/ids.ts';
import type { FileSource, RemoteFile, RemoteFiles } from '../../client/remote-files.ts';
import type { ManifestEntry } from '../../model/manifest.ts';
import { openLocalSource, readLocal } from './local-files.ts';

export interface ComparedFile {
  readonly bytes: number;
  readonly contentId: ContentId | undefined;
  /** In order; none when that is not known. */
  entries(): AsyncIterable<ManifestEntry>;
  /** From where `entries` ended being equal; 0 when there are none. */
  read(start: number): AsyncIterable<Uint8Array>;
}

export async function openCompared(files: RemoteFiles, at: { readonly side: 'local' | 'remote'; readonly path: string }, signal: AbortSignal): Promise<ComparedFile> {
  if (at.side === 'remote') {
    return comparedRemote(await files.open(at.path, signal), signal);
  }
  const source: FileSource = await openLocalSource(at.path);
  return { bytes: source.bytes, contentId: await files.contentOf(source, signal), entries: async function* none() {}, read: () => readLocal(at.path, signal) };
}

export function comparedRemote(file: RemoteFile, signal: AbortSignal): ComparedFile {
  const { bytes, contentId } = file.node;
  return { bytes, contentId, entries: () => file.entries(signal), read: (start) => file.read({ start, end: bytes }, { signal }) };
}

/** Offset of the first byte that differs, or that only one of them has; undefined when they are equal. */
export async function firstDifference(left: ComparedFile, right: ComparedFile): Promise<number | undefined> {
  if (left.bytes === right.bytes && left.contentId !== undefined && left.contentId === right.contentId) return undefined;
  let at = await equalChunks(left, right);
  const rest = right.read(at)[Symbol.asyncIterator]();
  let theirs: Uint8Array = new Uint8Array(0);
  try {
    for await (const part of left.read(at)) {
      for (let used = 0; used < part.length;) {
        if (theirs.length === 0) {
          const next = await rest.next();
          if (next.done === true) return at;
          theirs = next.value;
          continue;
        }
        const length = Math.min(part.length - used, theirs.length);
        for (let i = 0; i < length; i += 1) if (part[used + i] !== theirs[i]) return at + i;
        used += length;
        at += length;
        theirs = theirs.subarray(length);
      }
    }
    return at < right.bytes ? at : undefined;
  } finally {
    await rest.return?.();
  }
}

/** Bytes at the beginning whose chunks have the same names. */
async function equalChunks(left: ComparedFile, right: ComparedFile): Promise<number> {
  let equal = 0;
  const others = right.entries()[Symbol.asyncIterator]();
  try {
    for await (const entry of left.entries()) {
      const other = await others.next();
      if (other.done === true || !isSame(entry, other.value)) break;
      equal += entry.bytes;
    }
    return equal;
  } finally {
    await others.return?.();
  }
}

function isSame(left: ManifestEntry, right: ManifestEntry): boolean {
  if (left.bytes !== right.bytes) return false;
  return left.kind === 'hole' ? right.kind === 'hole' : right.kind === 'chunk' && left.chunk === right.chunk;
}
