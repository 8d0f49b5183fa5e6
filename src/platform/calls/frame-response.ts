// Reads the response frames of one connection. As with HTTP, a large body is received directly into its final buffer.

import { chunkBuffers } from '../../async/chunk-buffers.ts';
import { limits } from '../../base/limits.ts';
import { framePrefixBytes, parseResponseHead, type ResponseHead } from '../../protocol/call-frame.ts';
import { headerNames, jsonType } from '../../protocol/headers.ts';
import { receiptStatus } from '../../protocol/receipts.ts';
import { afterReceipt, type Progress } from '../http-answer.ts';

const incomplete: Progress = { kind: 'more' };

export class FrameResponseReader {
  readonly #buffer: Buffer;
  #filled = 0;
  #body: { readonly head: ResponseHead; readonly bytes: Uint8Array; at: number } | undefined;

  /** `buffer` is the socket's read buffer. */
  constructor(buffer: Buffer) {
    this.#buffer = buffer;
  }

  /** The buffer for the next read; never empty. */
  get room(): Uint8Array {
    if (this.#body !== undefined) return this.#body.bytes.subarray(this.#body.at);
    return this.#filled === 0 ? this.#buffer : this.#buffer.subarray(this.#filled);
  }

  /** Processes `length` bytes that were read into `room`. */
  take(length: number): Progress {
    if (this.#body !== undefined) {
      this.#body.at += length;
      return this.#progress(this.#body);
    }
    const buffer = this.#buffer;
    this.#filled += length;
    if (this.#filled < framePrefixBytes) return incomplete;
    const [headEnd, bodyBytes] = [framePrefixBytes + buffer.readUInt32BE(0), buffer.readUInt32BE(4)];
    if (headEnd > buffer.length || bodyBytes > limits.answerBytesMax)
      return { kind: 'wrong', reason: 'response too large' };
    if (this.#filled < headEnd) return incomplete;
    const head = parseResponseHead(buffer.toString('utf8', framePrefixBytes, headEnd));
    if (head?.status === receiptStatus && bodyBytes === 0) {
      const rest = buffer.copy(buffer, 0, headEnd, this.#filled);
      this.#filled = 0;
      return afterReceipt(head.headers, this.take(rest));
    }
    if (head === undefined || this.#filled > headEnd + bodyBytes)
      return { kind: 'wrong', reason: 'malformed response frame' };
    // A JSON body is not retained, so it may use pooled memory.
    const allocate = head.headers[headerNames.contentType] === jsonType ? Buffer.allocUnsafe : Buffer.allocUnsafeSlow;
    const bytes = chunkBuffers.take(bodyBytes) ?? allocate(bodyBytes);
    this.#body = { head, bytes, at: buffer.copy(bytes, 0, headEnd, this.#filled) };
    this.#filled = 0;
    return this.#progress(this.#body);
  }

  #progress({ head, bytes, at }: { readonly head: ResponseHead; readonly bytes: Uint8Array; at: number }): Progress {
    if (at < bytes.length) return incomplete;
    this.#body = undefined;
    const response = { status: head.status, headers: head.headers, body: bytes.length === 0 ? [] : [bytes] };
    return { kind: 'answer', answer: response, connection: 'stays' };
  }
}
