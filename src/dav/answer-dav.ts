// Dispatches an authenticated request to `/dav/` or `/past/MOMENT/` by its method.

import type { ContentId } from '../base/ids.ts';
import { download, inPieces } from '../http/download.ts';
import type { HttpRequest } from '../http/request.ts';
import { readNames } from '../http/core/names-in-url.ts';
import { isOffshoreError } from '../base/errors.ts';
import { whenNamed } from '../gateway/when-named.ts';
import type { HttpReply } from '../http/reply.ts';
import { copy, mkcol, move, remove } from './changes.ts';
import { DavCall, type DavDeps, representationOf } from './dav-call.ts';
import { DavError, xmlType } from './dav-error.ts';
import { put } from './put.ts';
import { lock, unlock } from './locks.ts';
import { below, multistatusEnd, multistatusHead, propfind, proppatch, response } from './properties.ts';

type Method = (call: DavCall) => Promise<HttpReply>;

const reading = new Map<string, Method>([
  ['GET', get],
  ['HEAD', get],
  ['PROPFIND', propfind],
]);
const all = new Map<string, Method>([
  ...reading,
  ['PUT', put],
  ['MKCOL', mkcol],
  ['DELETE', remove],
  ['MOVE', move],
  ['COPY', copy],
  ['PROPPATCH', proppatch],
  ['LOCK', lock],
  ['UNLOCK', unlock],
]);

export function isDavPath(path: string): boolean {
  return /^\/(?:dav|past)(?:\/|$)/.test(path);
}

/**
 * Needs no key, and reveals nothing about the path. Finder mounts history read-only, because it advertises no locks.
 */
export function davOptions({ path }: Pick<HttpRequest, 'path'>): HttpReply {
  const isPast = path.startsWith('/past');
  return {
    status: 200,
    headers: {
      dav: isPast ? '1, 3' : '1, 2, 3, extended-mkcol',
      'ms-author-via': 'DAV',
      allow: ['OPTIONS', ...(isPast ? reading : all).keys()].join(', '),
    },
  };
}

/** Virtual folders that only contain other trees: `/`, which Windows requests first, and `/past/`. */
export function folderOf({ header, base }: HttpRequest, path: string, names: readonly string[]): HttpReply {
  const href = base + path;
  const hrefs = [href, ...(header('depth') === '0' ? [] : names.map((name) => `${href}${encodeURIComponent(name)}/`))];
  return {
    status: 207,
    headers: xmlType,
    body:
      multistatusHead +
      hrefs.map((each) => response(each, [['200 OK', ['<D:resourcetype><D:collection/></D:resourcetype>']]])).join('') +
      multistatusEnd,
  };
}

export async function answerDav(request: HttpRequest, deps: Omit<DavDeps, 'root'>): Promise<HttpReply> {
  const { method, path, signal } = request;
  const isPast = path.startsWith('/past');
  const run = (isPast ? reading : all).get(method);
  if (run === undefined)
    throw new DavError(
      isPast && all.has(method) ? 403 : 405,
      isPast ? 'History is read-only' : 'This method is not supported',
      { headers: { allow: davOptions(request).headers?.['allow'] } },
    );
  if (!isPast) return answer(run, new DavCall(request, { ...deps, root: '/dav' }));
  const moment = path.split('/')[2] ?? '';
  if (moment === '')
    return folderOf(
      request,
      '/past/',
      (await deps.files.history.snapshots(signal)).map(({ name }) => name),
    );
  const files = await deps.files
    .asOf(whenNamed(readNames(`/${moment}`)?.names[0] ?? ''), signal)
    .catch((error: unknown) => {
      throw isOffshoreError(error, 'bad-request') ? new DavError(404, 'Invalid time or snapshot name') : error;
    });
  request.atEnd(() => void files.close());
  return answer(run, new DavCall(request, { ...deps, files, root: `/past/${moment}` }));
}

/** Adds what RFC 4918, section 16, and RFC 9110, 15.5.6, require of an error response. */
async function answer(run: Method, call: DavCall): Promise<HttpReply> {
  const { method } = call.request;
  try {
    return await run(call);
  } catch (error) {
    if (isOffshoreError(error, 'locked'))
      throw new DavError(423, error.message, {
        condition: method === 'LOCK' ? 'no-conflicting-lock' : 'lock-token-submitted',
        href: call.hrefOf(String(error.details['path'] ?? '/')),
      });
    if (!isOffshoreError(error, 'is-a-directory') && !(error instanceof DavError && error.status === 405)) throw error;
    const isFolder = (await call.find()).node?.kind === 'directory';
    const allowed = [...all.keys()].filter((each) => each !== 'MKCOL' && !(each === 'PUT' && isFolder));
    throw new DavError(405, error.message, { headers: { allow: ['OPTIONS', ...allowed].join(', ') } });
  }
}

/** For a folder, returns the URLs of its entries, one per line. */
async function get(call: DavCall): Promise<HttpReply> {
  const {
    request,
    deps: { files },
  } = call;
  const opened = await call.tryOpen();
  const { path, node } = opened ?? (await call.mustFind());
  await call.mustHoldIf({ path, node });
  async function* lines(): AsyncGenerator<string, void, undefined> {
    for await (const entry of below(call, path, 0)) yield `${call.hrefOf(entry.path, entry.node.kind)}\n`;
  }
  if (node.kind === 'directory')
    return { status: 200, headers: { 'content-type': 'text/plain; charset=utf-8' }, body: inPieces(lines()) };
  const file = opened?.file ?? (await files.open(path, request.signal));
  try {
    const contentId = file.node.contentId?.slice(0, 32) as ContentId;
    return download(request, path, { node: { ...file.node, contentId }, read: (...wanted) => file.read(...wanted) });
  } catch (error) {
    throw isOffshoreError(error, 'precondition-failed')
      ? new DavError(412, 'The file has changed', { headers: { etag: representationOf(file.node).tag } })
      : error;
  }
}
