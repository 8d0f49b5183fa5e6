// Requests and responses as frames, on a connection that was upgraded to `offshore-calls/1` (docs/formats.md, "Call
// frames 1"). A frame carries the same information as an HTTP message, and costs a third as much to write and to parse.

import { totalBytes } from '../base/bytes.ts';
import type { Answer, Headers, Message } from './send.ts';

export const callsProtocol = 'offshore-calls/1';

/** The lengths of the head and of the body, a u32 each. */
export const framePrefixBytes = 8;

/** Bodies up to this size are copied after their head, so that the frame is one buffer. */
const joinedBytesMax = 8192;

export type RequestHead = Pick<Message, 'method' | 'path' | 'headers'>;
export type ResponseHead = Pick<Answer, 'status' | 'headers'>;

const methods: readonly unknown[] = ['GET', 'HEAD', 'PUT', 'POST', 'DELETE'];

export function encodeRequest({ method, path, headers, body }: Omit<Message, 'to'>): readonly Uint8Array[] {
  return encode([method, path, headers], body);
}

export function encodeResponse({ status, headers, body }: Answer): readonly Uint8Array[] {
  return encode([status, headers], body);
}

/** Undefined for anything that `encodeRequest` does not write. */
export function parseRequestHead(text: string): RequestHead | undefined {
  const [method, path, headers] = parse(text);
  const isValid = methods.includes(method) && typeof path === 'string' && /^\/[!-~]*$/.test(path) && isHeaders(headers);
  return isValid ? { method: method as Message['method'], path, headers } : undefined;
}

export function parseResponseHead(text: string): ResponseHead | undefined {
  const [status, headers] = parse(text);
  return typeof status === 'number' && isHeaders(headers) ? { status, headers } : undefined;
}

function encode(head: readonly unknown[], body: readonly Uint8Array[]): readonly Uint8Array[] {
  const text = JSON.stringify(head);
  const [headBytes, bodyBytes] = [Buffer.byteLength(text), totalBytes(body)];
  const isJoined = bodyBytes <= joinedBytesMax;
  const frame = Buffer.allocUnsafe(framePrefixBytes + headBytes + (isJoined ? bodyBytes : 0));
  frame.writeUInt32BE(bodyBytes, frame.writeUInt32BE(headBytes));
  let at = framePrefixBytes + frame.write(text, framePrefixBytes);
  if (!isJoined) return [frame, ...body.filter(({ length }) => length > 0)];
  for (const part of body) {
    frame.set(part, at);
    at += part.length;
  }
  return [frame];
}

function parse(text: string): readonly unknown[] {
  try {
    const value: unknown = JSON.parse(text);
    return Array.isArray(value) ? value : [];
  } catch {
    return [];
  }
}

function isHeaders(value: unknown): value is Headers {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  return Object.values(value).every((each) => typeof each === 'string');
}
