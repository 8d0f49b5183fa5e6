// Decodes a text file as editors and shells save it: Notepad adds a byte order mark, PowerShell's `>` writes UTF-16, and
// Windows ends lines with CRLF. Every text file that a person may have saved is read through this module.

import { decodeUtf8, isWellFormed } from './utf8.ts';

export type TextEncoding = 'utf-8' | 'utf-16le' | 'utf-16be';

/** The reason to give when `decodeTextFile` returns undefined. */
export const notTextReason = 'not a UTF-8 or UTF-16 text file';

/**
 * The text without byte order marks and with LF line endings. Spaces are kept, since they can be part of a file name.
 * Undefined for binary data and for legacy encodings such as Windows-1252.
 */
export function decodeTextFile(bytes: Uint8Array): string | undefined {
  const encoding = detectEncoding(bytes);
  const text = encoding === 'utf-8' ? decodeUtf8(bytes) : decodeUtf16(bytes, encoding);
  return text === undefined || text.includes('\0') ? undefined : normalizeText(text);
}

/** Removes byte order marks (concatenated files have several) and converts line endings. A lone CR ends a line only in a text without LF. */
export function normalizeText(text: string): string {
  const lines = text.includes('\n') ? text.split('\n') : text.split('\r');
  return lines.map((line) => line.replace(/^\uFEFF+/, '').replace(/\r{1,2}$/, '')).join('\n');
}

/** Detects the encoding from the start of a file. Without a byte order mark, UTF-16 shows in the zero high bytes of ASCII characters. */
export function detectEncoding(bytes: Uint8Array): TextEncoding {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le';
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return 'utf-16be';
  const units = Math.min(bytes.length >> 1, 256);
  let little = 0;
  let big = 0;
  for (let at = 0; at < units * 2; at += 2) {
    if (bytes[at + 1] === 0) little += 1;
    if (bytes[at] === 0) big += 1;
  }
  if (Math.abs(little - big) * 3 <= units) return 'utf-8';
  return little > big ? 'utf-16le' : 'utf-16be';
}

function decodeUtf16(bytes: Uint8Array, encoding: TextEncoding): string | undefined {
  if (bytes.length % 2 !== 0) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let text = '';
  for (let at = 0; at < bytes.length; at += 2) text += String.fromCharCode(view.getUint16(at, encoding === 'utf-16le'));
  return isWellFormed(text) ? text : undefined;
}
