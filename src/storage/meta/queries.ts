// Reads of the state. Each call pins the state, answers from that one index and lets go; linearizability (the ReadIndex barrier) is the caller's.
// Nothing here writes. Conditions of the request are OffshoreErrors of the table: `not-found`, `not-a-directory`, `changed`, …

import type { Clock } from '../../base/clock.ts';
import type { ChunkId, ClusterAge, Ino, LogIndex, PageId, SeederId, WallMillis } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { Sha256 } from '../../model/chunk.ts';
import type { ChunkVerdict, FeedPage, LiveListing } from '../../model/feed.ts';
import type { LogPage, RemovedPage, Snapshot, UndoPlan, UndoTarget, VersionsPage } from '../../model/history.ts';
import type { Job } from '../../model/job.ts';
import type { Layout, SeederInfo } from '../../model/layout.ts';
import type { LockHolder } from '../../model/lock.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import type { Follow, OperationId, Outcome } from '../../model/operation.ts';
import type { ClassCode } from '../../model/storage-class.ts';
import type { Retentions } from '../../model/retention.ts';
import type { QuotaUse } from '../../model/tree-quota.ts';
import type { UpkeepOrders } from '../../model/upkeep.ts';
import type { When } from '../../model/when.ts';
import type { KvPin } from '../kv/kv.ts';
import type { BatchCommand, KeptVersion, RemovedTree } from './core/command.ts';
import type { ClassPage } from './core/records/records-content.ts';
import type { ContentNumber } from './core/records/records-names.ts';
import type { ShareKey } from './core/shares.ts';
import { type Footprint, treesReached } from './core/leases/tree-footprint.ts';
import type { TrimPage } from './query-feed.ts';
import type {
  ChangesPage, ClusterFacts, CondemnableChunk, ContentMatch, DigestRequest, FileManifest, FileTarget, Listing, ListPage, ManifestRange,
  Collection, Moment, PartitionDigest, PrunablePage, SessionInfo, SliceDigest, StateHash, StrayBounds, Totals, Usage,
} from './query-types.ts';
import * as bundles from './query-bundles.ts';
import * as cluster from './query-cluster.ts';
import * as data from './query-data.ts';
import * as feed from './query-feed.ts';
import * as history from './query-history.ts';
import * as kept from './query-kept.ts';
import * as names from './query-names.ts';
import { locks, locksDue } from './query-locks.ts';
import { quotaTable } from './core/records/records-names.ts';
import { hasRowBelow, leasesDue } from './query-leases.ts';
import { quotas } from './query-quotas.ts';
import { outOfTurn, type OutOfTurn, type OutOfTurnPlaces, retentions, retentionState } from './query-retention.ts';
import { type Thinnable, thinnable, type ThinningCursors } from './query-thinning.ts';
import { type ReclaimableHistory, reclaimableHistory } from './query-reclaimable.ts';
import { watched, type WatchRequest } from './query-watch.ts';
import * as past from './query-past.ts';
import { type AppliedRows, tryOnApplied } from './applied-view.ts';
import { horizonOf, pastView } from './past-view.ts';
import type { PinnedView } from './pinned-view.ts';
import type { SharedViews } from './shared-view.ts';
import { log, type LogQuery, versions } from './query-log.ts';
import { planUndo } from './query-undo.ts';
import { rehearse } from './rehearsal.ts';

/** Of operations that are only tried; what they write is forgotten. */
const rehearsalId = '0'.repeat(32) as OperationId;

export interface QueriesOptions {
  readonly group: number;
}

export class MetaQueries {
  readonly #options: QueriesOptions;
  readonly #views: Pick<SharedViews, 'read'>;
  readonly #applied: AppliedRows | undefined;
  readonly #sha256: Sha256;
  readonly #clock: Clock;

  constructor(options: QueriesOptions, deps: { readonly views: Pick<SharedViews, 'read'>; readonly applied?: AppliedRows; readonly sha256: Sha256; readonly clock: Clock }) {
    this.#options = options;
    this.#views = deps.views;
    this.#applied = deps.applied;
    this.#sha256 = deps.sha256;
    this.#clock = deps.clock;
  }

  /** Index of the newest entry whose effects a query sees now. */
  index(): Promise<LogIndex> {
    return this.#at((view) => Promise.resolve(view.index));
  }

  /** `at`, here and below: as it was right after that entry; `pruned` when history does not reach back so far. */
  stat(path: string, follow: Follow, at?: LogIndex): Promise<NodeInfo> {
    return this.#at((view) => (at === undefined ? names.stat(view, path, follow) : past.stat(pastView(view, at), path, follow)));
  }

  statIno(ino: Ino): Promise<NodeInfo> {
    return this.#at((view) => names.statIno(view, ino));
  }

