// The manifest of a file after a patch. Only the chunks that the patch changes are read and stored.

import { mapLimit } from '../../../async/for-each-limit.ts';
import { emptyBytes } from '../../../base/bytes.ts';
import { DecodeError } from '../../../base/codec.ts';
import { limits } from '../../../base/limits.ts';
import type { ManifestEntry } from '../../../model/manifest.ts';
import { applyWrites, type FlatPatch, type PatchWrite } from '../../../model/patch.ts';
import { journalFileBytesMax } from '../../../model/tree-lease.ts';
import type { FileBody } from '../../../storage/meta/query-types.ts';
import type { ReplayChunks } from './replay-chunks.ts';

/** `old` must have all of its pages. */
export async function patchedEntries(
  old: FileBody,
  patch: FlatPatch,
  chunks: Pick<ReplayChunks, 'read' | 'store'>,
  signal: AbortSignal,
): Promise<{ readonly chunkBytes: number; readonly entries: readonly ManifestEntry[] }> {
  const chunkBytes = old.kind === 'chunked' && patch.keptBytes > 0 ? old.chunkBytes : limits.chunkBytesDefault;
  if (patch.bytes > journalFileBytesMax(chunkBytes)) throw new DecodeError('the file is too large');
  const oldEntries = old.kind === 'chunked' ? old.pages.flat() : [];
  const writes = writesByChunk(patch.writes, chunkBytes);
  const entries: ManifestEntry[] = [];
  const changed: { readonly number: number; readonly bytes: number; readonly keptBytes: number }[] = [];
  for (let start = 0, number = 0; start < patch.bytes; start += chunkBytes, number += 1) {
    const bytes = Math.min(chunkBytes, patch.bytes - start);
    const keptBytes = Math.max(0, Math.min(bytes, patch.keptBytes - start));
    const before = oldEntries[number];
    const isKept = keptBytes === bytes && before?.bytes === bytes;
    entries.push(isKept ? before : { kind: 'hole', bytes });
    if (writes.has(number) || (keptBytes > 0 && !isKept)) changed.push({ number, bytes, keptBytes });
  }
  const readOld = async (number: number, inner: AbortSignal): Promise<Uint8Array> => {
    if (old.kind === 'inline') return old.bytes;
    if (old.kind === 'bundled') return (await chunks.read(old.bundle, inner)).subarray(old.offset);
    const entry = oldEntries[number];
    return entry?.kind === 'chunk' ? chunks.read(entry, inner) : emptyBytes;
  };
  const rewrite = async ({ number, bytes, keptBytes }: (typeof changed)[number], inner: AbortSignal): Promise<void> => {
    const part = new Uint8Array(bytes);
    if (keptBytes > 0) part.set((await readOld(number, inner)).subarray(0, keptBytes));
    entries[number] = await chunks.store(applyWrites(part, number * chunkBytes, writes.get(number) ?? []), inner);
  };
  await mapLimit(changed, limits.replayConcurrency, rewrite, signal);
  return { chunkBytes, entries };
}

function writesByChunk(writes: readonly PatchWrite[], chunkBytes: number): ReadonlyMap<number, readonly PatchWrite[]> {
  const byChunk = new Map<number, PatchWrite[]>();
  for (const write of writes) {
    const end = write.offset + write.bytes.length;
    for (let number = Math.floor(write.offset / chunkBytes); number * chunkBytes < end; number += 1) {
      const list = byChunk.get(number) ?? [];
      list.push(write);
      byChunk.set(number, list);
    }
  }
  return byChunk;
}
