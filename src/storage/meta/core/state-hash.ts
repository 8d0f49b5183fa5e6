// The hash by which trackers compare states: per range the sum of one 128-bit hash a row, so that a write costs two hashes whatever the size.
// A row's hash is MurmurHash3_x86_128 (Appleby, 2011) over the value, seeded by the same over the key; lanes add modulo 2^32.
// It finds bugs and broken memory, not malice: sums of a fast hash can be forged.

import { getU32, putU32 } from '../../../base/codec.ts';
import { bodyAt, tableAt } from './records/key.ts';

export const rangeCount = 1024;
const bucketsPerTable = 32;

/** Four 32-bit lanes a range, in one array. Signed, because V8 keeps numbers from 2^31 on as objects. */
export type RangeSums = Int32Array;

export function emptySums(): RangeSums {
  return new Int32Array(rangeCount * 4);
}

/** The hash that was taken last, of a key and of a row. Results as objects would be most of what hashing allocates. */
const keyLanes = new Int32Array(4);
const rowLanes = new Int32Array(4);
const noSeed = new Int32Array(4);

/**
 * Takes the row's value `before` out of its range, and adds the value `after`. Returns the range: the rows of a table, and of the one 32 numbers on,
 * in one of 32 buckets by hash of the key. So a difference all but names the table, and ranges stay even.
 */
export function changeRow(sums: RangeSums, key: Uint8Array, { before, after }: { readonly before?: Uint8Array | undefined; readonly after?: Uint8Array | undefined }): number {
  murmur128(key, noSeed, keyLanes);
  const range = ((key[tableAt] ?? 0) % bucketsPerTable) * bucketsPerTable + ((keyLanes[0] as number) & (bucketsPerTable - 1));
  if (before !== undefined) addValue(sums, range, before, -1);
  if (after !== undefined) addValue(sums, range, after, 1);
  return range;
}

function addValue(sums: RangeSums, range: number, value: Uint8Array, sign: 1 | -1): void {
  murmur128(value, keyLanes, rowLanes);
  for (let lane = 0; lane < 4; lane += 1) {
    sums[range * 4 + lane] = (sums[range * 4 + lane] as number) + Math.imul(sign, rowLanes[lane] as number);
  }
}

/** The 16 bytes kept for a range. */
export function sumBytes(sums: RangeSums, range: number): Uint8Array {
  const bytes = new Uint8Array(16);
  for (let lane = 0; lane < 4; lane += 1) putU32(bytes, lane * 4, sums[range * 4 + lane] as number);
  return bytes;
}

/** As that of a range without rows, which keeps nothing. */
export function isEmptySum(sums: RangeSums, range: number): boolean {
  return sums[range * 4] === 0 && sums[range * 4 + 1] === 0 && sums[range * 4 + 2] === 0 && sums[range * 4 + 3] === 0;
}

/** The sum over all ranges, 16 bytes. */
export function totalBytes(sums: RangeSums): Uint8Array {
  let [a, b, c, d] = [0, 0, 0, 0];
  for (let at = 0; at < sums.length; at += 4) {
    a = (a + (sums[at] as number)) | 0;
    b = (b + (sums[at + 1] as number)) | 0;
    c = (c + (sums[at + 2] as number)) | 0;
    d = (d + (sums[at + 3] as number)) | 0;
  }
  return sumBytes(Int32Array.of(a, b, c, d), 0);
}

export function setSum(sums: RangeSums, range: number, bytes: Uint8Array): void {
  for (let lane = 0; lane < 4; lane += 1) sums[range * 4 + lane] = getU32(bytes, lane * 4);
}

/** Keys shorter than a head belong to no table; nothing in a state is. */
export function hasTable(key: Uint8Array): boolean {
  return key.length >= bodyAt;
}

const c1 = 0x239b961b;
const c2 = 0xab0e9789;
const c3 = 0x38b34ae5;
const c4 = 0xa1e38b93;

function rotate(value: number, by: number): number {
  return (value << by) | (value >>> (32 - by));
}

function finish(value: number): number {
  let h = value;
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return h ^ (h >>> 16);
}

function word(bytes: Uint8Array, at: number): number {
  return (bytes[at] as number) | ((bytes[at + 1] as number) << 8) | ((bytes[at + 2] as number) << 16) | ((bytes[at + 3] as number) << 24);
}

/** Up to four bytes of the tail, zero beyond the end. */
function tailWord(bytes: Uint8Array, at: number): number {
  let value = 0;
  for (let i = Math.min(at + 4, bytes.length) - 1; i >= at; i -= 1) value = (value << 8) | (bytes[i] as number);
  return value;
}

export function murmur128(bytes: Uint8Array, seed: Int32Array, into: Int32Array): void {
  let h1 = seed[0] as number;
  let h2 = seed[1] as number;
  let h3 = seed[2] as number;
  let h4 = seed[3] as number;
  const length = bytes.length;
  const whole = length - (length & 15);
  for (let at = 0; at < whole; at += 16) {
    h1 ^= Math.imul(rotate(Math.imul(word(bytes, at), c1), 15), c2);
    h1 = (Math.imul(rotate(h1, 19) + h2, 5) + 0x561ccd1b) | 0;
    h2 ^= Math.imul(rotate(Math.imul(word(bytes, at + 4), c2), 16), c3);
    h2 = (Math.imul(rotate(h2, 17) + h3, 5) + 0x0bcaa747) | 0;
    h3 ^= Math.imul(rotate(Math.imul(word(bytes, at + 8), c3), 17), c4);
    h3 = (Math.imul(rotate(h3, 15) + h4, 5) + 0x96cd1c35) | 0;
    h4 ^= Math.imul(rotate(Math.imul(word(bytes, at + 12), c4), 18), c1);
    h4 = (Math.imul(rotate(h4, 13) + h1, 5) + 0x32ac3b17) | 0;
  }
  h4 ^= Math.imul(rotate(Math.imul(tailWord(bytes, whole + 12), c4), 18), c1);
  h3 ^= Math.imul(rotate(Math.imul(tailWord(bytes, whole + 8), c3), 17), c4);
  h2 ^= Math.imul(rotate(Math.imul(tailWord(bytes, whole + 4), c2), 16), c3);
  h1 ^= Math.imul(rotate(Math.imul(tailWord(bytes, whole), c1), 15), c2);
  h1 ^= length;
  h2 ^= length;
  h3 ^= length;
  h4 ^= length;
  h1 = (h1 + h2 + h3 + h4) | 0;
  h2 = (h2 + h1) | 0;
  h3 = (h3 + h1) | 0;
  h4 = (h4 + h1) | 0;
  h1 = finish(h1);
  h2 = finish(h2);
  h3 = finish(h3);
  h4 = finish(h4);
  h1 = (h1 + h2 + h3 + h4) | 0;
  into[0] = h1;
  into[1] = h2 + h1;
  into[2] = h3 + h1;
  into[3] = h4 + h1;
}
