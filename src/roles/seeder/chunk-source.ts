// Where a seeder gets a chunk that it lacks: from what it has of it under another name, and from the other seeders of its partition, until the
// bytes are what their name says. Copies come from one after the other, cut chunks from as many shards as it takes. Repair, conversion and whoever else needs a chunk here goes through it.

import { concatBytes } from '../../base/bytes.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { ChunkId, ClusterId, SeederId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { rotate } from '../../base/rotate.ts';
import type { ChunkHasher } from '../../erasure/chunk-hasher.ts';
import { shardQuestions, type ShardQuestion } from '../../erasure/shard-order.ts';
import { joinVerified, type ShardSource } from '../../erasure/join-verified.ts';
import { openShard } from '../../erasure/shard-seal.ts';
import { type ChunkKey, sliceOf } from '../../model/chunk.ts';
import { listsOf, seederById, type Layout, type SeederInfo } from '../../model/layout.ts';
import { type ClassCode, type ErasureCode, formatStorageClass, fromClassCode, isCut, slotsHolding, slotsOf } from '../../model/storage-class.ts';
import { headerNames } from '../../protocol/headers.ts';
import { fromProblemAnswer } from '../../protocol/problem.ts';
import { pathTo } from '../../protocol/routes.ts';
import type { Send } from '../../protocol/send.ts';
import type { ChunkStore } from '../../storage/chunks/chunk-store.ts';
import { bodyFor } from './stored-body.ts';

export interface ChunkToFind {
  readonly classCode: ClassCode;
  readonly chunk: ChunkId;
  /** Its length, or that of what this seeder had of it: what is small here may still turn out to be cut. */
  readonly bytes: number;
}

/** A whole chunk compared with its name, or a body made from one. */
export interface FoundChunk {
  readonly bytes: Uint8Array;
  readonly blockCrcs: Uint32Array;
  /** Who gave it: several names, joined by `+`, when it was cut. `here` is this seeder. */
  readonly from: string;
  /** When those were asked who gave it, by the monotonic clock. Others may have been asked in vain before. */
  readonly askedMs: number;
}

export interface ChunkSourceDeps {
  readonly send: Send;
  readonly hasher: ChunkHasher;
  readonly clock: Clock;
  readonly store: Pick<ChunkStore, 'lookup' | 'read'>;
}

export class ChunkSource {
  readonly #self: () => SeederId;
  readonly #cluster: () => ClusterId;
  readonly #deps: ChunkSourceDeps;

  constructor(options: { readonly self: () => SeederId; readonly cluster: () => ClusterId }, deps: ChunkSourceDeps) {
    this.#self = options.self;
    this.#cluster = options.cluster;
    this.#deps = deps;
  }

  /** What this seeder is to store under the key: the chunk, or its shard of it. Throws what the seeders that were asked said. */
  async find(wanted: ChunkToFind & ChunkKey, layout: Layout, signal: AbortSignal): Promise<FoundChunk> {
    const whole = await this.findWhole(wanted, layout, signal);
    const { parts, blockCrcs } = await bodyFor(wanted, whole, this.#deps.hasher);
    return { ...whole, bytes: concatBytes(parts), blockCrcs };
  }

  /** The chunk itself, whatever its class makes of it. */
  async findWhole(wanted: ChunkToFind, layout: Layout, signal: AbortSignal): Promise<FoundChunk> {
    const storageClass = fromClassCode(wanted.classCode);
    if (storageClass.kind === 'copies') return this.#findCopy(wanted, layout, signal);
    if (isCut(storageClass, wanted.bytes)) return this.#join(wanted, storageClass, layout, signal);
    try {
      return await this.#findCopy(wanted, layout, signal);
    } catch (error) {
      if (!isOffshoreError(error, 'chunk-mismatch')) throw error;
      return this.#join(wanted, storageClass, layout, signal);
    }
  }

  async #findCopy(wanted: ChunkToFind, layout: Layout, signal: AbortSignal): Promise<FoundChunk> {
    let failure = new OffshoreError('chunk-unreachable', { chunk: wanted.chunk });
    const here = this.#keysHere(wanted).map((key) => ({ name: 'here', read: () => this.#deps.store.read(key) }));
    const elsewhere = this.#sources(wanted, layout).map((seeder) => ({ name: seeder.name, read: () => this.#ask(seeder, wanted, undefined, signal) }));
    for (const { name, read } of [...here, ...elsewhere]) {
      const askedMs = this.#deps.clock.monotonicMs();
      try {
        const bytes = await read();
        const { chunk, blockCrcs } = await this.#deps.hasher.hash(bytes);
        if (chunk === wanted.chunk) return { bytes, blockCrcs, from: name, askedMs };
        failure = new OffshoreError('chunk-mismatch', { expected: wanted.chunk, actual: chunk, node: name });
      } catch (error) {
        signal.throwIfAborted();
        if (!isOffshoreError(error)) throw error;
        // Bytes that were not the chunk say more than that another one has none.
        if (failure.code !== 'chunk-mismatch') failure = error;
      }
    }
    throw failure;
  }

