// Uploads by a link. The file is published when all of its bytes are there, and only if what it replaces is still what it was: a link that is used
// twice, or a body that breaks off, changes nothing.

import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import { joinPath } from '../base/fs-path.ts';
import { encodeUtf8 } from '../base/utf8.ts';
import type { RemoteFiles } from '../client/remote-files.ts';
import { statIfThere } from '../client/stat-if-there.ts';
import type { NodeInfo } from '../model/node-info.ts';
import type { Expect } from '../model/operation.ts';
import type { OpenedShare, Share } from '../model/share.ts';
import { representationOf } from '../http/download.ts';
import type { HttpReply } from '../http/reply.ts';
import { headerNames, jsonType } from '../protocol/headers.ts';
import { checkedBody } from '../http/body-checksums.ts';
import { evaluatePreconditions } from '../http/conditions.ts';
import { checkUploadHeaders } from '../http/upload-headers.ts';
import { mustMean, type SharedRequest } from './shared-request.ts';

export type UploadShare = Exclude<OpenedShare, { kind: 'read' }>;
export type Target = { readonly path: string; readonly expect: Expect };
/** With `bytes`, an upload that does not fit is refused before it is sent. */
type Content = { readonly stream: AsyncIterable<Uint8Array>; readonly bytes?: number | undefined };
type Stored = { readonly bytes: number; readonly contentId: string };

export async function writeShared(request: SharedRequest, share: UploadShare, files: RemoteFiles, signal: AbortSignal): Promise<HttpReply> {
  const target = targetOf(share, request);
  const present = await mustBeOpen(share, target, files, signal);
  // What is published replaces this very version, so what holds now holds then.
  if (evaluatePreconditions(request.header, 'write', present === undefined ? undefined : representationOf(present), request.atMs) === 'failed') throw new OffshoreError('precondition-failed');
  checkUploadHeaders(request.header);
  const length = request.header('content-length');
  const { bytes, contentId } = await publish(share, target, { stream: checkedBody(request.header, request.body).body, bytes: length === undefined ? undefined : Number(length) }, files, signal);
  const body = encodeUtf8(`${JSON.stringify({ bytes, contentId })}\n`);
  return { status: 201, headers: { [headerNames.contentType]: jsonType, [headerNames.contentLength]: String(body.length), etag: `"${contentId}"` }, body: [body] };
}

/** What would be replaced. Throws when the link does not allow it any more: nobody should send gigabytes to be told then. */
export async function mustBeOpen(share: UploadShare, target: Target, files: RemoteFiles, signal: AbortSignal): Promise<NodeInfo | undefined> {
  const present = await statIfThere(files, target.path, 'never', signal);
  if (!holds(target.expect, present)) throw taken(share);
  return present;
}

export async function publish(share: UploadShare, target: Target, content: Content, files: RemoteFiles, signal: AbortSignal): Promise<Stored> {
  try {
    return await files.upload({ kind: 'stream', ...content }, target.path, { signal, expect: target.expect });
  } catch (error) {
    throw isOffshoreError(error, 'exists') || isOffshoreError(error, 'precondition-failed') ? taken(share) : error;
  }
}

function taken({ kind }: UploadShare): OffshoreError {
  return kind === 'add' ? new OffshoreError('exists') : new OffshoreError('link-over', {}, { message: 'This link has already been used, or the file has changed since the link was created' });
}

/** The one file of a link that is for one. */
export function ownTarget({ path, replaces }: Extract<Share, { kind: 'write' }>): Target {
  return { path, expect: replaces === undefined ? { kind: 'absent' } : { kind: 'version', version: replaces } };
}

function targetOf(share: UploadShare, { place: { names, means } }: SharedRequest): Target {
  if (share.kind === 'write') {
    mustMean(share.path, names);
    return ownTarget(share);
  }
  const [name] = names;
  if (name === undefined || names.length > 1 || means === 'directory') throw new OffshoreError('invalid-name', {}, { message: 'The URL must end with the name of the new file' });
  return { path: joinPath(share.path, name), expect: { kind: 'absent' } };
}

function holds(expect: Expect, node: NodeInfo | undefined): boolean {
  return expect.kind === 'absent' ? node === undefined : node?.version === expect.version;
}
