// The five checksums of S3: over a body as it comes, and of an object out of those of its parts.

import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';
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

export function startDigest(algorithm: ChecksumAlgorithm): Digest {
  if (algorithm === 'SHA1' || algorithm === 'SHA256') return createHash(algorithm);
  const crc = crcs[algorithm];
  let value = 0n;
  return {
    update: (bytes) => {
      if (bytes.length > 0) value = crc.update(bytes, value);
    },
    digest: () => toBuffer(value, crc),
  };
}

/** Undefined for no name. Throws `InvalidRequest` for an unknown one. */
export function algorithmNamed(name: string | undefined): ChecksumAlgorithm | undefined {
  const algorithm = checksumAlgorithms.find((each) => each === name?.toUpperCase());
  if (name !== undefined && algorithm === undefined)
    throw new S3Error('InvalidRequest', `The checksums are ${checksumAlgorithms.join(', ')}`);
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

/** A CRC of the whole follows from those of the parts; a composite checksum is that of the parts' checksums. */
export function joinChecksums(
  { algorithm, type }: Checksum,
  parts: readonly { readonly value: string; readonly bytes: number }[],
): Checksum {
  if (type === 'COMPOSITE' || algorithm === 'SHA1' || algorithm === 'SHA256') {
    const digest = startDigest(algorithm);
    for (const { value } of parts) digest.update(Buffer.from(value, 'base64'));
    return { algorithm, type, value: `${digest.digest().toString('base64')}-${parts.length}` };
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

/** x to the power of 8 × `bytes`. In a reflected polynomial the highest bit stands for 1. */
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
