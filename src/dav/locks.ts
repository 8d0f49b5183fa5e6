// LOCK and UNLOCK. Locks are stored in the cluster's state, so all gateways see them, and they survive the loss of a
// gateway.

import { OffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import type { HttpReply } from '../http/reply.ts';
import { type EditLock, type EditLockOptions, isBelow } from '../model/edit-lock.ts';
import type { GroupedOperation } from '../model/operation.ts';
import { parseLockTokens, tokenUri } from './core/if-header.ts';
import { type DavElement, davChild, escapeXml, parseElements, writeXml, xmlDeclaration } from './core/xml.ts';
import { type DavCall, mustSucceed } from './dav-call.ts';
import { DavError, xmlType } from './dav-error.ts';
import { readXml } from './read-xml.ts';

const lockKindXml = (mode: string): string =>
  `<D:lockscope><D:${mode}/></D:lockscope><D:locktype><D:write/></D:locktype>`;

export const supportedLocks = ['exclusive', 'shared']
  .map((mode) => `<D:lockentry>${lockKindXml(mode)}</D:lockentry>`)
  .join('');

export async function lock(call: DavCall): Promise<HttpReply> {
  const { request, deps } = call;
  const info = await readXml(request, 'lockinfo');
  const seconds = Number(/^Second-(\d{1,10})/i.exec(request.header('timeout') ?? '')?.[1] ?? Number.POSITIVE_INFINITY);
  const lastsMs = Math.min(1000 * Math.max(1, seconds), limits.editLockMsMax);
  const { path, node } = await call.find();
  await call.checkPreconditions({ path, node });
  const locks = await call.relatedLocks(path);
  const renewed = info === undefined ? locks.find((each) => covers(each, path) && call.owns(each)) : undefined;
  if (info === undefined && renewed === undefined)
    throw new DavError(412, 'The lock to refresh does not exist', { condition: 'lock-token-matches-request-uri' });
  const { token, mode, depth, note } = renewed ?? parseLockRequest(call, info);
  const conflicting =
    renewed === undefined && depth === 'tree'
      ? locks.find(
          (each) => isBelow(each.path, path) && each.leftMs > 0 && (mode === 'exclusive' || each.mode === 'exclusive'),
        )
      : undefined;
  if (conflicting !== undefined) throw new OffshoreError('locked', { path: conflicting.path });
  const granted = {
    path: renewed?.path ?? path,
    token,
    mode,
    depth,
    note,
    lastsMs,
    leftMs: lastsMs,
    user: deps.me.name,
  };
  const acquire: GroupedOperation = {
    kind: 'edit-lock',
    path: granted.path,
    step: { kind: 'take', token, mode, depth, note, lastsMs },
  };
  const createEmpty: GroupedOperation = {
    kind: 'publish',
    path,
    content: { kind: 'inline', bytes: new Uint8Array(0) },
    attributes: {},
    parents: 'must-exist',
    expect: { kind: 'absent' },
  };
  const isNew = node === undefined && renewed === undefined;
  mustSucceed(
    await (isNew
      ? call.run([call.checkLocks(path, 'name'), createEmpty, acquire], deps.recent.operationId('add', path))
      : call.run([acquire])),
    423,
  );
  const body = `${xmlDeclaration}<D:prop xmlns:D="DAV:"><D:lockdiscovery>${lockDiscovery(call, [granted], path)}</D:lockdiscovery></D:prop>\n`;
  // A refresh does not return the header (RFC 4918, 9.10.2).
  const headers = { ...xmlType, 'lock-token': renewed === undefined ? `<${tokenUri(token)}>` : undefined };
  return { status: isNew ? 201 : 200, headers, body };
}

export async function unlock(call: DavCall): Promise<HttpReply> {
  const header = call.request.header('lock-token');
  if (header === undefined) throw new DavError(400, 'UNLOCK requires a Lock-Token header');
  const [{ path, node }, [token]] = [await call.find(), parseLockTokens(header)];
  await call.checkIfHeader({ path, node });
  const locks = (await call.relatedLocks(path)).filter((each) => covers(each, path));
  const matching = locks.find((each) => each.token === token);
  // An expired lock counts as already released.
  if (matching === undefined && (token === undefined || locks.some(({ leftMs }) => leftMs > 0)))
    throw new DavError(409, 'The token does not match any lock on this file', {
      condition: 'lock-token-matches-request-uri',
    });
  if (matching !== undefined && matching.user !== call.deps.me.name)
    throw new DavError(403, `This lock is held by ${matching.user}`);
  if (matching !== undefined)
    mustSucceed(
      await call.run([{ kind: 'edit-lock', path: matching.path, step: { kind: 'drop', token: matching.token } }]),
    );
  return { status: 204 };
}

export function lockDiscovery(call: DavCall, locks: readonly EditLock[], path: string): string {
  return locks
    .filter((each) => each.leftMs > 0 && covers(each, path))
    .map(({ mode, depth, note, leftMs, token, path: root }) => {
      const owner = parseElements(note, limits.davXmlDepthMax).map(writeXml).join('');
      const names = `<D:locktoken><D:href>${tokenUri(token)}</D:href></D:locktoken><D:lockroot><D:href>${escapeXml(call.hrefOf(root))}</D:href></D:lockroot>`;
      return `<D:activelock>${lockKindXml(mode)}<D:depth>${depth === 'tree' ? 'infinity' : '0'}</D:depth>${owner}<D:timeout>Second-${Math.ceil(leftMs / 1000)}</D:timeout>${names}</D:activelock>`;
    })
    .join('');
}

function covers(editLock: EditLock, path: string): boolean {
  return editLock.path === path || (editLock.depth === 'tree' && isBelow(path, editLock.path));
}

function parseLockRequest({ request, deps }: DavCall, info: DavElement | undefined): Omit<EditLockOptions, 'lastsMs'> {
  const depth = request.header('depth')?.toLowerCase() ?? 'infinity';
  const [scope, owner] = [davChild(info, 'lockscope'), davChild(info, 'owner')];
  const note = owner === undefined ? '' : JSON.stringify([owner]);
  if (scope === undefined || (depth !== '0' && depth !== 'infinity'))
    throw new DavError(400, 'LOCK requires a lockscope element, and Depth must be 0 or infinity');
  const type = davChild(info, 'locktype');
  if (type !== undefined && davChild(type, 'write') === undefined)
    throw new DavError(400, 'Only write locks are supported');
  return {
    token: deps.generateToken(),
    mode: davChild(scope, 'shared') === undefined ? 'exclusive' : 'shared',
    depth: depth === '0' ? 'itself' : 'tree',
    note: note.length > limits.editLockNoteMax ? '' : note,
  };
}
