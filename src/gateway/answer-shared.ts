// One request by a link, from the token to the answer. The trackers say what the token allows; this side has no key and no clock.

import { totalBytes } from '../base/bytes.ts';
import { hintOf, OffshoreError } from '../base/errors.ts';
import { encodeUtf8 } from '../base/utf8.ts';
import type { Share } from '../model/share.ts';
import type { HttpReply } from '../http/reply.ts';
import { headerNames } from '../protocol/headers.ts';
import { toProblemAnswer } from '../protocol/problem.ts';
import { errorPage } from './core/page.ts';
import { type FormDeps, showForm, handleFormPost } from './shared-forms.ts';
import { type ReadDeps, readShared } from './shared-reads.ts';
import { isAboutLink, prefersPages, type SharedRequest, toldToStranger } from './shared-request.ts';
import { type UploadShare, writeShared } from './shared-uploads.ts';

/** The URL is a secret: no page that it leads to may tell it to others, and no cache may give out what the link allowed once. */
const guards = { 'referrer-policy': 'no-referrer', 'cache-control': 'private, no-cache', 'x-content-type-options': 'nosniff' };

export const linkMethods: readonly string[] = ['GET', 'HEAD', 'PUT', 'POST'];

/** `share`: what the trackers say that the token allows. */
export async function answerShared(request: SharedRequest, share: Share, deps: FormDeps & ReadDeps, signal: AbortSignal): Promise<HttpReply> {
  const reply = share.kind === 'read' ? await read(request, share, deps, signal) : await write(request, share, deps, signal);
  return { ...reply, headers: { ...guards, ...reply.headers } };
}

async function read(request: SharedRequest, share: Extract<Share, { kind: 'read' }>, deps: ReadDeps, signal: AbortSignal): Promise<HttpReply> {
  if (request.method === 'GET' || request.method === 'HEAD') return readShared(request, share, deps, signal);
  throw new OffshoreError('link-refused', { hint: 'Open it in a browser, or run: curl --remote-name LINK' }, { message: 'This link is for downloads only' });
}

async function write(request: SharedRequest, share: UploadShare, deps: FormDeps, signal: AbortSignal): Promise<HttpReply> {
  if (request.method === 'PUT') return writeShared(request, share, deps.files, signal);
  if (request.method === 'POST') return handleFormPost(request, share, deps, signal);
  if (prefersPages(request)) return showForm(request, share, deps, signal);
  throw new OffshoreError('link-refused', { hint: 'To upload a file, run: curl --upload-file FILE LINK' }, { message: 'This link is for uploads only' });
}

export function refuseShared(request: Pick<SharedRequest, 'header'>, error: OffshoreError): HttpReply {
  const told = toldToStranger(error);
  const problem = toProblemAnswer(told);
  // Says which coding would have been taken (RFC 9110, 15.5.16).
  const coding = error.code === 'coding-unsupported' ? { 'accept-encoding': 'identity' } : {};
  const allow = error.code === 'method-not-allowed' ? { allow: linkMethods.join(', ') } : {};
  const asPage = prefersPages(request);
  const body = asPage ? [encodeUtf8(errorPage({ message: told.message, hint: isAboutLink(error) ? hintOf(error) : undefined }))] : problem.body;
  const type = asPage ? { [headerNames.contentType]: 'text/html; charset=utf-8' } : {};
  return { status: problem.status, headers: { ...guards, ...problem.headers, ...type, ...coding, ...allow, vary: 'accept', [headerNames.contentLength]: String(totalBytes(body)) }, body };
}
