// CRC-32 of a block. Node's zlib has no vector code for it on x86, so WebAssembly first reduces the block to a short
// remainder with the same CRC, which takes only XORs (docs/decisions/0296).

import { crc32 } from 'node:zlib';
import { limits } from '../base/limits.ts';
import { instantiate } from '../base/wasm.ts';
import { wasm } from './crc32-fold.wat';

interface Kernel {
  readonly memory: { readonly buffer: ArrayBuffer };
  /** Works in steps of 16 bytes, so it may change up to 15 more than `length`. */
  fold(at: number, length: number, target: number): void;
}

type BlockCrc = (block: Uint8Array) => number;

const remainderBytes = 2400;
/** The memory before the block stays zero. */
const blockAt = 4096;
const remainderAt = blockAt + limits.blockBytes;

let implementation: BlockCrc | undefined;

/** `block` is at most `limits.blockBytes` long. */
export function blockCrc(block: Uint8Array): number {
  if (block.length < 4 * remainderBytes) return crc32(block);
  // Other processors have an instruction for CRC-32, which zlib uses.
  implementation ??= (process.arch === 'x64' ? crcByFolding() : undefined) ?? crc32;
  return implementation(block);
}

function crcByFolding(): BlockCrc | undefined {
  const kernel = instantiate<Kernel>(wasm);
  if (kernel === undefined) return undefined;
  const memory = Buffer.from(kernel.memory.buffer);
  const remainder = memory.subarray(remainderAt, remainderAt + remainderBytes);
  return (block) => {
    const quotientBytes = block.length - remainderBytes;
    const quotientEnd = blockAt + quotientBytes;
    // `set` copies from a resizable buffer byte by byte.
    memory.fill(block, blockAt, blockAt + block.length);
    remainder.set(memory.subarray(quotientEnd, quotientEnd + remainderBytes));
    // CRC-32 inverts the first four bytes. The seed below keeps zlib from doing that again.
    memory.writeInt32LE(~memory.readInt32LE(blockAt), blockAt);
    kernel.fold(blockAt, quotientBytes, blockAt);
    memory.fill(0, quotientEnd, quotientEnd + remainderBytes);
    kernel.fold(quotientEnd, remainderBytes, remainderAt);
    return crc32(remainder, 0xffffffff);
  };
}
