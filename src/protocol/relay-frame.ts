// Frames of offshore-relay/1, by which a coordinator sends chunks to another seeder (docs/formats.md, "Relay frames
// 1"). The head describes the body, and is accepted only if its checksum matches. Each response carries the id of its
// request.

import { ByteReader, ByteWriter, DecodeError } from '../base/codec.ts';
import { crc32c } from '../base/crc32c.ts';
import { emptyBytes, fromHex, toHex } from '../base/bytes.ts';
import type { ChunkId, LogIndex } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import type { ChunkKey } from '../model/chunk.ts';
import { fromClassCode, isClassCode, slotsOf } from '../model/storage-class.ts';

export const relayProtocol = 'offshore-relay/1';

/** Describes the chunk that one frame stores. */
export interface RelayHead {
  /** The request id, repeated in the response. Never 0. */
  readonly request: number;
  readonly key: ChunkKey;
  readonly bodyBytes: number;
  /** Layout version that the client used. */
  readonly known: LogIndex;
  readonly stamp: LogIndex;
  readonly reach?: 'everywhere';
  /** CRC-32 of each 64 KiB block of the body. */
  readonly blockCrcs: Uint32Array;
  /** Sent only to a seeder that has announced that it accepts them. */
  readonly midstates?: Uint8Array | undefined;
}

const magic = 0x4f53_5246;
const version = 1;
const storeKind = 1;
const withMidstatesKind = 2;
const kindAt = 5;
const signatureBytes = 64;
const blocksMax = limits.chunkBytesMax / limits.blockBytes;
const checkedBytes = 68 + signatureBytes + 4 * blocksMax;
export const relayHeadBytes: number = checkedBytes + 4;

/** The length of a head, as far as its first bytes determine it. */
export function relayHeadLength(start: Uint8Array): number {
  return relayHeadBytes + (start[kindAt] === withMidstatesKind ? limits.midstatesBytes : 0);
}

export function encodeRelayHead(head: RelayHead): Uint8Array {
  const writer = new ByteWriter(relayHeadBytes)
    .u32(magic)
    .u8(version)
    .u8(head.midstates === undefined ? storeKind : withMidstatesKind)
    .u8(head.reach === undefined ? 0 : 1)
    .u8(head.key.shard)
    .u16(head.key.classCode)
    .u16(0)
    .u32(head.request)
    .u32(head.bodyBytes)
    .u64(head.known)
    .u64(head.stamp)
    .raw(fromHex(head.key.chunk))
    .raw(new Uint8Array(signatureBytes));
  for (let block = 0; block < blocksMax; block += 1) writer.u32(head.blockCrcs[block] ?? 0);
  const checked = writer.finish();
  return new ByteWriter(relayHeadBytes)
    .raw(checked)
    .u32(crc32c(checked))
    .raw(head.midstates ?? emptyBytes)
    .finish();
}

/** Throws DecodeError for anything but a complete head of this version. */
export function decodeRelayHead(bytes: Uint8Array): RelayHead {
  const reader = new ByteReader(bytes);
  if (reader.u32() !== magic || reader.u8() !== version || ![storeKind, withMidstatesKind].includes(reader.u8()))
    throw new DecodeError('not a version 1 relay frame');
  if (new ByteReader(bytes.subarray(checkedBytes)).u32() !== crc32c(bytes.subarray(0, checkedBytes)))
    throw new DecodeError('the header checksum does not match');
  const reach = reader.u8();
  const shard = reader.u8();
  const classCode = reader.u16();
  reader.u16();
  const request = reader.u32();
  const bodyBytes = reader.u32();
  const known = reader.u64() as LogIndex;
  const stamp = reader.u64() as LogIndex;
  const chunk = toHex(reader.raw(32)) as ChunkId;
  if (reach > 1 || request === 0) throw new DecodeError('the header has an invalid field');
  if (!isClassCode(classCode) || shard >= slotsOf(fromClassCode(classCode)))
    throw new DecodeError(`storage class ${classCode} has no shard ${shard}`);
  if (bodyBytes === 0 || bodyBytes > limits.chunkBytesMax) throw new DecodeError(`invalid body length ${bodyBytes}`);
  // The signature field is reserved, and is not verified.
  reader.raw(signatureBytes);
  const blockCrcs = Uint32Array.from({ length: Math.ceil(bodyBytes / limits.blockBytes) }, () => reader.u32());
  const key = { classCode, chunk, shard };
  const midstates = Uint8Array.from(bytes.subarray(relayHeadBytes, relayHeadLength(bytes)));
  return {
    request,
    key,
    bodyBytes,
    known,
    stamp,
    blockCrcs,
    ...(reach === 1 ? { reach: 'everywhere' } : {}),
    ...(midstates.length > 0 ? { midstates } : {}),
  };
}

/** `body` holds the error, for a status of 400 or above. */
export interface RelayResponse {
  readonly request: number;
  readonly status: number;
  readonly body: Uint8Array;
}

const responseHeadBytes = 12;

export function encodeRelayResponse({ request, status, body }: RelayResponse): Uint8Array {
  return new ByteWriter(responseHeadBytes + body.length)
    .u32(request)
    .u16(status)
    .u16(0)
    .u32(body.length)
    .raw(body)
    .finish();
}

/**
 * Decodes the first response in `bytes`, and returns where it ends; undefined while it is incomplete. Throws
 * DecodeError if its length exceeds the limit.
 */
export function decodeRelayResponse(
  bytes: Uint8Array,
): { readonly response: RelayResponse; readonly end: number } | undefined {
  if (bytes.length < responseHeadBytes) return undefined;
  const reader = new ByteReader(bytes);
  const [request, status] = [reader.u32(), reader.u16()];
  reader.u16();
  const end = responseHeadBytes + reader.u32();
  if (end > limits.relayAnswerBytesMax) throw new DecodeError('the relay response is too long');
  return bytes.length < end
    ? undefined
    : { response: { request, status, body: bytes.subarray(responseHeadBytes, end) }, end };
}
