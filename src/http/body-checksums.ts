// Verifies an upload against the checksums in its headers: Content-MD5, ownCloud's OC-Checksum, Digest (RFC 3230), and Content-Digest and Repr-Digest
// (RFC 9530). A checksum that cannot be verified is refused, never ignored.

import { createHash } from 'node:crypto';
import type { HeaderGetter } from './conditions.ts';
import { InvalidBodyError } from './upload-headers.ts';

interface Hasher {
  update(bytes: Uint8Array): unknown;
  digest(): Buffer;
}

interface ExpectedChecksum {
  readonly header: string;
  readonly hasher: Hasher;
  readonly digest: Buffer;
}

/** Keyed by lower-case name without hyphens. Each value is the name in Node and the digest length. */
const algorithms = new Map<string, readonly [string, number]>([
  ['md5', ['md5', 16]],
  ['sha', ['sha1', 20]],
  ['sha1', ['sha1', 20]],
  ['sha256', ['sha256', 32]],
  ['sha512', ['sha512', 64]],
  ['sha3256', ['sha3-256', 32]],
  ['adler32', ['adler32', 4]],
]);
const headers = ['Content-MD5', 'OC-Checksum', 'Digest', 'Content-Digest', 'Repr-Digest'];

/** Throws `bad-request` at once for a malformed or unsupported checksum. The returned body throws it after its last piece if a checksum does not match. */
export function checkedBody(
  header: HeaderGetter,
  body: AsyncIterable<Uint8Array>,
): { readonly body: AsyncIterable<Uint8Array>; readonly hasChecksum: boolean } {
  const expected = headers.flatMap((name) => parseChecksumHeader(name, header(name.toLowerCase())?.trim() ?? ''));
  async function* checked(): AsyncGenerator<Uint8Array, void, undefined> {
    for await (const part of body) {
      for (const { hasher } of expected) hasher.update(part);
      yield part;
    }
    const mismatch = expected.find(({ hasher, digest }) => !hasher.digest().equals(digest));
    if (mismatch !== undefined) throw badRequest(`${mismatch.header} does not match the body`);
  }
  return expected.length === 0 ? { body, hasChecksum: false } : { body: checked(), hasChecksum: true };
}

/** A header may list several algorithms; one of them must be supported. */
function parseChecksumHeader(header: string, text: string): readonly ExpectedChecksum[] {
  if (text === '') return [];
  const expected = new Map<string, ExpectedChecksum>();
  for (const item of header === 'Content-MD5' ? [`md5=${text}`] : text.split(/[\s,]+/)) {
    const [, algorithmName = '', value = ''] = /^([\w-]+)[:=]:?([^:;]*)/.exec(item) ?? [];
    const [algorithm, bytes] = algorithms.get(algorithmName.toLowerCase().replaceAll('-', '')) ?? [];
    if (algorithm === undefined || bytes === undefined) continue;
    const hex = algorithm === 'adler32' && value !== '' ? value.padStart(8, '0') : value;
    const digest = Buffer.from(hex, hex.length === 2 * bytes && /^[0-9a-f]+$/i.test(hex) ? 'hex' : 'base64');
    if (digest.length !== bytes || expected.get(algorithm)?.digest.equals(digest) === false)
      throw badRequest(`${header} does not contain a valid ${algorithm.toUpperCase()} checksum`);
    expected.set(algorithm, { header, digest, hasher: algorithm === 'adler32' ? adler32() : createHash(algorithm) });
  }
  if (expected.size === 0) throw badRequest(`${header} must use MD5, SHA1, SHA256, SHA512, SHA3-256 or ADLER32`);
  return [...expected.values()];
}

/** RFC 1950, section 8.2. */
function adler32(): Hasher {
  let [low, high] = [1, 0];
  return {
    update(bytes) {
      for (const byte of bytes) {
        low = (low + byte) % 65_521;
        high = (high + low) % 65_521;
      }
    },
    digest: () => Buffer.from([high >> 8, high & 0xff, low >> 8, low & 0xff]),
  };
}

function badRequest(message: string): InvalidBodyError {
  return new InvalidBodyError('bad-request', {}, { message });
}
