// Decodes an `aws-chunked` body, and verifies the signatures of its frames and trailer. A frame's bytes are passed on
// before its signature is verified, which is safe because nothing is published until the whole body has arrived without
// an error.

import { createHash, hash } from 'node:crypto';
import { KiB } from '../../base/limits.ts';
import { isSameSecret, signV4 } from '../../security/s3-signature.ts';
import { S3Error } from '../core/errors.ts';
import { splitAt } from '../core/request.ts';

/** Each signature covers the previous one, starting with the request's signature. */
export interface FrameSigning {
  readonly signingKey: string;
  readonly stamp: string;
  readonly signature: string;
}

const lineBytesMax = 4 * KiB;
const emptyHash = hash('sha256', '');

/** `trailer` is filled in at the end of the body. */
export async function* unframed(
  body: AsyncIterable<Uint8Array>,
  signing: FrameSigning | undefined,
  trailer: Map<string, string>,
): AsyncGenerator<Uint8Array, void, undefined> {
  const reader = new Reader(body);
  let before = signing?.signature ?? '';
  const check = (kind: string, hashes: string, given = ''): void => {
    if (
      signing !== undefined &&
      !isSameSecret(
        given,
        signV4(signing.signingKey, `AWS4-HMAC-SHA256-${kind}\n${signing.stamp}\n${before}\n${hashes}`),
      )
    )
      throw new S3Error('SignatureDoesNotMatch');
    before = given;
  };
  for (let bytes = -1; bytes !== 0; ) {
    const [, digits, signature] =
      /^([0-9a-f]{1,9})(?:;chunk-signature=([0-9a-f]{64}))?$/i.exec(await reader.line()) ?? [];
    if (digits === undefined) throw broken();
    bytes = Number.parseInt(digits, 16);
    const digest = signing && createHash('sha256');
    for (let left = bytes; left > 0; ) {
      const part = await reader.some(left);
      digest?.update(part);
      left -= part.length;
      yield part;
    }
    check('PAYLOAD', `${emptyHash}\n${digest?.digest('hex')}`, signature);
    if (bytes > 0 && (await reader.line()) !== '') throw broken();
  }
  const lines = (await reader.rest())
    .split('\n')
    .map((line) => splitAt(line.trim(), ':'))
    .filter(([name]) => name !== '');
  const fields = lines.filter(([name]) => name !== 'x-amz-trailer-signature');
  if (lines.length > 0)
    check(
      'TRAILER',
      hash('sha256', fields.map(([name, value]) => `${name}:${value}\n`).join('')),
      new Map(lines).get('x-amz-trailer-signature'),
    );
  for (const [name, value] of fields) trailer.set(name.toLowerCase(), value.trim());
}

function broken(): S3Error {
  return new S3Error('IncompleteBody', 'The aws-chunked body is malformed or truncated');
}

class Reader {
  readonly #parts: AsyncIterator<Uint8Array>;
  #held: Uint8Array = new Uint8Array(0);

  constructor(body: AsyncIterable<Uint8Array>) {
    this.#parts = body[Symbol.asyncIterator]();
  }

  async some(bytesMax: number): Promise<Uint8Array> {
    if (!(await this.#hasMore())) throw broken();
    const part = this.#held.subarray(0, bytesMax);
    this.#held = this.#held.subarray(part.length);
    return part;
  }

  async line(): Promise<string> {
    let text = '';
    while (!text.endsWith('\n')) {
      if (text.length > lineBytesMax || !(await this.#hasMore())) throw broken();
      text += Buffer.from(
        await this.some(this.#held.subarray(0, lineBytesMax).indexOf(10) + 1 || lineBytesMax),
      ).toString('latin1');
    }
    return text.trimEnd();
  }

  async rest(): Promise<string> {
    let text = '';
    while (await this.#hasMore()) {
      text += Buffer.from(await this.some(lineBytesMax)).toString('latin1');
      if (text.length > lineBytesMax) throw broken();
    }
    return text;
  }

  async #hasMore(): Promise<boolean> {
    while (this.#held.length === 0) {
      const next = await this.#parts.next();
      if (next.done === true) return false;
      this.#held = next.value;
    }
    return true;
  }
}
