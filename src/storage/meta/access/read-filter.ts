// Filters one pinned state for a user: which nodes, fields, changes and history the user may see. History must be
// accessible both then and now: `chmod 600` hides old versions, and moving a draft to a public directory does not
// expose them.

import { isOffshoreError } from '../../../base/errors.ts';
import type { Ino, LogIndex } from '../../../base/ids.ts';
import { type Actor, homesPath, type Right } from '../../../model/access.ts';
import type { DirectoryEntry, NodeInfo } from '../../../model/node-info.ts';
import type { Follow } from '../../../model/operation.ts';
import { accessByModes, noAccess, owns, type PathAccess, permits, withGrant } from '../../../model/permission.ts';
import { lastPathOf } from '../core/access/directory-identity.ts';
import { denied, PermissionChecker, type TreeLocation } from '../core/access/permission-checker.ts';
import { wasRemovedSince } from '../core/accounts/lookup.ts';
import { isDeniedByPolicy } from '../core/bucket-policy/denials.ts';
import { describeInode } from '../core/namespace/describe.ts';
import type { ChangeRow } from '../core/records/records-change.ts';
import {
  type DirentName,
  historyPrefix,
  historyTable,
  type Inode,
  inodeTable,
  standingTable,
} from '../core/records/records-names.ts';
import { snapshotsFact } from '../core/records/records-snapshots.ts';
import { rootIno } from '../core/namespace/resolve.ts';
import { Passage } from '../core/sharing/passage.ts';
import { below, describeAt, direntVersionAt, mustInodeAt, pastView, type PastView, resolveAt } from '../past-view.ts';
import type { PinnedView } from '../pinned-view.ts';
import type { Listing } from '../query-types.ts';
import { memoizeRows } from '../memoize-rows.ts';
import { withPassage } from './passages.ts';

export class ReadFilter {
  readonly permissions: PermissionChecker;
  readonly #view: PinnedView;
  /** Cached, because a page of changes refers to a few directories many times. */
  readonly #listable = new Map<Ino | string, boolean>();

  /** The access that the last `resolveInHistory` found at that time: to the node, and to its entries. */
  #then = { node: accessByModes, entries: accessByModes };

  constructor(view: PinnedView, actor: Actor) {
    this.#view = view;
    this.permissions = new PermissionChecker(memoizeRows(view), actor);
  }

  /** Whether the user may read the file, or list the directory, at this location. */
  canRead(node: NodeInfo, location: TreeLocation): boolean {
    const { permissions } = this;
    return permissions.has(permissions.withGrant(node.ino, node), 'r') && permissions.allows(location, rightFor(node));
  }

  /** Returns the node with its grant, and without the fields that reveal its content unless the user may read it or owns it. */
  redact(stored: NodeInfo, location: TreeLocation): NodeInfo {
    const { permissions } = this;
    const node = withPassage(permissions, permissions.withGrant(stored.ino, stored));
    const isReadable = permissions.has(node, 'r') || owns(permissions.actor, node);
    return isReadable && permissions.allows(location, rightFor(node)) ? node : withoutContents(node);
  }

