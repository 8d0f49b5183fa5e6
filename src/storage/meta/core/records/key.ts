// Keys of the state as strings of code units 0 to 255: they hash, compare and concatenate fast, and sort as their bytes do.
// Only the edge turns them into bytes. Every key starts with 'm', group (u16) and table (u8) (docs/ARCHITECTURE.md, "Tree").

import { assert } from '../../../../base/assert.ts';
import type { Brand } from '../../../../base/brand.ts';
import { scratchCodes, textOfCodes, toHex } from '../../../../base/bytes.ts';
import { DecodeError } from '../../../../base/codec.ts';
import { Slab } from '../../../../base/slab.ts';
import { decodeUtf8, encodeUtf8 } from '../../../../base/utf8.ts';

export type Key = Brand<string, 'Key'>;

/** Numbers of tables are below it. */
export const tablesMax = 128;

/** First byte of every key: not the one that the guard of the store keeps for itself. */
const mark = 'm';
/** Where the table's number stands in a key, and where the rest begins. */
export const tableAt = 3;
export const bodyAt = 4;

export function keyHead(group: number, table: number): string {
  assert(group > 0 && group <= 0xffff && table > 0 && table < tablesMax, 'group is a u16, table below 128');
  return mark + u16(group) + String.fromCharCode(table);
}

export function u16(value: number): string {
  return String.fromCharCode(value >>> 8, value & 255);
}

export function u32(value: number): string {
  return String.fromCharCode(value >>> 24, (value >>> 16) & 255, (value >>> 8) & 255, value & 255);
}

export function u64(value: number): string {
  const high = Math.floor(value / 0x1_0000_0000);
  return String.fromCharCode(high >>> 24, (high >>> 16) & 255, (high >>> 8) & 255, high & 255, value >>> 24, (value >>> 16) & 255, (value >>> 8) & 255, value & 255);
}

const plainName = /^[\u0001-\u007f]*$/;

/** UTF-8 bytes of a well-formed text. */
export function utf8(text: string): string {
  return plainName.test(text) ? text : fromBytes(encodeUtf8(text));
}

/** Two code units a byte of hex become one. */
export function hex(text: string): string {
  const codes = scratchCodes(Math.ceil(text.length / 2));
  for (let i = 0; i < codes.length; i += 1) codes[i] = digit(text.charCodeAt(2 * i)) * 16 + digit(text.charCodeAt(2 * i + 1));
  return textOfCodes(codes);
}

function digit(code: number): number {
  return code < 58 ? code - 48 : code - 87;
}

export function fromBytes(bytes: Uint8Array): Key {
  return textOfCodes(bytes) as Key;
}

const slab = new Slab();

/** Outside the heap, where LevelDB reads it: moving a small array there costs more than the read. */
export function toBytes(key: string): Uint8Array {
  return copyInto(slab.take(key.length), key);
}

const scratch = new Uint8Array(128);
const scratchByLength = Array.from({ length: scratch.length }, (_, length) => scratch.subarray(0, length));

/** Like `toBytes`, but valid only until the next call. It allocates nothing for a short key. */
export function toScratchBytes(key: string): Uint8Array {
  return copyInto(scratchByLength[key.length] ?? slab.take(key.length), key);
}

function copyInto(bytes: Uint8Array, key: string): Uint8Array {
  for (let i = 0; i < key.length; i += 1) bytes[i] = key.charCodeAt(i);
  return bytes;
}

export function readU16(key: string, at: number): number {
  if (at + 2 > key.length) throw new DecodeError('key is truncated');
  return key.charCodeAt(at) * 256 + key.charCodeAt(at + 1);
}

export function readU32(key: string, at: number): number {
  return readU16(key, at) * 0x1_0000 + readU16(key, at + 2);
}

export function readU64(key: string, at: number): number {
  const value = readU32(key, at) * 0x1_0000_0000 + readU32(key, at + 4);
  if (!Number.isSafeInteger(value)) throw new DecodeError('number in a key exceeds 2^53');
  return value;
}

/** `length` bytes of a key as hex. */
export function readHex(key: string, at: number, length: number): string {
  if (at + length > key.length) throw new DecodeError('key is truncated');
  return toHex(toBytes(key.slice(at, at + length)));
}

export function readUtf8(key: string, at: number, end = key.length): string {
  const raw = key.slice(at, end);
  if (plainName.test(raw)) return raw;
  const text = decodeUtf8(toBytes(raw));
  if (text === undefined) throw new DecodeError('name in a key is not UTF-8');
  return text;
}
