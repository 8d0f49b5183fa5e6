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
export async function* decodeFrames(
  body: AsyncIterable<Uint8Array>,
  signing: FrameSigning | undefined,
  trailer: Map<string, string>,
): AsyncGenerator<Uint8Array, void, undefined> {
  const reader = new BodyReader(body);
  let previousSignature = signing?.signature ?? '';
  const check = (kind: string, hashes: string, providedSignature = ''): void => {
    if (
      signing !== undefined &&
      !isSameSecret(
        providedSignature,
        signV4(signing.signingKey, `AWS4-HMAC-SHA256-${kind}\n${signing.stamp}\n${previousSignature}\n${hashes}`),
      )
    )
      throw new S3Error('SignatureDoesNotMatch');
    previousSignature = providedSignature;
  };
  for (let bytes = -1; bytes !== 0; ) {
    const [, digits, signature] =
      /^([0-9a-f]{1,9})(?:;chunk-signature=([0-9a-f]{64}))?$/i.exec(await reader.readLine()) ?? [];
    if (digits === undefined) throw malformedBody();
    bytes = Number.parseInt(digits, 16);
    const digest = signing && createHash('sha256');
    for (let left = bytes; left > 0; ) {
      const part = await reader.readUpTo(left);
      digest?.update(part);
      left -= part.length;
      yield part;
    }
    check('PAYLOAD', `${emptyHash}\n${digest?.digest('hex')}`, signature);
    if (bytes > 0 && (await reader.readLine()) !== '') throw malformedBody();
  }
  const lines = (await reader.readToEnd())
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

function malformedBody(): S3Error {
  return new S3Error('IncompleteBody', 'The aws-chunked body is malformed or truncated');
}

class BodyReader {
  readonly #parts: AsyncIterator<Uint8Array>;
  #buffer: Uint8Array = new Uint8Array(0);

  constructor(body: AsyncIterable<Uint8Array>) {
    this.#parts = body[Symbol.asyncIterator]();
  }

  async readUpTo(bytesMax: number): Promise<Uint8Array> {
    if (!(await this.#hasMore())) throw malformedBody();
    const part = this.#buffer.subarray(0, bytesMax);
    this.#buffer = this.#buffer.subarray(part.length);
    return part;
  }

  async readLine(): Promise<string> {
    let text = '';
    while (!text.endsWith('\n')) {
      if (text.length > lineBytesMax || !(await this.#hasMore())) throw malformedBody();
      text += Buffer.from(
        await this.readUpTo(this.#buffer.subarray(0, lineBytesMax).indexOf(10) + 1 || lineBytesMax),
      ).toString('latin1');
    }
    return text.trimEnd();
  }

  async readToEnd(): Promise<string> {
    let text = '';
    while (await this.#hasMore()) {
      text += Buffer.from(await this.readUpTo(lineBytesMax)).toString('latin1');
      if (text.length > lineBytesMax) throw malformedBody();
    }
    return text;
  }

  async #hasMore(): Promise<boolean> {
    while (this.#buffer.length === 0) {
      const next = await this.#parts.next();
      if (next.done === true) return false;
      this.#buffer = next.value;
    }
    return true;
  }
}
