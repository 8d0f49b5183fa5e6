// Binary encoding of frozen formats: log entries, records of the state, segments, snapshots, frames.
// Integers are big endian so that encoded keys sort by value. A reader never trusts its input: every failure is a DecodeError.
// Records are written and read by the million, so bytes are put together by hand: a view of a small array first moves it out of the heap.

import { assert } from './assert.ts';
import { putHex, toHex } from './bytes.ts';
import { Slab } from './slab.ts';
import { decodeUtf8, toUtf8 } from './utf8.ts';

/** The bytes are not what the format says; they are damaged or from a stranger. Never a bug of the reader. */
export class DecodeError extends Error {
  override readonly name = 'DecodeError';
}

/** Most records are smaller. They are written in buffers that are used again and again, and leave them as copies of just their size. */
const scratchBytes = 1024;
const scratch: Uint8Array[] = [];
const used = new Uint8Array(0);
const slab = new Slab();

/** Grows as it is written to; `finish` hands the bytes out once, and never any for a value that has no form. */
export class ByteWriter {
  #bytes: Uint8Array;
  #length = 0;
  /** The first rule that a value broke. */
  #broken: string | undefined;

  constructor(expectedBytes = 256) {
    this.#bytes = expectedBytes > scratchBytes ? new Uint8Array(expectedBytes) : scratch.pop() ?? new Uint8Array(scratchBytes);
  }

  get length(): number {
    return this.#length;
  }

  u8(value: number): this {
    const at = this.#grow(1);
    this.#bytes[at] = value;
    return this;
  }

  u16(value: number): this {
    const at = this.#grow(2);
    this.#bytes[at] = value >>> 8;
    this.#bytes[at + 1] = value;
    return this;
  }

