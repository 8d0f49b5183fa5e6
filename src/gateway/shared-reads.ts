// Downloads by a link: a file, or a directory as a list whose links lead on. Whoever has the link sees the shared path and what is below it, and
// learns nothing of anything else.

import { hash } from 'node:crypto';
import { OffshoreError } from '../base/errors.ts';
import { baseName, joinPath } from '../base/fs-path.ts';
import { limits } from '../base/limits.ts';
import type { RemoteFiles } from '../client/remote-files.ts';
import type { NodeInfo } from '../model/node-info.ts';
import type { OpenedShare } from '../model/share.ts';
import { isHeicName } from '../model/thumbnail.ts';
import { headerNames } from '../protocol/headers.ts';
import { evaluatePreconditions } from '../http/conditions.ts';
import { type NamesInUrl, referenceTo } from '../http/core/names-in-url.ts';
import { download, batchText } from '../http/download.ts';
import type { HttpReply } from '../http/reply.ts';
import { viewerScript } from './core/guest-viewer.ts';
import { listingEnd, listingHead, type ListingRow, listingRow } from './core/page.ts';
import { mustMean, prefersPages, type SharedRequest } from './shared-request.ts';
import { type CallerThumbnails, thumbnailReply } from './thumbnails.ts';
import { zipOf } from './zip.ts';
import { isOsMetadataFile } from '../model/console.ts';

const plainType = 'text/plain; charset=utf-8';
const galleryPolicy = `default-src 'none'; img-src 'self'; style-src 'unsafe-inline'; script-src 'sha256-${hash('sha256', viewerScript, 'base64')}'; base-uri 'none'`;

export interface ReadDeps {
  readonly files: RemoteFiles;
  readonly thumbnails: CallerThumbnails;
}

interface ListedFolder {
  readonly path: string;
  readonly node: NodeInfo;
  readonly owner: string | undefined;
}

export async function readShared(request: SharedRequest, share: Extract<OpenedShare, { kind: 'read' }>, { files, thumbnails }: ReadDeps, signal: AbortSignal): Promise<HttpReply> {
  const found = await find(share.path, request.place, files, signal);
  if (found.node.kind === 'directory' && request.query.has('zip')) return zipOf(files, { directory: found.path, names: [], title: baseName(found.path) || 'files' }, request);
  if (found.node.kind === 'directory') return request.place.means === 'directory' ? list(request, { ...found, owner: share.displayName }, files, signal) : toFolder(request);
  const file = await files.open(found.path, signal);
  // What was looked at may have made room for a link that leads elsewhere.
  if (file.node.ino !== found.node.ino) throw new OffshoreError('changed');
  if (share.contentId !== undefined && file.node.contentId !== share.contentId) throw new OffshoreError('link-over', {}, { message: 'This file has changed since the link was created' });
  if (!request.query.has('thumbnail')) return download(request, found.path, file);
  const thumbnail = await thumbnails({ file, path: found.path }, files, signal);
  // Browsers display some formats that the gateway does not decode, such as GIF.
  const isOwnTile = thumbnail.kind === 'unsupported' && !isHeicName(found.path);
  return isOwnTile ? download(request, found.path, file) : thumbnailReply(request, file, thumbnail);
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

/** Links of a list are relative to its URL, which therefore ends with a slash. */
function toFolder({ token, place: { names } }: SharedRequest): HttpReply {
  return { status: 308, headers: { location: `${referenceTo(names.at(-1) ?? token)}/`, [headerNames.contentLength]: '0' } };
}

/** For programs: a relative reference a line, to be put behind the URL. */
function list(request: SharedRequest, folder: ListedFolder, files: RemoteFiles, signal: AbortSignal): HttpReply {
  // A list has no tag, so nobody can know its version.
  if (evaluatePreconditions(request.header, 'read', {}, request.atMs) === 'failed') throw new OffshoreError('precondition-failed');
  const asPage = prefersPages(request);
  const headers = asPage ? { [headerNames.contentType]: 'text/html; charset=utf-8', 'content-security-policy': galleryPolicy } : { [headerNames.contentType]: plainType };
  return { status: 200, headers: { ...headers, vary: 'accept' }, body: batchText(asPage ? pageOf(request, folder, files) : linesOf(folder.path, files, signal)) };
}

async function* linesOf(path: string, files: RemoteFiles, signal: AbortSignal): AsyncGenerator<string, void, undefined> {
  for await (const { name, node } of files.list(path, signal)) if (node.kind !== 'symlink') yield `${encodeURIComponent(name)}${node.kind === 'directory' ? '/' : ''}\n`;
}

async function* pageOf({ place, signal }: SharedRequest, { path, node, owner }: ListedFolder, files: RemoteFiles): AsyncGenerator<string, void, undefined> {
  yield listingHead({ title: path === '/' ? path : baseName(path), owner, hasParent: place.names.length > 0 });
  const buffered: ListingRow[] = [];
  const isSorted = (node.children ?? 0) <= limits.guestSortedEntriesMax;
  for await (const { name, node: { kind, bytes } } of files.list(path, signal)) {
    if (kind === 'symlink' || isOsMetadataFile(name)) continue;
    if (isSorted && buffered.length < limits.guestSortedEntriesMax) buffered.push({ name, kind, bytes });
    else yield listingRow({ name, kind, bytes });
  }
  const { compare } = new Intl.Collator('en', { numeric: true });
  for (const row of buffered.sort((left, right) => compare(left.kind, right.kind) || compare(left.name, right.name))) yield listingRow(row);
  yield listingEnd;
}
