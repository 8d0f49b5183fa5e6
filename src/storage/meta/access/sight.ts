// Filters one pinned state for a user: which nodes, fields, changes and history the user may see. History must be
// accessible both then and now: `chmod 600` hides old versions, and moving a draft to a public directory does not
// expose them.

import { isOffshoreError } from '../../../base/errors.ts';
import type { Ino, LogIndex } from '../../../base/ids.ts';
import type { Actor, Right } from '../../../model/access.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import type { Follow } from '../../../model/operation.ts';
import { owns } from '../../../model/permission.ts';
import { lastPathOf } from '../core/access/folders.ts';
import { denied, May, type Place } from '../core/access/may.ts';
import { isDeniedByPolicy } from '../core/bucket-policy/denials.ts';
import type { ChangeRow } from '../core/records/records-change.ts';
import { type DirentName, historyPrefix, historyTable, type Inode, inodeTable } from '../core/records/records-names.ts';
import { snapshotsFact } from '../core/records/records-snapshots.ts';
import { rootIno } from '../core/namespace/resolve.ts';
import { below, mustInodeAt, type PastView, pastView, resolveAt } from '../past-view.ts';
import type { PinnedView } from '../pinned-view.ts';
import { once } from '../read-once.ts';

export class Sight {
  readonly may: May;
  readonly #view: PinnedView;
  /** Cached, because a page of changes refers to a few directories many times. */
  readonly #listable = new Map<Ino | string, boolean>();

  constructor(view: PinnedView, actor: Actor) {
    this.#view = view;
    this.may = new May(once(view), actor);
  }

  /** Whether the user may read the file, or list the directory, at this place. */
  canRead(node: NodeInfo, place: Place): boolean {
    return this.may.has(node, 'r') && this.may.grants(place, rightFor(node));
  }

  /** Returns the node, without the fields that reveal its content unless the user may read it or owns it. */
  shown(node: NodeInfo, place: Place): NodeInfo {
    return this.canRead(node, place) || (owns(this.may.actor, node) && this.may.grants(place, rightFor(node)))
      ? node
      : withoutContents(node);
  }

  /**
   * Resolves a path at a point in time. Throws `permission-denied` if it was inaccessible then or is now, or if a
   * bucket policy denies `right` at that path, even if the node has since moved out of the policy's reach.
   */
  async reachAt(past: PastView, path: string, follow: Follow, right?: Right): Promise<Ino> {
    const { may } = this;
    const oldNames = new Map<Ino, readonly DirentName[]>();
    const ino = await resolveAt(past, path, follow, async (parent, name, found) => {
      if (found !== undefined) oldNames.set(found, [{ parent, name }]);
      const isOpen = may.has((await mustInodeAt(past, parent)).row, 'x') && may.has(await this.#last(parent), 'x');
      const isOpenNow = may.inode(parent) === undefined || may.canEnter(parent);
      if (!isOpen || !isOpenNow || !may.sees({ parent, name, ...(found === undefined ? {} : { ino: found }) }))
        throw denied(path);
    });
    if (may.inode(ino) !== undefined && !may.canReach(ino)) throw denied(path);
    const then = { actor: may.actor, namesOf: (each: Ino) => oldNames.get(each) ?? [] };
    if (right !== undefined && isDeniedByPolicy(this.#view, then, { ...then.namesOf(ino)[0], ino }, right))
      throw denied(path);
    return ino;
  }

  /** Whether the user may read a version that was reached through a historical path. */
  async canReadOld(node: NodeInfo): Promise<boolean> {
    const { may } = this;
    if (!may.has(node, 'r') || !may.has(await this.#last(node.ino), 'r')) return false;
    return may.inode(node.ino) === undefined
      ? may.actor.scopes.length === 0 && may.actor.link === undefined
      : may.canReach(node.ino, rightFor(node));
  }

  async shownOld(node: NodeInfo): Promise<NodeInfo> {
    return (await this.canReadOld(node)) ? node : withoutContents(node);
  }

  /**
   * Authorizes a version that is requested by number. The user must own it, or must have been able to reach it by the
   * node's path while it was current.
   */
  async wasOpen(
    ino: Ino,
    version: Pick<Inode, 'uid'>,
    { from, through }: { readonly from: LogIndex; readonly through: LogIndex },
  ): Promise<boolean> {
    if (owns(this.may.actor, version)) return true;
    const path = lastPathOf(this.#view, ino);
    const kept = (this.#view.get(snapshotsFact, 'only') ?? [])
      .map(({ index }) => index)
      .filter((index) => index >= from && index <= through);
    for (const at of path === undefined ? [] : [through, ...kept]) {
      const found = await this.#reachOrNothing(at, path ?? '/');
      if (found === ino) return true;
    }
    return false;
  }

  /**
   * A change reveals paths, so the user must be able to list the directories that it touched, and the directories that
   * its paths refer to now.
   */
  seesChange({ user, records, paths }: ChangeRow): boolean {
    const { may } = this;
    if (user === may.actor.name && may.actor.scopes.length === 0 && may.actor.link === undefined) return true;
    const isTouchedOpen = records.every((record) =>
      record.kind === 'dirent'
        ? this.#canList(record.parent)
        : record.ino === rootIno || may.namesOf(record.ino).some(({ parent }) => this.#canList(parent)),
    );
    return isTouchedOpen && paths.every((path) => this.seesPath(path));
  }

  /** Whether the user may list the directory that contains, or would contain, this path. */
  seesPath(path: string): boolean {
    const directory = path.slice(0, Math.max(1, path.lastIndexOf('/')));
    return this.#remembered(directory, () => {
      try {
        const found = this.may.reach(directory, 'final-symlink');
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
  seesRemoved(ino: Ino): boolean {
    return this.may.namesOf(ino).some(({ parent }) => this.#canList(parent));
  }

  async #reachOrNothing(at: LogIndex, path: string): Promise<Ino | undefined> {
    try {
      return await this.reachAt(pastView(this.#view, at), path, 'never');
    } catch (error) {
      if (isOffshoreError(error) && error.row.status < 500) return undefined;
      throw error;
    }
  }

  #canList(directory: Ino): boolean {
    return this.#remembered(directory, () => this.may.canList(directory));
  }

  #remembered(name: Ino | string, ask: () => boolean): boolean {
    const known = this.#listable.get(name) ?? ask();
    this.#listable.set(name, known);
    return known;
  }

  /** The current inode or, if only a snapshot has the node, its last version. */
  async #last(ino: Ino): Promise<Inode | undefined> {
    const present = this.may.inode(ino);
    if (present !== undefined) return present;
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
  const kept = extended?.filter(({ name }) => name === 'offshore.posix') ?? [];
  return kept.length === 0 ? rest : { ...rest, extended: kept };
}
