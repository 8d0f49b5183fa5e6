// Generates a seeded sequence of calls by several processes on one file, at offsets near page, block and chunk
// boundaries.

import { type Rng, randomInt } from '../../src/base/rng.ts';

export interface Step {
  readonly program: number;
  readonly call: readonly (string | number)[];
  readonly bytes?: Uint8Array;
}

export const programCount = 3;
export const fileName = 'file';

const KiB = 1024;
const MiB = 1024 * KiB;
const boundaries = [0, 1 * KiB, 4 * KiB, 8 * KiB, 64 * KiB, 128 * KiB, 256 * KiB, 1 * MiB, 4 * MiB, 8 * MiB] as const;
const lengths = [1, 100, 1 * KiB, 4 * KiB, 5000, 64 * KiB, 100_000, 256 * KiB] as const;
/** Flags for open(2). */
const flags = { read: 0, readWrite: 2, create: 0o100, truncate: 0o1000, append: 0o2000 } as const;

interface Program {
  open: 'no' | 'read' | 'write';
  /** The length of its memory mapping, or 0 if it has none. */
  mapped: number;
}

export class RandomSteps {
  readonly #rng: Rng;
  readonly #programs: readonly Program[] = Array.from({ length: programCount }, () => ({ open: 'no', mapped: 0 }));

  constructor(rng: Rng) {
    this.#rng = rng;
  }

  next(): Step {
    const number = this.#int(0, programCount - 1);
    const program = this.#programs[number] as Program;
    return { program: number, ...(program.open === 'no' ? this.#withoutFile(program) : this.#withFile(program)) };
  }

  /** The final steps, which unmap and close the file in every process. */
  *finalSteps(): Generator<Step> {
    for (const [number, program] of this.#programs.entries()) {
      if (program.mapped > 0) yield { program: number, call: ['unmap'] };
      if (program.open !== 'no') yield { program: number, call: ['close'] };
    }
  }

  #withoutFile(program: Program): Omit<Step, 'program'> {
    if (this.#int(0, 5) === 0) return { call: ['truncate-path', fileName, this.#offset()] };
    program.open = this.#int(0, 4) === 0 ? 'read' : 'write';
    if (program.open === 'read') return { call: ['open', fileName, flags.read] };
    const extraFlags = this.#pick([0, 0, 0, flags.append, flags.truncate]);
    return { call: ['open', fileName, flags.readWrite | flags.create | extraFlags] };
  }

  #withFile(program: Program): Omit<Step, 'program'> {
    const kind = this.#pick(program.open === 'read' ? readerSteps : writerSteps);
    switch (kind) {
      case 'read':
        return { call: ['read', this.#offset(), this.#pick(lengths)] };
      case 'size':
        return { call: ['size'] };
      case 'write':
        return { call: ['write', this.#offset()], bytes: this.#bytes() };
      case 'truncate':
        return { call: ['truncate', this.#offset()] };
      case 'allocate':
        return { call: ['allocate', this.#int(0, 1), this.#offset(), this.#pick(lengths)] };
      case 'sync':
        return { call: ['sync'] };
      case 'map':
        return this.#withMap(program);
      case 'close':
        if (program.mapped > 0) return this.#unmap(program);
        program.open = 'no';
        return { call: ['close'] };
    }
  }

  #withMap(program: Program): Omit<Step, 'program'> {
    if (program.mapped === 0) {
      program.mapped = this.#pick([4 * KiB, 64 * KiB, 300 * KiB]);
      return { call: ['map', Math.floor(this.#offset() / (4 * KiB)) * 4 * KiB, program.mapped] };
    }
    const from = this.#int(0, program.mapped - 1);
    const length = Math.min(program.mapped - from, this.#pick(lengths));
    const kind = this.#int(0, 5);
    if (kind === 0) return this.#unmap(program);
    if (kind === 1) return { call: ['map-sync'] };
    if (kind <= 3) return { call: ['map-read', from, length] };
    return { call: ['map-write', from], bytes: this.#bytes().subarray(0, length) };
  }

  #unmap(program: Program): Omit<Step, 'program'> {
    program.mapped = 0;
    return { call: ['unmap'] };
  }

  #offset(): number {
    const boundary = this.#pick(boundaries);
    return Math.max(0, boundary + this.#pick([0, 0, -1, 1, this.#int(-5000, 5000)]));
  }

  /** Sometimes all zeros, because zeros are stored as holes. */
  #bytes(): Uint8Array {
    const letter = this.#int(0, 8) === 0 ? 0 : this.#int(65, 90);
    const bytes = new Uint8Array(this.#pick(lengths)).fill(letter);
    if (letter > 0) for (let at = 0; at < bytes.length; at += 97) bytes[at] = this.#int(97, 122);
    return bytes;
  }

  #int(low: number, high: number): number {
    return randomInt(this.#rng, low, high);
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[this.#int(0, choices.length - 1)] as T;
  }
}

const readerSteps = ['read', 'read', 'size', 'close'] as const;
const writerSteps = [
  ...([
    'write',
    'write',
    'write',
    'write',
    'read',
    'read',
    'truncate',
    'truncate',
    'allocate',
    'size',
    'sync',
  ] as const),
  ...(['map', 'map', 'map', 'close', 'close'] as const),
] as const;
