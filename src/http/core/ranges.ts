// Resolves a `Range` header (RFC 9110, section 14) to one range, several ranges, or the whole file.

import type { ByteRange } from '../../base/byte-range.ts';

/** `unsatisfiable`: respond with 416. */
export type RangeSelection =
  | { readonly kind: 'whole' }
  | { readonly kind: 'unsatisfiable' }
  | { readonly kind: 'parts'; readonly parts: readonly ByteRange[] };

const whole: RangeSelection = { kind: 'whole' };

/**
 * The header is ignored if it is malformed, uses another unit, has more than `partsMax` ranges, or requests more bytes
 * in total than the file has. It is also ignored for an empty file: no range is satisfiable, and a client that sends
 * the header with every request wants the file.
 */
export function selectParts(range: string | undefined, bytes: number, partsMax: number): RangeSelection {
  const list = /^bytes=(.*)$/i.exec(range ?? '')?.[1];
  if (list === undefined || bytes === 0) return whole;
  const specs = list
    .split(',')
    .map((each) => each.trim())
    .filter((each) => each !== '');
  const parts: ByteRange[] = [];
  for (const each of specs) {
    const part = parsePart(each, bytes);
    if (part === undefined) return whole;
    if (part.start < part.end) parts.push(part);
  }
  if (specs.length === 0 || parts.length > partsMax) return whole;
  if (parts.length === 0) return { kind: 'unsatisfiable' };
  return parts.reduce((sum, { start, end }) => sum + end - start, 0) > bytes ? whole : { kind: 'parts', parts };
}

/** Returns an empty range if it is outside the file, and undefined if the text is not a valid range. */
function parsePart(text: string, bytes: number): ByteRange | undefined {
  const match = /^(\d*)-(\d*)$/.exec(text);
  const [first, last] = [match?.[1] ?? '', match?.[2] ?? ''];
  if (first === '' && last === '') return undefined;
  if (first === '') return { start: Math.max(0, bytes - Number(last)), end: bytes };
  if (last !== '' && Number(last) < Number(first)) return undefined;
  return { start: Math.min(Number(first), bytes), end: last === '' ? bytes : Math.min(Number(last) + 1, bytes) };
}
