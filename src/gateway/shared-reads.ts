// Downloads by a link: a file, or a directory as a list whose links lead on. Whoever has the link sees the shared path and what is below it, and
// learns nothing of anything else.

import { type ByteRange, formatContentRange } from '../base/byte-range.ts';
import { emptyBytes } from '../base/bytes.ts';
import { OffshoreError } from '../base/errors.ts';
import { baseName, joinPath } from '../base/fs-path.ts';
import { limits } from '../base/limits.ts';
import { encodeUtf8 } from '../base/utf8.ts';
import type { RemoteFile, RemoteFiles } from '../client/remote-files.ts';
import type { NodeInfo } from '../model/node-info.ts';
import type { Share } from '../model/share.ts';
import { headerNames } from '../protocol/headers.ts';
import { isRangeOf, judge, lastModified } from '../http/conditions.ts';
import { disposition, mediaTypeOf } from '../http/core/media-type.ts';
import { type Multipart, multipartOf } from '../http/core/multipart.ts';
import { type NamesInUrl, referenceTo } from '../http/core/names-in-url.ts';
import { listingEnd, listingHead, listingRow } from './core/page.ts';
import { selectParts } from '../http/core/ranges.ts';
import { mustMean, prefersPages, type Reply, representationOf, type SharedRequest } from './shared-request.ts';
import { zipOf } from './zip.ts';
import { isExtraFile } from '../model/console.ts';

const plainType = 'text/plain; charset=utf-8';
/** Pieces of a list are as large as this at least, except the last. */
const listPieceChars = 16_384;

export async function readShared(request: SharedRequest, share: Extract<Share, { kind: 'read' }>, files: RemoteFiles, signal: AbortSignal): Promise<Reply> {
  const found = await find(share.path, request.place, files, signal);
  if (found.node.kind === 'directory' && request.wantsZip) return zipOf(files, { folder: found.path, names: [], title: baseName(found.path) || 'files' }, signal);
  if (found.node.kind === 'directory') return request.place.means === 'directory' ? list(request, found.path, files, signal) : toFolder(request);
  const file = await files.open(found.path, signal);
  // What was looked at may have made room for a link that leads elsewhere.
  if (file.node.ino !== found.node.ino) throw new OffshoreError('changed');
  if (share.contentId !== undefined && file.node.contentId !== share.contentId) throw new OffshoreError('link-over', {}, { message: 'This file was changed since the link was made' });
  return download(request, found.path, file, signal);
}

/**
 * The node that the names of the URL mean below the shared path. The path itself was named by whoever shared it, symbolic or not; below it a symbolic link
 * counts as nothing, because it might lead out.
 */
async function find(path: string, { names }: NamesInUrl, files: RemoteFiles, signal: AbortSignal): Promise<{ readonly path: string; readonly node: NodeInfo }> {
  let found = { path, node: await files.stat(path, 'final-symlink', signal) };
  if (found.node.kind !== 'directory') {
    mustMean(path, names);
    return found;
  }
  for (const name of names) {
    const below = joinPath(found.path, name);
    found = { path: below, node: await files.stat(below, 'never', signal) };
    if (found.node.kind === 'symlink') throw new OffshoreError('not-found');
  }
  return found;
}

