// Makes small files durable without publishing them, with one touch per seeder and packs grouped by coordinator. Each
// file gets the content for its publish; the smallest are bundled if the cluster supports that. Identical chunks are
// sent once, and a class without space fails only its own files.

import { mustExist } from '../../base/assert.ts';
import { isZero } from '../../base/bytes.ts';
import { isOffshoreError, type OffshoreError } from '../../base/errors.ts';
import type { ChunkId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { contentIdOf, type ManifestEntry } from '../../model/manifest.ts';
import type { BundledContent, FileContent } from '../../model/operation.ts';
import type { PackedChunk } from '../../protocol/seeder-api.ts';
import type { Reach } from '../core/reach.ts';
import type { WriteGrant } from '../wire/layout-cache.ts';
import type { Holders, NamedChunk, WriteResult } from './chunk-writer.ts';
import { type FileToBundle, bundleFiles } from './bundle-files.ts';
import { noShortcuts, type Shortcuts, skipsTouch } from './shortcuts.ts';
import type { UploadContext } from './upload-context.ts';

/** A file in memory, at most one chunk long. */
export interface HashedBytes {
  readonly bytes: Uint8Array;
  /** Absent when trackers keep the bytes themselves. */
  readonly storageClass?: string;
  /** Absent when no seeder is needed. */
  readonly chunk?: ChunkId;
}

/** A file whose chunk was stored in this round. */
export interface StoredFile<File extends HashedBytes> {
  readonly loaded: File;
  readonly content: FileContent;
  readonly reach: Reach;
  readonly shared: boolean;
}

export type FileStoreResult<File extends HashedBytes> =
  StoredFile<File> | { readonly loaded: File; readonly error: OffshoreError };

type BundlePosition = Pick<BundledContent, 'bundle' | 'offset'>;

/** The state of one chunk after touch and send. */
export type ChunkState = { readonly reach: Reach; readonly shared: boolean } | { readonly error: OffshoreError };

/** Prepares a file for `storeContents`. `classOf` is called only if the file is too large to be inline. */
export async function hashBytes(
  bytes: Uint8Array,
  classOf: () => Promise<string>,
  { hasher }: Pick<UploadContext, 'hasher'>,
): Promise<HashedBytes> {
  if (bytes.length <= limits.inlineBytesMax) return { bytes };
  const storageClass = await classOf();
  return isZero(bytes) ? { bytes, storageClass } : { bytes, storageClass, chunk: await hasher.name(bytes) };
}

/** Ordered by storage class. */
export async function storeContents<File extends HashedBytes>(
  files: readonly File[],
  context: UploadContext,
  signal: AbortSignal,
  shortcuts = noShortcuts,
): Promise<readonly FileStoreResult<File>[]> {
  const results: FileStoreResult<File>[] = [];
  for (const storageClass of new Set(files.map((each) => each.storageClass))) {
    const members = files.filter((each) => each.storageClass === storageClass);
    if (storageClass === undefined) results.push(...members.map((loaded) => inline(loaded, context)));
    else results.push(...(await storeClass(storageClass, members, context, signal, shortcuts)));
  }
  return results;
}

function inline<File extends HashedBytes>(loaded: File, context: UploadContext): StoredFile<File> {
  const content = { kind: 'inline', bytes: loaded.bytes } as const;
  return { loaded, content, reach: context.trackerReach(), shared: false };
}

async function storeClass<File extends HashedBytes>(
  storageClass: string,
  files: readonly File[],
  context: UploadContext,
  signal: AbortSignal,
  shortcuts: Shortcuts,
): Promise<readonly FileStoreResult<File>[]> {
  try {
    const grant = await context.layouts.grant(storageClass, signal, shortcuts.stamp);
    const chunks = new Map<ChunkId, PackedChunk>();
    const positions = await bundleAll(files, chunks, context, signal);
    for (const loaded of files) {
      if (loaded.chunk !== undefined && !positions.has(loaded)) {
        chunks.set(loaded.chunk, { chunk: loaded.chunk, bytes: loaded.bytes });
      }
    }
    const states = await makeDurable(chunks, grant, context, signal, { shortcuts });
    return files.map((loaded): FileStoreResult<File> => {
      const position = positions.get(loaded);
      const chunk = position?.bundle.chunk ?? loaded.chunk;
      const state =
        chunk === undefined
          ? { reach: context.trackerReach(), shared: false }
          : mustExist(states.get(chunk), 'every chunk has a state');
      if ('error' in state) return { loaded, error: state.error };
      return { loaded, content: toContent(loaded, position, grant, context), ...state };
    });
  } catch (error) {
    if (signal.aborted || !isOffshoreError(error)) throw error;
    return files.map((loaded) => ({ loaded, error }));
  }
}

/**
 * Bundles small files if the format level allows it. Returns each file's location, and adds the bundles to `chunks`.
 */
async function bundleAll<File extends HashedBytes>(
  files: readonly File[],
  chunks: Map<ChunkId, PackedChunk>,
  context: UploadContext,
  signal: AbortSignal,
): Promise<ReadonlyMap<File, BundlePosition>> {
  const positions = new Map<File, BundlePosition>();
  const small = files.filter(
    (each): each is File & FileToBundle => each.chunk !== undefined && each.bytes.length <= limits.bundledBytesMax,
  );
  if (small.length < 2 || !(await context.level.reaches(2, signal))) return positions;
  for (const { bytes, files: members } of bundleFiles(small)) {
    const chunk = await context.hasher.name(bytes);
    chunks.set(chunk, { chunk, bytes });
    for (const { file, offset } of members) positions.set(file, { bundle: { chunk, bytes: bytes.length }, offset });
  }
  return positions;
}

/**
 * Sends chunks in packs by coordinator, skipping those that enough seeders have. Chunks are added to `sent` before they
 * are sent, because a cancelled call may still store them.
 */
export async function makeDurable(
  chunks: ReadonlyMap<ChunkId, PackedChunk>,
  grant: WriteGrant,
  context: UploadContext,
  signal: AbortSignal,
  { shortcuts, sent }: { readonly shortcuts: Shortcuts; readonly sent?: NamedChunk[] },
): Promise<ReadonlyMap<ChunkId, ChunkState>> {
  const { writer } = context;
  const states = new Map<ChunkId, ChunkState>();
  if (chunks.size === 0) return states;
  const references = [...chunks.values()].map(({ chunk, bytes }) => ({ chunk, bytes: bytes.length }));
  const existingHolders = skipsTouch(chunks.values(), shortcuts)
    ? undefined
    : await writer.touch(references, grant, signal);
  const holdersOf = (chunk: ChunkId): Holders => existingHolders?.get(chunk) ?? new Set();
  const missing: PackedChunk[] = [];
  for (const chunk of chunks.values()) {
    const reference = { chunk: chunk.chunk, bytes: chunk.bytes.length };
    const { reach, enough } = writer.judge(reference, holdersOf(chunk.chunk), grant);
    if (enough) states.set(chunk.chunk, { reach, shared: true });
    else {
      missing.push(chunk);
      sent?.push(reference);
    }
  }
  const bytes = missing.reduce((sum, each) => sum + each.bytes.length, 0);
  const send = (): Promise<ReadonlyMap<ChunkId, WriteResult>> => writer.sendMany(missing, grant, signal);
  const results = await context.bandwidth.run({ bytes, direction: 'up' }, signal, send);
  for (const chunk of missing) {
    const result = mustExist(results.get(chunk.chunk), 'every chunk sent has a result');
    states.set(chunk.chunk, toState(chunk, result, holdersOf(chunk.chunk), { grant, context }));
  }
  return states;
}

function toState(
  { chunk, bytes }: PackedChunk,
  result: WriteResult,
  existingHolders: Holders,
  by: { readonly grant: WriteGrant; readonly context: UploadContext },
): ChunkState {
  if (result.kind === 'failed') return { error: result.error };
  const holders = new Set([...result.holders, ...existingHolders]);
  return { reach: by.context.writer.judge({ chunk, bytes: bytes.length }, holders, by.grant).reach, shared: false };
}

export function toContent(
  { bytes: { length }, chunk }: HashedBytes,
  position: BundlePosition | undefined,
  { storageClass, stamp }: WriteGrant,
  { chunkBytes, sha256 }: Pick<UploadContext, 'chunkBytes' | 'sha256'>,
): Exclude<FileContent, { kind: 'inline' }> {
  const entry: ManifestEntry =
    chunk === undefined ? { kind: 'hole', bytes: length } : { kind: 'chunk', chunk, bytes: length };
  const contentId = contentIdOf({ bytes: length, chunkBytes, entries: [entry] }, sha256);
  const common = { bytes: length, chunkBytes, storageClass, contentId, stamp };
  if (position !== undefined) return { kind: 'bundled', ...common, ...position };
  return { kind: 'chunked', ...common, pages: [{ kind: 'carried', entries: [entry] }] };
}
