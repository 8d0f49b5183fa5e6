// JSON as it travels. The platform's encoder, not that of base/utf8: a page of a large directory is 100 KiB, and takes a tenth of the time.

const strictDecoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

export function encodeJson(value: unknown): Uint8Array {
  const { buffer, byteOffset, length } = Buffer.from(JSON.stringify(value));
  return new Uint8Array(buffer, byteOffset, length);
}

/** Throws a `TypeError` for bytes that are not UTF-8, and a `SyntaxError` for text that is not JSON. */
export function decodeJson(bytes: Uint8Array): unknown {
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
  // The quick decoder turns what is not UTF-8 into this character.
  return JSON.parse(text.includes('\ufffd') ? strictDecoder.decode(bytes) : text) as unknown;
}

/** `toBase64` for the bytes that operations carry, which can be many. */
export function encodeJsonBytes(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('base64');
}

/** Undefined for anything that `encodeJsonBytes` would not have written. */
export function decodeJsonBytes(text: string): Uint8Array | undefined {
  const bytes = Buffer.from(text, 'base64');
  // The platform's decoder skips what it does not know.
  return bytes.toString('base64') === text ? new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length) : undefined;
}