export function download(request: Pick<SharedRequest, 'header' | 'atMs'> & { readonly method: string }, path: string, file: Pick<RemoteFile, 'node' | 'read'>, signal: AbortSignal): Reply {
  const { bytes } = file.node;
  const present = representationOf(file.node);
  const judgement = judge(request.header, 'read', present, request.atMs);
  if (judgement === 'failed') throw new OffshoreError('precondition-failed');
  const modified = lastModified(present, request.atMs);
  const headers = { etag: present.tag, 'accept-ranges': 'bytes', ...(modified === undefined ? {} : { 'last-modified': modified }) };
  if (judgement === 'unchanged') return { status: 304, headers: { ...headers, [headerNames.contentLength]: String(bytes) } };
  // Only GET has ranges (RFC 9110, 14.2).
  const range = request.method === 'GET' && isRangeOf(request.header('if-range'), present) ? request.header('range') : undefined;
  const selection = selectParts(range, bytes, limits.gatewayRangesMax);
  if (selection.kind === 'unsatisfiable') return { status: 416, headers: { ...headers, [headerNames.contentRange]: `bytes */${bytes}`, [headerNames.contentLength]: '0' } };
  const name = baseName(path);
  const { type, use } = mediaTypeOf(name);
  const about = { ...headers, 'content-disposition': disposition(name, use) };
  const read = (part: ByteRange): AsyncIterable<Uint8Array> => file.read(part, { signal, chunksInFlight: limits.gatewayChunksInFlight });
  if (selection.kind === 'whole') return { status: 200, headers: { ...about, [headerNames.contentType]: type, [headerNames.contentLength]: String(bytes) }, body: read({ start: 0, end: bytes }) };
  const { parts } = selection;
  const [first] = parts;
  if (parts.length === 1 && first !== undefined) {
    const length = String(first.end - first.start);
    return { status: 206, headers: { ...about, [headerNames.contentType]: type, [headerNames.contentLength]: length, [headerNames.contentRange]: formatContentRange(first, bytes) }, body: read(first) };
  }
  const frame = multipartOf(parts, { type, bytes, boundary: present.tag.slice(1, -1) });
  return { status: 206, headers: { ...about, [headerNames.contentType]: frame.type, [headerNames.contentLength]: String(frame.length) }, body: inParts(parts, frame, read) };
}

async function* inParts(parts: readonly ByteRange[], frame: Multipart, read: (part: ByteRange) => AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, undefined> {
  for (const [at, part] of parts.entries()) {
    yield frame.heads[at] ?? emptyBytes;
    yield* read(part);
  }
  yield frame.end;
}

/** Links of a list are relative to its URL, which therefore ends with a slash. */
function toFolder({ token, place: { names } }: SharedRequest): Reply {
  return { status: 308, headers: { location: `${referenceTo(names.at(-1) ?? token)}/`, [headerNames.contentLength]: '0' } };
}

/** For programs: a relative reference a line, to be put behind the URL. */
function list(request: SharedRequest, path: string, files: RemoteFiles, signal: AbortSignal): Reply {
  // A list has no tag, so nobody can know its version.
  if (judge(request.header, 'read', {}, request.atMs) === 'failed') throw new OffshoreError('precondition-failed');
  const asPage = prefersPages(request);
  return { status: 200, headers: { [headerNames.contentType]: asPage ? 'text/html; charset=utf-8' : plainType, vary: 'accept' }, body: inPieces(asPage ? pageOf(path, files, signal) : linesOf(path, files, signal)) };
}

async function* linesOf(path: string, files: RemoteFiles, signal: AbortSignal): AsyncGenerator<string, void, undefined> {
  for await (const { name, node } of files.list(path, signal)) if (node.kind !== 'symlink') yield `${encodeURIComponent(name)}${node.kind === 'directory' ? '/' : ''}\n`;
}

async function* pageOf(path: string, files: RemoteFiles, signal: AbortSignal): AsyncGenerator<string, void, undefined> {
  yield listingHead(path === '/' ? path : baseName(path));
  for await (const entry of files.list(path, signal)) if (entry.node.kind !== 'symlink' && !isExtraFile(entry.name)) yield listingRow(entry);
  yield listingEnd;
}

export async function* inPieces(texts: AsyncIterable<string>): AsyncGenerator<Uint8Array, void, undefined> {
  let piece = '';
  for await (const text of texts) {
    piece += text;
    if (piece.length < listPieceChars) continue;
    yield encodeUtf8(piece);
    piece = '';
  }
  if (piece !== '') yield encodeUtf8(piece);
}
