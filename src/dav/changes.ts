// MKCOL, DELETE, MOVE and COPY. Each is one transaction that checks conditions and locks: other clients see all of it, or nothing.

import { OffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import { buildTree } from '../client/history/tree-copy.ts';
import type { HttpReply } from '../http/reply.ts';
import { isBelow } from '../model/edit-lock.ts';
import type { GroupedOperation } from '../model/operation.ts';
import { owns } from '../model/permission.ts';
import { preservedPermissions } from './core/preserved-permissions.ts';
import { type DavCall, mustRetry, mustSucceed, type DavResource } from './dav-call.ts';
import { DavError } from './dav-error.ts';
import { planProperties, requestedMtime } from './properties.ts';
import { readXml } from './read-xml.ts';

/** The source and destination of a MOVE or COPY. */
interface DavTransfer {
  readonly from: DavResource;
  readonly to: DavResource;
  readonly replace: 'allowed' | 'never';
  /** Steps that check the conditions, and steps that clear the destination. */
  readonly guards: readonly GroupedOperation[];
  readonly clearSteps: readonly GroupedOperation[];
}

export async function mkcol(call: DavCall): Promise<HttpReply> {
  const { request, deps } = call;
  const body = await readXml(request, 'mkcol').catch((error: unknown) => {
    throw error instanceof DavError
      ? new DavError(415, 'The body of a MKCOL request must be a DAV:mkcol XML document')
      : error;
  });
  const { path, node } = await call.find();
  if (node !== undefined) throw new DavError(405, 'A file or directory with this name already exists');
  const guards = await call.guards({ path, node });
  const properties = body && planProperties(call, body, path, undefined);
  if (properties !== undefined && properties.propstats.length > 1)
    throw new DavError(403, 'One or more properties cannot be set');
  const mtimeMs = requestedMtime(request);
  const time: readonly GroupedOperation[] =
    mtimeMs === undefined ? [] : [{ kind: 'set-attributes', path, change: { mtimeMs }, follow: 'never' }];
  mustSucceed(
    await call.run(
      [
        ...guards,
        call.checkLocks(path, 'name'),
        { kind: 'make-directory', path, mode: 0o755, inherit: 'group', parents: 'must-exist' },
        ...(properties?.operations ?? []),
        ...time,
      ],
      deps.recent.operationId('add', path),
    ),
    405,
  );
  return { status: 201 };
}

export async function remove(call: DavCall): Promise<HttpReply> {
  const { recent } = call.deps;
  for (let tries = 1; ; tries += 1) {
    const { path, node } = await call.find();
    depthOf(call, { path, node }, ['infinity']);
    // A file has no descendants, and a request without tokens has no lock to release: the transaction checks the rest.
    const isPlain = node?.kind === 'file' && call.tokens.length === 0;
    const lockSteps = isPlain ? [call.checkLocks(path, 'name')] : await call.lockReleaseSteps(path);
    const outcome = await call.run(
      [...(await call.guards({ path, node })), ...lockSteps, { kind: 'remove', path, what: isPlain ? 'file' : 'tree' }],
      recent.operationId('remove', path),
    );
    const hasBecomeDirectory = !outcome.ok && outcome.code === 'is-a-directory' && tries < limits.retriesDefault;
    if (hasBecomeDirectory || mustRetry(outcome, tries)) continue;
    if (!outcome.ok)
      throw new OffshoreError(outcome.code === 'not-a-directory' ? 'not-found' : outcome.code, outcome.details);
    if (node?.kind === 'file') recent.recordRemoval(path, node);
    return { status: 204 };
  }
}

export async function move(call: DavCall): Promise<HttpReply> {
  const { recent } = call.deps;
  for (let tries = 1; ; tries += 1) {
    const transfer = await planTransfer(call);
    const { from, to, replace, guards, clearSteps } = transfer;
    depthOf(call, from, ['infinity']);
    const operations: readonly GroupedOperation[] = [
      ...guards,
      ...(await call.lockReleaseSteps(from.path)),
      ...clearSteps,
      ...((await renameWithPermissions(call, transfer)) ?? [{ kind: 'rename', from: from.path, to: to.path, replace }]),
    ];
    const outcome = await call.run(operations, recent.operationId('separate', to.path));
    if (mustRetry(outcome, tries)) continue;
    mustSucceed(outcome);
    if (from.node?.kind === 'file') recent.recordRemoval(from.path, from.node);
    return { status: to.node === undefined ? 201 : 204 };
  }
}

/** A tree is built outside the namespace and attached atomically. It shares the original's data. */
export async function copy(call: DavCall): Promise<HttpReply> {
  const {
    request: { signal },
    deps: { files, recent, me },
  } = call;
  for (let tries = 1; ; tries += 1) {
    const { from, to, replace, guards, clearSteps } = await planTransfer(call);
    const operationId = recent.operationId(to.node === undefined ? 'add' : 'separate', to.path);
    const list: typeof files.list =
      depthOf(call, from, ['0', 'infinity']) === '0' ? async function* none() {} : (...args) => files.list(...args);
    const deps = {
      files: {
        stat: (path: string) => files.stat(path, path === from.path ? 'final-symlink' : 'never', signal),
        list,
        formatLevel: () => files.formatLevel(signal),
      },
      run: (operations: Parameters<typeof files.run>[0]) => files.run(operations, { signal, operationId }),
    };
    const { ino } = await buildTree(from.path, deps, { signal, times: 'kept' });
    const operations: GroupedOperation[] = [...guards, ...clearSteps, { kind: 'attach', ino, path: to.path, replace }];
    if (replace === 'allowed' && to.node !== undefined)
      operations.push({
        kind: 'set-attributes',
        path: to.path,
        change: preservedPermissions(me, undefined, to.node),
        follow: 'never',
      });
    const outcome = await call.run(operations, operationId);
    if (mustRetry(outcome, tries)) continue;
    mustSucceed(outcome);
    return { status: to.node === undefined ? 201 : 204 };
  }
}

async function planTransfer(call: DavCall): Promise<DavTransfer> {
  const { header } = call.request;
  const [destination, overwrite] = [header('destination'), header('overwrite')?.toUpperCase() ?? 'T'];
  if (destination === undefined) throw new DavError(400, 'The Destination header is required');
  if (overwrite !== 'T' && overwrite !== 'F') throw new DavError(400, 'Overwrite must be T or F');
  const [from, to] = [await call.mustFind(), await call.find(destination)];
  if (from.path === to.path || isBelow(from.path, to.path) || isBelow(to.path, from.path))
    throw new DavError(403, 'The source and destination must differ, and neither can contain the other');
  const guards = await call.guards(from);
  if (to.node !== undefined && overwrite === 'F')
    throw new DavError(412, 'A file or directory with this name already exists');
  const isFileOverFile = from.node.kind === 'file' && to.node?.kind === 'file';
  // A program that saves by MOVE keeps its lock on the name.
  const clearSteps: readonly GroupedOperation[] =
    to.node === undefined || isFileOverFile
      ? [call.checkLocks(to.path, 'name')]
      : [...(await call.lockReleaseSteps(to.path)), { kind: 'remove', path: to.path, what: 'tree' }];
  return { from, to, replace: isFileOverFile ? 'allowed' : 'never', guards, clearSteps };
}

/**
 * A file that is moved over another inherits its permissions, unless the moved file is another user's, or has other
 * hard links that would change with it.
 */
async function renameWithPermissions(
  call: DavCall,
  { from, to, replace }: DavTransfer,
): Promise<readonly GroupedOperation[] | undefined> {
  const { files, recent, me } = call.deps;
  const replaced = to.node ?? recent.replacedBySave({ from: from.path, to: to.path });
  if (replaced?.kind !== 'file' || from.node?.kind !== 'file') return undefined;
  const moved = await files.stat(from.path, 'never', call.request.signal);
  if (moved.kind !== 'file' || moved.links > 1 || !owns(me, moved)) return undefined;
  const change = preservedPermissions(me, moved.gid, replaced);
  const { mode, uid, gid } = { ...moved, ...change };
  if (mode === moved.mode && uid === moved.uid && gid === moved.gid) return undefined;
  const expect = { kind: 'version', version: moved.version, ino: moved.ino } as const;
  // A move across a boundary leaves the original in the trash, where it must keep its own permissions.
  return [
    { kind: 'rename', from: from.path, to: to.path, replace, expect },
    { kind: 'set-attributes', path: to.path, change, follow: 'never' },
  ];
}

/** Throws 400 for a depth that the method does not support. For a file the header is ignored (RFC 4918, 10.2). */
function depthOf({ request }: DavCall, { node }: DavResource, allowed: readonly string[]): string {
  const depth = (node?.kind === 'directory' ? request.header('depth')?.toLowerCase() : undefined) ?? 'infinity';
  if (!allowed.includes(depth))
    throw new DavError(400, `Depth must be ${allowed.join(' or ')} for ${request.method} on a directory`);
  return depth;
}
