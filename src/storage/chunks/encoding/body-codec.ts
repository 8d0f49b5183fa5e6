// Encodes and decodes the bodies of records. Every encrypted record has its own key, derived from the disk key and a
// random salt: nonce 0 encrypts its checksums, and nonce N + 1 its block N. An unknown key is an error, never damage.

import { randomBytes } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { chunkBuffers } from '../../../async/chunk-buffers.ts';
import { freeBuffer } from '../../../async/free-buffer.ts';
import { mustExist } from '../../../base/assert.ts';
import { concatBytes, toHex, totalBytes } from '../../../base/bytes.ts';
import { ByteReader } from '../../../base/codec.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import {
  type CipherInput,
  decrypt,
  deriveKey,
  type DiskKey,
  encrypt,
  mustFindKey,
  nonceBytes,
} from '../../encryption/cipher.ts';
import { blockTagBytes, type BodyEncoding } from '../core/body-encoding.ts';
import { blocksOf, type PutRecord, readBlockCrcs } from '../core/record-format.ts';
import { compressBlocks, expandBlock } from './compression.ts';

export interface BodyFormat {
  /** Absent: new records are not encrypted. */
  readonly key: DiskKey | undefined;
  readonly compresses: boolean;
}

type BodyFields = Pick<PutRecord, 'bytes' | 'blockCrcs' | 'encoding'>;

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
const nonces = Array.from({ length: blocksOf(limits.chunkBytesMax) + 1 }, (_, number) =>
  Buffer.alloc(nonceBytes).fill(number, nonceBytes - 1),
);

export class BodyCodec {
  #format: BodyFormat;
  readonly #keys: DiskKey[];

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
        if (stored.fields.encoding?.cipher !== undefined) for (const part of stored.parts) chunkBuffers.release(part);
      },
    };
  }

  plainCrcs({ blockCrcs, encoding }: BodyFields): Uint32Array {
    const cipher = encoding?.cipher;
    if (cipher === undefined) return blockCrcs;
    const plain = decrypt(
      inputOf(this.#recordKey(cipher), 0),
      Buffer.concat([crcsToBytes(blockCrcs), Buffer.from(cipher.crcTag, 'hex')]),
    );
    if (plain === undefined) throw new OffshoreError('state-damaged', { part: 'chunk index' });
    return crcsFromBytes(plain);
  }

  /** Takes over `stored`, which holds the blocks from `first` to before `end`. Returns undefined if one is damaged. */
  async decode(
    body: BodyFields,
    { first, end }: { readonly first: number; readonly end: number },
    stored: Uint8Array,
  ): Promise<Uint8Array | undefined> {
    const { cipher, lengths } = mustExist(body.encoding, 'only encoded bodies are decoded');
    const key = cipher && this.#recordKey(cipher);
    const length = Math.min(body.bytes, end * blockBytes) - first * blockBytes;
    // Without compression, each block only moves forward over the tags before it.
    const output = lengths.length === 0 ? stored : (chunkBuffers.take(length) ?? new Uint8Array(length));
    for (let block = first, offset = 0; block < end; block += 1) {
      const plainBytes = Math.min(blockBytes, body.bytes - block * blockBytes);
      const sealed = stored.subarray(
        offset,
        offset + (lengths[block] ?? plainBytes) + (key === undefined ? 0 : blockTagBytes),
      );
      offset += sealed.length;
      const packed = key === undefined ? sealed : decrypt(inputOf(key, block + 1), sealed);
      const plain =
        packed !== undefined && (lengths[block] ?? plainBytes) < plainBytes
          ? await expandBlock(packed, end - first)
          : packed;
      if (
        packed === undefined ||
        plain?.length !== plainBytes ||
        (key === undefined && crc32(plain) !== body.blockCrcs[block])
      )
        return undefined;
      copyInto(output, (block - first) * blockBytes, plain);
      if (key !== undefined) freeBuffer(packed);
    }
    if (output !== stored) chunkBuffers.release(stored);
    return output.subarray(0, length);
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
    const [crcs, crcTag] = encrypt(inputOf(key, 0), crcsToBytes(blockCrcs));
    const cipher = { keyId: diskKey.id, salt: salt.toString('hex'), crcTag: toHex(crcTag) };
    return {
      fields: { bytes, blockCrcs: crcsFromBytes(crcs), encoding: { lengths, cipher } },
      parts: encryptBlocks(key, compressed ?? splitIntoBlocks(parts)),
    };
  }

  #recordKey({ keyId, salt }: NonNullable<BodyEncoding['cipher']>): Uint8Array {
    return deriveKey(
      mustFindKey(this.#keys, { id: keyId, what: 'a record of this store' }).bytes,
      Buffer.from(salt, 'hex'),
    );
  }
}

function encryptBlocks(key: Uint8Array, blocks: readonly Uint8Array[]): readonly Uint8Array[] {
  const encryptBlock = (block: Uint8Array, at: number) => encrypt(inputOf(key, at + 1), block);
  const length = totalBytes(blocks) + blocks.length * blockTagBytes;
  if (length < limits.pooledBytesMin) return blocks.flatMap(encryptBlock);
  const output = chunkBuffers.takeAligned(length);
  let offset = 0;
  for (const [at, block] of blocks.entries()) {
    for (const part of encryptBlock(block, at)) {
      copyInto(output, offset, part);
      offset += part.length;
      freeBuffer(part);
    }
  }
  return [output];
}

function inputOf(key: Uint8Array, number: number): CipherInput {
  return { key, nonce: mustExist(nonces[number], 'every block has a nonce') };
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

/** `set` would copy into an aligned buffer byte by byte. */
function copyInto(target: Uint8Array, offset: number, source: Uint8Array): void {
  Buffer.from(target.buffer, target.byteOffset + offset, source.length).fill(source);
}

function crcsToBytes(crcs: Uint32Array): Uint8Array {
  const bytes = Buffer.allocUnsafe(4 * crcs.length);
  for (const [at, crc] of crcs.entries()) bytes.writeUInt32BE(crc, 4 * at);
  return bytes;
}

function crcsFromBytes(bytes: Uint8Array): Uint32Array {
  return readBlockCrcs(new ByteReader(bytes), (bytes.length / 4) * blockBytes);
}
