// Encodes and decodes the bodies of records. Every encrypted record has its own key, derived from the disk key and a
// random salt. An unknown key is an error, never damage.

import { randomBytes } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { chunkBuffers } from '../../../async/chunk-buffers.ts';
import { mustExist } from '../../../base/assert.ts';
import type { ByteRange } from '../../../base/byte-range.ts';
import { concatBytes, toHex, totalBytes } from '../../../base/bytes.ts';
import { ByteReader } from '../../../base/codec.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { decrypt, deriveKey, type DiskKey, encrypt, mustFindKey } from '../../encryption/cipher.ts';
import { type BodyEncoding, storedOffsetOf } from '../core/body-encoding.ts';
import { blocksOf, type PutRecord, readBlockCrcs } from '../core/record-format.ts';
import {
  type Checking,
  checksumNonce,
  ciphertextBuffers,
  decryptBlocks,
  decryptPart,
  encryptBlocks,
  type StoredBlocks,
} from './block-cipher.ts';
import { compressBlocks, expandBlock } from './compression.ts';

export interface BodyFormat {
  /** Absent: new records are not encrypted. */
  readonly key: DiskKey | undefined;
  readonly compresses: boolean;
}

type BodyFields = Pick<PutRecord, 'bytes' | 'blockCrcs' | 'encoding'>;

type RecordCipher = NonNullable<BodyEncoding['cipher']>;

export interface StoredBody {
  readonly fields: BodyFields;
  readonly parts: readonly Uint8Array[];
}

export interface PlainBody {
  readonly parts: readonly Uint8Array[];
  readonly blockCrcs: Uint32Array;
}

export interface PreparedBody {
  /** Call it in the writer's turn. It encrypts again if the key has changed since the body was prepared. */
  stored(): StoredBody;
  /** Call it when the write has settled. */
  release(): void;
}

const { blockBytes } = limits;

export class BodyCodec {
  #format: BodyFormat;
  readonly #keys: DiskKey[];
  /** Random reads cache their index rows, and a derived key lives as long as its row. */
  readonly #recordKeys = new WeakMap<RecordCipher, Uint8Array>();

  constructor(format: BodyFormat, keys: readonly DiskKey[]) {
    this.#format = format;
    this.#keys = [...keys];
  }

  get format(): BodyFormat {
    return this.#format;
  }

