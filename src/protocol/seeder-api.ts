// The seeders' HTTP API. Most is JSON; a pack is binary: many chunks in one body.

import * as v from 'valibot';
import { ByteReader, ByteWriter, DecodeError } from '../base/codec.ts';
import { fromHex, toHex } from '../base/bytes.ts';
import type { ChunkId } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import type { ChunkPart, ChunkWithParts } from '../model/chunk-parts.ts';
import type { HeldPart } from '../model/held-part.ts';
import { objectOf, type TypeOf } from './schema/typed.ts';
import { chunkId, className, finite, flag, logIndex, nodeName, whole } from './schema/values.ts';

const chunkIds = (most: number) => v.pipe(v.array(chunkId), v.minLength(1), v.maxLength(most));

export const touchRequest = v.object({
  storageClass: className,
  stamp: logIndex,
  /** `proved`: shards that no file has yet count as not held, because any program may have stored them. */
  counts: v.exactOptional(v.picklist(['proved'])),
  chunks: chunkIds(limits.touchChunksMax),
});
export type TouchRequest = TypeOf<typeof touchRequest>;

export const touchAnswer = v.object({
  /** One element a chunk: what the seeder's place in the list asks for is held durably, with the stamp durably renewed. */
  held: v.array(flag),
});
export type TouchAnswer = TypeOf<typeof touchAnswer>;

/** Chunks that a failed upload has sent. Answered with `{}`. */
export const abandonRequest = v.object({ storageClass: className, chunks: chunkIds(limits.collectPageMax) });
export type AbandonRequest = TypeOf<typeof abandonRequest>;

/** A reader got wrong bytes of the chunk from this seeder, or none. Answered with `{}`. */
export const doubtRequest = v.object({ storageClass: className, chunk: chunkId });
export type DoubtRequest = TypeOf<typeof doubtRequest>;

/** Answer of a chunk's PUT and, per chunk, of a pack. */
export const storedChunk = v.object({
  chunk: chunkId,
  /** Seeders that hold it, or their shard of it, durably; at least `min` when relaying. */
  seeders: v.array(nodeName),
  /** The seeder follows `offshore-pass-to`. */
  isPassingOn: v.exactOptional(v.literal(true)),
});
export type StoredChunk = TypeOf<typeof storedChunk>;

/** `to`: the id of the seeder that the chunk was to be passed on to. */
export const passedOnRequest = v.object({ storageClass: className, chunk: chunkId, to: whole });
export type PassedOnRequest = TypeOf<typeof passedOnRequest>;
export const passedOnAnswer = v.object({ isStored: v.boolean() });

/** A chunk that is to be stored in another class as well. Layout version and stamp come as with other writes. */
export const convertRequest = v.object({ chunk: chunkId, bytes: v.pipe(whole, v.minValue(1), v.maxValue(limits.chunkBytesMax)), from: className, to: className });
export type ConvertRequest = TypeOf<typeof convertRequest>;

export const packAnswer = v.object({ stored: v.array(storedChunk) });

/** `bytes`: reads what it finds and compares every byte. */
const verify = v.picklist(['nothing', 'bytes']);

export const heldQuery = v.object({ class: className, after: v.optional(chunkId), through: v.optional(chunkId), verify: v.optional(verify, 'nothing') });

export const heldAnswer = v.object({
  held: v.array(objectOf<HeldPart>({ chunk: chunkId, shard: whole, bytes: whole, liveness: v.picklist(['fresh', 'live', 'condemned']), verifiedMs: finite, unhashed: v.exactOptional(v.literal(true)) })),
  /** Copies that were read for this and are damaged: not held any more, and fetched again where they are live. */
  damaged: whole,
  /** Where to go on; absent at the end. */
  next: v.exactOptional(chunkId),
});
export type HeldAnswer = TypeOf<typeof heldAnswer>;

export const findHeldRequest = v.object({ storageClass: className, chunks: chunkIds(limits.findChunksMax), verify });
export type FindHeldRequest = TypeOf<typeof findHeldRequest>;

/** Answered with a pack; `chunk-missing` when none of them is held. */
export const readChunksRequest = v.object({ storageClass: className, chunks: chunkIds(limits.packChunksMax) });
export type ReadChunksRequest = TypeOf<typeof readChunksRequest>;

const length = v.pipe(whole, v.minValue(1), v.maxValue(limits.chunkBytesMax));
const partedChunks = v.pipe(
  v.array(
    objectOf<ChunkWithParts>({
      chunk: chunkId,
      bytes: length,
      parts: v.pipe(v.array(objectOf<ChunkPart>({ offset: whole, bytes: length })), v.minLength(1), v.maxLength(limits.bundleFilesMax)),
    }),
  ),
  v.minLength(1),
  v.maxLength(limits.bundleFilesMax),
);

/** Answered with the parts as one body, wherever the chunks are. The reader compares them with what they should be. */
export const readPartsRequest = v.object({ storageClass: className, chunks: partedChunks });
export type ReadPartsRequest = TypeOf<typeof readPartsRequest>;

/** Answered with the ranges as one body; zeros stand for those that the seeder lacks. */
export const readRangesRequest = v.object({
  storageClass: className,
  ranges: v.pipe(
    v.array(v.object({ chunk: chunkId, offset: whole, bytes: v.pipe(whole, v.maxValue(limits.bundledBytesMax)) })),
    v.maxLength(limits.sharedReadsMax),
  ),
});
export type ReadRangesRequest = TypeOf<typeof readRangesRequest>;

/** Parts of chunks of one class that are to be a chunk of another one, or of the same. Layout version and stamp come as with other writes. */
export const bundleRequest = v.object({ from: className, to: className, chunks: partedChunks });
export type BundleRequest = TypeOf<typeof bundleRequest>;

export const bundleAnswer = v.object({ chunk: chunkId, bytes: whole });
export type BundleAnswer = TypeOf<typeof bundleAnswer>;

export interface PackedChunk {
  readonly chunk: ChunkId;
  readonly bytes: Uint8Array;
}

const packVersion = 1;

/** Pack 1: version byte, count, then for each chunk its 32 bytes of id, its length and its bytes. Parts are not copied. */
export function encodePack(chunks: readonly PackedChunk[]): Uint8Array[] {
  const parts: Uint8Array[] = [new ByteWriter(16).u8(packVersion).varint(chunks.length).finish()];
  for (const each of chunks) parts.push(new ByteWriter(48).raw(fromHex(each.chunk)).varint(each.bytes.length).finish(), each.bytes);
  return parts;
}

/** Throws DecodeError. The chunks share memory with `body`. */
export function decodePack(body: Uint8Array): PackedChunk[] {
  const reader = new ByteReader(body);
  if (reader.u8() !== packVersion) throw new DecodeError('pack has an unknown version');
  const count = reader.count(34);
  if (count === 0 || count > limits.packChunksMax) throw new DecodeError('pack has too many chunks or none');
  const chunks: PackedChunk[] = [];
  for (let i = 0; i < count; i += 1) {
    const chunk = toHex(reader.raw(32)) as ChunkId;
    const bytes = reader.bytes();
    if (bytes.length === 0 || bytes.length > limits.chunkBytesMax) throw new DecodeError('packed chunk is empty or too large');
    chunks.push({ chunk, bytes });
  }
  reader.end();
  return chunks;
}
