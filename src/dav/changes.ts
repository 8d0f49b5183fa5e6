// PUT, MKCOL, DELETE, MOVE and COPY. Each is one `together` that heeds the locks: other clients see all of it, or nothing.

import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import { buildTree } from '../client/history/tree-copy.ts';
import { inMemory } from '../client/write/joined-source.ts';
import { statIfThere } from '../client/stat-if-there.ts';
import type { HttpReply } from '../http/reply.ts';
import { mustSendFile } from '../http/sent-body.ts';
import { type HttpRequest, wholeBody } from '../http/request.ts';
import { isBelow, pathsAbove } from '../model/edit-lock.ts';
import type { Expect, FileContent, GroupedOperation, Outcome } from '../model/operation.ts';
import { type DavCall, mustSucceed, type Resource } from './dav-call.ts';
import { DavError } from './dav-error.ts';
import { planProperties, timeIn } from './properties.ts';
import { readXml } from './read-xml.ts';

export async function put(call: DavCall): Promise<HttpReply> {
  const {
    request,
    deps: { files, operationId },
  } = call;
  const { header, signal } = request;
  if (header('content-range') !== undefined) throw new DavError(400, 'A PUT has the whole file');
  mustSendFile(header);
  let target = await call.find();
  const { path } = target;
  if (target.node?.kind === 'directory') throw new DavError(405, 'This is a folder');
  await call.mustHold(target);
  const length = Number(header('content-length') ?? Number.NaN);
  const isSmall = length <= limits.s3SmallBodyBytesMax;
  if (!isSmall) await checkEarly(call, target);
  const mtimeMs = timeIn(header('x-oc-mtime'), request.atMs);
  const isConditional = ['if', 'if-match', 'if-none-match', 'if-unmodified-since'].some(
    (name) => header(name) !== undefined,
  );
  const publish = async (content: FileContent): Promise<Outcome> => {
    for (let tries = 1; ; tries += 1) {
      const { node } = target;
      const expect: Expect =
        node === undefined ? { kind: 'absent' } : { kind: 'version', version: node.version, ino: node.ino };
      const file: GroupedOperation = {
        kind: 'publish',
        path,
        content,
        attributes: mtimeMs === undefined ? {} : { mtimeMs },
        parents: 'must-exist',
        ...(isConditional ? { expect } : {}),
      };
      // Explorer and Finder write an empty file first.
      const outcome = await call.run(
        [call.heed(path, node === undefined ? 'name' : 'node'), file],
        operationId((node?.bytes ?? 0) === 0 ? 'add' : 'alone', path),
      );
      if (outcome.ok || outcome.code === 'reupload') return outcome;
      // New properties make a version too, but no new tag.
      if (!['exists', 'precondition-failed'].includes(outcome.code) || tries >= limits.retriesDefault)
        mustSucceed(outcome);
      target = await call.find();
      await call.mustHold(target);
    }
  };
  const source = isSmall
    ? inMemory(await wholeBody({ header, body: ofExpectedLength(request) }, length))
    : ({ kind: 'stream', stream: ofExpectedLength(request) } as const);
  const { contentId } = await files.upload(source, path, { signal, publish }).catch((error: unknown) => {
    throw isOffshoreError(error, 'not-a-directory') ? new DavError(409, 'The folder does not exist') : error;
  });
  return {
    status: target.node === undefined ? 201 : 204,
    headers: { etag: `"${contentId.slice(0, 32)}"`, 'x-oc-mtime': mtimeMs === undefined ? undefined : 'accepted' },
  };
}

export async function mkcol(call: DavCall): Promise<HttpReply> {
  const { request, deps } = call;
  const body = await readXml(request, 'mkcol').catch((error: unknown) => {
    throw error instanceof DavError ? new DavError(415, 'The body of MKCOL is XML with properties') : error;
  });
  const { path, node } = await call.find();
  if (node !== undefined) throw new DavError(405, 'This name is taken');
  await call.mustHold({ path, node });
  const properties = body && planProperties(call, body, path, undefined);
  if (properties !== undefined && properties.told.length > 1) throw new DavError(403, 'A property cannot be set');
  const mtimeMs = timeIn(request.header('x-oc-mtime'), request.atMs);
  const time: readonly GroupedOperation[] =
    mtimeMs === undefined ? [] : [{ kind: 'set-attributes', path, change: { mtimeMs }, follow: 'never' }];
  mustSucceed(
    await call.run(
      [
        call.heed(path, 'name'),
        { kind: 'make-directory', path, mode: 0o755, parents: 'must-exist' },
        ...(properties?.operations ?? []),
        ...time,
      ],
      deps.operationId('add', path),
    ),
    405,
  );
  return { status: 201 };
}

