// Namespace reads on behalf of one client. Each query looks up the client's key in the same state that it reads,
// rejects unauthorized reads, and filters listings. Routes that serve clients must read through this class, never
// through `MetaQueries`.

import { OffshoreError } from '../../../base/errors.ts';
import type { Ino, LogIndex, WallMillis } from '../../../base/ids.ts';
import { type Actor, type Asker, askerName } from '../../../model/access.ts';
import type { LogPage, PathVersion, RemovedPage, UndoPlan, UndoTarget, VersionsPage } from '../../../model/history.ts';
import { type LockHolder, lockedIno } from '../../../model/lock.ts';
import type { DirectoryEntry, NodeInfo } from '../../../model/node-info.ts';
import type { Follow, NodeVersion } from '../../../model/operation.ts';
import { isAlmighty } from '../../../model/permission.ts';
import type { Retentions } from '../../../model/retention.ts';
import type { QuotaUse } from '../../../model/tree-quota.ts';
import { actorOf } from '../core/access/actor.ts';
import { anyone } from '../core/access/batch-user.ts';
import { mustTrustSymlinks } from '../core/access/folders.ts';
import { denied, placeOf } from '../core/access/may.ts';
import { userTable } from '../core/access/records.ts';
import { isOpenThumbnail } from './thumbnails.ts';
import { changeTable } from '../core/records/records-change.ts';
import { historyTable, inodeTable } from '../core/records/records-names.ts';
import { pastView } from '../past-view.ts';
import { clockOf, mustBeFounded, type PinnedView } from '../pinned-view.ts';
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
import { Sight } from './sight.ts';
import type { EditLock } from '../../../model/edit-lock.ts';
import { editLocks } from '../query-edit-locks.ts';
import * as names from '../query-names.ts';
import * as past from '../query-past.ts';

/** `sight` is undefined when nothing is filtered: for root, and in an open cluster. */
type Query<Answer> = (view: PinnedView, sight: Sight | undefined, actor: Actor | undefined) => Promise<Answer>;

/** `hidden`: a small file's bundle also holds other users' files, so its chunk id must not be disclosed. */
export type SeenManifest = FileManifest & { readonly bundles: 'named' | 'hidden' };

export class UserQueries {
  readonly #queries: MetaQueries;
  readonly #by: Asker | undefined;
  readonly #wallMs: WallMillis;

  constructor(queries: MetaQueries, { by, wallMs }: { readonly by: Asker | undefined; readonly wallMs: WallMillis }) {
    this.#queries = queries;
    this.#by = by;
    this.#wallMs = wallMs;
  }

