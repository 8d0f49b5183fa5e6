// Namespace reads on behalf of one client. Each query looks up the client's key in the same state that it reads,
// rejects unauthorized reads, and filters listings. Routes that serve clients must read through this class, never
// through `MetaQueries`.

import { OffshoreError } from '../../../base/errors.ts';
import type { Ino, LogIndex, WallMillis } from '../../../base/ids.ts';
import { type Actor, type Requester, requesterName } from '../../../model/access.ts';
import type { SharedDirectoryPage } from '../../../model/grant.ts';
import type {
  LogPage,
  PathVersion,
  RemovedNode,
  RemovedPage,
  UndoPlan,
  UndoTarget,
  VersionsPage,
} from '../../../model/history.ts';
import { type LockHolder, lockedIno } from '../../../model/lock.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import type { Follow, NodeVersion } from '../../../model/operation.ts';
import { isUnrestrictedRoot } from '../../../model/permission.ts';
import type { Retentions } from '../../../model/retention.ts';
import type { QuotaUse } from '../../../model/tree-quota.ts';
import { actorOf } from '../core/access/actor.ts';
import { anyone } from '../core/access/batch-user.ts';
import { mustTrustSymlinks } from '../core/access/directory-identity.ts';
import { denied, treeLocationOf } from '../core/access/permission-checker.ts';
import { userTable } from '../core/access/records.ts';
import { inoOf, mustResolve } from '../core/namespace/resolve.ts';
import { withHalfSeenMoves } from './half-seen-moves.ts';
import { listSharedDirectories } from './lists.ts';
import { listPassage, statPassage } from './passages.ts';
import { wasRemovedOutOfReach } from './trash-access.ts';
import { isReadableThumbnail } from './thumbnails.ts';
import { changeTable } from '../core/records/records-change.ts';
import { historyTable, inodeTable } from '../core/records/records-names.ts';
import { pastView } from '../past-view.ts';
import { mustBeFounded, type PinnedView, timeOfView } from '../pinned-view.ts';
import type { MetaQueries } from '../queries.ts';
import { removed } from '../query-kept.ts';
import { locks } from '../query-locks.ts';
import { type LogQuery, log, versions } from '../query-log.ts';
import { quotas } from '../query-quotas.ts';
import { retentions } from '../query-retention.ts';
import type {
  ChangesPage,
  ContentMatch,
  FileManifest,
  FileTarget,
  Listing,
  ListPage,
  ManifestRange,
  Usage,
} from '../query-types.ts';
import { planUndo } from '../query-undo.ts';
import { type WatchRequest, watched } from '../query-watch.ts';
import { ReadFilter } from './read-filter.ts';
import { visiblePathOf } from './visible-path.ts';
import type { EditLock } from '../../../model/edit-lock.ts';
import { editLocks } from '../query-edit-locks.ts';
import * as names from '../query-names.ts';
import * as past from '../query-past.ts';

/** `filter` is undefined when nothing is filtered: for root, and in an open cluster. */
type FilteredQuery<Result> = (
  view: PinnedView,
  filter: ReadFilter | undefined,
  actor: Actor | undefined,
) => Promise<Result>;

/** `hidden`: a small file's bundle also holds other users' files, so its chunk id must not be disclosed. */
export type AuthorizedManifest = FileManifest & { readonly bundles: 'named' | 'hidden' };

export class UserQueries {
  readonly #queries: MetaQueries;
  readonly #requester: Requester | undefined;
  readonly #wallMs: WallMillis;

  constructor(
    queries: MetaQueries,
    { by, wallMs }: { readonly by: Requester | undefined; readonly wallMs: WallMillis },
  ) {
    this.#queries = queries;
    this.#requester = by;
    this.#wallMs = wallMs;
  }