  u32(value: number): this {
    const at = this.#grow(4);
    putU32(this.#bytes, at, value);
    return this;
  }

  /** A safe integer as 64 bits, unsigned. */
  u64(value: number): this {
    if (!isCount(value)) return this.#refuse('u64 requires a non-negative safe integer');
    const at = this.#grow(8);
    putU32(this.#bytes, at, Math.floor(value / 0x1_0000_0000));
    putU32(this.#bytes, at + 4, value);
    return this;
  }

  /** LEB128 of a safe integer at or above 0: 1 to 8 bytes. */
  varint(value: number): this {
    if (!isCount(value)) return this.#refuse('varint requires a non-negative safe integer');
    if (value < 0x80) return this.u8(value);
    let length = 2;
    for (let bound = 0x4000; value >= bound; bound *= 0x80) length += 1;
    let at = this.#grow(length);
    const bytes = this.#bytes;
    let rest = value;
    // `|` keeps the low bits of any safe integer, and the array keeps eight of them.
    for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes[at++] = rest | 0x80;
    bytes[at] = rest;
    return this;
  }

  /** Bytes without a length: the reader must know how many there are. */
  raw(bytes: Uint8Array): this {
    const at = this.#grow(bytes.length);
    this.#bytes.set(bytes, at);
    return this;
  }

  /** The bytes of a checked hex text, without a length. */
  hex(text: string): this {
    const at = this.#grow(text.length >> 1);
    putHex(this.#bytes, at, text);
    return this;
  }

  /** Length as varint, then the bytes. */
  bytes(bytes: Uint8Array): this {
    return this.varint(bytes.length).raw(bytes);
  }

  text(text: string): this {
    const start = this.#length;
    // A length below 128 is one byte, and most texts are names: they go straight to their place.
    if (text.length < 0x80 && this.u8(text.length).#ascii(text)) return this;
    this.#length = start;
    const bytes = toUtf8(text);
    return bytes === undefined ? this.#refuse('text must be well-formed Unicode') : this.bytes(bytes);
  }

  /** Overwrites four bytes written before, for a length or checksum known only at the end. */
  patchU32(at: number, value: number): this {
    assert(at + 4 <= this.#length, 'patch lies inside what was written');
    putU32(this.#bytes, at, value);
    return this;
  }

  /** What was written; the writer must not be used afterwards. */
  finish(): Uint8Array {
    assert(this.#broken === undefined, this.#broken ?? '');
    const length = this.#length;
    const bytes = this.#release();
    return bytes.length === scratchBytes ? bytes.slice(0, length) : bytes.subarray(0, length);
  }

  /** Undefined when a value had no form, for callers that write what others sent. The bytes are part of a `Slab`: a cache must copy them. */
  finishIfSound(): Uint8Array | undefined {
    if (this.#broken !== undefined) return undefined;
    if (this.#bytes.length !== scratchBytes) return this.finish();
    const part = slab.take(this.#length);
    const bytes = this.#release();
    for (let i = 0; i < part.length; i += 1) part[i] = bytes[i] as number;
    return part;
  }

  #release(): Uint8Array {
    const bytes = this.#bytes;
    this.#bytes = used;
    this.#length = 0;
    if (bytes.length === scratchBytes) scratch.push(bytes);
    return bytes;
  }

  /** False, with some of it written, when there are other characters. */
  #ascii(text: string): boolean {
    const at = this.#grow(text.length);
    for (let i = 0; i < text.length; i += 1) {
      const code = text.charCodeAt(i);
      if (code >= 0x80) return false;
      this.#bytes[at + i] = code;
    }
    return true;
  }

  #refuse(rule: string): this {
    this.#broken ??= rule;
    return this;
  }

  #grow(by: number): number {
    const at = this.#length;
    this.#length = at + by;
    if (at + by > this.#bytes.length) this.#enlarge();
    return at;
  }

  #enlarge(): void {
    const bigger = new Uint8Array(Math.max(this.#length, this.#bytes.length * 2));
    bigger.set(this.#bytes);
    this.#bytes = bigger;
  }
}

function isCount(value: number): boolean {
  return Number.isSafeInteger(value) && value >= 0;
}

/** Reads what ByteWriter wrote. Byte arrays it returns share memory with the input. */
export class ByteReader {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  get position(): number {
    return this.#at;
  }

  get remaining(): number {
    return this.#bytes.length - this.#at;
  }

  u8(): number {
    return this.#bytes[this.#take(1)] as number;
  }

  u16(): number {
    const at = this.#take(2);
    return (this.#bytes[at] as number) * 0x100 + (this.#bytes[at + 1] as number);
  }

  u32(): number {
    return getU32(this.#bytes, this.#take(4));
  }

  u64(): number {
    const at = this.#take(8);
    const value = getU32(this.#bytes, at) * 0x1_0000_0000 + getU32(this.#bytes, at + 4);
    if (!Number.isSafeInteger(value)) throw new DecodeError('64-bit number exceeds 2^53');
    return value;
  }

  varint(): number {
    let value = 0;
    let scale = 1;
    for (let i = 0; i < 8; i += 1) {
      const byte = this.#bytes[this.#at];
      if (byte === undefined) throw new DecodeError('unexpected end of input');
      this.#at += 1;
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) {
        // One number has one form, so that what is read and written again keeps its bytes, and its hash.
        if (byte === 0 && i > 0) throw new DecodeError('variable-length number has an overlong encoding');
        if (!Number.isSafeInteger(value)) throw new DecodeError('variable-length number exceeds 2^53');
        return value;
      }
      scale *= 0x80;
    }
    throw new DecodeError('variable-length number is too long');
  }

  /** One byte, 1 for yes and 0 for no. */
  flag(): boolean {
    const byte = this.u8();
    if (byte > 1) throw new DecodeError('flag is neither 0 nor 1');
    return byte === 1;
  }

  raw(length: number): Uint8Array {
    const at = this.#take(length);
    return this.#bytes.subarray(at, at + length);
  }

  /** So many bytes as hex. */
  hex(length: number): string {
    return toHex(this.#bytes, this.#take(length), length);
  }

  bytes(): Uint8Array {
    return this.raw(this.varint());
  }

  text(): string {
    const length = this.varint();
    const at = this.#take(length);
    const text = decodeUtf8(this.#bytes, at, length);
    if (text === undefined) throw new DecodeError('text is not UTF-8');
    return text;
  }

  /** A count that must not exceed what the rest of the input could hold at `bytesEach`; stops absurd allocations. */
  count(bytesEach = 1): number {
    const count = this.varint();
    if (count * bytesEach > this.remaining) throw new DecodeError('count is larger than the input');
    return count;
  }

  /** A count as `count` reads it, then so many items. */
  list<Item>(bytesEach: number, read: () => Item): Item[] {
    return this.items(this.count(bytesEach), read);
  }

  /** For a caller that has read the count and checked it. */
  items<Item>(count: number, read: () => Item): Item[] {
    const items: Item[] = [];
    for (let i = 0; i < count; i += 1) items.push(read());
    return items;
  }

  /** Every format ends where its bytes end. */
  end(): void {
    if (this.remaining !== 0) throw new DecodeError(`unexpected trailing bytes: ${this.remaining}`);
  }

  #take(length: number): number {
    const at = this.#at;
    if (at + length > this.#bytes.length) throw new DecodeError('unexpected end of input');
    this.#at = at + length;
    return at;
  }
}

/** Big endian; of a larger or negative number the lowest 32 bits. */
export function putU32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >>> 24;
  bytes[at + 1] = value >>> 16;
  bytes[at + 2] = value >>> 8;
  bytes[at + 3] = value;
}

export function getU32(bytes: Uint8Array, at: number): number {
  return (((bytes[at] as number) << 24) | ((bytes[at + 1] as number) << 16) | ((bytes[at + 2] as number) << 8) | (bytes[at + 3] as number)) >>> 0;
}

// A full collection frees the shape of a class without instances, and with it all optimized code that reads or writes a
// record (docs/decisions/0097).
Object.assign(ByteWriter, { shapeKeepers: [new ByteWriter(), new ByteReader(used)] });
