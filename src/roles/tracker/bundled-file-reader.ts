// Reads small files for clients of the first release, which cannot read bundles, and for users other than root. The
// tracker requests the file's part of the bundle from seeders and verifies it against the content id.

import { mapLimit } from '../../async/for-each-limit.ts';
import { mustExist } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import { concatBytes, toHex } from '../../base/bytes.ts';
import { ignoreOffshoreError, isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { ChunkId, Ino } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { Sha256 } from '../../model/chunk.ts';
import { type ChunkPart, neighbours } from '../../model/chunk-parts.ts';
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

interface FilePart extends ChunkPart, Pick<FileManifest, 'node'> {
  readonly body: BundledBody;
}

export class BundledFileReader {
  readonly #deps: BundledFileReaderDeps;

  constructor(deps: BundledFileReaderDeps) {
    this.#deps = deps;
  }

  /**
   * Throws `chunk-corrupt` if the last seeder returned wrong bytes. Any other failure becomes an error that the client
   * retries, because the leader may just have moved the file.
   */
  async read(file: Pick<FileManifest, 'node'>, body: BundledBody, signal: AbortSignal): Promise<Uint8Array> {
    const found = await this.#readNeighbours([toPart(file, body)], signal);
    return mustExist(found.get(file.node.ino), 'all files are read, or none');
  }

  /** Omits the files that are not bundled, and those that cannot be read. `read` reports the reason. */
  async readMany(files: readonly FileManifest[], signal: AbortSignal): Promise<ReadonlyMap<Ino, Uint8Array>> {
    const bundles = new Map<string, FilePart[]>();
    for (const file of files) {
      if (file.body.kind !== 'bundled') continue;
      const name = `${file.node.storageClass} ${file.body.bundle.chunk}`;
      if (!bundles.has(name)) bundles.set(name, []);
      bundles.get(name)?.push(toPart(file, file.body));
    }
    const read = (parts: readonly FilePart[], inner: AbortSignal) =>
      this.#readNeighbours(parts, inner).catch(ignoreOffshoreError);
    const found = await mapLimit([...bundles.values()].flatMap(neighbours), limits.pingsInFlight, read, signal);
    return new Map(found.flatMap((each) => [...(each ?? [])]));
  }

  /** One request fetches the range from the first file to the last. They are in one bundle. */
  async #readNeighbours(parts: readonly FilePart[], signal: AbortSignal): Promise<ReadonlyMap<Ino, Uint8Array>> {
    const { node, body, offset: start } = mustExist(parts[0], 'a range has a file');
    const [{ storageClass = '' }, { bundle }] = [node, body];
    const range = { offset: start, bytes: Math.max(...parts.map(({ offset, bytes }) => offset + bytes)) - start };
    const request: ReadPartsRequest = { storageClass, chunks: [{ ...bundle, parts: [range] }] };
    let failure = new OffshoreError('chunk-unreachable', { chunk: bundle.chunk });
    for (const seeder of await this.#seedersOf(storageClass, bundle.chunk)) {
      try {
        const seederRequest = { route: 'readParts', body: request, timeoutMs: limits.trackerReadMs / 2 } as const;
        const data = concatBytes((await postToSeeder(seeder, seederRequest, this.#deps, signal)).body);
        const bytesOf = ({ offset, bytes }: FilePart): Uint8Array => data.slice(offset - start, offset - start + bytes);
        const found = new Map(parts.map((part) => [part.node.ino, bytesOf(part)]));
        if (data.length === range.bytes && parts.every((part) => this.#isIntact(part, found.get(part.node.ino))))
          return found;
        failure = new OffshoreError('chunk-corrupt', { chunk: bundle.chunk, node: seeder.name });
      } catch (error) {
        if (!isOffshoreError(error) || signal.aborted) throw error;
        failure = error;
      }
    }
    if (isOffshoreError(failure, 'chunk-corrupt')) throw failure;
    throw new OffshoreError('chunk-unreachable', { chunk: bundle.chunk }, { cause: failure });
  }

  #isIntact({ node, body: { chunkBytes }, bytes }: FilePart, data: Uint8Array = new Uint8Array(0)): boolean {
    const { sha256 } = this.#deps;
    const entry = { kind: 'chunk', chunk: toHex(sha256([data])) as ChunkId, bytes } as const;
    return contentIdOf({ bytes, chunkBytes, entries: [entry] }, sha256) === node.contentId;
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

function toPart({ node }: Pick<FileManifest, 'node'>, body: BundledBody): FilePart {
  return { node, body, offset: body.offset, bytes: node.bytes };
}
