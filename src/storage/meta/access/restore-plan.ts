// Decides how each node of a tree comes back when a user restores the tree in place (docs/sharing.md, "Moves, links and
// restores"). Nodes keep their owners and modes, even those that the user cannot read. The user must never come to read
// or write anything by a restore that they cannot read or write now.

import type { Ino, LogIndex } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { Actor } from '../../../model/access.ts';
import type { DirectoryEntry, NodeInfo } from '../../../model/node-info.ts';
import type { RestoredNode } from '../../../model/operation.ts';
import {
  accessByModes,
  isUnrestrictedRoot,
  noAccess,
  type OwnedNode,
  type PathAccess,
  passesSticky,
  permissionBits,
  permits,
  widensAccess,
  withGrant,
} from '../../../model/permission.ts';
import { lastNamesOf } from '../core/access/directory-identity.ts';
import { denied } from '../core/access/permission-checker.ts';
import { inodeTable } from '../core/records/records-names.ts';
import { crossingOf } from '../core/sharing/boundaries.ts';
import { pastView, resolveAt } from '../past-view.ts';
import type { PinnedView } from '../pinned-view.ts';
import * as past from '../query-past.ts';
import { ReadFilter } from './read-filter.ts';

interface PlannedNode {
  readonly node: NodeInfo;
  readonly restored: RestoredNode;
  /** The user's access to the entries of a directory, once it is restored. */
  readonly inside: PathAccess;
}

export type PlannedEntry = Pick<DirectoryEntry, 'name'> & PlannedNode;

export class RestorePlan {
  readonly #view: PinnedView;
  readonly #actor: Actor;
  readonly #at: LogIndex;
  readonly #filter: ReadFilter;

  constructor(view: PinnedView, { actor, at }: { readonly actor: Actor; readonly at: LogIndex }) {
    this.#view = { ...view, follower: actor.uid };
    this.#actor = actor;
    this.#at = at;
    this.#filter = new ReadFilter(this.#view, actor);
  }

  /** Undefined if the path is in another user's folder than it was, so that restoring it is an ordinary copy. */
  async top(path: string): Promise<PlannedNode | undefined> {
    const { permissions } = this.#filter;
    const history = pastView(this.#view, this.#at);
    await this.#filter.resolveInHistory(history, path, 'never', 'read');
    const node = await past.stat(history, path, 'never');
    const found = permissions.resolve(path, 'never');
    const parentThen = await resolveAt(history, path.slice(0, path.lastIndexOf('/')) || '/', 'final-symlink');
    if (found.kind === 'root' || !(await this.#filter.canReadVersion(node))) throw denied(path);
    const directory = permissions.inode(found.parent);
    const isElsewhere = crossingOf(this.#view, { from: parentThen, to: found.parent }) !== undefined;
    if (isElsewhere || !passesSticky(this.#actor, directory ?? node, permissions.withGrant(node.ino, node)))
      return undefined;
    const above = permissions.grants?.inside(found.parent) ?? accessByModes;
    const planned = await this.#plan(node, { path, parent: parentThen, above });
    return planned && { ...planned, restored: { ...planned.restored, place: { path, directory: found.parent } } };
  }

  /** One page of a directory that `top` or `entries` has returned. */
  async entries(
    path: string,
    { inside: above, after }: { readonly inside: PathAccess; readonly after: string | undefined },
  ): Promise<{ readonly entries: readonly PlannedEntry[]; readonly next: string | undefined }> {
    const page = { limit: limits.listPageMax, ...(after === undefined ? {} : { after }) };
    const listing = await past.list(pastView(this.#view, this.#at), path, page);
    const entries: PlannedEntry[] = [];
    for (const { name, node } of listing.entries) {
      const planned = await this.#plan(node, { path: `${path}/${name}`, parent: listing.directory.ino, above });
      if (planned !== undefined) entries.push({ name, ...planned });
    }
    return { entries, next: listing.next };
  }

  /** Undefined for a version that was gone before the directory was shared with the user. */
  async #plan(
    node: NodeInfo,
    { path, parent, above }: { readonly path: string; readonly parent: Ino; readonly above: PathAccess },
  ): Promise<PlannedNode | undefined> {
    const [actor, { permissions }, { ino }] = [this.#actor, this.#filter, node];
    if (isUnrestrictedRoot(actor))
      return { node, restored: { uid: node.uid, gid: node.gid, mode: node.mode, marks: [] }, inside: above };
    const bitsOf = (version: OwnedNode): number => {
      if (actor.uid === 0) return 0o7;
      const access = permissions.grants?.step(ino, version, above) ?? above;
      return access.reach === 'none' ? 0 : permissionBits(actor, withGrant(actor, version, access));
    };
    const current = this.#view.get(inodeTable, ino) ?? node;
    const isReadable = (version: OwnedNode): boolean => (bitsOf(version) & 4) !== 0;
    const gainsRight =
      current.uid !== actor.uid &&
      (node.uid === actor.uid ||
        (bitsOf(node) & ~bitsOf(current)) !== 0 ||
        (!isReadable(node) && widensAccess(current, node)));
    const { uid, gid, mode } = gainsRight ? current : node;
    const version = { ...node, uid, gid, mode };
    const isUnlimited = actor.scopes.length === 0 && actor.link === undefined;
    const mustBeReadable = !isUnlimited || (isReadable(version) && uid !== actor.uid);
    if (mustBeReadable && !(await this.#filter.canReadVersion(node))) {
      const isHidden =
        above.reach !== 'modes' && permissions.grants?.accessTo(ino, node, node.until?.index).reach === 'none';
      if (isHidden) return undefined;
      throw denied(path);
    }
    const isMoved = !lastNamesOf(this.#view, ino).some((name) => name.parent === parent);
    const isForeign = uid !== actor.uid && isMoved && !permissions.has(permissions.inode(ino), 'rw');
    const marks = [
      ...(isForeign ? (['moved'] as const) : []),
      ...(node.kind === 'file' && uid !== actor.uid && !isReadable(version) ? (['unread'] as const) : []),
    ];
    const inside =
      permissions.grants?.stepInside(ino, version, above) ?? (permits(actor, version, 'x') ? above : noAccess);
    return { node, restored: { uid, gid, mode, marks }, inside };
  }
}
