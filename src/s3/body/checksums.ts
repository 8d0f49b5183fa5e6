// S3 checksums: computed over a streaming body, or combined from the checksums of an object's parts.

import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { createXXHash3, createXXHash64, createXXHash128 } from 'hash-wasm';
import { crc32c } from '../../base/crc32c.ts';
import { type Checksum, type ChecksumAlgorithm, checksumAlgorithms } from '../../model/s3.ts';
import { S3Error } from '../core/errors.ts';
import { crc64, crc64Polynomial } from './crc64.ts';

export interface Digest {
  update(bytes: Uint8Array): unknown;
  digest(): Buffer;
}

const crcs = {
  CRC32: {
    bits: 32,
    polynomial: 0xedb88320n,
    update: (bytes: Uint8Array, seed: bigint) => BigInt(crc32(bytes, Number(seed))),
  },
  CRC32C: {
    bits: 32,
    polynomial: 0x82f63b78n,
    update: (bytes: Uint8Array, seed: bigint) => BigInt(crc32c(bytes, Number(seed))),
  },
  CRC64NVME: { bits: 64, polynomial: crc64Polynomial, update: crc64 },
} as const;

type Crc = (typeof crcs)[keyof typeof crcs];

const xxHashes = { XXHASH64: createXXHash64, XXHASH3: createXXHash3, XXHASH128: createXXHash128 } as const;

/** Only the CRCs of parts can be combined into the checksum of the whole object. */
export function isCrc(algorithm: ChecksumAlgorithm): algorithm is keyof typeof crcs {
  return algorithm in crcs;
}

export async function startDigest(algorithm: ChecksumAlgorithm): Promise<Digest> {
  if (algorithm === 'XXHASH64' || algorithm === 'XXHASH3' || algorithm === 'XXHASH128') {
    const hasher = await xxHashes[algorithm]();
    return { update: (bytes) => hasher.update(bytes), digest: () => Buffer.from(hasher.digest('binary')) };
  }
  if (!isCrc(algorithm)) return createHash(algorithm);
  const crc = crcs[algorithm];
  let value = 0n;
  return {
    update: (bytes) => {
      if (bytes.length > 0) value = crc.update(bytes, value);
    },
    digest: () => toBuffer(value, crc),
  };
}

/** In base64. */
export async function digestOf(
  algorithm: ChecksumAlgorithm,
  parts: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): Promise<string> {
  const digest = await startDigest(algorithm);
  for await (const part of parts) digest.update(part);
  return digest.digest().toString('base64');
}

/** The checksum given in the headers. Throws `InvalidRequest` if there is more than one. */
export function claimedChecksum(
  headers: ReadonlyMap<string, string>,
): Pick<Checksum, 'algorithm' | 'value'> | undefined {
  const [algorithm, other] = checksumAlgorithms.filter((each) => headers.has(checksumHeader(each)));
  if (other !== undefined) throw new S3Error('InvalidRequest', 'A request cannot have more than one checksum');
  return algorithm && { algorithm, value: headers.get(checksumHeader(algorithm)) ?? '' };
}

/** Undefined if no name is given. Throws `InvalidRequest` for an unknown name. */
export function parseAlgorithm(name: string | undefined): ChecksumAlgorithm | undefined {
  const algorithm = checksumAlgorithms.find((each) => each === name?.toUpperCase());
  if (name !== undefined && algorithm === undefined)
    throw new S3Error(
      'InvalidRequest',
      `The checksum algorithm ${name} is not supported. Use one of: ${checksumAlgorithms.join(', ')}`,
    );
  return algorithm;
}

export function checksumHeader(algorithm: ChecksumAlgorithm): string {
  return `x-amz-checksum-${algorithm.toLowerCase()}`;
}

export function checksumHeaders(checksum: Checksum | undefined): Readonly<Record<string, string>> {
  return checksum === undefined
    ? {}
    : { [checksumHeader(checksum.algorithm)]: checksum.value, 'x-amz-checksum-type': checksum.type };
}

/** A full-object CRC is derived from the parts' CRCs; a composite checksum is a checksum of the parts' checksums. */
export async function combineChecksums(
  { algorithm, type }: Pick<Checksum, 'algorithm' | 'type'>,
  parts: readonly { readonly value: string; readonly bytes: number }[],
): Promise<Checksum> {
  if (type === 'COMPOSITE' || !isCrc(algorithm)) {
    const joined = await digestOf(
      algorithm,
      parts.map(({ value }) => Buffer.from(value, 'base64')),
    );
    return { algorithm, type, value: `${joined}-${parts.length}` };
  }
  const crc = crcs[algorithm];
  const shifts = new Map<number, bigint>();
  let whole = 0n;
  for (const { value, bytes } of parts) {
    const shift = shifts.get(bytes) ?? shiftBy(bytes, crc);
    shifts.set(bytes, shift);
    whole = multiply(whole, shift, crc) ^ BigInt(`0x0${Buffer.from(value, 'base64').toString('hex')}`);
  }
  return { algorithm, type, value: toBuffer(whole, crc).toString('base64') };
}

/** x to the power of 8 × `bytes`. In a reflected polynomial the highest bit represents 1. */
function shiftBy(bytes: number, crc: Crc): bigint {
  const one = 1n << BigInt(crc.bits - 1);
  let result = one;
  for (
    let [left, square] = [bytes, one >> 8n];
    left > 0;
    [left, square] = [Math.floor(left / 2), multiply(square, square, crc)]
  )
    if (left % 2 === 1) result = multiply(result, square, crc);
  return result;
}

function multiply(left: bigint, right: bigint, { bits, polynomial }: Crc): bigint {
  let [product, factor] = [0n, right];
  for (let bit = 1n << BigInt(bits - 1); bit > 0n; bit >>= 1n) {
    if ((left & bit) !== 0n) product ^= factor;
    factor = (factor >> 1n) ^ ((factor & 1n) * polynomial);
  }
  return product;
}

function toBuffer(value: bigint, { bits }: Crc): Buffer {
  return Buffer.from(value.toString(16).padStart(bits / 4, '0'), 'hex');
}
