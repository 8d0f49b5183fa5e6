// Uploads from a browser: a link for uploads shows a form, and says of each file that it sends whether it is stored. Plain HTML, no script.

import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import { baseName, joinPath } from '../base/fs-path.ts';
import { limits } from '../base/limits.ts';
import { encodeUtf8 } from '../base/utf8.ts';
import type { RemoteFiles } from '../client/remote-files.ts';
import type { HttpReply } from '../http/reply.ts';
import { headerNames, jsonType } from '../protocol/headers.ts';
import { checkedBody } from '../http/body-checksums.ts';
import type { Header } from '../http/conditions.ts';
import { type SentLine, type Takes, uploadPage } from './core/upload-page.ts';
import { isName } from '../http/core/names-in-url.ts';
import { readForm } from '../http/form-parts.ts';
import { BodyRefusal, mustSendFile } from '../http/sent-body.ts';
import { mustMean, prefersPages, type SharedRequest, toldToStranger } from './shared-request.ts';
import { mustBeOpen, ownTarget, publish, type Target, type UploadShare } from './shared-uploads.ts';

export interface FormDeps {
  readonly files: RemoteFiles;
  /** Notes an error that the cluster is to blame for, and answers what a client may see of it. */
  readonly told: (error: unknown) => OffshoreError;
}

/** What became of one file of a form. */
export type Sent =
  | { readonly name: string; readonly kind: 'stored'; readonly bytes: number; readonly contentId: string }
  | { readonly name: string; readonly kind: 'refused'; readonly error: OffshoreError };

/** The form. Throws when the link allows nothing more. */
export async function showForm(
  request: SharedRequest,
  share: UploadShare,
  { files }: FormDeps,
  signal: AbortSignal,
): Promise<HttpReply> {
  mustBePlaceOfForm(request, share);
  if (share.kind === 'write') await mustBeOpen(share, ownTarget(share), files, signal);
  return page(200, uploadPage({ takes: takenBy(share), sent: undefined }));
}

/** Stores the files of the form one after the other, each in one step: what came before a broken connection stays. */
export async function takeForm(
  request: SharedRequest,
  share: UploadShare,
  deps: FormDeps,
  signal: AbortSignal,
): Promise<HttpReply> {
  mustBeOwnPage(request.header);
  mustBePlaceOfForm(request, share);
  mustSendFile(request.header);
  // The files of a form are published one by one, before a checksum of the whole body could be verified.
  if (checkedBody(request.header, request.body).hasChecksum)
    throw new BodyRefusal(
      'bad-request',
      {},
      { message: 'A form cannot have a checksum header. Send each file with PUT' },
    );
  const sent: Sent[] = [];
  for await (const { fileName, content } of readForm(request.header('content-type'), request.body)) {
    if (fileName === undefined || fileName === '') continue;
    sent.push(await store(fileName, content, { share, before: sent, deps }, signal));
    if (sent.length > limits.gatewayFormFilesMax) break;
  }
  const refusal = sent.find((each) => each.kind === 'refused');
  const status = refusal?.error.row.status ?? (sent.length === 0 ? 400 : 201);
  if (prefersPages(request)) return page(status, uploadPage({ takes: takenBy(share), sent: sent.map(lineOf) }));
  const body = encodeUtf8(`${JSON.stringify({ files: sent.map(recordOf) })}\n`);
  return {
    status,
    headers: { [headerNames.contentType]: jsonType, [headerNames.contentLength]: String(body.length) },
    body: [body],
  };
}

interface Circumstances {
  readonly share: UploadShare;
  readonly before: readonly Sent[];
  readonly deps: FormDeps;
}

async function store(
  fileName: string,
  content: AsyncIterable<Uint8Array>,
  { share, before, deps: { files, told } }: Circumstances,
  signal: AbortSignal,
): Promise<Sent> {
  try {
    if (before.length >= limits.gatewayFormFilesMax)
      throw new BodyRefusal(
        'body-too-large',
        {},
        { message: `One form stores ${limits.gatewayFormFilesMax} files. Send the rest with another` },
      );
    const target = targetOf(share, fileName, before);
    await mustBeOpen(share, target, files, signal);
    const { bytes, contentId } = await publish(share, target, { stream: content }, files, signal);
    return { name: baseName(target.path), kind: 'stored', bytes, contentId };
  } catch (error) {
    // Nobody is there any more, or the rest of the form makes no sense.
    if (signal.aborted || isOffshoreError(error, 'aborted') || isOffshoreError(error, 'bad-request')) throw error;
    return { name: fileName, kind: 'refused', error: toldToStranger(told(error)) };
  }
}

/** A link for one file has its name already, whatever the file is called where it comes from. */
function targetOf(share: UploadShare, fileName: string, before: readonly Sent[]): Target {
  if (share.kind === 'write') {
    if (before.length > 0) throw new OffshoreError('link-over', {}, { message: 'This link is for one file' });
    return ownTarget(share);
  }
  if (!isName(fileName)) throw new OffshoreError('invalid-name');
  return { path: joinPath(share.path, fileName), expect: { kind: 'absent' } };
}

function takenBy(share: UploadShare): Takes {
  return share.kind === 'add'
    ? { kind: 'many' }
    : { kind: 'one', name: baseName(share.path), replaces: share.replaces !== undefined };
}

function lineOf(sent: Sent): SentLine {
  if (sent.kind === 'stored') return sent;
  const why = sent.error.code === 'exists' ? 'A file with this name is there already' : sent.error.message;
  return { kind: 'refused', name: sent.name, why };
}

function recordOf(sent: Sent): object {
  if (sent.kind === 'stored') return { name: sent.name, bytes: sent.bytes, contentId: sent.contentId };
  return { name: sent.name, error: { code: sent.error.code, message: sent.error.message } };
}

/** The form is at the link itself. */
function mustBePlaceOfForm({ place: { names } }: SharedRequest, share: UploadShare): void {
  if (share.kind === 'write') mustMean(share.path, names);
  else if (names.length > 0) throw new OffshoreError('not-found');
}

/**
 * Only the form that this gateway showed may send files: a page of another site could do it too, without seeing the answer. Browsers say where a request
 * comes from, and no page can change that; older ones, and all of them without TLS, say it by `Origin` alone. Other programs say nothing.
 */
function mustBeOwnPage(header: Header): void {
  const site = header('sec-fetch-site');
  const origin = header('origin');
  const isOwn =
    site === undefined
      ? origin === undefined || origin.replace(/^https?:\/\//, '') === header('host')
      : site === 'same-origin' || site === 'none';
  if (!isOwn)
    throw new OffshoreError(
      'link-refused',
      { hint: 'Open the link itself, and choose the files there.' },
      { message: 'A page of another site cannot send files' },
    );
}

function page(status: number, html: string): HttpReply {
  const body = encodeUtf8(html);
  return { status, headers: { ...pageHeaders, [headerNames.contentLength]: String(body.length) }, body: [body] };
}

const pageHeaders = {
  [headerNames.contentType]: 'text/html; charset=utf-8',
  vary: 'accept',
  // Without it browsers would send `Origin: null` with the form. Other sites still hear nothing of the link.
  'referrer-policy': 'same-origin',
  // No script runs, the form leads nowhere else, and no other page can lay itself over it.
  'content-security-policy':
    "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
};