  stat(path: string, follow: Follow, at?: LogIndex): Promise<NodeInfo> {
    return this.#query(async (view, filter) => {
      if (at === undefined) {
        const passage = filter && statPassage(view, filter.permissions, path);
        if (passage !== undefined) return passage;
        const found = filter?.permissions.resolve(path, follow);
        const node = await names.stat(view, path, follow);
        return filter === undefined || found === undefined ? node : filter.redact(node, treeLocationOf(found));
      }
      await filter?.resolveInHistory(pastView(view, at), path, follow);
      const node = await past.stat(pastView(view, at), path, follow);
      return filter === undefined ? node : filter.redactVersion(node);
    });
  }

  pathOf(ino: Ino, near: string): Promise<string | undefined> {
    return this.#query(async (view, filter) => visiblePathOf(view, filter, { ino, near }));
  }

  /** A listing includes attributes, so it requires both read and search permission on the directory. */
  list(path: string, page: ListPage, at?: LogIndex): Promise<Listing> {
    const follow = page.follow ?? 'final-symlink';
    return this.#query(async (view, filter) => {
      if (filter === undefined)
        return at === undefined ? names.list(view, path, page) : past.list(pastView(view, at), path, page);
      const { permissions } = filter;
      if (at === undefined) {
        const passage = listPassage(view, { permissions, redact: filter.redact.bind(filter) }, path, page);
        if (passage !== undefined) return passage;
        const location = treeLocationOf(permissions.resolve(path, follow));
        const listing = await names.list(view, path, page);
        const parent = listing.directory.ino;
        const directory = permissions.withGrant(parent, listing.directory);
        if (!permissions.has(directory, 'rx') || !permissions.allows(location, 'list')) throw denied(path);
        return {
          ...listing,
          directory,
          entries: listing.entries.map(({ name, node }) => ({
            name,
            node: filter.redact(node, { parent, name, ino: node.ino }),
          })),
        };
      }
      await filter.resolveInHistory(pastView(view, at), path, follow, 'list');
      const listing = await past.list(pastView(view, at), path, page);
      const directory = permissions.withGrant(listing.directory.ino, listing.directory);
      if (!permissions.has(directory, 'x') || !(await filter.canReadVersion(listing.directory))) throw denied(path);
      const entries = [...(await filter.filterOldEntries(pastView(view, at), listing))];
      // The cursor is a name, so a page must not end at an omitted entry.
      let { next } = listing;
      while (next !== undefined && entries.length === 0 && listing.entries.length > 0) {
        const more: Listing = await past.list(pastView(view, at), path, { ...page, after: next });
        entries.push(...(await filter.filterOldEntries(pastView(view, at), more)));
        next = more.next;
      }
      if (next !== undefined) next = entries.at(-1)?.name ?? next;
      return { directory: listing.directory, entries, ...(next === undefined ? {} : { next }) };
    });
  }

  manifest(target: FileTarget, range: ManifestRange, at?: LogIndex): Promise<AuthorizedManifest> {
    return this.#query(async (view, filter) => {
      const read = (): Promise<FileManifest> =>
        at === undefined ? names.manifest(view, target, range) : past.manifest(pastView(view, at), target, range);
      if (filter === undefined) return { ...(await read()), bundles: 'named' };
      if (at === undefined && (await isReadableThumbnail(view, filter, target)))
        return { ...(await read()), bundles: 'hidden' };
      const path = target.kind === 'path' ? target.path : '';
      const follow = target.kind === 'path' ? (target.follow ?? 'final-symlink') : 'never';
      if (target.kind === 'ino' && (at !== undefined || !filter.permissions.canReach(target.ino))) throw denied(path);
      if (target.kind === 'ino' && (await wasRemovedOutOfReach(view, filter, target.ino))) throw denied(path);
      if (target.kind === 'path')
        await (at === undefined
          ? filter.permissions.resolve(path, follow)
          : filter.resolveInHistory(pastView(view, at), path, follow, 'read'));
      const manifest = await read();
      const { node } = manifest;
      if (!(await filter.canReadVersion(node))) throw denied(path);
      const isReplaced = at === undefined && filter.permissions.inode(node.ino)?.since.index !== node.version;
      if (isReplaced && !(await filter.wasAccessible(node.ino, node, { from: node.version, through: node.version })))
        throw new OffshoreError('changed', { path });
      return { ...manifest, node: filter.permissions.withGrant(node.ino, node), bundles: 'hidden' };
    });
  }

  /**
   * For `copy-node`: throws `permission-denied` for a replaced version whose directories the user could not access
   * while it was current.
   */
  mustHaveBeenAccessible({ ino, until }: NodeVersion): Promise<void> {
    return this.#query(async (view, filter) => {
      const stored =
        filter === undefined || until === undefined
          ? undefined
          : view.get(historyTable, { of: { kind: 'inode', ino }, until });
      if (filter === undefined || until === undefined) return;
      // A version that is about to be replaced must not escape this check.
      const version = stored === undefined ? undefined : inodeTable.decode(stored);
      if (
        version === undefined
          ? until.index > view.index
          : !(await filter.wasAccessible(ino, version, {
              from: version.since.index,
              through: (until.index - 1) as LogIndex,
            }))
      )
        throw denied('');
    });
  }

  /** For `attach` and `copy-node`: throws `permission-denied` for what was removed where the user could not access it. */
  mustHaveBeenWithinReach(inos: readonly Ino[]): Promise<void> {
    return this.#query(async (view, filter) => {
      if (filter === undefined) return;
      for (const ino of inos) if (await wasRemovedOutOfReach(view, filter, ino)) throw denied('');
    });
  }

  usage(path: string): Promise<Usage> {
    return this.#query(async (view, filter) => {
      const found = filter?.permissions.resolve(path, 'never');
      const node = await names.stat(view, path, 'never');
      if (found !== undefined && node.kind === 'directory' && filter?.canRead(node, treeLocationOf(found)) === false)
        throw denied(path);
      return names.usage(view, path);
    });
  }

  findContent(prefix: string, limit: number): Promise<readonly ContentMatch[]> {
    return this.#query((view, filter) =>
      names.findContent(
        view,
        prefix,
        limit,
        filter &&
          (({ node, path }) =>
            filter.permissions.has(filter.permissions.inode(node.ino), 'r') &&
            filter.permissions.canReach(node.ino, 'read') &&
            filter.canSeePath(path)),
      ),
    );
  }

  quotas(path: string | undefined): Promise<readonly QuotaUse[]> {
    return this.#query(async (view, filter) => {
      if (path !== undefined) filter?.permissions.resolve(path, 'final-symlink');
      return (await quotas(view, path)).filter((each) => isRuleVisible(view, filter, { rule: each.path, path }));
    });
  }

  retentions(path: string | undefined): Promise<Retentions> {
    return this.#query(async (view, filter) => {
      if (path !== undefined) filter?.permissions.resolve(path, 'final-symlink');
      const { usual, rules } = await retentions(view, path);
      return { usual, rules: rules.filter((each) => isRuleVisible(view, filter, { rule: each.path, path })) };
    });
  }

  locks(path: string | undefined): Promise<readonly LockHolder[]> {
    return this.#query(async (view, filter) =>
      (await locks(view, path)).filter((lock) => {
        const ino = lockedIno(lock.path);
        return (
          filter === undefined ||
          lock.user === filter.permissions.actor.name ||
          (ino === undefined ? filter.canSeePath(lock.path) : filter.permissions.canReach(ino))
        );
      }),
    );
  }

  editLocks(path: string): Promise<readonly EditLock[]> {
    return this.#query(async (view, filter) => {
      const all = await editLocks(view, path, timeOfView(view, this.#wallMs));
      return all.filter(
        (lock) => filter === undefined || lock.user === filter.permissions.actor.name || filter.canSeePath(lock.path),
      );
    });
  }

  log(query: LogQuery): Promise<LogPage> {
    return this.#query((view, filter) => {
      if (query.path !== undefined) filter?.permissions.resolve(query.path, 'never');
      return log(
        withHalfSeenMoves(view, filter, 'rename'),
        query,
        filter && ((row, index) => filter.canSeeChange(row, index)),
      );
    });
  }

  watched(request: WatchRequest): Promise<ChangesPage> {
    return this.#query(async (whole, filter) => {
      filter?.permissions.resolve(request.path, 'never');
      const view = withHalfSeenMoves(whole, filter, 'attach');
      const page = await watched(view, request);
      if (filter === undefined) return page;
      return {
        ...page,
        changes: page.changes.filter((change) => {
          const row = view.get(changeTable, change);
          return row !== undefined && filter.canSeeChange(row, change.index);
        }),
      };
    });
  }

  versions(path: string, page: { readonly before?: LogIndex; readonly limit: number }): Promise<VersionsPage> {
    return this.#query(async (view, filter) => {
      filter?.permissions.resolve(path, 'never');
      const all = await versions(view, path, page);
      if (filter === undefined) return all;
      const visible: PathVersion[] = [];
      for (const version of all.versions) {
        const { node, index } = version;
        if (
          (await filter.canReadVersion(node)) &&
          (await filter.wasAccessible(node.ino, node, { from: index, through: index }))
        )
          visible.push(version);
      }
      return { ...all, versions: visible };
    });
  }

  removed(page: { readonly before?: string; readonly limit: number }): Promise<RemovedPage> {
    return this.#query(async (view, filter) => {
      const all = await removed(view, page);
      if (filter === undefined) return all;
      const nodes: RemovedNode[] = [];
      for (const node of all.nodes) {
        const isListed = filter.canSeeRemoved(node.ino) && filter.canSeePath(node.path);
        if (isListed && !(await wasRemovedOutOfReach(view, filter, node.ino))) nodes.push(node);
      }
      return { ...all, nodes };
    });
  }

  /** Without a named target, undoes the last operation of the same key. Only root may see other users' operations. */
  planUndo(target: UndoTarget): Promise<UndoPlan> {
    const by = this.#requester;
    return this.#queries.pinned(async (view, dryRun) => {
      const actor = this.#actorIn(view);
      const user = actor?.name ?? anyone;
      const identity = by === undefined ? { user } : { user, by };
      const plan = await planUndo(
        view,
        { target, user, ...(by === undefined ? {} : { key: requesterName(by) }) },
        (operations) => dryRun({ ...identity, operations }, this.#wallMs),
      );
      if (actor === undefined || isUnrestrictedRoot(actor)) return plan;
      const filter = new ReadFilter(view, actor);
      const isVisible =
        plan.user === user &&
        plan.changes.every((change) => {
          const row = view.get(changeTable, change);
          return row !== undefined && filter.canSeeChange(row, change.index);
        });
      if (!isVisible)
        throw new OffshoreError('permission-denied', { hint: 'Only root can undo the operations of other users.' });
      return plan;
    });
  }

  /** A page of the shared directories that the user can list. */
  grants(after: Ino | undefined): Promise<SharedDirectoryPage> {
    return this.#query((view, filter) => listSharedDirectories(view, after, filter?.permissions));
  }

  /** Resolves the directory for the scope of a key of `user`. */
  directoryAt(path: string, user: string): Promise<Ino> {
    return this.#query(async (view, filter, actor) => {
      filter?.permissions.resolve(path, 'final-symlink');
      mustTrustSymlinks(view, path, [actor?.uid ?? 0, view.get(userTable, user)?.uid ?? 0]);
      const node = await names.stat(view, path, 'final-symlink');
      if (node.kind !== 'directory') throw new OffshoreError('not-a-directory', { path });
      return node.ino;
    });
  }

  #query<Result>(query: FilteredQuery<Result>): Promise<Result> {
    return this.#queries.pinned((pinned) => {
      const actor = this.#actorIn(pinned);
      const view = actor === undefined ? pinned : { ...pinned, follower: actor.uid };
      return query(
        view,
        actor === undefined || isUnrestrictedRoot(actor) ? undefined : new ReadFilter(view, actor),
        actor,
      );
    });
  }

  #actorIn(view: PinnedView): Actor | undefined {
    mustBeFounded(view);
    return actorOf(view, this.#requester, timeOfView(view, this.#wallMs));
  }
}

/** The rules above a path are visible, except on the closed directories that only a grant lets the user pass. */
function isRuleVisible(
  view: PinnedView,
  filter: ReadFilter | undefined,
  { rule, path }: { readonly rule: string; readonly path: string | undefined },
): boolean {
  if (filter === undefined || path === undefined) return filter?.canSeePath(rule) ?? true;
  const { permissions } = filter;
  return (
    permissions.grants === undefined || rule === path || permissions.canTraverse(inoOf(mustResolve(view, rule, 'none')))
  );
}
