// Requests to seeders, one try each: who is asked when one fails is for the callers. It measures every seeder (health, latency)
// and puts layout version and stamp on what it sends. It sends no checksums with a chunk, so that the seeder compares SHA-256 itself.

import { HedgeBudget } from '../../async/hedge-budget.ts';
import { NodeRates } from '../../async/node-rates.ts';
import { progressOf } from '../../async/progress.ts';
import type { Clock } from '../../base/clock.ts';
import { concatBytes } from '../../base/bytes.ts';
import { DecodeError } from '../../base/codec.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { ChunkId, LogIndex, SeederId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { ChunkHasher } from '../../erasure/chunk-hasher.ts';
import { openShard, type Shard } from '../../erasure/shard-seal.ts';
import type { ChunkPart } from '../../model/chunk-parts.ts';
import type { SeederInfo } from '../../model/layout.ts';
import type { ErasureCode } from '../../model/storage-class.ts';
import { bytesType, headerNames, jsonType } from '../../protocol/headers.ts';
import { encodeJson } from '../../protocol/json-body.ts';
import { midstatesHeader, packMidstatesHeader } from '../../protocol/midstates.ts';
import { type PageConnection, pagesProtocol } from '../../protocol/page-frame.ts';
import { pathTo } from '../../protocol/routes.ts';
import { type AbandonRequest, decodePack, encodePack, packAnswer, type PackedChunk, type ReadChunksRequest, type ReadRangesRequest, type StoredChunk, storedChunk, touchAnswer, type TouchRequest } from '../../protocol/seeder-api.ts';
import type { Answer, Message, Send } from '../../protocol/send.ts';
import { mustParse } from '../../protocol/schema/matches-schema.ts';
import type { ClusterIdentity } from '../../rpc/cluster-identity.ts';
import { afterFailure, afterSuccess, unknownHealth, type HealthOf, type SeederHealth } from '../core/copy-rank.ts';
import type { AskOptions } from './ask-hedged.ts';
import { Latency } from './latency.ts';
import type { WriteGrant } from './layout-cache.ts';
import { mustSucceed, sendWithin } from '../../rpc/send-within.ts';

/** Under which layout and grant a write is sent. */
export interface WriteAs {
  readonly grant: WriteGrant;
  readonly layout: LogIndex;
}

/** Who stored chunks that are asked about: this client, which knows that they are right, or another program. */
export type Sender = 'this-client' | 'anyone';

/** `small`: requests wait for it that should take milliseconds, so a slow seeder is given up early. */
export type Pace = 'usual' | 'small';

/** A chunk by class and name. */
export interface ChunkRef {
  readonly storageClass: string;
  readonly chunk: ChunkId;
}

/** Blocks as they came, and the checksums that their seeder has of them, as the header carries them. */
export interface CheckedBlocks {
  readonly bytes: Uint8Array;
  /** Absent from a seeder of the first release. */
  readonly crcs: string | undefined;
}

interface Exchange {
  readonly seeder: SeederInfo;
  readonly ms: number;
  readonly message: Omit<Message, 'to'>;
  readonly latency?: Latency;
}

export class SeederClient {
  readonly #identity: ClusterIdentity;
  readonly #send: Send;
  readonly #clock: Clock;
  readonly #hasher: ChunkHasher;
  readonly #health = new Map<SeederId, SeederHealth>();
  /** Whole chunks that are being read. */
  readonly #reading = new Map<SeederId, number>();
  readonly localUrls: ReadonlySet<string> | undefined;
  readonly readHedges: HedgeBudget;
  readonly writeHedges: HedgeBudget;
  readonly readRates: NodeRates;
  readonly #writeRates: NodeRates;
  readonly #reads = new Latency();
  readonly #writes = new Latency();
  readonly #smallReads = new Latency();
  readonly #smallWrites = new Latency();

  /** How long callers wait for a chunk to be read or written, whoever does it in the end. */
  constructor(patience: { readonly readMs: number; readonly writeMs: number }, deps: { readonly identity: ClusterIdentity; readonly send: Send; readonly clock: Clock; readonly hasher: ChunkHasher; readonly localUrls?: ReadonlySet<string> | undefined }) {
    this.localUrls = deps.localUrls;
    this.readHedges = new HedgeBudget({ lateMsMin: limits.hedgeReadMsLate, patienceMs: patience.readMs });
    this.writeHedges = new HedgeBudget({ lateMsMin: limits.hedgeWriteMsLate, patienceMs: patience.writeMs });
    this.readRates = new NodeRates(patience.readMs);
    this.#writeRates = new NodeRates(patience.writeMs);
    this.#identity = deps.identity;
    this.#send = deps.send;
    this.#clock = deps.clock;
    this.#hasher = deps.hasher;
  }

