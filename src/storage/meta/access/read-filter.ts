// Filters one pinned state for a user: which nodes, fields, changes and history the user may see. History must be
// accessible both then and now: `chmod 600` hides old versions, and moving a draft to a public directory does not
// expose them.

import { isOffshoreError } from '../../../base/errors.ts';
import type { Ino, LogIndex } from '../../../base/ids.ts';
import type { Actor, Right } from '../../../model/access.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import type { Follow } from '../../../model/operation.ts';
import { owns } from '../../../model/permission.ts';
import { lastPathOf } from '../core/access/directory-identity.ts';
import { denied, PermissionChecker, type TreeLocation } from '../core/access/permission-checker.ts';
import { isDeniedByPolicy } from '../core/bucket-policy/denials.ts';
import type { ChangeRow } from '../core/records/records-change.ts';
import { type DirentName, historyPrefix, historyTable, type Inode, inodeTable } from '../core/records/records-names.ts';
import { snapshotsFact } from '../core/records/records-snapshots.ts';
import { rootIno } from '../core/namespace/resolve.ts';
import { below, mustInodeAt, type PastView, pastView, resolveAt } from '../past-view.ts';
import type { PinnedView } from '../pinned-view.ts';
import { memoizeRows } from '../memoize-rows.ts';

export class ReadFilter {
  readonly permissions: PermissionChecker;
  readonly #view: PinnedView;
  /** Cached, because a page of changes refers to a few directories many times. */
  readonly #listable = new Map<Ino | string, boolean>();

  constructor(view: PinnedView, actor: Actor) {
    this.#view = view;
    this.permissions = new PermissionChecker(memoizeRows(view), actor);
  }

  /** Whether the user may read the file, or list the directory, at this location. */
  canRead(node: NodeInfo, location: TreeLocation): boolean {
    return this.permissions.has(node, 'r') && this.permissions.grants(location, rightFor(node));
  }

  /** Returns the node, without the fields that reveal its content unless the user may read it or owns it. */
  redact(node: NodeInfo, location: TreeLocation): NodeInfo {
    return this.canRead(node, location) ||
      (owns(this.permissions.actor, node) && this.permissions.grants(location, rightFor(node)))
      ? node
      : withoutContents(node);
  }

  /**
   * Resolves a path at a point in time. Throws `permission-denied` if it was inaccessible then or is now, or if a
   * bucket policy denies `right` at that path, even if the node has since moved out of the policy's reach.
   */
  async resolveInHistory(history: PastView, path: string, follow: Follow, right?: Right): Promise<Ino> {
    const { permissions } = this;
    const oldNames = new Map<Ino, readonly DirentName[]>();
    const ino = await resolveAt(history, path, follow, async (parent, name, found) => {
      if (found !== undefined) oldNames.set(found, [{ parent, name }]);
      const wasSearchable =
        permissions.has((await mustInodeAt(history, parent)).row, 'x') &&
        permissions.has(await this.#latestInode(parent), 'x');
      const isSearchableNow = permissions.inode(parent) === undefined || permissions.canTraverse(parent);
      if (
        !wasSearchable ||
        !isSearchableNow ||
        !permissions.canSee({ parent, name, ...(found === undefined ? {} : { ino: found }) })
      )
        throw denied(path);
    });
    if (permissions.inode(ino) !== undefined && !permissions.canReach(ino)) throw denied(path);
    const historical = { actor: permissions.actor, namesOf: (each: Ino) => oldNames.get(each) ?? [] };
    if (right !== undefined && isDeniedByPolicy(this.#view, historical, { ...historical.namesOf(ino)[0], ino }, right))
      throw denied(path);
    return ino;
  }

  /** Whether the user may read a version that was reached through a historical path. */
  async canReadVersion(node: NodeInfo): Promise<boolean> {
    const { permissions } = this;
    if (!permissions.has(node, 'r') || !permissions.has(await this.#latestInode(node.ino), 'r')) return false;
    return permissions.inode(node.ino) === undefined
      ? permissions.actor.scopes.length === 0 && permissions.actor.link === undefined
      : permissions.canReach(node.ino, rightFor(node));
  }

  async redactVersion(node: NodeInfo): Promise<NodeInfo> {
    return (await this.canReadVersion(node)) ? node : withoutContents(node);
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
  canSeeChange({ user, records, paths }: ChangeRow): boolean {
    const { permissions } = this;
    if (
      user === permissions.actor.name &&
      permissions.actor.scopes.length === 0 &&
      permissions.actor.link === undefined
    )
      return true;
    const canListTouched = records.every((record) =>
      record.kind === 'dirent'
        ? this.#canList(record.parent)
        : record.ino === rootIno || permissions.namesOf(record.ino).some(({ parent }) => this.#canList(parent)),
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
    return this.permissions.namesOf(ino).some(({ parent }) => this.#canList(parent));
  }

  async #tryResolve(at: LogIndex, path: string): Promise<Ino | undefined> {
    try {
      return await this.resolveInHistory(pastView(this.#view, at), path, 'never');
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
