// SEEK_DATA and SEEK_HOLE of lseek(2). A hole is a whole chunk of zeros, and every file ends with one.

import type { ManifestEntry } from '../model/manifest.ts';
import type { MountContext } from './mount-context.ts';
import type { OpenFile } from './open-file.ts';

export type SeekTarget = 'data' | 'hole';

export interface Extents {
  readonly fileBytes: number;
  /** The offset at which the first entry starts. */
  readonly start: number;
  /** Whatever they do not cover counts as data. */
  readonly entries: AsyncIterable<ManifestEntry> | Iterable<ManifestEntry>;
}

/** From the chunk that contains `offset`. A file that is being written has no known holes: a mapped page may be dirty. */
export async function extentsOf(
  open: OpenFile,
  offset: number,
  context: MountContext,
  signal: AbortSignal,
): Promise<Extents> {
  if (open.isAhead || open.writers > 0) return { fileBytes: open.info.bytes, start: 0, entries: [] };
  const file = open.shown ?? (await context.open(open.node, signal));
  const entries = file.entriesFrom?.(offset, signal) ?? [];
  return { fileBytes: file.node.bytes, start: offset - (offset % (file.chunkBytes ?? 1)), entries };
}

/** Undefined if there is no such position, which is ENXIO. */
export async function seek(extents: Extents, offset: number, target: SeekTarget): Promise<number | undefined> {
  const { fileBytes, entries } = extents;
  if (offset >= fileBytes) return undefined;
  let at = extents.start;
  for await (const { kind, bytes } of entries) {
    if (at + bytes > offset && (kind === 'hole') === (target === 'hole')) return Math.max(at, offset);
    at += bytes;
  }
  if (target === 'hole') return fileBytes;
  return at < fileBytes ? Math.max(at, offset) : undefined;
}
