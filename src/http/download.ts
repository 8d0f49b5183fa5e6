// The response to a GET or HEAD of a file by WebDAV, the console or a link: conditions, ranges and content headers.

import { type ByteRange, formatContentRange } from '../base/byte-range.ts';
import { emptyBytes } from '../base/bytes.ts';
import { OffshoreError } from '../base/errors.ts';
import { baseName } from '../base/fs-path.ts';
import { limits } from '../base/limits.ts';
import { encodeUtf8 } from '../base/utf8.ts';
import type { RemoteFile } from '../client/remote-files.ts';
import type { NodeInfo } from '../model/node-info.ts';
import { headerNames } from '../protocol/headers.ts';
import { matchesIfRange, evaluatePreconditions, lastModified, type Representation } from './conditions.ts';
import { disposition, mediaTypeOf } from './core/media-type.ts';
import { type Multipart, multipartOf } from './core/multipart.ts';
import { selectParts } from './core/ranges.ts';
import type { HttpReply } from './reply.ts';
import type { HttpRequest } from './request.ts';

/** The minimum length of each piece of a generated text, except the last. */
const listPieceChars = 16_384;

export function download(
  request: HttpRequest,
  path: string,
  file: Pick<RemoteFile, 'node' | 'read'>,
): Required<Pick<HttpReply, 'headers'>> & HttpReply {
  const { bytes } = file.node;
  const representation = representationOf(file.node);
  const precondition = evaluatePreconditions(request.header, 'read', representation, request.atMs);
  if (precondition === 'failed') throw new OffshoreError('precondition-failed');
  const modified = lastModified(representation, request.atMs);
  const headers = {
    etag: representation.tag,
    'accept-ranges': 'bytes',
    ...(modified === undefined ? {} : { 'last-modified': modified }),
  };
  if (precondition === 'unchanged')
    return { status: 304, headers: { ...headers, [headerNames.contentLength]: String(bytes) } };
  // Only GET has ranges (RFC 9110, 14.2).
  const range =
    request.method === 'GET' && matchesIfRange(request.header('if-range'), representation)
      ? request.header('range')
      : undefined;
  const selection = selectParts(range, bytes, limits.gatewayRangesMax);
  if (selection.kind === 'unsatisfiable')
    return {
      status: 416,
      headers: { ...headers, [headerNames.contentRange]: `bytes */${bytes}`, [headerNames.contentLength]: '0' },
    };
  const name = baseName(path);
  const { type, use } = mediaTypeOf(name);
  const fileHeaders = { ...headers, 'content-disposition': disposition(name, use) };
  const read = (part: ByteRange): AsyncIterable<Uint8Array> => request.read(file, part);
  if (selection.kind === 'whole')
    return {
      status: 200,
      headers: { ...fileHeaders, [headerNames.contentType]: type, [headerNames.contentLength]: String(bytes) },
      body: read({ start: 0, end: bytes }),
    };
  const { parts } = selection;
  const [first] = parts;
  if (parts.length === 1 && first !== undefined) {
    const length = String(first.end - first.start);
    return {
      status: 206,
      headers: {
        ...fileHeaders,
        [headerNames.contentType]: type,
        [headerNames.contentLength]: length,
        [headerNames.contentRange]: formatContentRange(first, bytes),
      },
      body: read(first),
    };
  }
  const multipart = multipartOf(parts, { type, bytes, boundary: representation.tag.slice(1, -1) });
  return {
    status: 206,
    headers: {
      ...fileHeaders,
      [headerNames.contentType]: multipart.type,
      [headerNames.contentLength]: String(multipart.length),
    },
    body: multipartBody(parts, multipart, read),
  };
}

async function* multipartBody(
  parts: readonly ByteRange[],
  multipart: Multipart,
  read: (part: ByteRange) => AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void, undefined> {
  for (const [at, part] of parts.entries()) {
    yield multipart.heads[at] ?? emptyBytes;
    yield* read(part);
  }
  yield multipart.end;
}

/** The validators of a file, for conditional requests. */
export function representationOf({ contentId, version, mtimeMs, ctimeMs }: NodeInfo): Required<Representation> {
  return { tag: `"${contentId ?? version}"`, modifiedMs: mtimeMs, changedMs: ctimeMs };
}

/** Joins many short texts into a response body. */
export async function* batchText(texts: AsyncIterable<string>): AsyncGenerator<Uint8Array, void, undefined> {
  let piece = '';
  for await (const text of texts) {
    piece += text;
    if (piece.length < listPieceChars) continue;
    yield encodeUtf8(piece);
    piece = '';
  }
  if (piece !== '') yield encodeUtf8(piece);
}
