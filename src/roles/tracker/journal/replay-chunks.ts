// Reads and stores the chunks of a replay or a move, in one storage class and under one stamp, as a client would.

import { mustExist } from '../../../base/assert.ts';
import { concatBytes, isZero, toHex } from '../../../base/bytes.ts';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import type { ChunkId, LogIndex } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { Sha256 } from '../../../model/chunk.ts';
import { type Layout, listsOf, readersOf, type SeederInfo } from '../../../model/layout.ts';
import type { ManifestEntry } from '../../../model/manifest.ts';
import type { BundleChunk } from '../../../model/operation.ts';
import { type ClassCode, classCode, parseStorageClass } from '../../../model/storage-class.ts';
import { bytesType, headerNames } from '../../../protocol/headers.ts';
import { pathTo } from '../../../protocol/routes.ts';
import type { ReadPartsRequest } from '../../../protocol/seeder-api.ts';
import { postToSeeder, type SeederRequestDeps, sendToSeeder, chunkWriteHeaders } from '../seeder-request.ts';
import type { Rebalancer } from '../duties/rebalance.ts';
import type { LayoutMemo } from '../layout-memo.ts';
import type { Roster } from '../roster.ts';
import { readLocal, type TrackerRaft } from '../tracker-raft.ts';

export interface ReplayChunksDeps extends SeederRequestDeps {
  readonly raft: TrackerRaft;
  readonly layouts: LayoutMemo;
  readonly rebalancer: Pick<Rebalancer, 'layOut'>;
  readonly roster: Pick<Roster, 'isAlive'>;
  readonly sha256: Sha256;
}

interface ReplayTarget {
  readonly storageClass: string;
  readonly code: ClassCode;
  readonly stamp: LogIndex;
  readonly layout: Layout;
}

export class ReplayChunks {
  readonly target: ReplayTarget;
  readonly #deps: ReplayChunksDeps;

  static async open(storageClass: string, deps: ReplayChunksDeps, signal: AbortSignal): Promise<ReplayChunks> {
    const code = classCode(mustExist(parseStorageClass(storageClass), 'the state has valid storage classes'));
    await deps.rebalancer.layOut(code, signal);
    return readLocal(deps.raft, async (queries) => {
      // In this order: a stamp that is newer than the layout could lose a chunk.
      const stamp = await queries.index();
      return new ReplayChunks({ storageClass, code, stamp, layout: await deps.layouts.read(queries) }, deps);
    });
  }

  private constructor(target: ReplayTarget, deps: ReplayChunksDeps) {
    this.target = target;
    this.#deps = deps;
  }

  read({ chunk, bytes }: BundleChunk, signal: AbortSignal): Promise<Uint8Array> {
    const { storageClass } = this.target;
    const body: ReadPartsRequest = { storageClass, chunks: [{ chunk, bytes, parts: [{ offset: 0, bytes }] }] };
    return this.#trySeeders(chunk, signal, async (seeder) => {
      const request = { route: 'readParts', body, timeoutMs: timeoutFor(bytes) } as const;
      const data = concatBytes((await postToSeeder(seeder, request, this.#deps, signal)).body);
      if (this.#idOf(data) !== chunk) throw new OffshoreError('chunk-corrupt', { chunk, node: seeder.name });
      return data;
    });
  }

  async store(bytes: Uint8Array, signal: AbortSignal): Promise<ManifestEntry> {
    if (isZero(bytes)) return { kind: 'hole', bytes: bytes.length };
    return { kind: 'chunk', ...(await this.storeChunk(bytes, signal)) };
  }

  async storeChunk(bytes: Uint8Array, signal: AbortSignal): Promise<BundleChunk> {
    const { storageClass, stamp, layout } = this.target;
    const chunk = this.#idOf(bytes);
    const headers = chunkWriteHeaders({ layout: layout.version, stamp, reach: undefined });
    const request = {
      method: 'PUT',
      path: pathTo('putChunk', { class: storageClass, chunk }),
      headers: { ...headers, [headerNames.contentType]: bytesType },
      body: [bytes],
      timeoutMs: timeoutFor(bytes.length),
    } as const;
    await this.#trySeeders(chunk, signal, (seeder) => sendToSeeder(seeder, request, this.#deps, signal));
    return { chunk, bytes: bytes.length };
  }

  #idOf(bytes: Uint8Array): ChunkId {
    return toHex(this.#deps.sha256([bytes])) as ChunkId;
  }

  async #trySeeders<T>(chunk: ChunkId, signal: AbortSignal, send: (seeder: SeederInfo) => Promise<T>): Promise<T> {
    const { layout, code } = this.target;
    let failure: OffshoreError | undefined;
    for (const seeder of readersOf(layout, listsOf(layout, code, chunk))) {
      try {
        if (this.#deps.roster.isAlive(seeder.id)) return await send(seeder);
      } catch (error) {
        if (!isOffshoreError(error) || signal.aborted) throw error;
        failure ??= error;
      }
    }
    throw failure ?? new OffshoreError('chunk-unreachable', { chunk });
  }
}

/** Shorter than a client's timeout, because clients wait for the replay while a seeder does not respond. */
function timeoutFor(bytes: number): number {
  return limits.replayRequestMs + Math.ceil(bytes / limits.replayBytesPerMsMin);
}