  /** Everybody who may have it: present seeders first, each chunk beginning with another one, so that a catch-up loads all of them. */
  #sources(wanted: ChunkToFind, layout: Layout): readonly SeederInfo[] {
    const lists = listsOf(layout, wanted.classCode, wanted.chunk);
    const places = slotsHolding(fromClassCode(wanted.classCode), wanted.bytes);
    const now = (lists?.now ?? []).slice(0, places).filter((id) => id !== this.#self());
    const before = (lists?.before ?? []).filter((id) => !now.includes(id));
    return [...rotate(now, sliceOf(wanted.chunk)), ...before].flatMap((id) => seederById(layout, id) ?? []).filter((seeder) => this.#mayAnswer(seeder));
  }

  /** Any K shards will do, so here too each chunk begins with another seeder: parity is read as often as data. */
  async #join(wanted: ChunkToFind, code: ErasureCode, layout: Layout, signal: AbortSignal): Promise<FoundChunk> {
    const lists = listsOf(layout, wanted.classCode, wanted.chunk);
    if (lists === undefined) throw new OffshoreError('chunk-unreachable', { chunk: wanted.chunk });
    const names = new Set<string>();
    let askedMs = this.#deps.clock.monotonicMs();
    const here = this.#keysHere(wanted).map((key): ShardSource => ({
      shard: key.shard,
      ask: async () => {
        const found = openShard(await this.#deps.store.read(key), code);
        if (found === undefined) throw new OffshoreError('chunk-mismatch', { expected: wanted.chunk, shard: key.shard });
        names.add('here');
        return found;
      },
      onWrong: () => names.delete('here'),
    }));
    const toSource = ({ seeder, shard }: ShardQuestion): ShardSource => ({
      ...(shard === undefined ? {} : { shard }),
      ask: async (inner) => {
        const sinceMs = this.#deps.clock.monotonicMs();
        const found = openShard(await this.#ask(seeder, wanted, shard, inner), code);
        if (found === undefined) throw new OffshoreError('chunk-mismatch', { expected: wanted.chunk, node: seeder.name });
        names.add(seeder.name);
        askedMs = Math.max(askedMs, sinceMs);
        return found;
      },
      onWrong: () => names.delete(seeder.name),
    });
    const { first, further } = shardQuestions(layout, lists, code);
    const sources = [...rotate(first, sliceOf(wanted.chunk)), ...further].filter(({ seeder }) => this.#mayAnswer(seeder)).map(toSource);
    const joined = await joinVerified({ chunk: wanted.chunk, code, sources: [...here, ...sources], delayMs: limits.shardPatienceMs }, this.#deps, signal);
    return { bytes: joined.bytes, blockCrcs: joined.blockCrcs, from: [...names].join('+'), askedMs };
  }

  /** Names under which this seeder has something of the chunk: while lists change that may be a shard of an earlier place. */
  #keysHere({ classCode, chunk }: ChunkToFind): readonly ChunkKey[] {
    const every = Array.from({ length: slotsOf(fromClassCode(classCode)) }, (_, shard): ChunkKey => ({ classCode, chunk, shard }));
    return every.filter((key) => this.#deps.store.lookup(key) !== undefined);
  }

  #mayAnswer({ id, state }: SeederInfo): boolean {
    return id !== this.#self() && state !== 'down' && state !== 'removed';
  }

  async #ask(source: SeederInfo, wanted: ChunkToFind, shard: number | undefined, signal: AbortSignal): Promise<Uint8Array> {
    const path = pathTo('getChunk', { class: formatStorageClass(fromClassCode(wanted.classCode)), chunk: wanted.chunk }, { shard });
    const answer = await this.#deps.send({ to: source.url, method: 'GET', path, headers: { [headerNames.cluster]: this.#cluster(), [headerNames.purpose]: 'upkeep' }, body: [] }, signal);
    if (answer.status !== 200) throw fromProblemAnswer(answer, source.name);
    return concatBytes(answer.body);
  }
}
