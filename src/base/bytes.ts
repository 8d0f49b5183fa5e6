// Plain operations on byte arrays: hex, comparison, joining, UTF-8.

import { assert } from './assert.ts';

export const emptyBytes: Uint8Array = new Uint8Array(0);

const hexDigits = '0123456789abcdef';
/** A call takes only so many arguments. */
const codesAtOnce = 4096;

/** Lower-case hex, two digits a byte. */
export function toHex(bytes: Uint8Array, start = 0, length = bytes.length - start): string {
  const codes = scratchCodes(2 * length);
  for (let i = 0; i < length; i += 1) {
    const byte = bytes[start + i] as number;
    codes[2 * i] = hexDigits.charCodeAt(byte >> 4);
    codes[2 * i + 1] = hexDigits.charCodeAt(byte & 15);
  }
  return textOfCodes(codes);
}

/** By length. */
const scratch: (number[] | undefined)[] = Array.from({ length: 129 });

/** Room for the codes of one text, valid until the next call. A new array would be eight times as large as the text. */
export function scratchCodes(length: number): number[] {
  if (length >= scratch.length) return new Array<number>(length);
  return scratch[length] ??= new Array<number>(length).fill(0);
}

/** A text in one piece. One that grows by `+=` is a chain of pieces, which V8 keeps, and joins when the text is first read. */
export function textOfCodes(codes: readonly number[] | Uint8Array): string {
  if (codes.length <= codesAtOnce) return String.fromCharCode.apply(undefined, codes as number[]);
  let text = '';
  for (let at = 0; at < codes.length; at += codesAtOnce) text += textOfCodes(codes.slice(at, at + codesAtOnce));
  return text;
}

/** Bytes of a hex text; the text must have been checked before (`isHex`). */
export function fromHex(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length >> 1);
  putHex(bytes, 0, text);
  return bytes;
}

/** `fromHex` into a place that is there. */
export function putHex(bytes: Uint8Array, at: number, text: string): void {
  assert(text.length % 2 === 0, 'hex text has an even number of digits');
  for (let i = 0; i < text.length; i += 2) bytes[at + (i >> 1)] = hexValue(text.charCodeAt(i)) * 16 + hexValue(text.charCodeAt(i + 1));
}

function hexValue(code: number): number {
  if (code >= 48 && code <= 57) return code - 48;
  if (code >= 97 && code <= 102) return code - 87;
  assert(false, 'hex text holds lower-case hex digits only');
}

/** Bytes of a text that has one character for each, of its code. */
export function fromBinary(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i += 1) bytes[i] = text.charCodeAt(i);
  return bytes;
}

/** True for exactly `digits` lower-case hex digits. */
export function isHex(text: string, digits: number): boolean {
  return text.length === digits && /^[0-9a-f]*$/.test(text);
}

/** Order by unsigned byte, shorter first when one is a prefix: the order of LevelDB. */
export function compareBytes(left: Uint8Array, right: Uint8Array): number {
  const shared = Math.min(left.length, right.length);
  for (let i = 0; i < shared; i += 1) {
    const difference = (left[i] as number) - (right[i] as number);
    if (difference !== 0) return difference;
  }
  return left.length - right.length;
}

export function equalBytes(left: Uint8Array, right: Uint8Array): boolean {
  return left.length === right.length && compareBytes(left, right) === 0;
}

/** One array with the parts in order; a single part is returned as it is. */
export function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  if (parts.length === 1) return parts[0] as Uint8Array;
  const joined = new Uint8Array(totalBytes(parts));
  let at = 0;
  for (const part of parts) {
    joined.set(part, at);
    at += part.length;
  }
  return joined;
}

export function totalBytes(parts: readonly Uint8Array[]): number {
  let total = 0;
  for (const part of parts) total += part.length;
  return total;
}

/** The smallest key above every key with this prefix; undefined when the prefix is all 0xff. */
export function afterPrefix(prefix: Uint8Array): Uint8Array | undefined {
  for (let i = prefix.length - 1; i >= 0; i -= 1) {
    const byte = prefix[i] as number;
    if (byte !== 0xff) {
      const bound = prefix.slice(0, i + 1);
      bound[i] = byte + 1;
      return bound;
    }
  }
  return undefined;
}

/** True when every byte is zero. The first byte that is not decides, so that ordinary data costs nothing. */
export function isZero(bytes: Uint8Array): boolean {
  const head = Math.min(bytes.length, (8 - (bytes.byteOffset % 8)) % 8);
  const blocks = Math.floor((bytes.length - head) / 16);
  for (let i = 0; i < head; i += 1) if (bytes[i] !== 0) return false;
  for (let i = head + blocks * 16; i < bytes.length; i += 1) if (bytes[i] !== 0) return false;
  // A view must begin at a multiple of its element size, which a short array may not reach.
  if (blocks === 0) return true;
  const words = new Int32Array(bytes.buffer, bytes.byteOffset + head, blocks * 4);
  for (let i = 0; i < words.length; i += 4) {
    if (((words[i] as number) | (words[i + 1] as number) | (words[i + 2] as number) | (words[i + 3] as number)) !== 0) return false;
  }
  return true;
}
