// Dispatches an authenticated request to `/dav/` or `/past/MOMENT/` by its method.

import type { ContentId } from '../base/ids.ts';
import { download, batchText } from '../http/download.ts';
import type { HttpRequest } from '../http/request.ts';
import { readNames } from '../http/core/names-in-url.ts';
import { isOffshoreError } from '../base/errors.ts';
import { parsePointInTime } from '../gateway/point-in-time.ts';
import type { HttpReply } from '../http/reply.ts';
import { copy, mkcol, move, remove } from './changes.ts';
import { DavCall, type DavDeps, representationOf } from './dav-call.ts';
import { DavError, xmlType } from './dav-error.ts';
import { put } from './put.ts';
import { lock, unlock } from './locks.ts';
import { listEntries, multistatusEnd, multistatusHead, propfind, proppatch, responseElement } from './properties.ts';

type DavMethodHandler = (call: DavCall) => Promise<HttpReply>;

const readMethods = new Map<string, DavMethodHandler>([
  ['GET', get],
  ['HEAD', get],
  ['PROPFIND', propfind],
]);
const allMethods = new Map<string, DavMethodHandler>([
  ...readMethods,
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
  const isHistory = path.startsWith('/past');
  return {
    status: 200,
    headers: {
      dav: isHistory ? '1, 3' : '1, 2, 3, extended-mkcol',
      'ms-author-via': 'DAV',
      allow: ['OPTIONS', ...(isHistory ? readMethods : allMethods).keys()].join(', '),
    },
  };
}

/** Virtual directories that only contain other trees: `/`, which Windows requests first, and `/past/`. */
export function virtualDirectory({ header, base }: HttpRequest, path: string, names: readonly string[]): HttpReply {
  const href = base + path;
  const hrefs = [href, ...(header('depth') === '0' ? [] : names.map((name) => `${href}${encodeURIComponent(name)}/`))];
  return {
    status: 207,
    headers: xmlType,
    body:
      multistatusHead +
      hrefs
        .map((each) => responseElement(each, [['200 OK', ['<D:resourcetype><D:collection/></D:resourcetype>']]]))
        .join('') +
      multistatusEnd,
  };
}

export async function handleDav(request: HttpRequest, deps: Omit<DavDeps, 'root'>): Promise<HttpReply> {
  const { method, path, signal } = request;
  const isHistory = path.startsWith('/past');
  const run = (isHistory ? readMethods : allMethods).get(method);
  if (run === undefined)
    throw new DavError(
      isHistory && allMethods.has(method) ? 403 : 405,
      isHistory ? 'History is read-only' : 'This method is not supported',
      { headers: { allow: davOptions(request).headers?.['allow'] } },
    );
  if (!isHistory) return runMethod(run, new DavCall(request, { ...deps, root: '/dav' }));
  const moment = path.split('/')[2] ?? '';
  if (moment === '')
    return virtualDirectory(
      request,
      '/past/',
      (await deps.files.history.snapshots(signal)).map(({ name }) => name),
    );
  const files = await deps.files
    .asOf(parsePointInTime(readNames(`/${moment}`)?.names[0] ?? ''), signal)
    .catch((error: unknown) => {
      throw isOffshoreError(error, 'bad-request') ? new DavError(404, 'Invalid time or snapshot name') : error;
    });
  request.atEnd(() => void files.close());
  return runMethod(run, new DavCall(request, { ...deps, files, root: `/past/${moment}` }));
}

/** Adds what RFC 4918, section 16, and RFC 9110, 15.5.6, require of an error response. */
async function runMethod(run: DavMethodHandler, call: DavCall): Promise<HttpReply> {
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
    const isDirectory = (await call.find()).node?.kind === 'directory';
    const allowed = [...allMethods.keys()].filter((each) => each !== 'MKCOL' && !(each === 'PUT' && isDirectory));
    throw new DavError(405, error.message, { headers: { allow: ['OPTIONS', ...allowed].join(', ') } });
  }
}

/** For a directory, returns the URLs of its entries, one per line. */
async function get(call: DavCall): Promise<HttpReply> {
  const {
    request,
    deps: { files },
  } = call;
  const opened = await call.tryOpen();
  const { path, node } = opened ?? (await call.mustFind());
  await call.checkIfHeader({ path, node });
  async function* lines(): AsyncGenerator<string, void, undefined> {
    for await (const entry of listEntries(call, path, 0)) yield `${call.hrefOf(entry.path, entry.node.kind)}\n`;
  }
  if (node.kind === 'directory')
    return { status: 200, headers: { 'content-type': 'text/plain; charset=utf-8' }, body: batchText(lines()) };
  const file = opened?.file ?? (await files.open(path, request.signal));
  try {
    const contentId = file.node.contentId?.slice(0, 32) as ContentId;
    return download(request, path, { node: { ...file.node, contentId }, read: (...args) => file.read(...args) });
  } catch (error) {
    throw isOffshoreError(error, 'precondition-failed')
      ? new DavError(412, 'The file has changed', { headers: { etag: representationOf(file.node).tag } })
      : error;
  }
}
