// Encrypts and decrypts the blocks of one record with AES-256-GCM. Nonce 0 belongs to the record's checksums, and nonce
// N + 1 to its block N. Each step runs for all blocks before the next begins: a block's bytes would otherwise evict the
// setup code from the processor's caches, and setup would cost more than the cipher.

import { createCipheriv, createDecipheriv, type Cipher } from 'node:crypto';
import { ChunkBuffers, chunkBuffers } from '../../../async/chunk-buffers.ts';
import { freeBuffer } from '../../../async/free-buffer.ts';
import { registerReclaimableMemory } from '../../../async/reclaimable-memory.ts';
import { mustExist } from '../../../base/assert.ts';
import type { ByteRange } from '../../../base/byte-range.ts';
import { totalBytes } from '../../../base/bytes.ts';
import { limits } from '../../../base/limits.ts';
import { decrypt, nonceBytes } from '../../encryption/cipher.ts';
import { blockTagBytes } from '../core/body-encoding.ts';
import { blocksOf } from '../core/record-format.ts';

export interface StoredBlocks {
  /** The number of the first block. */
  readonly first: number;
  /** Of each block, without its tag. */
  readonly lengths: readonly number[];
  readonly stored: Uint8Array;
}

/** `unchecked` is only for a reader that verifies the plain bytes against their hash. */
export type Checking = 'checked' | 'unchecked';

interface Step {
  readonly cipher: Pick<Cipher, 'update'>;
  readonly input: Uint8Array;
}

export const checksumNonce = new Uint8Array(nonceBytes);

/** A chunk and its ciphertext are held at the same time. In one pool, they would keep evicting each other's buffers. */
export const ciphertextBuffers = new ChunkBuffers();
ciphertextBuffers.onReturn = (bytes) => chunkBuffers.onReturn?.(bytes);
registerReclaimableMemory(ciphertextBuffers);

const vectors = Array.from({ length: blocksOf(limits.chunkBytesMax) }, (_, block) => {
  const nonce = Buffer.alloc(nonceBytes).fill(block + 1, nonceBytes - 1);
  // GCM encrypts in counter mode, starting from the nonce and the number 2 (NIST SP 800-38D, 7.1).
  return { nonce, counter: Buffer.concat([nonce, Uint8Array.of(0, 0, 0, 2)]) };
});

/** Each block is followed by its tag. A large result belongs to `ciphertextBuffers`. */
export function encryptBlocks(key: Uint8Array, blocks: readonly Uint8Array[]): Uint8Array {
  const length = totalBytes(blocks) + blocks.length * blockTagBytes;
  const output = length < limits.pooledBytesMin ? Buffer.allocUnsafe(length) : ciphertextBuffers.takeAligned(length);
  const steps = blocks.map((input, block) => ({
    input,
    cipher: createCipheriv('aes-256-gcm', key, vectorsOf(block).nonce),
  }));
  transform(steps, output, blockTagBytes);
  let end = 0;
  for (const { cipher, input } of steps) {
    end += input.length + blockTagBytes;
    cipher.final();
    output.set(cipher.getAuthTag(), end - blockTagBytes);
  }
  return output;
}

/** Decrypts in place, and moves the blocks together over their tags. Returns undefined if one is not authentic. */
export function decryptBlocks(key: Uint8Array, blocks: StoredBlocks, checking: Checking): Uint8Array | undefined {
  const { first, lengths, stored } = blocks;
  const { buffer } = stored;
  let end = stored.byteOffset;
  const steps = lengths.map((length, at) => {
    const { nonce, counter } = vectorsOf(first + at);
    const input = new Uint8Array(buffer, end, length);
    end += length + blockTagBytes;
    if (checking === 'unchecked') return { input, cipher: createDecipheriv('aes-256-ctr', key, counter) };
    const tag = new Uint8Array(buffer, end - blockTagBytes, blockTagBytes);
    return { input, cipher: createDecipheriv('aes-256-gcm', key, nonce).setAuthTag(tag) };
  });
  transform(steps, stored, 0);
  try {
    if (checking === 'checked') for (const { cipher } of steps) cipher.final();
  } catch {
    return undefined;
  }
  return stored.subarray(0, stored.length - steps.length * blockTagBytes);
}

/** Authenticates one block, and copies only `range` out of it. */
export function decryptPart(
  key: Uint8Array,
  { block, stored }: { readonly block: number; readonly stored: Uint8Array },
  range: ByteRange,
): Uint8Array | undefined {
  const plain = decrypt({ key, nonce: vectorsOf(block).nonce }, stored);
  if (plain === undefined) return undefined;
  const part = plain.slice(range.start, range.end);
  freeBuffer(plain);
  return part;
}

function transform(steps: readonly Step[], output: Uint8Array, gapBytes: number): void {
  const target = Buffer.from(output.buffer, output.byteOffset, output.length);
  let offset = 0;
  for (const { cipher, input } of steps) {
    const bytes = cipher.update(input);
    const end = offset + bytes.length;
    // `set` would copy into an aligned buffer byte by byte.
    target.fill(bytes, offset, end);
    freeBuffer(bytes);
    offset = end + gapBytes;
  }
}

function vectorsOf(block: number): { readonly nonce: Uint8Array; readonly counter: Uint8Array } {
  return mustExist(vectors[block], 'every block has a nonce');
}
