// Browser uploads: an upload link serves a form, and reports for each file whether it was stored. Plain HTML without
// scripts.

import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import { baseName, joinPath } from '../base/fs-path.ts';
import { limits } from '../base/limits.ts';
import { encodeUtf8 } from '../base/utf8.ts';
import type { RemoteFiles } from '../client/remote-files.ts';
import { statIfThere } from '../client/stat-if-there.ts';
import type { HttpReply } from '../http/reply.ts';
import type { FileContent, Outcome } from '../model/operation.ts';
import { headerNames, jsonType } from '../protocol/headers.ts';
import { checkedBody } from '../http/body-checksums.ts';
import type { HeaderGetter } from '../http/conditions.ts';
import { type UploadResultLine, type AcceptedUploads, uploadPage } from './core/upload-page.ts';
import { isName } from '../http/core/names-in-url.ts';
import { readForm } from '../http/form-parts.ts';
import { InvalidBodyError, checkUploadHeaders } from '../http/upload-headers.ts';
import { mustMean, prefersPages, type SharedRequest, toldToStranger } from './shared-request.ts';
import { mustBeOpen, ownTarget, publish, type Target, type UploadShare } from './shared-uploads.ts';

export interface FormDeps {
  readonly files: RemoteFiles;
  /** Logs an error that the cluster caused, and returns the version of it that a client may see. */
  readonly reportError: (error: unknown) => OffshoreError;
}

/** The result for one file of a form. */
export type FormFileResult =
  | { readonly name: string; readonly kind: 'stored'; readonly bytes: number; readonly contentId: string }
  | { readonly name: string; readonly kind: 'refused'; readonly error: OffshoreError };

/** Serves the form. Throws if the link accepts no more uploads. */
export async function showForm(
  request: SharedRequest,
  share: UploadShare,
  { files }: FormDeps,
  signal: AbortSignal,
): Promise<HttpReply> {
  mustBeFormUrl(request, share);
  if (share.kind === 'write') await mustBeOpen(share, ownTarget(share), files, signal);
  return formPage(200, uploadPage({ accepts: acceptedBy(share), owner: share.displayName, results: undefined }));
}

/** Stores the files of the form in order, each atomically. If the connection breaks, the completed files are kept. */
export async function handleFormPost(
  request: SharedRequest,
  share: UploadShare,
  deps: FormDeps,
  signal: AbortSignal,
): Promise<HttpReply> {
  mustBeSameOrigin(request.header);
  mustBeFormUrl(request, share);
  checkUploadHeaders(request.header);
  // The files of a form are published one by one, before a checksum of the whole body could be verified.
  if (checkedBody(request.header, request.body).hasChecksum)
    throw new InvalidBodyError(
      'bad-request',
      {},
      { message: 'Checksum headers are not supported for form uploads. Upload each file with PUT instead' },
    );
  const results: FormFileResult[] = [];
  for await (const { fileName, content } of readForm(request.header('content-type'), request.body)) {
    if (fileName === undefined || fileName === '') continue;
    results.push(
      await store(
        fileName,
        content,
        { share, previousResults: results, keepsBoth: share.kind === 'add' && prefersPages(request), deps },
        signal,
      ),
    );
    if (results.length > limits.gatewayFormFilesMax) break;
  }
  const refusal = results.find((each) => each.kind === 'refused');
  const status = refusal?.error.row.status ?? (results.length === 0 ? 400 : 201);
  if (prefersPages(request))
    return formPage(
      status,
      uploadPage({ accepts: acceptedBy(share), owner: share.displayName, results: results.map(lineOf) }),
    );
  const body = encodeUtf8(`${JSON.stringify({ files: results.map(recordOf) })}\n`);
  return {
    status,
    headers: { [headerNames.contentType]: jsonType, [headerNames.contentLength]: String(body.length) },
    body: [body],
  };
}

interface FormContext {
  readonly share: UploadShare;
  readonly previousResults: readonly FormFileResult[];
  /** A person's file gets a numbered name if its own is taken. A program gets an error, which it can act on. */
  readonly keepsBoth: boolean;
  readonly deps: FormDeps;
}

async function store(
  fileName: string,
  content: AsyncIterable<Uint8Array>,
  { share, previousResults, keepsBoth, deps: { files, reportError } }: FormContext,
  signal: AbortSignal,
): Promise<FormFileResult> {
  try {
    if (previousResults.length >= limits.gatewayFormFilesMax)
      throw new InvalidBodyError(
        'body-too-large',
        {},
        {
          message: `Cannot upload more than ${limits.gatewayFormFilesMax} files at once. Upload the remaining files separately`,
        },
      );
    const target = targetOf(share, fileName, previousResults);
    if (keepsBoth) return await storeUnderFreeName(target.path, content, files, signal);
    await mustBeOpen(share, target, files, signal);
    const { bytes, contentId } = await publish(share, target, { stream: content }, files, signal);
    return { name: baseName(target.path), kind: 'stored', bytes, contentId };
  } catch (error) {
    // The client has disconnected, or the rest of the form is malformed.
    if (signal.aborted || isOffshoreError(error, 'aborted') || isOffshoreError(error, 'bad-request')) throw error;
    return { name: fileName, kind: 'refused', error: toldToStranger(reportError(error)) };
  }
}

