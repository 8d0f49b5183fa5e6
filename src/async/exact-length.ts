// Compares a stream with the length that was declared for it, so that a part is never stored as the whole.

import { OffshoreError } from '../base/errors.ts';

/** Throws before it yields a byte too many, and instead of ending early. Without a length, it returns `parts`. */
export function withExactLength(
  parts: AsyncIterable<Uint8Array>,
  declaredBytes: number | undefined,
): AsyncIterable<Uint8Array> {
  return declaredBytes === undefined ? parts : counted(parts, declaredBytes);
}

async function* counted(
  parts: AsyncIterable<Uint8Array>,
  declaredBytes: number,
): AsyncGenerator<Uint8Array, void, undefined> {
  let bytes = 0;
  for await (const part of parts) {
    bytes += part.length;
    if (bytes > declaredBytes) break;
    yield part;
  }
  if (bytes === declaredBytes) return;
  const message = `The data does not match its declared length: ${bytes} bytes arrived instead of ${declaredBytes}`;
  throw new OffshoreError('bad-request', { hint: 'Send it again.' }, { message });
}