  /**
   * Resolves a path at a point in time. Throws `permission-denied` if it was inaccessible then or is now, or if a
   * bucket policy denies `right` at that path, even if the node has since moved out of the policy's reach.
   */
  async resolveInHistory(history: PastView, path: string, follow: Follow, right?: Right): Promise<Ino> {
    const { permissions } = this;
    const oldNames = new Map<Ino, readonly DirentName[]>();
    const passage = new Passage(permissions.grants);
    const accessThen = new Map<Ino, PathAccess>();
    const aboveThen = (each: Ino): PathAccess =>
      accessThen.get(oldNames.get(each)?.[0]?.parent as Ino) ?? accessByModes;
    const ino = await resolveAt(history, path, follow, async (parent, name, entry) => {
      if (entry !== undefined) oldNames.set(entry.ino, [{ parent, name }]);
      const inside = this.#insideVersion(parent, (await mustInodeAt(history, parent)).row, aboveThen(parent));
      accessThen.set(parent, inside);
      const isSearchable =
        inside.reach !== 'none' &&
        (permissions.inode(parent) === undefined
          ? permissions.has(await this.#latestInode(parent), 'x')
          : permissions.canTraverse(parent));
      const location = { parent, name, ...(entry === undefined ? {} : { ino: entry.ino }) };
      if (!passage.admits({ parent, entry, isSearchable }) || !permissions.canSee(location)) throw denied(path);
    });
    if (!passage.isComplete || (permissions.inode(ino) !== undefined && !permissions.canReach(ino))) throw denied(path);
    if (permissions.grants !== undefined) {
      const { row, until } = await mustInodeAt(history, ino);
      const above = aboveThen(ino);
      this.#then = { node: above, entries: this.#insideVersion(ino, row, above) };
      const version = { ...describeInode(ino, row), ...(until && { until }) };
      if (!this.#wasShared(version, above) || (right !== undefined && !this.#wasReadable(version, above)))
        throw denied(path);
    }
    const historical = { actor: permissions.actor, namesOf: (each: Ino) => oldNames.get(each) ?? [] };
    if (right !== undefined && isDeniedByPolicy(this.#view, historical, { ...historical.namesOf(ino)[0], ino }, right))
      throw denied(path);
    return ino;
  }

  /** Whether the user may read a version that was reached through a historical path. */
  async canReadVersion(node: NodeInfo): Promise<boolean> {
    const { permissions } = this;
    const version = permissions.withGrant(node.ino, node, node.until?.index);
    if (!permissions.has(version, 'r') || !permissions.has(await this.#latestInode(node.ino), 'r')) return false;
    return permissions.inode(node.ino) === undefined
      ? permissions.actor.scopes.length === 0 && permissions.actor.link === undefined
      : permissions.canReach(node.ino, rightFor(node));
  }

  /** Call after `resolveInHistory` of the node. */
  redactVersion(node: NodeInfo): Promise<NodeInfo> {
    return this.#redactVersion(node, this.#then.node);
  }

  /** Call after `resolveInHistory` of the directory. Omits the entries that were gone before it was shared. */
  async filterOldEntries(history: PastView, { directory, entries }: Listing): Promise<readonly DirectoryEntry[]> {
    const visible: DirectoryEntry[] = [];
    const wasListable = (index: LogIndex | undefined): boolean => this.#wasListable(directory.ino, index, directory);
    const wasListed = async (name: string): Promise<boolean> =>
      wasListable((await direntVersionAt(history, { parent: directory.ino, name }))?.until?.index);
    const listsAll = wasListable(history.at);
    for (const { name, node } of entries)
      if (this.#wasShared(node, this.#then.entries) && (listsAll || (await wasListed(name))))
        visible.push({ name, node: await this.#redactVersion(node, this.#then.entries) });
    return visible;
  }

  /**
   * Authorizes a version that is requested by number. The user must own it, or must have been able to reach it by the
   * node's path while it was current.
   */
  async wasAccessible(
    ino: Ino,
    version: Pick<Inode, 'uid'>,
    { from, through }: { readonly from: LogIndex; readonly through: LogIndex },
  ): Promise<boolean> {
    if (owns(this.permissions.actor, version)) return true;
    const path = lastPathOf(this.#view, ino);
    const snapshotIndexes = (this.#view.get(snapshotsFact, 'only') ?? [])
      .map(({ index }) => index)
      .filter((index) => index >= from && index <= through);
    for (const at of path === undefined ? [] : [through, ...snapshotIndexes]) {
      const found = await this.#tryResolve(at, path ?? '/');
      if (found === ino) return true;
    }
    return false;
  }

  /**
   * A change reveals paths, so the user must be able to list the directories that it touched, and the directories that
   * its paths refer to now.
   */
  canSeeChange({ user, records, paths }: ChangeRow, index: LogIndex): boolean {
    const { permissions } = this;
    const canList = (directory: Ino): boolean =>
      this.#canList(directory) &&
      permissions.grants?.inside(directory, index).reach !== 'none' &&
      this.#wasListable(directory, index);
    if (
      user === permissions.actor.name &&
      !wasRemovedSince(this.#view, user, index) &&
      permissions.actor.scopes.length === 0 &&
      permissions.actor.link === undefined
    )
      return true;
    // The paths of a removed user's home lead into that of a namesake.
    const home = `${homesPath}/${permissions.actor.name}/`;
    if (wasRemovedSince(this.#view, permissions.actor.name, index) && paths.some((path) => path.startsWith(home)))
      return false;
    const canListTouched = records.every((record) =>
      record.kind === 'dirent'
        ? canList(record.parent)
        : record.ino === rootIno || permissions.namesOf(record.ino).some(({ parent }) => canList(parent)),
    );
    return canListTouched && paths.every((path) => this.canSeePath(path));
  }

  /** Whether the user may list the directory that contains, or would contain, this path. */
  canSeePath(path: string): boolean {
    const directory = path.slice(0, Math.max(1, path.lastIndexOf('/')));
    return this.#memoize(directory, () => {
      try {
        const found = this.permissions.resolve(directory, 'final-symlink');
        return this.#canList(
          found.kind === 'root' ? rootIno : found.kind === 'entry' ? found.dirent.ino : found.parent,
        );
      } catch (error) {
        if (isOffshoreError(error) && error.row.status < 500) return false;
        throw error;
      }
    });
  }

  /** Whether the user may see a removed file or tree. */
  canSeeRemoved(ino: Ino): boolean {
    const { permissions } = this;
    const removedAt = permissions.isOwn(ino) ? undefined : this.#view.get(standingTable, ino)?.removed?.index;
    const isListable = permissions
      .namesOf(ino)
      .some(({ parent }) => this.#canList(parent) && this.#wasListable(parent, removedAt));
    return isListable && (permissions.grants === undefined || permissions.canReach(ino));
  }

  async #redactVersion(node: NodeInfo, directory: PathAccess): Promise<NodeInfo> {
    return this.#wasReadable(node, directory) && (await this.canReadVersion(node)) ? node : withoutContents(node);
  }

  #insideVersion(ino: Ino, version: Inode, above: PathAccess): PathAccess {
    const { permissions } = this;
    return permissions.grants?.stepInside(ino, version, above) ?? (permissions.has(version, 'x') ? above : noAccess);
  }

  /** `directory`: the access to the directory that contained the version. */
  #wasReadable(version: NodeInfo, directory: PathAccess): boolean {
    const { actor, grants } = this.permissions;
    if (grants === undefined) return true;
    // A grant must cover the place where the version was, and must have been made while the version existed.
    const accesses = [
      grants.step(version.ino, version, directory),
      grants.accessTo(version.ino, version, version.until?.index),
    ];
    return accesses.every((access) => permits(actor, withGrant(actor, version, access), 'r'));
  }

  /** A grant covers only the versions that still existed when it was made. */
  #wasShared(version: NodeInfo, directory: PathAccess): boolean {
    return (
      directory.reach === 'modes' ||
      this.permissions.grants?.accessTo(version.ino, version, version.until?.index).reach !== 'none'
    );
  }

  /** Disregards the grants that were made after `index`: searching a directory, such as a bucket, reveals no names. */
  #wasListable(ino: Ino, index: LogIndex | undefined, version?: NodeInfo): boolean {
    const { permissions } = this;
    if (permissions.grants === undefined || index === undefined) return true;
    const directory = this.#view.get(inodeTable, ino) ?? version;
    return directory !== undefined && permissions.has(permissions.withGrant(ino, directory, index), 'r');
  }

  async #tryResolve(at: LogIndex, path: string): Promise<Ino | undefined> {
    try {
      const history = pastView(this.#view, at);
      const ino = await this.resolveInHistory(history, path, 'never');
      const wasReadable =
        this.permissions.grants === undefined || this.#wasReadable(await describeAt(history, ino), this.#then.node);
      return wasReadable ? ino : undefined;
    } catch (error) {
      if (isOffshoreError(error) && error.row.status < 500) return undefined;
      throw error;
    }
  }

  #canList(directory: Ino): boolean {
    return this.#memoize(directory, () => this.permissions.canList(directory));
  }

  #memoize(name: Ino | string, compute: () => boolean): boolean {
    const cached = this.#listable.get(name) ?? compute();
    this.#listable.set(name, cached);
    return cached;
  }

  /** The current inode or, if only a snapshot has the node, its last version. */
  async #latestInode(ino: Ino): Promise<Inode | undefined> {
    const current = this.permissions.inode(ino);
    if (current !== undefined) return current;
    const [newest] = await this.#view.scan(
      historyTable,
      { ...below(historyPrefix({ kind: 'inode', ino })), order: 'descending' },
      1,
    );
    return newest === undefined ? undefined : inodeTable.decode(newest.row);
  }
}

function rightFor({ kind }: NodeInfo): Right {
  return kind === 'directory' ? 'list' : 'read';
}

/** Keeps `offshore.posix`, which a mount needs to distinguish a pipe from a file. */
function withoutContents(node: NodeInfo): NodeInfo {
  const {
    contentId: _id,
    holeBytes: _holes,
    target: _target,
    extended,
    children: _children,
    treeBytes: _bytes,
    treeInodes: _inodes,
    ...rest
  } = node;
  const posixAttributes = extended?.filter(({ name }) => name === 'offshore.posix') ?? [];
  return posixAttributes.length === 0 ? rest : { ...rest, extended: posixAttributes };
}
