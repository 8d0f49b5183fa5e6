// What a user sees of the closed directories above a directory that is shared with them: the names that lead there, so
// that a mount, a WebDAV client and `find` can walk down. Nothing else about those directories is disclosed.

import type { Ino, LogIndex, WallMillis } from '../../../base/ids.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import { type PermissionChecker, type TreeLocation, treeLocationOf } from '../core/access/permission-checker.ts';
import { lookUp } from '../core/leases/tree-footprint.ts';
import { describe } from '../core/namespace/describe.ts';
import { utf8 } from '../core/records/key.ts';
import type { PinnedView } from '../pinned-view.ts';
import type { Listing, ListPage } from '../query-types.ts';

/** Marks a directory that the user cannot list, if it leads to a shared directory. */
export function withPassage(permissions: PermissionChecker, node: NodeInfo): NodeInfo {
  if (permissions.grants === undefined || node.kind !== 'directory' || permissions.has(node, 'rx')) return node;
  return permissions.grants.passagesOf(node.ino) === undefined ? node : { ...node, grant: 'traverse' };
}

/** Undefined unless the path is a directory that the user cannot reach, and leads to a shared directory. */
export function statPassage(view: PinnedView, permissions: PermissionChecker, path: string): NodeInfo | undefined {
  const found = permissions.grants && lookUp(view, { path, follow: 'none' });
  if (found?.kind !== 'entry' || found.dirent.kind !== 'directory') return undefined;
  const { ino } = found.dirent;
  if (permissions.canReach(ino) || !permissions.canSee(treeLocationOf(found))) return undefined;
  return permissions.grants?.passagesOf(ino) && placeholder(ino);
}

/** Undefined unless the path is a directory that the user cannot list, and leads to a shared directory. */
export function listPassage(
  view: PinnedView,
  {
    permissions,
    redact,
  }: { readonly permissions: PermissionChecker; readonly redact: (node: NodeInfo, location: TreeLocation) => NodeInfo },
  path: string,
  { after = '', prefix = '', limit }: ListPage,
): Listing | undefined {
  const found = permissions.grants && lookUp(view, { path, follow: 'none' });
  const location = found && treeLocationOf(found);
  if (location?.ino === undefined || permissions.canList(location.ino) || !permissions.allows(location, 'list'))
    return undefined;
  const parent = location.ino;
  const passages = permissions.grants?.passagesOf(parent);
  if (passages === undefined) return undefined;
  const nodeAt = (ino: Ino, at: TreeLocation): NodeInfo =>
    permissions.canReach(ino) ? redact(describe(view, ino), at) : placeholder(ino);
  const matching = [...passages]
    .filter(([name]) => utf8(name) > utf8(after) && name.startsWith(prefix))
    .sort(([left], [right]) => (utf8(left) < utf8(right) ? -1 : 1));
  const entries = matching.slice(0, limit).map(([name, ino]) => ({ name, node: nodeAt(ino, { parent, name, ino }) }));
  const next = matching.length > limit ? entries.at(-1)?.name : undefined;
  return { directory: nodeAt(parent, location), entries, ...(next === undefined ? {} : { next }) };
}

function placeholder(ino: Ino): NodeInfo {
  const times = { version: 1 as LogIndex, mtimeMs: 0 as WallMillis, ctimeMs: 0 as WallMillis };
  return { ino, kind: 'directory', mode: 0o700, uid: 0, gid: 0, links: 1, bytes: 0, ...times, grant: 'traverse' };
}