  /** Entries in byte order of their names, after `after`, at most `limit`. A final symlink is followed, unless the page says that none may be. */
  list(path: string, page: ListPage, at?: LogIndex): Promise<Listing> {
    return this.#at((view) => (at === undefined ? names.list(view, path, page) : past.list(pastView(view, at), path, page)));
  }

  /** Who changed what, newest first. */
  log(query: LogQuery): Promise<LogPage> {
    return this.#at((view) => log(view, query));
  }

  /** What a path was, newest first. */
  versions(path: string, page: { readonly before?: LogIndex; readonly limit: number }): Promise<VersionsPage> {
    return this.#at((view) => versions(view, path, page));
  }

  /** What taking an operation back would do now; nothing is written. */
  planUndo(target: UndoTarget, user: string): Promise<UndoPlan> {
    return this.pinned((view, tryOut) => planUndo(view, { target, user }, (operations) => tryOut({ user, operations }, 0 as WallMillis)));
  }

  /** For queries that mostly read single rows: they need not wait for the state to be written. `read` may run twice. */
  pointReads<Answer>(read: (queries: MetaQueries) => Promise<Answer>): Promise<Answer> {
    if (this.#applied?.hasUnwritten() !== true) return read(this);
    const on = (view: PinnedView, pin: KvPin): MetaQueries =>
      new MetaQueries(this.#options, { views: { read: async (query) => query(view, pin) }, sha256: this.#sha256, clock: this.#clock });
    return tryOnApplied(this.#applied, (view, pin) => read(on(view, pin))).then((tried) => (tried === undefined ? read(this) : tried.result));
  }

  /** For queries of other files. `tryOut` runs a batch on the same state and writes nothing. */
  pinned<Answer>(query: (view: PinnedView, tryOut: (batch: Pick<BatchCommand, 'user' | 'by' | 'operations'>, wallMs: WallMillis) => Promise<readonly Outcome[]>) => Promise<Answer>): Promise<Answer> {
    const deps = { group: this.#options.group, sha256: this.#sha256, clock: this.#clock };
    return this.#at((view, pin) => query(view, (batch, wallMs) => rehearse(pin, { batch: { kind: 'batch', operation: rehearsalId, ...batch }, wallMs }, deps)));
  }

  /** Removed files and trees that can come back, newest first. */
  removed(page: { readonly before?: string; readonly limit: number }): Promise<RemovedPage> {
    return this.#at((view) => kept.removed(view, page));
  }

  /** In order of the moments that they show. */
  snapshots(): Promise<readonly Snapshot[]> {
    return this.#at((view) => Promise.resolve(kept.snapshots(view)));
  }

  /** What was kept for snapshots that are gone, for `forget-kept`. */
  forgettableKept(limit: number): Promise<readonly KeptVersion[]> {
    return this.#at((view) => kept.forgettableKept(view, limit));
  }

  /** Bytes of an inline file, or pages of a chunked one. `not-a-file` for anything else. */
  manifest(target: FileTarget, range: ManifestRange, at?: LogIndex): Promise<FileManifest> {
    return this.#at((view) => (at === undefined ? names.manifest(view, target, range) : past.manifest(pastView(view, at), target, range)));
  }

  /** The newest entry that counts for a moment that somebody named; `pruned` when it lies before what is remembered. */
  indexOf(when: When): Promise<LogIndex> {
    return this.#at((view) => past.indexOf(view, when));
  }

  /** History is complete from this index on. */
  historyHorizon(): Promise<LogIndex> {
    return this.#at((view) => Promise.resolve(horizonOf(view)));
  }

  /** Files in the tree whose content id starts with `prefix` (hex), in order of id; a file once per id. */
  findContent(prefix: string, limit: number): Promise<readonly ContentMatch[]> {
    return this.#at((view) => names.findContent(view, prefix, limit));
  }

  /** Undefined when the inode does not exist or is in a removed tree. */
  pathOf(ino: Ino): Promise<string | undefined> {
    return this.#at((view) => Promise.resolve(names.pathOf(view, ino)));
  }

  /** The node itself and everything below it. A final symlink is not followed. */
  usage(path: string): Promise<Usage> {
    return this.#at((view) => names.usage(view, path));
  }

  /** Storage class of a new file at `path`: set on the nearest directory above that has one, or the cluster's default. */
  policy(path: string): Promise<string> {
    return this.#at((view) => names.policy(view, path));
  }

  /** Trees with a quota and what they use: all of them, or those that bound what is at a path. */
  quotas(path?: string): Promise<readonly QuotaUse[]> {
    return this.#at((view) => quotas(view, path));
  }

  /** What is kept of the past, and the directories that say so for themselves: all of them, or those at and above a path. */
  retentions(path?: string): Promise<Retentions> {
    return this.#at((view) => retentions(view, path));
  }

  /** Holders of advisory locks: of one path, or all. */
  locks(path?: string): Promise<readonly LockHolder[]> {
    return this.#at((view) => locks(view, path));
  }

  /** Locks with a holder whose lease is over, for `expire-locks`. */
  locksDue(now?: ClusterAge): Promise<readonly string[]> {
    return this.#at((view) => locksDue(view, now));
  }

  /** Trees among those with these tops that a client comes into that looks there. */
  treesReached(reach: Footprint, tops: ReadonlySet<Ino>): Promise<readonly Ino[]> {
    return this.#at((view) => Promise.resolve([...treesReached(view, reach, tops)]));
  }

  /** Tops of trees whose holder was silent for very long, for `expire-leases`. */
  leasesDue(now?: ClusterAge): Promise<readonly Ino[]> {
    return this.#at((view) => Promise.resolve(leasesDue(view, now)));
  }

  /** Whether a directory below this one has a quota, as far as `limits.leaseQuotasMax` of them tell. */
  isBoundedBelow(top: Ino): Promise<boolean> {
    return this.#at((view) => hasRowBelow(view, quotaTable, top));
  }

  totals(): Promise<Totals> {
    return this.#at((view) => cluster.totals(view));
  }

  layout(): Promise<Layout> {
    return this.#at((view) => cluster.layout(view));
  }

  layoutVersion(): Promise<LogIndex> {
    return this.#at((view) => Promise.resolve(cluster.layoutVersion(view)));
  }

  seeders(): Promise<readonly SeederInfo[]> {
    return this.#at((view) => Promise.resolve(cluster.seeders(view)));
  }

  /** One row instead of all of them; undefined when no seeder ever had the number. */
  seeder(id: SeederId): Promise<SeederInfo | undefined> {
    return this.#at((view) => Promise.resolve(cluster.seeder(view, id)));
  }

  /** Undefined until the state is founded. */
  facts(): Promise<ClusterFacts | undefined> {
    return this.#at((view) => Promise.resolve(cluster.facts(view)));
  }

  /** What links to gateways are signed with; undefined until the first one. */
  shareKey(): Promise<ShareKey | undefined> {
    return this.#at((view) => Promise.resolve(cluster.shareKey(view)));
  }

  /**
   * Events after `after`, whole entries only, filtered to partitions the seeder is in (`now` or `before`); at most about `limit` of them.
   * `pruned` when the feed no longer reaches back to `after`.
   */
  feed(after: LogIndex, limit: number, seeder: SeederId): Promise<FeedPage> {
    return this.#at((view) => feed.feed(view, { after, limit, seeder }));
  }

  /** Live chunks of a partition, or of all up to `through`, in order of id; `of`: as if the class had so many partitions. The index differs between calls: a caller lists all pages, then follows the feed from the first's index. */
  live(request: { readonly classCode: ClassCode; readonly partition: number; readonly through?: number; readonly of?: number; readonly after?: ChunkId; readonly limit: number }): Promise<LiveListing> {
    return this.#at((view) => feed.live(view, request));
  }

  /** In the order of the requests, which share one scan of the feed. */
  partitionDigests(requests: readonly DigestRequest[]): Promise<readonly PartitionDigest[]> {
    return this.#at((view) => feed.partitionDigests(view, { requests, eventsMax: limits.feedScanEventsMax }, this.#sha256));
  }

  /** Present count and digest of each slice of a partition that has live chunks. */
  sliceDigests(classCode: ClassCode, partition: number): Promise<{ readonly index: LogIndex; readonly slices: readonly SliceDigest[] }> {
    return this.#at((view) => feed.sliceDigests(view, classCode, partition));
  }

  /** Oldest rows of the feed that `trim-feed` would accept now, at most `limit` events. */
  trimmable(limit: number): Promise<TrimPage> {
    return this.#at((view) => feed.trimmable(view, limit));
  }

  /** Changes of the namespace after `after`, whole entries only. */
  changes(after: LogIndex, limit: number): Promise<ChangesPage> {
    return this.#at((view) => cluster.changes(view, after, limit));
  }

  /** As `changes`, those at or below a path. */
  watched(request: WatchRequest): Promise<ChangesPage> {
    return this.#at((view) => watched(view, request));
  }

  /** Sessions unused for their whole life, for `expire-sessions`. */
  sessionsDue(limit: number): Promise<readonly SessionInfo[]> {
    return this.#at((view) => cluster.sessionsDue(view, limit));
  }

  /** The longest unused sessions that may make room for new ones once there are too many, oldest first. */
  sessionsIdle(limit: number): Promise<readonly SessionInfo[]> {
    return this.#at((view) => cluster.sessionsIdle(view, limit));
  }

  /**
   * Uploads past their lease or closed and not yet empty, for `expire-uploads`. Here and below `now` is the cluster age of the entry
   * that is asked for; without it that of the newest entry, which stands still while nobody writes.
   */
  uploadsDue(limit: number, now?: ClusterAge): Promise<readonly string[]> {
    return this.#at((view) => cluster.uploadsDue(view, limit, now));
  }

  /** Changes whose history may go, for `prune`. */
  prunable(limit: number, now?: ClusterAge): Promise<PrunablePage> {
    return this.#at((view) => history.prunable(view, limit, now));
  }

  /** Removed trees, for `reap`: asked again and again until there is nothing. */
  reapable(limit: number): Promise<readonly RemovedTree[]> {
    return this.#at((view) => history.reapable(view, limit));
  }

  /** What some directory keeps for another time than the cluster does, and more versions than are kept: a page each, from where the last look ended. */
  outOfTurn(places: OutOfTurnPlaces, now?: ClusterAge): Promise<OutOfTurn> {
    return this.#at((view) => outOfTurn(view, places, now));
  }

  /** Another text whenever something changes that decides what `outOfTurn` names. */
  retentionState(): Promise<string> {
    return this.#at((view) => retentionState(view));
  }

  /** Versions that are too many for their age, from where the last look ended. */
  thinnable(places: ThinningCursors | undefined, now?: ClusterAge): Promise<Thinnable> {
    return this.#at((view) => thinnable(view, places, now));
  }

  /** The oldest changes whose history gives way to new files, from where the last look ended. */
  yieldable(after: string | undefined, limit: number, now?: ClusterAge): Promise<ReclaimableHistory> {
    return this.#at((view) => reclaimableHistory(view, after, { limit, now }));
  }

  collection(asOf?: Moment, stuck?: ReadonlySet<PageId>): Promise<Collection> {
    return this.#at((view) => history.collection(view, asOf, stuck));
  }

  /** What seeders are to keep to. */
  upkeepOrders(): Promise<UpkeepOrders> {
    return this.#at((view) => Promise.resolve(cluster.upkeepOrders(view)));
  }

  /** Oldest first, ended ones included as far as they are remembered. */
  jobs(): Promise<readonly Job[]> {
    return this.#at((view) => Promise.resolve(cluster.jobs(view)));
  }

  /** Chunks unreferenced for the grace, oldest first. `skipped`: whatever their age; `marked`: since before `gc run --now`. */
  condemnable(limit: number, grace: 'kept' | 'skipped' | 'marked', now?: ClusterAge): Promise<readonly CondemnableChunk[]> {
    return this.#at((view) => data.condemnable(view, limit, grace, now));
  }

  /** Bundles that must lose the bytes of deleted files now. */
  bundlesDue(limit: number, now?: ClusterAge): Promise<readonly ClassPage[]> {
    return this.#at((view) => bundles.bundlesDue(view, limit, now));
  }

  /** Bundles of which less than half is in use, from where the last look ended. */
  emptyingBundles(after: string | undefined, inUseMax: number): Promise<bundles.BundlePage> {
    return this.#at((view) => bundles.sparseBundles(view, after, inUseMax));
  }

  filesOfBundle(name: ClassPage): Promise<readonly bundles.SmallFile[]> {
    return this.#at((view) => bundles.filesOfBundle(view, name));
  }

  /** Small files with chunks of their own, among contents with neighbouring numbers (`core/content/bundles.ts`). */
  lonelyFiles(span: number): Promise<readonly bundles.SmallFile[]> {
    return this.#at((view) => bundles.unbundledFiles(view, span));
  }

  nextContent(): Promise<ContentNumber> {
    return this.#at((view) => Promise.resolve(bundles.nextContent(view)));
  }

  /** Condemnations older than the horizon, for `forget-condemned`. */
  forgettable(limit: number): Promise<readonly { readonly classCode: ClassCode; readonly chunk: ChunkId }[]> {
    return this.#at((view) => data.forgettable(view, limit));
  }

  /** What a seeder may do with chunks it wants to delete: only `condemned` ones go. */
  verdicts(classCode: ClassCode, chunks: readonly ChunkId[]): Promise<readonly ChunkVerdict[]> {
    return this.#at((view) => data.verdicts(view, classCode, chunks));
  }

  strayBounds(now?: ClusterAge): Promise<StrayBounds> {
    return this.#at((view) => Promise.resolve(data.strayBounds(view, now)));
  }

  stateHash(): Promise<StateHash> {
    return this.#at((view) => cluster.stateHash(view));
  }

  #at<Answer>(query: (view: PinnedView, pin: KvPin) => Promise<Answer>): Promise<Answer> {
    return this.#views.read(query);
  }
}
