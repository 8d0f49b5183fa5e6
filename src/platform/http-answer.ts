// Reads the answers of one HTTP/1.1 connection (RFC 9112). A body whose length is known is received where it stays: `room` is the part of it
// that is still missing. It trusts no length that it was not allowed to expect, and gives no answer that is not whole.

import { chunkBuffers } from '../async/chunk-buffers.ts';
import { limits } from '../base/limits.ts';
import { headerNames } from '../protocol/headers.ts';
import { parseReceipt, type Receipt } from '../protocol/receipts.ts';
import type { Answer, Headers, Message } from '../protocol/send.ts';
import { ChunkedBody } from './http-chunked-body.ts';

interface Head {
  readonly status: number;
  readonly headers: Headers;
  /** Whether the peer takes another message on this connection. */
  readonly connection: 'stays' | 'ends';
}

type Body =
  | { readonly kind: 'sized'; readonly bytes: Uint8Array; at: number }
  | { readonly kind: 'chunked'; readonly parts: ChunkedBody }
  | { readonly kind: 'until-end'; readonly parts: Uint8Array[]; length: number };

export interface WholeAnswer {
  readonly kind: 'answer';
  readonly answer: Answer;
  readonly connection: Head['connection'];
}

export type Progress = { readonly kind: 'more'; readonly receipt?: Receipt } | WholeAnswer | { readonly kind: 'wrong'; readonly reason: string };

const more: Progress = { kind: 'more' };
const tooLarge = wrong('response too large');
const headEnd = new Uint8Array([13, 10, 13, 10]);

export class AnswerReader {
  /** Heads, small bodies, and whatever comes in pieces. */
  readonly #buffer = Buffer.allocUnsafeSlow(limits.headersBytesMax);
  #filled = 0;
  #method: Message['method'] = 'GET';
  #head: Head | undefined;
  #body: Body | undefined;

  /** For the reader of another protocol, after a switch. */
  get buffer(): Buffer {
    return this.#buffer;
  }

  /** The next answer is that to a message of this method. */
  expect(method: Message['method']): void {
    this.#method = method;
  }

  /** Where the next bytes belong; never empty. */
  get room(): Uint8Array {
    return this.#body?.kind === 'sized' ? this.#body.bytes.subarray(this.#body.at) : this.#buffer.subarray(this.#filled);
  }

  /** So many bytes came into `room`. */
  take(length: number): Progress {
    if (this.#body?.kind === 'sized') {
      this.#body.at += length;
      return this.#body.at < this.#body.bytes.length ? more : this.#whole([this.#body.bytes]);
    }
    if (this.#body !== undefined) return this.#takePart(this.#buffer.subarray(0, length));
    const searched = Math.max(0, this.#filled - headEnd.length + 1);
    this.#filled += length;
    const end = this.#buffer.subarray(0, this.#filled).indexOf(headEnd, searched);
    if (end >= 0) return this.#takeHead(end);
    return this.#filled === this.#buffer.length ? wrong('response headers too large') : more;
  }

  /** The peer said that nothing more comes. Undefined when that is too early. */
  end(): Progress | undefined {
    return this.#body?.kind === 'until-end' ? this.#whole(this.#body.parts) : undefined;
  }

  #takeHead(end: number): Progress {
    const head = parseHead(this.#buffer.toString('latin1', 0, end));
    if (head === undefined) return wrong('response is not HTTP/1.1');
    const rest = this.#buffer.subarray(end + headEnd.length, this.#filled);
    this.#filled = 0;
    // An interim answer (100 Continue, 103 Early Hints) comes before the real one.
    if (head.status < 200 && head.status !== 101) {
      this.#buffer.set(rest);
      return afterReceipt(head.headers, rest.length === 0 ? more : this.take(rest.length));
    }
    this.#head = head;
    if (this.#method === 'HEAD' || head.status === 101 || head.status === 204 || head.status === 304) return this.#whole([], rest.length);
    const length = head.headers[headerNames.contentLength];
    if (/(?:^|,)\s*chunked$/i.test(head.headers['transfer-encoding'] ?? '')) this.#body = { kind: 'chunked', parts: new ChunkedBody() };
    else if (length === undefined) this.#body = { kind: 'until-end', parts: [], length: 0 };
    else return /^\d{1,15}$/.test(length) ? this.#takeSized(Number(length), rest) : wrong('invalid Content-Length');
    return rest.length === 0 ? more : this.#takePart(rest);
  }

  #takeSized(length: number, rest: Uint8Array): Progress {
    if (length > limits.answerBytesMax) return tooLarge;
    const first = rest.subarray(0, length);
    // Not zeroed: every byte is overwritten, or the answer is incomplete and never seen.
    const bytes = chunkBuffers.take(length) ?? Buffer.allocUnsafeSlow(length);
    bytes.set(first);
    if (first.length === length) return this.#whole(length === 0 ? [] : [bytes], rest.length - length);
    this.#body = { kind: 'sized', bytes, at: first.length };
    return more;
  }

  #takePart(part: Uint8Array): Progress {
    const body = this.#body;
    if (body?.kind === 'chunked') {
      const state = body.parts.take(part);
      return state === 'over' ? this.#whole(body.parts.bytes, body.parts.surplus) : state === 'wrong' ? wrong('invalid chunked encoding') : more;
    }
    if (body?.kind === 'until-end') {
      body.length += part.length;
      body.parts.push(new Uint8Array(part));
      if (body.length > limits.answerBytesMax) return tooLarge;
    }
    return more;
  }

  /** Bytes after an answer that nobody asked for: whatever they are, the connection cannot be used again. */
  #whole(body: readonly Uint8Array[], surplus = 0): Progress {
    const { status, headers, connection } = this.#head as Head;
    const ends = surplus > 0 || this.#body?.kind === 'until-end';
    this.#body = undefined;
    return { kind: 'answer', answer: { status, headers, body }, connection: ends ? 'ends' : connection };
  }
}

/** `next` is the result for the bytes that came with the receipt. */
export function afterReceipt(headers: Headers, next: Progress): Progress {
  if (next.kind !== 'more') return next;
  const { bytes, leg } = parseReceipt(headers);
  return { kind: 'more', receipt: { bytes: bytes + (next.receipt?.bytes ?? 0), leg: next.receipt?.leg ?? leg } };
}

/** Undefined when this is no head. */
function parseHead(text: string): Head | undefined {
  const [first = '', ...lines] = text.split('\r\n');
  const status = /^HTTP\/1\.([01]) (\d{3})(?: |$)/.exec(first);
  if (status === null) return undefined;
  const headers: Record<string, string> = {};
  for (const line of lines) {
    const colon = line.indexOf(':');
    if (colon < 1) return undefined;
    const name = line.slice(0, colon).toLowerCase();
    if (!/^[!#$%&'*+.^_`|~0-9a-z-]+$/.test(name)) return undefined;
    const value = line.slice(colon + 1).trim();
    headers[name] = Object.hasOwn(headers, name) ? `${headers[name]}, ${value}` : value;
  }
  const ends = status[1] === '0' || /(?:^|,)\s*close\s*(?:,|$)/i.test(headers['connection'] ?? '');
  return { status: Number(status[2]), headers, connection: ends ? 'ends' : 'stays' };
}

function wrong(reason: string): Progress {
  return { kind: 'wrong', reason };
}
