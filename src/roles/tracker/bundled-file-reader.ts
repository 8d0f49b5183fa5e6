// Reads small files for clients of the first release, which cannot read bundles, and for users other than root. The
// tracker requests the file's part of the bundle from seeders and verifies it against the content id.

import type { Clock } from '../../base/clock.ts';
import { concatBytes, toHex } from '../../base/bytes.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { ChunkId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { Sha256 } from '../../model/chunk.ts';
import { listsOf, readersOf, type SeederInfo } from '../../model/layout.ts';
import { contentIdOf } from '../../model/manifest.ts';
import { classCode, parseStorageClass } from '../../model/storage-class.ts';
import type { ReadPartsRequest } from '../../protocol/seeder-api.ts';
import type { Send } from '../../protocol/send.ts';
import type { FileBody, FileManifest } from '../../storage/meta/query-types.ts';
import { postToSeeder } from './seeder-request.ts';
import type { LayoutMemo } from './layout-memo.ts';
import { readLocal, type TrackerRaft } from './tracker-raft.ts';

export interface BundledFileReaderDeps {
  readonly raft: TrackerRaft;
  readonly layouts: LayoutMemo;
  readonly send: Send;
  readonly clock: Clock;
  readonly sha256: Sha256;
}

export type BundledBody = Extract<FileBody, { kind: 'bundled' }>;

export class BundledFileReader {
  readonly #deps: BundledFileReaderDeps;

  constructor(deps: BundledFileReaderDeps) {
    this.#deps = deps;
  }

  /**
   * Throws `chunk-corrupt` if the last seeder returned wrong bytes. Any other failure becomes an error that the client
   * retries, because the leader may just have moved the file.
   */
  async read(
    { node }: Pick<FileManifest, 'node'>,
    { chunkBytes, bundle, offset }: BundledBody,
    signal: AbortSignal,
  ): Promise<Uint8Array> {
    const { storageClass = '', bytes, contentId } = node;
    const request: ReadPartsRequest = { storageClass, chunks: [{ ...bundle, parts: [{ offset, bytes }] }] };
    let failure = new OffshoreError('chunk-unreachable', { chunk: bundle.chunk });
    for (const seeder of await this.#seedersOf(storageClass, bundle.chunk)) {
      try {
        const seederRequest = { route: 'readParts', body: request, timeoutMs: limits.trackerReadMs / 2 } as const;
        const data = concatBytes((await postToSeeder(seeder, seederRequest, this.#deps, signal)).body);
        const entry = { kind: 'chunk', chunk: toHex(this.#deps.sha256([data])) as ChunkId, bytes } as const;
        if (
          data.length === bytes &&
          contentIdOf({ bytes, chunkBytes, entries: [entry] }, this.#deps.sha256) === contentId
        )
          return data;
        failure = new OffshoreError('chunk-corrupt', { chunk: bundle.chunk, node: seeder.name });
      } catch (error) {
        if (!isOffshoreError(error) || signal.aborted) throw error;
        failure = error;
      }
    }
    if (isOffshoreError(failure, 'chunk-corrupt')) throw failure;
    throw new OffshoreError('chunk-unreachable', { chunk: bundle.chunk }, { cause: failure });
  }

  /** Seeders that are up come first. The others follow, because a seeder that the log marks as down may be back. */
  async #seedersOf(storageClass: string, chunk: ChunkId): Promise<readonly SeederInfo[]> {
    const { raft, layouts } = this.#deps;
    const layout = await readLocal(raft, (queries) => layouts.read(queries));
    const parsed = parseStorageClass(storageClass);
    const seeders = parsed === undefined ? [] : readersOf(layout, listsOf(layout, classCode(parsed), chunk));
    return [
      ...seeders.filter(({ state }) => state === 'up'),
      ...seeders.filter(({ state }) => state !== 'up' && state !== 'removed'),
    ];
  }
}