  readonly healthOf: HealthOf = (seeder) => this.#health.get(seeder);

  readonly readingFrom = (seeder: SeederId): number => this.#reading.get(seeder) ?? 0;

  /** When a read should be joined by one from the next copy. */
  get hedgeReadMs(): number {
    const p95 = this.#reads.p95();
    return p95 === undefined ? limits.hedgeReadMsUnknown : Math.max(limits.hedgeReadMsMin, 1.5 * p95);
  }

  get readHedging(): AskOptions {
    return { delayMs: this.hedgeReadMs, budget: this.readHedges, rates: this.readRates };
  }

  get hedgeWriteMs(): number {
    const p95 = this.#writes.p95();
    return p95 === undefined ? limits.hedgeWriteMsUnknown : Math.min(limits.hedgeWriteMsMax, Math.max(limits.hedgeWriteMsMin, 4 * p95));
  }

  writeHedging(pace: Pace): AskOptions {
    if (pace === 'usual') return { delayMs: this.hedgeWriteMs, budget: this.writeHedges, rates: this.#writeRates };
    const delayMs = smallLateMs(this.#smallWrites);
    return { delayMs, overtakenMs: delayMs, rates: this.#writeRates };
  }

  /** How long one pack may take: it has no other seeder beside it, so a coordinator that hangs is given up earlier than elsewhere. */
  get #packMs(): number {
    const p95 = this.#writes.p95();
    return p95 === undefined ? limits.requestTimeoutMs : Math.min(limits.requestTimeoutMs, Math.max(limits.packMsMin, 8 * p95));
  }

  /** Counts against a seeder what was noticed outside of a request: wrong bytes, being overtaken. */
  blame(seeder: SeederInfo): void {
    this.#health.set(seeder.id, afterFailure(this.#health.get(seeder.id) ?? unknownHealth, this.#clock.monotonicMs()));
  }

  async put(seeder: SeederInfo, chunk: PackedChunk, as: WriteAs, signal: AbortSignal, pace: Pace = 'usual'): Promise<StoredChunk> {
    const path = pathTo('putChunk', { class: as.grant.storageClass, chunk: chunk.chunk });
    const headers = { ...this.#writeHeaders(as, bytesType), ...midstatesHeader(this.#hasher.midstatesOf?.(chunk.chunk)) };
    const message = { method: 'PUT', path, headers, body: [chunk.bytes], isHashed: true } as const;
    const answer = await this.#exchange({ seeder, ms: limits.requestTimeoutMs, message, latency: pace === 'small' ? this.#smallWrites : this.#writes }, signal);
    return mustParse(answer, storedChunk, seeder.name);
  }

  async pack(seeder: SeederInfo, chunks: readonly PackedChunk[], as: WriteAs, signal: AbortSignal): Promise<readonly StoredChunk[]> {
    const path = pathTo('pack', {}, { class: as.grant.storageClass });
    const headers = { ...this.#writeHeaders(as, bytesType), ...packMidstatesHeader(chunks, this.#hasher) };
    const message = { method: 'POST', path, headers, body: encodePack(chunks) } as const;
    const answer = await this.#exchange({ seeder, ms: this.#packMs, message, latency: this.#writes }, signal);
    return mustParse(answer, packAnswer, seeder.name).stored;
  }

  /** Which of these the seeder holds durably, their stamps renewed; one element a chunk. */
  async touch(seeder: SeederInfo, chunks: readonly ChunkId[], as: WriteAs & { readonly sentBy: Sender }, signal: AbortSignal): Promise<readonly boolean[]> {
    const request: TouchRequest = { storageClass: as.grant.storageClass, stamp: as.grant.stamp, chunks, ...(as.sentBy === 'anyone' ? { counts: 'proved' } : {}) };
    const message = { method: 'POST', path: pathTo('touch'), headers: this.#writeHeaders(as, jsonType), body: [encodeJson(request)] } as const;
    const answer = await this.#exchange({ seeder, ms: limits.touchMs, message }, signal);
    const { held } = mustParse(answer, touchAnswer, seeder.name);
    if (held.length !== chunks.length) throw new OffshoreError('bad-answer', { node: seeder.name, held: held.length, expected: chunks.length });
    return held;
  }

  /** A refusal says nothing about the seeder's health: older seeders lack the route. */
  async abandon(seeder: SeederInfo, request: AbandonRequest, signal: AbortSignal): Promise<void> {
    const headers = { ...this.#identity.headers(), [headerNames.contentType]: jsonType };
    await this.#send({ to: seeder.url, method: 'POST', path: pathTo('abandon'), headers, body: [encodeJson(request)] }, signal);
  }

  /** The whole chunk, as it came: the caller verifies it, unless a seeder of this process has. */
  async get(seeder: SeederInfo, chunk: ChunkRef & { readonly bytes: number }, signal: AbortSignal): Promise<{ readonly bytes: Uint8Array; readonly isVerified: boolean }> {
    const { id } = seeder;
    this.#reading.set(id, this.readingFrom(id) + 1);
    const answer = await this.#ask(seeder, chunk, undefined, signal, { [headerNames.verifies]: 'sha256' }).finally(() => this.#reading.set(id, this.readingFrom(id) - 1));
    const body = concatBytes(answer.body);
    if (body.length !== chunk.bytes) throw new OffshoreError('chunk-corrupt', { chunk: chunk.chunk, node: seeder.name, bytes: body.length });
    return { bytes: body, isVerified: answer.isVerified === true };
  }

  /** Those of the chunks that the seeder has, as they came: the caller verifies them. */
  async getMany(seeder: SeederInfo, request: ReadChunksRequest, signal: AbortSignal): Promise<readonly PackedChunk[]> {
    const message = { method: 'POST', path: pathTo('readChunks'), headers: { ...this.#identity.headers(), [headerNames.contentType]: jsonType }, body: [encodeJson(request)] } as const;
    const answer = await this.#exchange({ seeder, ms: limits.requestTimeoutMs, message }, signal);
    try {
      return decodePack(concatBytes(answer.body));
    } catch (error) {
      if (error instanceof DecodeError) throw new OffshoreError('bad-answer', { node: seeder.name }, { cause: error });
      throw error;
    }
  }

  /** The ranges as one body, as they came: the caller verifies them. A late response is a `timeout`. */
  async getRanges(seeder: SeederInfo, request: ReadRangesRequest, signal: AbortSignal): Promise<Uint8Array> {
    const message = { method: 'POST', path: pathTo('readRanges'), headers: { ...this.#identity.headers(), [headerNames.contentType]: jsonType }, body: [encodeJson(request)] } as const;
    return concatBytes((await this.#exchange({ seeder, ms: smallLateMs(this.#smallReads), message, latency: this.#smallReads }, signal)).body);
  }

  /** One shard of a chunk, that number or whichever the seeder has; the caller verifies its data. */
  async getShard(seeder: SeederInfo, chunk: ChunkRef & { readonly bytes: number; readonly code: ErasureCode }, shard: number | undefined, signal: AbortSignal): Promise<Shard> {
    const found = openShard(await this.#read(seeder, chunk, shard, signal), chunk.code);
    if (found?.chunkBytes !== chunk.bytes) throw new OffshoreError('chunk-corrupt', { chunk: chunk.chunk, node: seeder.name });
    return found;
  }

  /** Part of a copy, or of the data of a shard; the caller verifies it. */
  async getPart(seeder: SeederInfo, chunk: ChunkRef & { readonly shard?: number }, part: ChunkPart, signal: AbortSignal): Promise<Uint8Array> {
    return (await this.getBlocks(seeder, chunk, part, signal)).bytes;
  }

  /** The same with checksums, for a part that begins with a block, and ends with one or with the body. */
  async getBlocks(seeder: SeederInfo, chunk: ChunkRef & { readonly shard?: number }, part: ChunkPart, signal: AbortSignal): Promise<CheckedBlocks> {
    const range = { [headerNames.range]: `bytes=${part.offset}-${part.offset + part.bytes - 1}` };
    const answer = await this.#ask(seeder, chunk, chunk.shard, signal, range);
    const bytes = concatBytes(answer.body);
    if (bytes.length !== part.bytes) throw new OffshoreError('chunk-corrupt', { chunk: chunk.chunk, node: seeder.name, bytes: bytes.length });
    return { bytes, crcs: answer.headers[headerNames.crcs] };
  }

  /** Undefined if the seeder refuses, as one of an earlier release does. */
  async openPageLine(seeder: SeederInfo, signal: AbortSignal): Promise<PageConnection | undefined> {
    const headers = { ...this.#identity.headers(), connection: 'Upgrade', upgrade: pagesProtocol };
    const message: Message = { to: seeder.url, method: 'GET', path: pathTo('readPages'), headers, body: [] };
    return (await sendWithin(message, limits.pageReadTimeoutMs, { send: this.#send, clock: this.#clock }, signal)).line;
  }

  async #read(seeder: SeederInfo, chunk: ChunkRef, shard: number | undefined, signal: AbortSignal): Promise<Uint8Array> {
    return concatBytes((await this.#ask(seeder, chunk, shard, signal)).body);
  }

  #ask(seeder: SeederInfo, chunk: ChunkRef, shard: number | undefined, signal: AbortSignal, range: Readonly<Record<string, string>> = {}): Promise<Answer> {
    const path = pathTo('getChunk', { class: chunk.storageClass, chunk: chunk.chunk }, { shard });
    const message = { method: 'GET', path, headers: { ...this.#identity.headers(), ...range }, body: [] } as const;
    return this.#exchange({ seeder, ms: limits.requestTimeoutMs, message, latency: this.#reads }, signal);
  }

  /** The number of the shard that the seeder has of the chunk, 0 for a copy; undefined when it has none. */
  async held(seeder: SeederInfo, chunk: ChunkRef, signal: AbortSignal): Promise<number | undefined> {
    const path = pathTo('headChunk', { class: chunk.storageClass, chunk: chunk.chunk });
    const message: Message = { to: seeder.url, method: 'HEAD', path, headers: this.#identity.headers(), body: [] };
    // An answer to HEAD has no body, so its error has no code: the status is all there is.
    const answer = await sendWithin(message, limits.touchMs, { send: this.#send, clock: this.#clock }, signal);
    if (answer.status >= 400 && answer.status !== 404) throw new OffshoreError('bad-answer', { node: seeder.name, status: answer.status });
    return answer.status < 400 ? Number(answer.headers[headerNames.shard] ?? 0) : undefined;
  }

  async #exchange(exchange: Exchange, signal: AbortSignal): Promise<Answer> {
    const { seeder } = exchange;
    const startedMs = this.#clock.monotonicMs();
    try {
      const answer = await sendWithin({ to: seeder.url, ...exchange.message }, exchange.ms, { send: this.#send, clock: this.#clock }, signal);
      this.#identity.check(answer, seeder.name);
      mustSucceed(answer, seeder.name);
      const tookMs = this.#clock.monotonicMs() - startedMs;
      // Hedges wait for silence, so on a slow link their delay must not grow with the time that bytes need.
      const { firstMs = 0, lastMs = 0 } = progressOf(signal) ?? {};
      exchange.latency?.add(tookMs - Math.max(0, lastMs - Math.max(firstMs, startedMs) - limits.latencyMovingMsMax));
      const health = this.#health.get(seeder.id) ?? unknownHealth;
      // The first request also opens the connection, which must not make a local disk count as slow.
      const assumedMs = this.localUrls?.has(seeder.url) === true ? 0 : tookMs;
      // A write waits for the other copies, so its duration is not this seeder's latency.
      this.#health.set(seeder.id, headerNames.stamp in exchange.message.headers ? { ...health, failures: 0 } : afterSuccess(health, tookMs, startedMs + tookMs, assumedMs));
      return answer;
    } catch (error) {
      // Being stopped by the caller says nothing about the seeder, nor do answers that are in order.
      if (!signal.aborted && !isFairAnswer(error)) this.blame(seeder);
      throw error;
    }
  }

  #writeHeaders(as: WriteAs, contentType: string): Record<string, string> {
    return {
      ...this.#identity.headers(),
      [headerNames.contentType]: contentType,
      [headerNames.layout]: String(as.layout),
      [headerNames.stamp]: String(as.grant.stamp),
      [headerNames.relay]: 'all',
    };
  }
}

function smallLateMs(latency: Latency): number {
  return Math.max(limits.smallCallFailoverMsMin, 4 * (latency.p95() ?? limits.hedgeReadMsUnknown / 4));
}

/** Refusals of a seeder that is well: the layout moved on, it never had the chunk, the others are away. */
function isFairAnswer(error: unknown): boolean {
  return isOffshoreError(error, 'layout-changed') || isOffshoreError(error, 'chunk-missing') || isOffshoreError(error, 'too-few-copies') || isOffshoreError(error, 'no-such-route');
}
