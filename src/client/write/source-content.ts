// Computes the content id that a local file would have in the cluster: chunks and hashes it as an upload does, but
// sends nothing.

import { mapLimit } from '../../async/for-each-limit.ts';
import { isZero } from '../../base/bytes.ts';
import type { ChunkId, ContentId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { contentIdOf, type ManifestEntry } from '../../model/manifest.ts';
import { BudgetShare } from './budget-share.ts';
import { splitIntoChunks, type SourceChunk } from './chunker.ts';
import type { FileSource } from '../remote-files.ts';
import type { UploadContext } from './upload-context.ts';

export async function contentIdOfSource(
  source: FileSource,
  context: UploadContext,
  signal: AbortSignal,
): Promise<ContentId> {
  const chunkBytes = chunkBytesOf(source.bytes, context);
  const budget = new BudgetShare(context.budget);
  const toEntry = ({ bytes, release }: SourceChunk): Promise<ManifestEntry> =>
    entryOf(bytes, source.bytes, context).finally(release);
  try {
    const entries = await mapLimit(
      splitIntoChunks(source, { path: '', chunkBytes }, budget, signal),
      limits.chunksInFlightDefault,
      toEntry,
      signal,
    );
    return contentIdOf({ bytes: source.bytes, chunkBytes, entries }, context.sha256);
  } finally {
    budget[Symbol.dispose]();
  }
}

/** The same for a file that is in memory. */
export async function contentIdOfBytes(bytes: Uint8Array, context: UploadContext): Promise<ContentId> {
  const chunkBytes = chunkBytesOf(bytes.length, context);
  const entries: ManifestEntry[] = [];
  for (let at = 0; at < bytes.length; at += chunkBytes)
    entries.push(
      await entryOf(bytes.length <= chunkBytes ? bytes : bytes.subarray(at, at + chunkBytes), bytes.length, context),
    );
  return contentIdOf({ bytes: bytes.length, chunkBytes, entries }, context.sha256);
}

/** The same without waiting, for a file of exactly one chunk. */
export function contentIdOfChunk(bytes: Uint8Array, chunk: ChunkId, context: UploadContext): ContentId {
  const { length } = bytes;
  const entry: ManifestEntry = isHole(bytes, length)
    ? { kind: 'hole', bytes: length }
    : { kind: 'chunk', chunk, bytes: length };
  return contentIdOf({ bytes: length, chunkBytes: chunkBytesOf(length, context), entries: [entry] }, context.sha256);
}

function isHole(bytes: Uint8Array, fileBytes: number): boolean {
  return fileBytes > limits.inlineBytesMax && isZero(bytes);
}

function chunkBytesOf(fileBytes: number, { chunkBytes }: UploadContext): number {
  return fileBytes <= limits.inlineBytesMax ? limits.chunkBytesDefault : chunkBytes;
}

async function entryOf(bytes: Uint8Array, fileBytes: number, { hasher }: UploadContext): Promise<ManifestEntry> {
  if (isHole(bytes, fileBytes)) return { kind: 'hole', bytes: bytes.length };
  return { kind: 'chunk', chunk: await hasher.name(bytes), bytes: bytes.length };
}
