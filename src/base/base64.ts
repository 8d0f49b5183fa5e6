// Base64 (RFC 4648 section 4, padded) without the platform's Buffer, for the small bodies that travel inside JSON.

import { textOfCodes } from './bytes.ts';
import { decodeUtf8 } from './utf8.ts';

const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';
const paddingCode = '='.charCodeAt(0);
const invalid = 255;
const values = buildValues();

function buildValues(): Uint8Array {
  const built = new Uint8Array(128).fill(invalid);
  for (let value = 0; value < 64; value += 1) built[alphabet.charCodeAt(value)] = value;
  return built;
}

export function toBase64(bytes: Uint8Array): string {
  const length = 4 * Math.ceil(bytes.length / 3);
  const codes = length > 1024 ? new Uint8Array(length) : new Array<number>(length);
  for (let i = 0, at = 0; i < bytes.length; i += 3, at += 4) {
    const left = bytes.length - i;
    const word = (byteAt(bytes, i) << 16) | (left > 1 ? byteAt(bytes, i + 1) << 8 : 0) | (left > 2 ? byteAt(bytes, i + 2) : 0);
    codes[at] = digit(word >> 18);
    codes[at + 1] = digit(word >> 12);
    codes[at + 2] = left > 1 ? digit(word >> 6) : paddingCode;
    codes[at + 3] = left > 2 ? digit(word) : paddingCode;
  }
  return textOfCodes(codes);
}

/** Undefined for anything that `toBase64` would not have written. */
export function fromBase64(text: string): Uint8Array | undefined {
  return decodeInto(text, (length) => new Uint8Array(length));
}

/** Most encoded texts are short, and an array of their own would cost more than decoding them. */
const scratch = new Uint8Array(1024);

/** Undefined also for bytes that are not UTF-8. */
export function textFromBase64(text: string): string | undefined {
  const bytes = decodeInto(text, (length) => (length > scratch.length ? new Uint8Array(length) : scratch.subarray(0, length)));
  return bytes && decodeUtf8(bytes);
}

function decodeInto(text: string, allocate: (length: number) => Uint8Array): Uint8Array | undefined {
  if (text.length % 4 !== 0) return undefined;
  const padding = text.endsWith('==') ? 2 : text.endsWith('=') ? 1 : 0;
  const digits = text.length - padding;
  const bytes = allocate((text.length / 4) * 3 - padding);
  let word = 0;
  let at = 0;
  for (let i = 0; i < digits; i += 1) {
    const value = valueAt(text, i);
    if (value === invalid) return undefined;
    word = ((word << 6) | value) & 0xffffff;
    if (i % 4 === 1) bytes[at++] = word >> 4;
    else if (i % 4 === 2) bytes[at++] = word >> 2;
    else if (i % 4 === 3) bytes[at++] = word;
  }
  // Bits that padding cuts off must be zero, or two texts would mean the same bytes.
  const leftover = padding === 2 ? word & 15 : padding === 1 ? word & 3 : 0;
  return leftover === 0 ? bytes : undefined;
}

/** The form for URLs (RFC 4648 section 5), without padding. */
export function toBase64Url(bytes: Uint8Array): string {
  return toBase64(bytes).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
}

/** Undefined for anything that `toBase64Url` would not have written. */
export function fromBase64Url(text: string): Uint8Array | undefined {
  if (!/^[A-Za-z0-9_-]*$/.test(text)) return undefined;
  return fromBase64(`${text.replaceAll('-', '+').replaceAll('_', '/')}${'='.repeat((4 - (text.length % 4)) % 4)}`);
}

function byteAt(bytes: Uint8Array, i: number): number {
  return bytes[i] as number;
}

function digit(word: number): number {
  return alphabet.charCodeAt(word & 63);
}

function valueAt(text: string, i: number): number {
  return values[text.charCodeAt(i)] ?? invalid;
}