  setFormat(format: BodyFormat): void {
    if (format.key !== undefined && format.key !== this.#format.key) this.#keys.push(format.key);
    this.#format = format;
  }

  /** A body that was compressed stays so when it moves, because compaction must not need more space than it frees. */
  async compress({ parts }: PlainBody, previous?: BodyEncoding): Promise<readonly Uint8Array[] | undefined> {
    if (!this.#format.compresses && !previous?.lengths.length) return undefined;
    const blocks = await compressBlocks(splitIntoBlocks(parts));
    return totalBytes(blocks) < totalBytes(parts) ? blocks : undefined;
  }

  /** Encrypts now, while the writer is still waiting for the disk. */
  prepare(body: PlainBody, compressed: readonly Uint8Array[] | undefined): PreparedBody {
    let stored = this.#encode(body, compressed);
    return {
      stored: () => {
        if (stored.fields.encoding?.cipher?.keyId !== this.#format.key?.id) stored = this.#encode(body, compressed);
        return stored;
      },
      release: () => {
        for (const part of stored.parts) ciphertextBuffers.release(part);
      },
    };
  }

  plainCrcs({ blockCrcs, encoding }: BodyFields): Uint32Array {
    const cipher = encoding?.cipher;
    if (cipher === undefined) return blockCrcs;
    const plain = decrypt(
      { key: this.#recordKey(cipher), nonce: checksumNonce },
      Buffer.concat([crcsToBytes(blockCrcs), Buffer.from(cipher.crcTag, 'hex')]),
    );
    if (plain === undefined) throw new OffshoreError('state-damaged', { part: 'chunk index' });
    return crcsFromBytes(plain);
  }

  /** Takes over `stored`, which holds the blocks that `range` touches. Returns undefined if one is damaged. */
  async decode(
    body: BodyFields,
    range: ByteRange,
    stored: Uint8Array,
    checking: Checking,
  ): Promise<Uint8Array | undefined> {
    const encoding = mustExist(body.encoding, 'only encoded bodies are decoded');
    const key = encoding.cipher && this.#recordKey(encoding.cipher);
    const isCompressed = encoding.lengths.length > 0;
    const first = Math.floor(range.start / blockBytes);
    const end = blocksOf(range.end);
    const wanted = { start: range.start - first * blockBytes, end: range.end - first * blockBytes };
    if (key !== undefined && !isCompressed && end === first + 1) {
      const part = decryptPart(key, { block: first, stored }, wanted);
      chunkBuffers.release(stored);
      return part;
    }
    if (stored.length !== storedOffsetOf(body, end) - storedOffsetOf(body, first)) return undefined;
    const lengths: number[] = [];
    for (let block = first; block < end; block += 1) lengths.push(encoding.lengths[block] ?? plainBytesOf(body, block));
    const packed =
      key === undefined ? stored : decryptBlocks(key, { first, lengths, stored }, isCompressed ? 'checked' : checking);
    const plain = packed && isCompressed ? await expandBlocks(body, { first, lengths, stored: packed }) : packed;
    return plain?.subarray(wanted.start, wanted.end);
  }

  #encode({ parts, blockCrcs }: PlainBody, compressed: readonly Uint8Array[] | undefined): StoredBody {
    const diskKey = this.#format.key;
    const [bytes, lengths] = [totalBytes(parts), compressed?.map(({ length }) => length) ?? []];
    if (diskKey === undefined)
      return compressed === undefined
        ? { fields: { bytes, blockCrcs }, parts }
        : { fields: { bytes, blockCrcs, encoding: { lengths } }, parts: compressed };
    const salt = randomBytes(16);
    const key = deriveKey(diskKey.bytes, salt);
    // The checksum of a block of up to four bytes would reveal those bytes.
    const [crcs, crcTag] = encrypt({ key, nonce: checksumNonce }, crcsToBytes(blockCrcs));
    const cipher = { keyId: diskKey.id, salt: salt.toString('hex'), crcTag: toHex(crcTag) };
    return {
      fields: { bytes, blockCrcs: crcsFromBytes(crcs), encoding: { lengths, cipher } },
      parts: [encryptBlocks(key, compressed ?? splitIntoBlocks(parts))],
    };
  }

  #recordKey(cipher: RecordCipher): Uint8Array {
    const cached = this.#recordKeys.get(cipher);
    if (cached !== undefined) return cached;
    const diskKey = mustFindKey(this.#keys, { id: cipher.keyId, what: 'a record of this store' });
    const key = deriveKey(diskKey.bytes, Buffer.from(cipher.salt, 'hex'));
    this.#recordKeys.set(cipher, key);
    return key;
  }
}

/** Takes over `stored`. Blocks that were not encrypted had no tag, so their checksums are compared. */
async function expandBlocks(
  body: BodyFields,
  { first, lengths, stored }: StoredBlocks,
): Promise<Uint8Array | undefined> {
  const length = Math.min(body.bytes - first * blockBytes, lengths.length * blockBytes);
  const output = chunkBuffers.take(length) ?? new Uint8Array(length);
  let offset = 0;
  for (const [at, packedBytes] of lengths.entries()) {
    const plainBytes = plainBytesOf(body, first + at);
    const packed = stored.subarray(offset, offset + packedBytes);
    offset += packedBytes;
    const plain = packedBytes < plainBytes ? await expandBlock(packed, lengths.length) : packed;
    if (plain?.length !== plainBytes) return undefined;
    if (body.encoding?.cipher === undefined && crc32(plain) !== body.blockCrcs[first + at]) return undefined;
    // `set` would copy from an aligned buffer byte by byte.
    Buffer.from(output.buffer, at * blockBytes, plainBytes).fill(plain);
  }
  chunkBuffers.release(stored);
  return output;
}

function plainBytesOf({ bytes }: BodyFields, block: number): number {
  return Math.min(blockBytes, bytes - block * blockBytes);
}

/** Copies only the blocks that span two parts. */
function splitIntoBlocks(parts: readonly Uint8Array[]): readonly Uint8Array[] {
  const blocks: Uint8Array[][] = [];
  let room = 0;
  for (const part of parts) {
    for (let at = 0; at < part.length; ) {
      if (room === 0) blocks.push([]);
      const piece = part.subarray(at, at + (room || blockBytes));
      blocks.at(-1)?.push(piece);
      room = (room || blockBytes) - piece.length;
      at += piece.length;
    }
  }
  return blocks.map((pieces) => (pieces.length === 1 ? (pieces[0] as Uint8Array) : concatBytes(pieces)));
}

function crcsToBytes(crcs: Uint32Array): Uint8Array {
  const bytes = Buffer.allocUnsafe(4 * crcs.length);
  for (const [at, crc] of crcs.entries()) bytes.writeUInt32BE(crc, 4 * at);
  return bytes;
}

function crcsFromBytes(bytes: Uint8Array): Uint32Array {
  return readBlockCrcs(new ByteReader(bytes), (bytes.length / 4) * blockBytes);
}
