// CRC-64/NVME, the checksum that aws-cli sends by default. It runs in WebAssembly, which has 64-bit integers.

import { mustExist } from '../../base/assert.ts';
import { KiB } from '../../base/limits.ts';
import { instantiate } from '../../base/wasm.ts';
import { wasm } from './crc64.wat';

interface Kernel {
  readonly memory: { readonly buffer: ArrayBuffer };
  update(crc: bigint, at: number, end: number): bigint;
}

/** In reflected form. */
export const crc64Polynomial = 0x9a6c9329ac4bc9b5n;
const inputAt = 16 * KiB;
const inputBytes = 64 * KiB;

let kernel: Kernel | undefined;

/** `seed` is the CRC of the preceding bytes. */
export function crc64(bytes: Uint8Array, seed = 0n): bigint {
  kernel ??= createKernel();
  const input = new Uint8Array(kernel.memory.buffer, inputAt, inputBytes);
  let crc = ~seed;
  for (let at = 0; at < bytes.length; at += inputBytes) {
    const part = bytes.subarray(at, at + inputBytes);
    input.set(part);
    crc = kernel.update(crc, inputAt, inputAt + part.length);
  }
  return BigInt.asUintN(64, ~crc);
}

function createKernel(): Kernel {
  const instance = mustExist(instantiate<Kernel>(wasm), 'CRC-64 needs WebAssembly');
  const tables = new DataView(instance.memory.buffer);
  for (let byte = 0; byte < 256; byte += 1) {
    let crc = BigInt(byte);
    for (let table = 0; table < 8; table += 1) {
      for (let bit = 0; bit < 8; bit += 1) crc = (crc >> 1n) ^ ((crc & 1n) * crc64Polynomial);
      tables.setBigUint64(8 * (256 * table + byte), crc, true);
    }
  }
  return instance;
}