  stat(path: string, follow: Follow, at?: LogIndex): Promise<NodeInfo> {
    return this.#at(async (view, sight) => {
      if (at === undefined) {
        const found = sight?.may.reach(path, follow);
        const node = await names.stat(view, path, follow);
        return sight === undefined || found === undefined ? node : sight.shown(node, placeOf(found));
      }
      await sight?.reachAt(pastView(view, at), path, follow);
      const node = await past.stat(pastView(view, at), path, follow);
      return sight === undefined ? node : sight.shownOld(node);
    });
  }

  /** A listing includes attributes, so it requires both read and search permission on the directory. */
  list(path: string, page: ListPage, at?: LogIndex): Promise<Listing> {
    const follow = page.follow ?? 'final-symlink';
    return this.#at(async (view, sight) => {
      if (sight === undefined)
        return at === undefined ? names.list(view, path, page) : past.list(pastView(view, at), path, page);
      const { may } = sight;
      if (at === undefined) {
        const place = placeOf(may.reach(path, follow));
        const listing = await names.list(view, path, page);
        const parent = listing.directory.ino;
        if (!may.has(listing.directory, 'rx') || !may.grants(place, 'list')) throw denied(path);
        return {
          ...listing,
          entries: listing.entries.map(({ name, node }) => ({
            name,
            node: sight.shown(node, { parent, name, ino: node.ino }),
          })),
        };
      }
      await sight.reachAt(pastView(view, at), path, follow, 'list');
      const listing = await past.list(pastView(view, at), path, page);
      if (!may.has(listing.directory, 'x') || !(await sight.canReadOld(listing.directory))) throw denied(path);
      const entries: DirectoryEntry[] = [];
      for (const { name, node } of listing.entries) entries.push({ name, node: await sight.shownOld(node) });
      return { ...listing, entries };
    });
  }

  manifest(target: FileTarget, range: ManifestRange, at?: LogIndex): Promise<SeenManifest> {
    return this.#at(async (view, sight) => {
      const read = (): Promise<FileManifest> =>
        at === undefined ? names.manifest(view, target, range) : past.manifest(pastView(view, at), target, range);
      if (sight === undefined) return { ...(await read()), bundles: 'named' };
      if (at === undefined && (await isOpenThumbnail(view, sight, target)))
        return { ...(await read()), bundles: 'hidden' };
      const path = target.kind === 'path' ? target.path : '';
      const follow = target.kind === 'path' ? (target.follow ?? 'final-symlink') : 'never';
      if (target.kind === 'ino' && (at !== undefined || !sight.may.canReach(target.ino))) throw denied(path);
      if (target.kind === 'path')
        await (at === undefined
          ? sight.may.reach(path, follow)
          : sight.reachAt(pastView(view, at), path, follow, 'read'));
      const manifest = await read();
      const { node } = manifest;
      if (!(await sight.canReadOld(node))) throw denied(path);
      const isReplaced = at === undefined && sight.may.inode(node.ino)?.since.index !== node.version;
      if (isReplaced && !(await sight.wasOpen(node.ino, node, { from: node.version, through: node.version })))
        throw new OffshoreError('changed', { path });
      return { ...manifest, bundles: 'hidden' };
    });
  }

  /**
   * For `copy-node`: throws `permission-denied` for a replaced version whose directories the user could not access
   * while it was current.
   */
  mustHaveBeenOpen({ ino, until }: NodeVersion): Promise<void> {
    return this.#at(async (view, sight) => {
      const stored =
        sight === undefined || until === undefined
          ? undefined
          : view.get(historyTable, { of: { kind: 'inode', ino }, until });
      if (sight === undefined || until === undefined) return;
      // A version that is about to be replaced must not escape this check.
      const version = stored === undefined ? undefined : inodeTable.decode(stored);
      if (
        version === undefined
          ? until.index > view.index
          : !(await sight.wasOpen(ino, version, { from: version.since.index, through: (until.index - 1) as LogIndex }))
      )
        throw denied('');
    });
  }

  usage(path: string): Promise<Usage> {
    return this.#at(async (view, sight) => {
      const found = sight?.may.reach(path, 'never');
      const node = await names.stat(view, path, 'never');
      if (found !== undefined && node.kind === 'directory' && sight?.canRead(node, placeOf(found)) === false)
        throw denied(path);
      return names.usage(view, path);
    });
  }

  findContent(prefix: string, limit: number): Promise<readonly ContentMatch[]> {
    return this.#at((view, sight) =>
      names.findContent(
        view,
        prefix,
        limit,
        sight &&
          (({ node, path }) =>
            sight.may.has(node, 'r') && sight.may.canReach(node.ino, 'read') && sight.seesPath(path)),
      ),
    );
  }

  quotas(path: string | undefined): Promise<readonly QuotaUse[]> {
    return this.#at(async (view, sight) => {
      if (path !== undefined) sight?.may.reach(path, 'final-symlink');
      return (await quotas(view, path)).filter((each) => path !== undefined || (sight?.seesPath(each.path) ?? true));
    });
  }

  retentions(path: string | undefined): Promise<Retentions> {
    return this.#at(async (view, sight) => {
      if (path !== undefined) sight?.may.reach(path, 'final-symlink');
      const { usual, rules } = await retentions(view, path);
      return { usual, rules: rules.filter((each) => path !== undefined || (sight?.seesPath(each.path) ?? true)) };
    });
  }

  locks(path: string | undefined): Promise<readonly LockHolder[]> {
    return this.#at(async (view, sight) =>
      (await locks(view, path)).filter((lock) => {
        const ino = lockedIno(lock.path);
        return (
          sight === undefined ||
          lock.user === sight.may.actor.name ||
          (ino === undefined ? sight.seesPath(lock.path) : sight.may.canReach(ino))
        );
      }),
    );
  }

  editLocks(path: string): Promise<readonly EditLock[]> {
    return this.#at(async (view, sight) => {
      const all = await editLocks(view, path, { age: clockOf(view), wallMs: this.#wallMs });
      return all.filter(
        (lock) => sight === undefined || lock.user === sight.may.actor.name || sight.seesPath(lock.path),
      );
    });
  }

  log(query: LogQuery): Promise<LogPage> {
    return this.#at((view, sight) => {
      if (query.path !== undefined) sight?.may.reach(query.path, 'never');
      return log(view, query, sight && ((row) => sight.seesChange(row)));
    });
  }

  watched(request: WatchRequest): Promise<ChangesPage> {
    return this.#at(async (view, sight) => {
      sight?.may.reach(request.path, 'never');
      const page = await watched(view, request);
      if (sight === undefined) return page;
      return {
        ...page,
        changes: page.changes.filter((change) => {
          const row = view.get(changeTable, change);
          return row !== undefined && sight.seesChange(row);
        }),
      };
    });
  }

  versions(path: string, page: { readonly before?: LogIndex; readonly limit: number }): Promise<VersionsPage> {
    return this.#at(async (view, sight) => {
      sight?.may.reach(path, 'never');
      const all = await versions(view, path, page);
      if (sight === undefined) return all;
      const seen: PathVersion[] = [];
      for (const version of all.versions) {
        const { node, index } = version;
        if ((await sight.canReadOld(node)) && (await sight.wasOpen(node.ino, node, { from: index, through: index })))
          seen.push(version);
      }
      return { ...all, versions: seen };
    });
  }

  removed(page: { readonly before?: string; readonly limit: number }): Promise<RemovedPage> {
    return this.#at(async (view, sight) => {
      const all = await removed(view, page);
      return {
        ...all,
        nodes: all.nodes.filter(
          ({ ino, path }) => sight === undefined || (sight.seesRemoved(ino) && sight.seesPath(path)),
        ),
      };
    });
  }

  /** Without a named target, undoes the last operation of the same key. Only root may see other users' operations. */
  planUndo(target: UndoTarget): Promise<UndoPlan> {
    const by = this.#by;
    return this.#queries.pinned(async (view, rehearse) => {
      const actor = this.#actorIn(view);
      const user = actor?.name ?? anyone;
      const who = by === undefined ? { user } : { user, by };
      const plan = await planUndo(
        view,
        { target, user, ...(by === undefined ? {} : { key: askerName(by) }) },
        (operations) => rehearse({ ...who, operations }, this.#wallMs),
      );
      if (actor === undefined || isAlmighty(actor)) return plan;
      const sight = new Sight(view, actor);
      const isSeen =
        plan.user === user &&
        plan.changes.every((change) => {
          const row = view.get(changeTable, change);
          return row !== undefined && sight.seesChange(row);
        });
      if (!isSeen)
        throw new OffshoreError('permission-denied', { hint: 'Only root can undo the operations of other users.' });
      return plan;
    });
  }

  /** Resolves the directory for the scope of a key of `user`. */
  directoryAt(path: string, user: string): Promise<Ino> {
    return this.#at(async (view, sight, actor) => {
      sight?.may.reach(path, 'final-symlink');
      mustTrustSymlinks(view, path, [actor?.uid ?? 0, view.get(userTable, user)?.uid ?? 0]);
      const node = await names.stat(view, path, 'final-symlink');
      if (node.kind !== 'directory') throw new OffshoreError('not-a-directory', { path });
      return node.ino;
    });
  }

  #at<Answer>(query: Query<Answer>): Promise<Answer> {
    return this.#queries.pinned((pinned) => {
      const actor = this.#actorIn(pinned);
      const view = actor === undefined ? pinned : { ...pinned, follower: actor.uid };
      return query(view, actor === undefined || isAlmighty(actor) ? undefined : new Sight(view, actor), actor);
    });
  }

  #actorIn(view: PinnedView): Actor | undefined {
    mustBeFounded(view);
    return actorOf(view, this.#by, { age: clockOf(view), wallMs: this.#wallMs });
  }
}
