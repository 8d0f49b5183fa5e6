// A streaming parser for browser forms (`multipart/form-data`, RFC 7578 and the HTML standard). It buffers only one
// piece of the body at a time. A truncated form throws, because its last file is incomplete.

import { limits } from '../base/limits.ts';
import { InvalidBodyError } from './upload-headers.ts';

export interface FormPart {
  readonly name: string;
  /** The file name that the client sent. Empty if the user selected no file; undefined if the part is not a file. */
  readonly fileName: string | undefined;
  /** Must be read before the next part is requested: unread bytes are skipped. */
  readonly content: AsyncIterable<Uint8Array>;
}

/** Throws `bad-request` for a body of another type. */
export function readForm(
  contentType: string | undefined,
  body: AsyncIterable<Uint8Array>,
): AsyncGenerator<FormPart, void, undefined> {
  const [, quoted, plain] =
    /^multipart\/form-data *;.*\bboundary=(?:"([^"]{1,70})"|([^\s;"]{1,70}))/i.exec(contentType ?? '') ?? [];
  const boundary = quoted ?? plain;
  if (boundary === undefined)
    throw badRequest('The request must be multipart/form-data. To upload a file, run: curl --upload-file FILE LINK');
  return partsOf(new FormBody(body, boundary));
}

async function* partsOf(body: FormBody): AsyncGenerator<FormPart, void, undefined> {
  // Skip the preamble.
  await body.skipContent();
  while (!(await body.isAtEnd())) {
    const head = await body.readHeaders();
    const [, quoted, plain] = /^content-disposition: *form-data *; *name=(?:"([^"]*)"|([^;\s]*))/im.exec(head) ?? [];
    yield { name: quoted ?? plain ?? '', fileName: parseFileName(head), content: body.content() };
    await body.skipContent();
  }
}

/**
 * Browsers percent-encode three characters and leave all others unchanged, including backslashes ("multipart/form-data
 * encoding algorithm").
 */
function parseFileName(head: string): string | undefined {
  const [, name] = /^content-disposition: *form-data\b.*; *filename="([^"]*)"/im.exec(head) ?? [];
  return name?.replace(/%22/g, '"').replace(/%0D/gi, '\r').replace(/%0A/gi, '\n');
}

function badRequest(message: string): InvalidBodyError {
  return new InvalidBodyError('bad-request', {}, { message });
}

/** Splits a body at its boundaries. */
class FormBody {
  readonly #pieces: AsyncIterator<Uint8Array>;
  readonly #delimiter: Buffer;
  /** A delimiter begins with CRLF. The first one lacks it, so the buffer starts with one. */
  #buffer: Buffer = Buffer.from('\r\n');
  #state: 'content' | 'after-delimiter' = 'content';

  constructor(body: AsyncIterable<Uint8Array>, boundary: string) {
    this.#pieces = body[Symbol.asyncIterator]();
    this.#delimiter = Buffer.from(`\r\n--${boundary}`, 'latin1');
  }

  /** Yields the bytes up to the next delimiter. A second call resumes where the first stopped. */
  async *content(): AsyncGenerator<Uint8Array, void, undefined> {
    while (this.#state === 'content') {
      const end = this.#buffer.indexOf(this.#delimiter);
      if (end >= 0) this.#state = 'after-delimiter';
      // The last bytes may be the beginning of a delimiter.
      const ready =
        end >= 0
          ? this.#take(end, this.#delimiter.length)
          : this.#take(Math.max(0, this.#buffer.length - this.#delimiter.length + 1));
      if (ready.length > 0) yield ready;
      if (end < 0) await this.#fill();
    }
  }

  async skipContent(): Promise<void> {
    for await (const _ of this.content());
  }

  /** Whether the delimiter just read was the closing delimiter. */
  async isAtEnd(): Promise<boolean> {
    while (this.#buffer.length < 2) await this.#fill();
    return this.#buffer.subarray(0, 2).toString('latin1') === '--';
  }

  /** Reads the headers of a part. */
  async readHeaders(): Promise<string> {
    for (;;) {
      const end = this.#buffer.indexOf('\r\n\r\n');
      if (
        end > limits.gatewayFormHeadBytesMax ||
        (end < 0 && this.#buffer.length > limits.gatewayFormHeadBytesMax + 4)
      ) {
        throw badRequest('The file name is too long');
      }
      if (end >= 0) {
        this.#state = 'content';
        return this.#take(end, 4).toString('utf8');
      }
      await this.#fill();
    }
  }

  /** Removes and returns the first `bytes` of the buffer, and discards the `dropped` bytes after them. */
  #take(bytes: number, dropped = 0): Buffer {
    const taken = this.#buffer.subarray(0, bytes);
    this.#buffer = this.#buffer.subarray(bytes + dropped);
    return taken;
  }

  async #fill(): Promise<void> {
    const next = await this.#pieces.next();
    if (next.done === true) throw badRequest('The upload was interrupted before the last file was complete');
    this.#buffer = Buffer.concat([this.#buffer, next.value]);
  }
}