/** The name is chosen when the file is published, so concurrent uploads of one name all succeed. */
async function storeUnderFreeName(
  wanted: string,
  stream: AsyncIterable<Uint8Array>,
  files: RemoteFiles,
  signal: AbortSignal,
): Promise<FormFileResult> {
  let path = wanted;
  const publish = async (content: FileContent): Promise<Outcome> => {
    for (let number = 2; ; number += 1) {
      const operation = {
        kind: 'publish',
        path,
        content,
        attributes: {},
        parents: 'must-exist',
        expect: { kind: 'absent' },
      } as const;
      const isTaken =
        number <= limits.uploadRenamesMax && (await statIfThere(files, path, 'never', signal)) !== undefined;
      const [outcome] = isTaken ? [] : await files.run([operation], { signal });
      if (outcome !== undefined && (outcome.ok || outcome.code !== 'exists' || number > limits.uploadRenamesMax))
        return outcome;
      path = wanted.replace(/(?<!\/)(\.[^./]{1,8})?$/, ` (${number})$1`);
    }
  };
  const { bytes, contentId } = await files.upload({ kind: 'stream', stream }, wanted, { signal, publish });
  return { name: baseName(path), kind: 'stored', bytes, contentId };
}

/** A single-file link fixes the file's name, so the name that the client sent is ignored. */
function targetOf(share: UploadShare, fileName: string, previousResults: readonly FormFileResult[]): Target {
  if (share.kind === 'write') {
    if (previousResults.length > 0)
      throw new OffshoreError('link-over', {}, { message: 'This link accepts only one file' });
    return ownTarget(share);
  }
  if (!isName(fileName)) throw new OffshoreError('invalid-name');
  return { path: joinPath(share.path, fileName), expect: { kind: 'absent' } };
}

function acceptedBy(share: UploadShare): AcceptedUploads {
  return share.kind === 'add'
    ? { kind: 'many', folder: baseName(share.path) || '/' }
    : { kind: 'one', name: baseName(share.path), replaces: share.replaces !== undefined };
}

function lineOf(result: FormFileResult): UploadResultLine {
  if (result.kind === 'stored') return result;
  const reason = result.error.code === 'exists' ? 'A file with this name already exists' : result.error.message;
  return { kind: 'refused', name: result.name, reason };
}

function recordOf(result: FormFileResult): object {
  if (result.kind === 'stored') return { name: result.name, bytes: result.bytes, contentId: result.contentId };
  return { name: result.name, error: { code: result.error.code, message: result.error.message } };
}

/** The form is served only at the root of the link. */
function mustBeFormUrl({ place: { names } }: SharedRequest, share: UploadShare): void {
  if (share.kind === 'write') mustMean(share.path, names);
  else if (names.length > 0) throw new OffshoreError('not-found');
}

/**
 * Guards against cross-site request forgery: a page of another site could submit the form, even though it cannot read
 * the response. Browsers report the source of a request in headers that a page cannot change. Older browsers, and all
 * browsers without TLS, send only `Origin`. Other clients send neither header.
 */
function mustBeSameOrigin(header: HeaderGetter): void {
  const site = header('sec-fetch-site');
  const origin = header('origin');
  const isSameOrigin =
    site === undefined
      ? origin === undefined || origin.replace(/^https?:\/\//, '') === header('host')
      : site === 'same-origin' || site === 'none';
  if (!isSameOrigin)
    throw new OffshoreError(
      'link-refused',
      { hint: 'Open the link directly, and select your files on that page.' },
      { message: 'Uploads from other websites are not allowed' },
    );
}

export function formPage(status: number, html: string): HttpReply {
  const body = encodeUtf8(html);
  return { status, headers: { ...pageHeaders, [headerNames.contentLength]: String(body.length) }, body: [body] };
}

const pageHeaders = {
  [headerNames.contentType]: 'text/html; charset=utf-8',
  vary: 'accept',
  // Otherwise browsers would send `Origin: null` with the form. The link is still not disclosed to other sites.
  'referrer-policy': 'same-origin',
  // Forbids scripts, submitting the form to another site, and framing (clickjacking).
  'content-security-policy':
    "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
};
