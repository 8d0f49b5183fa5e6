// Lines of a stream of bytes, as bytes: what is no UTF-8 comes out as it went in.

import { concatBytes } from '../../base/bytes.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';

const newline = 10;

/** Lines with their ends; the last may lack one. */
export async function* toLines(source: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let parts: Uint8Array[] = [];
  let partsBytes = 0;
  for await (const bytes of source) {
    let start = 0;
    for (let end = bytes.indexOf(newline, start); end >= 0; end = bytes.indexOf(newline, start)) {
      yield parts.length === 0 ? bytes.subarray(start, end + 1) : concatBytes([...parts, bytes.subarray(start, end + 1)]);
      parts = [];
      partsBytes = 0;
      start = end + 1;
    }
    if (start < bytes.length) parts.push(bytes.slice(start));
    partsBytes += bytes.length - start;
    if (partsBytes > limits.heldLineBytesMax) throw new OffshoreError('bad-request', {}, { message: 'line too long' });
  }
  if (parts.length > 0) yield concatBytes(parts);
}

/** The line without its end. */
export function withoutEnd(line: Uint8Array): Uint8Array {
  return line.at(-1) === newline ? line.subarray(0, -1) : line;
}
