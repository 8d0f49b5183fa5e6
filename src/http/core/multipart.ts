// Several ranges of a file in one response (`multipart/byteranges`, RFC 9110, section 14.6).

import { type ByteRange, formatContentRange } from '../../base/byte-range.ts';
import { encodeUtf8 } from '../../base/utf8.ts';

export interface Multipart {
  readonly type: string;
  readonly length: number;
  /** The boundary and headers that precede each part, in order. `end` follows the last part. */
  readonly heads: readonly Uint8Array[];
  readonly end: Uint8Array;
}

/** `boundary` must not occur in any part. The file's content id qualifies, since no file contains its own hash. */
export function multipartOf(
  parts: readonly ByteRange[],
  file: { readonly type: string; readonly bytes: number; readonly boundary: string },
): Multipart {
  const heads = parts.map((part) =>
    encodeUtf8(
      `\r\n--${file.boundary}\r\ncontent-type: ${file.type}\r\ncontent-range: ${formatContentRange(part, file.bytes)}\r\n\r\n`,
    ),
  );
  const end = encodeUtf8(`\r\n--${file.boundary}--\r\n`);
  const length = parts.reduce((sum, part, at) => sum + (heads[at]?.length ?? 0) + part.end - part.start, end.length);
  return { type: `multipart/byteranges; boundary=${file.boundary}`, length, heads, end };
}
