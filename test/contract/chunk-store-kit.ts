// What the rules of chunk stores are tried with: chunks, feed pages, and the store under test with its clock and a way to damage it.

import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import type { ErrorCodeName } from '../../src/base/error-codes.ts';
import { isOffshoreError } from '../../src/base/errors.ts';
import type { ChunkId, ClusterId, LogIndex } from '../../src/base/ids.ts';
import { limits } from '../../src/base/limits.ts';
import { randomInt, seededRng } from '../../src/base/rng.ts';
import { type ChunkKey, type Sha256 } from '../../src/model/chunk.ts';
import type { FeedEvent, FeedPage, Liveness } from '../../src/model/feed.ts';
import { addToDigest, digestSalt, digestTerm, formatDigest, zeroDigest } from '../../src/model/inventory-digest.ts';
import { type ClassCode } from '../../src/model/storage-class.ts';
import type { ChunkStore, ChunkToStore } from '../../src/storage/chunks/chunk-store.ts';
import type { ManualClock } from '../support/manual-clock.ts';
import { currentFormat } from './store-formats.ts';

export const testCluster = 'c1'.repeat(32) as ClusterId;
export const copies3 = 3 as ClassCode;

/** The only partition there is. */
export const whole = { classCode: copies3, partition: 0, of: 1 } as const;

/** Rules by their sentence. */
export type ChunkStoreRules = Readonly<Record<string, (kit: ChunkStoreKit) => Promise<void>>>;

export interface ChunkStoreUnderTest {
  readonly name: string;
  /** Runs `use` with an empty store. `damage` flips a bit of a stored body. */
  readonly withStore: (use: (kit: ChunkStoreKit) => Promise<void>) => Promise<void>;
}

export interface ChunkStoreKit {
  readonly store: ChunkStore;
  readonly clock: ManualClock;
  readonly damage: (chunk: TestChunk) => Promise<void>;
}

export interface TestChunk {
  readonly key: ChunkKey;
  readonly body: Uint8Array;
}

export const sha256: Sha256 = (parts) => {
  const hash = createHash('sha256');
  for (const part of parts) hash.update(part);
  return hash.digest();
};

/** A chunk of random bytes; equal seeds give equal chunks. */
export function makeChunk(seed: number, bytes = 1000, name: { readonly classCode?: ClassCode; readonly shard?: number } = {}): TestChunk {
  const rng = seededRng(seed);
  const body = new Uint8Array(bytes);
  for (let i = 0; i < Math.min(bytes, 256); i += 1) body[i] = randomInt(rng, 0, 255);
  const period = 256 * 256;
  for (let i = 256; i < Math.min(bytes, period); i += 1) body[i] = (body[i - 256] ?? 0) + 1;
  for (let at = period; at < bytes; at += period) body.copyWithin(at, 0, period);
  if (currentFormat?.compresses) for (let i = 0; i < bytes; i += 1) body[i] = (body[i] ?? 0) & 63;
  const chunk = createHash('sha256').update(body).digest('hex') as ChunkId;
  return { body, key: { classCode: name.classCode ?? copies3, chunk, shard: name.shard ?? 0 } };
}

/** CRC-32 of each 64 KiB block. */
function blockCrcsOf(body: Uint8Array): Uint32Array {
  return Uint32Array.from({ length: Math.ceil(body.length / limits.blockBytes) }, (_, block) =>
    crc32(body.subarray(block * limits.blockBytes, (block + 1) * limits.blockBytes)));
}

export function toStore(chunk: TestChunk, stamp: number): ChunkToStore {
  const middle = Math.floor(chunk.body.length / 2);
  return { key: chunk.key, parts: [chunk.body.subarray(0, middle), chunk.body.subarray(middle)], blockCrcs: blockCrcsOf(chunk.body), stamp: stamp as LogIndex };
}

export function at(index: number): LogIndex {
  return index as LogIndex;
}

export function feedPage(after: number, index: number, events: readonly (readonly [TestChunk, Liveness, number?])[]): FeedPage {
  const toEvent = ([{ key, body }, liveness, eventIndex = index]: readonly [TestChunk, Liveness, number?]): FeedEvent =>
    ({ index: at(eventIndex), classCode: key.classCode, chunk: key.chunk, bytes: body.length, liveness });
  return { after: at(after), index: at(index), events: events.map(toEvent) };
}

export function digestOf(chunks: readonly TestChunk[]): string {
  const salt = digestSalt(testCluster);
  return formatDigest(chunks.reduce((sum, { key }) => addToDigest(sum, digestTerm({ ...key, salt }, sha256)), zeroDigest));
}

export async function codeOf(promise: Promise<unknown>): Promise<ErrorCodeName | 'none'> {
  try {
    await promise;
    return 'none';
  } catch (error) {
    if (isOffshoreError(error)) return error.code;
    throw error;
  }
}

/** A whole pass; answers what its steps add up to. */
export async function scrubAll(store: ChunkStore): Promise<{ readonly chunks: number; readonly bytes: number; readonly damaged: readonly string[]; readonly brokenRecords: number }> {
  const damaged: string[] = [];
  const sum = { chunks: 0, bytes: 0, brokenRecords: 0 };
  let place: string | undefined;
  do {
    const step = await store.scrub(place);
    sum.chunks += step.chunks;
    sum.bytes += step.bytes;
    sum.brokenRecords += step.brokenRecords;
    damaged.push(...step.damaged.map(({ chunk }) => chunk));
    place = step.next;
  } while (place !== undefined);
  return { ...sum, damaged: damaged.sort() };
}
