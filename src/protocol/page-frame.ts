// Requests and responses on a connection that was upgraded to `offshore-pages/1` (docs/formats.md, "Page frames 1").

import { crc32 } from 'node:zlib';
import type { ChunkId } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import { type ClassCode, isClassCode } from '../model/storage-class.ts';

export const pagesProtocol = 'offshore-pages/1';
export const pagesRequestBytes = 42;
/** The length of the pages and their checksum, a u32 each. */
export const pagesHeadBytes = 8;

export interface PagesRequest {
  readonly classCode: ClassCode;
  readonly chunk: ChunkId;
  readonly start: number;
  readonly end: number;
}

/** Port: the client side of such a connection. It carries one request at a time. */
export interface PageConnection {
  readonly isOpen: boolean;
  /**
   * Undefined if the seeder cannot serve these pages. On `unreachable`, `timeout` or `bad-answer`, it closes and
   * throws.
   */
  read(request: PagesRequest): Promise<Uint8Array | undefined>;
}

export function encodePagesRequest({ classCode, chunk, start, end }: PagesRequest): Buffer {
  const frame = Buffer.allocUnsafe(pagesRequestBytes);
  frame.writeUInt16BE(classCode, 0);
  frame.writeUInt32BE(start, 2);
  frame.writeUInt32BE(end, 6);
  frame.write(chunk, 10, 'hex');
  return frame;
}

/** Undefined unless the frame has a valid class and a range of between one byte and one block. */
export function parsePagesRequest(frame: Buffer): PagesRequest | undefined {
  if (frame.length !== pagesRequestBytes) return undefined;
  const classCode = frame.readUInt16BE(0);
  const start = frame.readUInt32BE(2);
  const end = frame.readUInt32BE(6);
  if (!isClassCode(classCode) || end <= start || end - start > limits.blockBytes) return undefined;
  return { classCode, chunk: frame.toString('hex', 10) as ChunkId, start, end };
}

/** An empty frame means that the seeder cannot serve the pages. */
export function encodePages(pages: Uint8Array): Buffer {
  const frame = Buffer.allocUnsafe(pagesHeadBytes + pages.length);
  frame.writeUInt32BE(pages.length, 0);
  frame.writeUInt32BE(crc32(pages), 4);
  frame.set(pages, pagesHeadBytes);
  return frame;
}

/** A copy of the pages in a buffer that has received `length` bytes. */
export function parsePages(buffer: Buffer, length: number): Uint8Array | 'incomplete' | 'wrong' {
  if (length < pagesHeadBytes) return 'incomplete';
  const bytes = buffer.readUInt32BE(0);
  if (bytes > limits.blockBytes || length > pagesHeadBytes + bytes) return 'wrong';
  if (length < pagesHeadBytes + bytes) return 'incomplete';
  const pages = new Uint8Array(buffer.subarray(pagesHeadBytes, length));
  return crc32(pages) === buffer.readUInt32BE(4) ? pages : 'wrong';
}
