// The same sums by the WebAssembly kernel, which is some twenty times faster; by plain code on processors without the instructions it needs.
// The kernel has a small memory of its own: blocks of the sources are copied in and of the targets out, all while they are in cache.

import { mustExist } from '../base/assert.ts';
import { KiB } from '../base/limits.ts';
import { instantiate } from '../base/wasm.ts';
import type { Row } from './core/code-matrix.ts';
import { type Combine, combinePlain } from './core/combine-plain.ts';
import { multiply } from './core/field.ts';
import { wasm } from './multiply-add.wat';

/** As multiply-add.wat exports them. */
interface Kernel {
  readonly memory: { readonly buffer: ArrayBuffer };
  multiplyAdd(target: number, source: number, bytes: number, table: number): void;
}

const tableBytes = 32;
const sourcesAt = 256 * tableBytes;
const blockBytes = 16 * KiB;
const sourcesMax = 16;
const targetAt = sourcesAt + sourcesMax * blockBytes;

let chosen: Combine | undefined;

/** See `Combine`. Compiles the kernel when it is first needed. */
export const combine: Combine = (rows, sources, targets) => {
  chosen ??= combineBySimd() ?? combinePlain;
  chosen(rows, sources, targets);
};

/** Undefined where the processor, or an option of the process, does not allow it. */
export function combineBySimd(): Combine | undefined {
  const kernel = instantiate<Kernel>(wasm);
  if (kernel === undefined) return undefined;
  const memory = new Uint8Array(kernel.memory.buffer);
  for (let factor = 0; factor < 256; factor += 1) {
    for (let half = 0; half < 16; half += 1) {
      memory[factor * tableBytes + half] = multiply(half, factor);
      memory[factor * tableBytes + 16 + half] = multiply(half << 4, factor);
    }
  }
  return (rows, sources, targets) => {
    const bytes = sources[0]?.length ?? 0;
    for (let start = 0; start < bytes; start += blockBytes) {
      const end = Math.min(bytes, start + blockBytes);
      sources.forEach((source, i) => memory.set(source.subarray(start, end), sourcesAt + i * blockBytes));
      targets.forEach((target, i) => {
        sumBlock(kernel, memory, mustExist(rows[i], 'a row for every target'), end - start);
        target.set(memory.subarray(targetAt, targetAt + end - start), start);
      });
    }
  };
}

function sumBlock(kernel: Kernel, memory: Uint8Array, row: Row, bytes: number): void {
  // What stands behind the end of a short block is multiplied as well, and not read.
  const whole = Math.ceil(bytes / 32) * 32;
  memory.fill(0, targetAt, targetAt + whole);
  row.forEach((factor, i) => {
    if (factor !== 0) kernel.multiplyAdd(targetAt, sourcesAt + i * blockBytes, whole, factor * tableBytes);
  });
}
