// UTF-8 without the platform's TextEncoder, because `base` and every `core` compile without any platform type.
// Unpaired surrogates have no form and never reach storage.

import { mustExist } from './assert.ts';
import { scratchCodes } from './bytes.ts';

/** Bytes of a string that is known to be well formed (RFC 3629). */
export function encodeUtf8(text: string): Uint8Array {
  return mustExist(toUtf8(text), 'text to encode is well formed');
}

/** Undefined for a string with half a surrogate pair. */
export function toUtf8(text: string): Uint8Array | undefined {
  return encodeAscii(text) ?? encodeAny(text);
}

/** Whether a well-formed text has more bytes than these. A short text is not encoded to find out. */
export function exceedsUtf8(text: string, bytesMax: number): boolean {
  return text.length * 3 > bytesMax && encodeUtf8(text).length > bytesMax;
}

const unpaired = /\p{Surrogate}/u;

/** False for a text with half a surrogate pair, which has no UTF-8 form. */
export function isWellFormed(text: string): boolean {
  return !unpaired.test(text);
}

/** Most names and all identifiers; undefined when the text has other characters. */
function encodeAscii(text: string): Uint8Array | undefined {
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i += 1) {
    const code = text.charCodeAt(i);
    if (code >= 0x80) return undefined;
    bytes[i] = code;
  }
  return bytes;
}

function encodeAny(text: string): Uint8Array | undefined {
  const bytes = new Uint8Array(text.length * 3);
  let at = 0;
  for (let i = 0; i < text.length; i += 1) {
    let code = text.charCodeAt(i);
    if (code >= 0xd800 && code <= 0xdfff) {
      const low = text.charCodeAt(i + 1);
      if (!(code < 0xdc00 && low >= 0xdc00 && low <= 0xdfff)) return undefined;
      code = 0x10000 + ((code - 0xd800) << 10) + (low - 0xdc00);
      i += 1;
    }
    if (code < 0x80) {
      bytes[at++] = code;
    } else if (code < 0x800) {
      bytes[at++] = 0xc0 | (code >> 6);
      bytes[at++] = 0x80 | (code & 63);
    } else if (code < 0x10000) {
      bytes[at++] = 0xe0 | (code >> 12);
      bytes[at++] = 0x80 | ((code >> 6) & 63);
      bytes[at++] = 0x80 | (code & 63);
    } else {
      bytes[at++] = 0xf0 | (code >> 18);
      bytes[at++] = 0x80 | ((code >> 12) & 63);
      bytes[at++] = 0x80 | ((code >> 6) & 63);
      bytes[at++] = 0x80 | (code & 63);
    }
  }
  return bytes.slice(0, at);
}

/** The order of two texts by the bytes that they have in UTF-8, which is how directories are listed. */
export function compareUtf8(left: string, right: string): number {
  const length = Math.min(left.length, right.length);
  for (let i = 0; i < length; i += 1) {
    const difference = rankOf(left.charCodeAt(i)) - rankOf(right.charCodeAt(i));
    if (difference !== 0) return difference;
  }
  return left.length - right.length;
}

/** Halves of surrogate pairs stand for characters beyond all others. */
function rankOf(unit: number): number {
  return unit >= 0xd800 && unit <= 0xdfff ? unit + 0x10000 : unit;
}

/** Most names and all identifiers; undefined for other characters, and for a long text. */
function decodeAscii(bytes: Uint8Array, start: number, length: number): string | undefined {
  if (length > 1024) return undefined;
  const codes = scratchCodes(length);
  for (let i = 0; i < length; i += 1) {
    const code = bytes[start + i] as number;
    if (code >= 0x80) return undefined;
    codes[i] = code;
  }
  return String.fromCharCode.apply(undefined, codes);
}

/** The string, or undefined when the bytes are not well-formed UTF-8 (overlong forms and surrogates included). */
export function decodeUtf8(bytes: Uint8Array, start = 0, length = bytes.length - start): string | undefined {
  return decodeAscii(bytes, start, length) ?? decodeAny(bytes.subarray(start, start + length));
}

function decodeAny(bytes: Uint8Array): string | undefined {
  let text = '';
  let units: number[] = [];
  let i = 0;
  while (i < bytes.length) {
    const first = bytes[i] as number;
    const length = first < 0x80 ? 1 : first < 0xc2 ? 0 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : first < 0xf5 ? 4 : 0;
    if (length === 0 || i + length > bytes.length) return undefined;
    let code = length === 1 ? first : first & (0xff >> (length + 1));
    for (let k = 1; k < length; k += 1) {
      const next = bytes[i + k] as number;
      if ((next & 0xc0) !== 0x80) return undefined;
      code = (code << 6) | (next & 63);
    }
    const overlong = (length === 3 && code < 0x800) || (length === 4 && code < 0x10000);
    if (overlong || (code >= 0xd800 && code <= 0xdfff) || code > 0x10ffff) return undefined;
    if (code >= 0x10000) {
      units.push(0xd800 + ((code - 0x10000) >> 10), 0xdc00 + ((code - 0x10000) & 0x3ff));
    } else {
      units.push(code);
    }
    if (units.length > 4000) {
      text += String.fromCharCode(...units);
      units = [];
    }
    i += length;
  }
  return text + String.fromCharCode(...units);
}
