// Compresses blobs where that pays off. Photos, videos and archives are recognized from a sample, and left alone.

import { promisify } from 'node:util';
import { brotliCompress, brotliCompressSync, brotliDecompress, brotliDecompressSync, constants } from 'node:zlib';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { looksRandom } from '../../base/looks-random.ts';

export interface EncodedBlob {
  /** 0: unchanged. 1: Brotli. */
  readonly codec: number;
  readonly bytes: Uint8Array;
}

export async function compress(bytes: Uint8Array): Promise<EncodedBlob> {
  if (looksRandom(bytes, 4096)) return { codec: 0, bytes };
  const options = { chunkSize: bytes.length + 1024, params: { [constants.BROTLI_PARAM_QUALITY]: 1 } };
  const packed =
    bytes.length <= limits.backupInlineBytesMax
      ? brotliCompressSync(bytes, options)
      : await promisify(brotliCompress)(bytes, options);
  return packed.length < 0.9 * bytes.length ? { codec: 1, bytes: packed } : { codec: 0, bytes };
}

/** `expectedBytes` saves copying. */
export async function decompress({ codec, bytes }: EncodedBlob, expectedBytes = 0): Promise<Uint8Array> {
  if (codec === 0) return bytes;
  if (codec !== 1) throw new OffshoreError('version-unsupported', { codec });
  const options = { chunkSize: Math.max(expectedBytes + 64, 2 * bytes.length) };
  const isSmall = Math.max(bytes.length, expectedBytes) <= limits.backupInlineBytesMax;
  const plain = isSmall ? brotliDecompressSync(bytes, options) : await promisify(brotliDecompress)(bytes, options);
  return new Uint8Array(plain.buffer, plain.byteOffset, plain.length);
}