export async function remove(call: DavCall): Promise<HttpReply> {
  const { path, node } = await call.find();
  await call.mustHold({ path, node });
  const expect =
    node === undefined || call.request.header('if-match') === undefined
      ? {}
      : ({ expect: { kind: 'version', version: node.version } } as const);
  const outcome = await call.run(
    [...(await call.leaving(path)), { kind: 'remove', path, what: 'tree', ...expect }],
    call.deps.operationId('remove', path),
  );
  if (!outcome.ok)
    throw new OffshoreError(outcome.code === 'not-a-directory' ? 'not-found' : outcome.code, outcome.details);
  return { status: 204 };
}

export async function move(call: DavCall): Promise<HttpReply> {
  const { from, to, room, reply } = await twoPlaces(call);
  const operations: readonly GroupedOperation[] = [
    ...(await call.leaving(from.path)),
    ...room,
    { kind: 'rename', from: from.path, to: to.path, replace: isFileOverFile(from, to) ? 'allowed' : 'never' },
  ];
  mustSucceed(await call.run(operations, call.deps.operationId('alone', to.path)));
  return reply;
}

/** A tree is built out of sight, and comes to light in one step. No byte travels. */
export async function copy(call: DavCall): Promise<HttpReply> {
  const {
    request: { header, signal },
    deps: { files },
  } = call;
  const { from, to, room, reply } = await twoPlaces(call);
  const operationId = call.deps.operationId(to.node === undefined ? 'add' : 'alone', to.path);
  const list: typeof files.list = header('depth') === '0' ? async function* none() {} : (...all) => files.list(...all);
  const deps = {
    files: { stat: (path: string) => files.stat(path, path === from.path ? 'final-symlink' : 'never', signal), list },
    run: (operations: Parameters<typeof files.run>[0]) => files.run(operations, { signal, operationId }),
  };
  const { ino } = await buildTree(from.path, deps, { signal, times: 'kept' });
  mustSucceed(
    await call.run(
      [...room, { kind: 'attach', ino, path: to.path, replace: isFileOverFile(from, to) ? 'allowed' : 'never' }],
      operationId,
    ),
  );
  return reply;
}

async function twoPlaces(call: DavCall): Promise<{
  readonly from: Resource;
  readonly to: Resource;
  readonly room: readonly GroupedOperation[];
  readonly reply: HttpReply;
}> {
  const { header } = call.request;
  const destination = header('destination');
  if (destination === undefined) throw new DavError(400, 'The header Destination is missing');
  const [from, to] = [await call.mustFind(), await call.find(destination)];
  if (from.path === to.path || isBelow(from.path, to.path) || isBelow(to.path, from.path))
    throw new DavError(403, 'One of the two paths is in the other');
  await call.mustHold(from);
  if (to.node === undefined) return { from, to, room: [call.heed(to.path, 'name')], reply: { status: 201 } };
  if (header('overwrite')?.toUpperCase() === 'F') throw new DavError(412, 'This name is taken');
  // A program that saves by MOVE keeps its lock on the name.
  const room: readonly GroupedOperation[] = isFileOverFile(from, to)
    ? [call.heed(to.path, 'name')]
    : [...(await call.leaving(to.path)), { kind: 'remove', path: to.path, what: 'tree' }];
  return { from, to, room, reply: { status: 204 } };
}

function isFileOverFile(from: Resource, to: Resource): boolean {
  return from.node?.kind === 'file' && to.node?.kind === 'file';
}

/** So that a client keeps its gigabytes when the folder is missing or the file is locked. */
async function checkEarly(call: DavCall, { path, node }: Resource): Promise<void> {
  const parent =
    node === undefined
      ? await statIfThere(call.deps.files, pathsAbove(path).at(-1) ?? '/', 'final-symlink', call.request.signal)
      : undefined;
  if (node === undefined && parent?.kind !== 'directory') throw new DavError(409, 'The folder does not exist');
  const locks = (await call.locksAround(path)).filter((lock) => lock.path === path && lock.leftMs > 0);
  if (locks.length > 0 && !locks.some((lock) => call.owns(lock))) throw new OffshoreError('locked');
}

/** Finder says the length of its chunked bodies, and behind some proxies they arrive empty. */
async function* ofExpectedLength({ header, body }: HttpRequest): AsyncGenerator<Uint8Array, void, undefined> {
  let bytes = 0;
  for await (const part of body) {
    bytes += part.length;
    yield part;
  }
  if (Number(header('x-expected-entity-length') ?? bytes) !== bytes)
    throw new DavError(400, 'The body is not as long as X-Expected-Entity-Length says');
}
