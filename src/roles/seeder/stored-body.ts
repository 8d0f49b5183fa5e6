// What seeders store of a chunk: the chunk itself, or one shard of it with its seal (docs/formats.md). Here such bodies are made, and checked
// before they are stored.

import { crc32 } from 'node:zlib';
import { concatBytes, totalBytes } from '../../base/bytes.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { ChunkHasher } from '../../erasure/chunk-hasher.ts';
import { openShard, type Shard, sealOf } from '../../erasure/shard-seal.ts';
import { cutChunk, cutShard } from '../../erasure/shards.ts';
import type { ChunkKey } from '../../model/chunk.ts';
import { fromClassCode, isCut, slotsHolding } from '../../model/storage-class.ts';
import type { ChunkToStore } from '../../storage/chunks/chunk-store.ts';

type Body = Pick<ChunkToStore, 'parts' | 'blockCrcs'>;

/** What each place of the list gets, in order: copies are all the same, small chunks leave the last places of an `ec` class out. */
export async function bodiesOf(chunk: ChunkToStore, places: number, hasher: ChunkHasher): Promise<readonly ChunkToStore[]> {
  const storageClass = fromClassCode(chunk.key.classCode);
  const chunkBytes = totalBytes(chunk.parts);
  if (storageClass.kind === 'copies') return Array.from({ length: places }, () => chunk);
  const keyed = (shard: number): ChunkToStore => ({ ...chunk, key: { ...chunk.key, shard } });
  if (!isCut(storageClass, chunkBytes)) return Array.from({ length: Math.min(places, slotsHolding(storageClass, chunkBytes)) }, (_, place) => keyed(place));
  const shards = cutChunk(concatBytes(chunk.parts), storageClass);
  return Promise.all(shards.map(async (data, shard) => ({ ...keyed(shard), ...await seal({ code: storageClass, shard, chunkBytes, data }, hasher) })));
}

/** What is stored under one key of a chunk that was compared with its name. */
export async function bodyFor(key: ChunkKey, chunk: { readonly bytes: Uint8Array; readonly blockCrcs: Uint32Array }, hasher: ChunkHasher): Promise<Body> {
  const code = fromClassCode(key.classCode);
  if (code.kind === 'copies' || !isCut(code, chunk.bytes.length)) return { parts: [chunk.bytes], blockCrcs: chunk.blockCrcs };
  return seal({ code, shard: key.shard, chunkBytes: chunk.bytes.length, data: cutShard(chunk.bytes, code, key.shard) }, hasher);
}

/** What was hashed, and what it was compared with. */
export interface ProvedBody {
  readonly blockCrcs: Uint32Array;
  readonly provedBy: 'name' | 'seal';
}

/** Hashes a body and compares it with what its key says: the chunk with its name, a shard with its seal. Throws `chunk-mismatch`. */
export async function mustBeBody(bytes: Uint8Array, key: ChunkKey, hasher: ChunkHasher, midstates?: Uint8Array): Promise<ProvedBody> {
  const code = fromClassCode(key.classCode);
  const shard = code.kind === 'ec' ? openShard(bytes, code) : undefined;
  if (shard?.shard === key.shard) {
    const { chunk: sha256, blockCrcs } = await hasher.hash(shard.data);
    if (sha256 === shard.sha256) return { blockCrcs: withSeal(blockCrcs, shard.data.length, bytes.subarray(shard.data.length)), provedBy: 'seal' };
  }
  const { chunk, blockCrcs } = await hasher.hash(bytes, midstates);
  if (chunk !== key.chunk) throw new OffshoreError('chunk-mismatch', { expected: key.chunk, actual: chunk, ...(shard === undefined ? {} : { shard: shard.shard }) });
  return { blockCrcs, provedBy: 'name' };
}

async function seal(shard: Omit<Shard, 'sha256'>, hasher: ChunkHasher): Promise<Body> {
  const { chunk: sha256, blockCrcs } = await hasher.hash(shard.data);
  const end = sealOf({ ...shard, sha256 });
  return { parts: [shard.data, end], blockCrcs: withSeal(blockCrcs, shard.data.length, end) };
}

/** The seal goes on in the last block of data, and perhaps begins another. */
function withSeal(crcs: Uint32Array, dataBytes: number, end: Uint8Array): Uint32Array {
  const all = new Uint32Array(Math.ceil((dataBytes + end.length) / limits.blockBytes));
  all.set(crcs);
  const filled = dataBytes % limits.blockBytes;
  const room = limits.blockBytes - filled;
  const at = Math.floor(dataBytes / limits.blockBytes);
  all[at] = crc32(end.subarray(0, room), filled === 0 ? 0 : crcs[at]);
  if (room < end.length) all[at + 1] = crc32(end.subarray(room));
  return all;
}
