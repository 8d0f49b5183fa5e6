// Facade: the cluster as RemoteFiles. It owns the parts of the client (trackers, seeders, layout, session) and their lifetime;
// it decides nothing itself. One instance serves any number of calls at once.

import { Canceller } from '../async/canceller.ts';
import { onAbort, orAborted } from '../async/abort.ts';
import { within } from '../async/deadline.ts';
import { joinSignals } from '../async/join-signals.ts';
import { Semaphore } from '../async/semaphore.ts';
import { assert } from '../base/assert.ts';
import { OffshoreError } from '../base/errors.ts';
import type { ContentId, Ino } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import { encodeUtf8 } from '../base/utf8.ts';
import type { DirectoryEntry, NodeInfo } from '../model/node-info.ts';
import type { Follow, Operation, OperationId, Outcome } from '../model/operation.ts';
import type { Retentions } from '../model/retention.ts';
import type { QuotaUse } from '../model/tree-quota.ts';
import { type FindAnswer, findAnswer, type FindQuestion, type FoundNode } from '../protocol/find-api.ts';
import type { ClusterStatus } from '../protocol/status-api.ts';
import { type ContentsAnswer, contentsAnswer, type ListAnswer, listAnswer, type ManifestAnswer, nodeAnswer, quotasAnswer, retentionsAnswer, usageAnswer } from '../protocol/namespace-api.ts';
import type { WatchAnswer } from '../protocol/watch-api.ts';
import type { When } from '../model/when.ts';
import { type AccountAdmin, clusterAccounts } from './admin/account-admin.ts';
import type { BackupAdmin } from './admin/backup-admin.ts';
import { clusterBackups } from './admin/backup-requests.ts';
import { Bandwidth } from './wire/bandwidth.ts';
import type { ChunkRef } from './core/chunk-standing.ts';
import { locateChunks } from './health/chunk-locations.ts';
import { BundleReader } from './read/bundle-reader.ts';
import { ChunkReader } from './read/chunk-reader.ts';
import { ChunkWriter } from './write/chunk-writer.ts';
import type { OffshoreClientDeps, OffshoreClientOptions } from './client-options.ts';
import { ClusterCollection, type CollectionAdmin } from './admin/collection-admin.ts';
import { ClusterIdentity } from '../rpc/cluster-identity.ts';
import { Doubts } from './read/doubts.ts';
import { type DownloadDeps, fileOf, openFile } from './read/download.ts';
import type { ServingFiles } from './shared/serving-files.ts';
import { SharedBatches } from './shared/shared-batches.ts';
import { SharedBodies } from './shared/shared-bodies.ts';
import { SharedRanges } from './shared/shared-ranges.ts';
import { SharedReads } from './shared/shared-reads.ts';
import type { DraftMemory } from './edit/draft-body.ts';
import { awaitDurability } from './write/durability.ts';
import { editFile } from './edit/edit.ts';
import type { EditContext } from './edit/file-base.ts';
import { ClusterDraft } from './edit/file-draft.ts';
import { ClusterHistory, type FileHistory } from './history/file-history.ts';
import type { CheckDeps } from './health/fsck.ts';
import { ClusterChecks, type HealthChecks } from './health/health-checks.ts';
import { ClusterJobs, type JobAdmin } from './admin/job-admin.ts';
import { ClusterLevel } from './wire/cluster-level.ts';
import { LayoutCache } from './wire/layout-cache.ts';
import { ClusterLocks, type Locks } from './locks.ts';
import { ClusterManifests } from './edit/known-manifests.ts';
import type { ContentStore } from './tree-leases.ts';
import { ClusterContents } from './write/content-store.ts';
import { LeasedFileClass } from './write/leased-file-class.ts';
import { NewFileClass } from './write/new-file-class.ts';
import { pingNodes } from './admin/node-ping.ts';
import { ClusterNodes, type NodeSurvey } from './admin/node-survey.ts';
import { uploadTree } from './write/pack-upload.ts';
import { UploadBufferPool } from './write/upload-buffer-pool.ts';
import { pagesAhead } from './read/pages-ahead.ts';
import { orderedId } from '../base/random-id.ts';
import { Inodes } from './read/inodes.ts';
import { readMany } from './read/read-many.ts';
import { readStatus } from './health/read-status.ts';
import type {
  ChunkPlace, DraftStart, FileDraft, FileEdit, FileSource, KnownManifests, ListedFile, NodePing, Receipt, RemoteFile, RemoteFiles, TreeFile, TreeOutcome, UploadOptions, UploadSource, UploadTarget,
} from './remote-files.ts';
import { SeederClient } from './wire/seeder-client.ts';
import { ClusterSeeders, type SeederAdmin } from './admin/seeder-admin.ts';
import { ClientSession } from './wire/session.ts';
import { ClusterSettings, type SettingsAdmin } from './admin/settings-admin.ts';
import { ClusterShares, type Shares } from './shares.ts';
import { contentIdOfSource } from './write/source-content.ts';
import { ClusterTrees } from './trees/cluster-trees.ts';
import { ClusterTrackers, type TrackerAdmin } from './admin/tracker-admin.ts';
import { TrackerClient } from '../rpc/tracker-client.ts';
import { upload } from './write/upload.ts';
import { UploadCheck } from './write/upload-check.ts';
import { watchPath, type WatchOptions } from './watch.ts';
import { weighTree } from './history/tree-weight.ts';
import { type AccessAdmin, ClusterAccess } from './admin/access-admin.ts';
import { mustBeWritable } from './edit/writable.ts';

export function createOffshoreClient(options: OffshoreClientOptions, deps: OffshoreClientDeps): RemoteFiles {
  return new OffshoreClient(options, deps, 'own');
}

/** For a role that serves many requests at once. */
export function createServingClient(options: Omit<OffshoreClientOptions, 'at'>, deps: OffshoreClientDeps): ServingFiles {
  return new OffshoreClient(options, deps, 'shared');
}

class OffshoreClient implements ServingFiles {
  readonly bodies: SharedBodies;
  readonly trackers: TrackerAdmin;
  readonly seeders: SeederAdmin;
  readonly jobs: JobAdmin;
  readonly checks: HealthChecks;
  readonly settings: SettingsAdmin;
  readonly collection: CollectionAdmin;
  readonly locks: Locks;
  readonly trees: ClusterTrees;
  readonly contents: ContentStore;
  readonly manifests: KnownManifests;
  readonly inodes: Inodes;
  readonly shares: Shares;
  readonly access: AccessAdmin;
  readonly accounts: AccountAdmin;
  readonly backups: BackupAdmin;
  readonly history: FileHistory;
  readonly nodes: NodeSurvey;
  readonly #options: OffshoreClientOptions;
  readonly #deps: OffshoreClientDeps;
  /** Clients for moments of the past. */
  readonly #pasts = new Set<OffshoreClient>();
  readonly #identity: ClusterIdentity;
  readonly #trackers: TrackerClient;
  readonly #layouts: LayoutCache;
  readonly #seeders: SeederClient;
  readonly #doubts: Doubts;
  readonly #session: ClientSession;
  readonly #reader: ChunkReader;
  readonly #bundles: BundleReader;
  readonly #uploads: EditContext;
  readonly #downloads: DownloadDeps;
  readonly #reads: SharedReads | undefined;
  readonly #bandwidth: Bandwidth;
  readonly #draftMemory: DraftMemory = { bytes: 0 };
  readonly #checking: CheckDeps;
  readonly #timeoutMs: number;
  readonly #closing = new Canceller();

  constructor(options: OffshoreClientOptions, deps: OffshoreClientDeps, calls: 'own' | 'shared') {
    const { clock, rng, send, hasher, sha256, log, localUrls } = deps;
    const { identity = new ClusterIdentity() } = deps;
    this.#identity = identity;
    const timeoutMs = options.timeoutMs ?? limits.requestTimeoutMs;
    // A write that hangs must leave time for another one.
    const patience = { readMs: timeoutMs, writeMs: 2 * timeoutMs };
    const retries = options.retries ?? limits.retriesDefault;
    const chunkBytes = options.chunkBytes ?? limits.chunkBytesDefault;
    assert(chunkBytes > 0 && chunkBytes <= limits.chunkBytesMax, 'chunks are at most 4 MiB');
    if (options.trackers.length === 0) throw new OffshoreError('bad-option', { option: 'tracker' }, { message: 'No tracker specified' });
    this.#options = options;
    this.#deps = deps;
    this.#trackers = new TrackerClient({ trackers: options.trackers, timeoutMs, ...(options.at === undefined ? {} : { at: options.at }) }, { identity, send, clock, rng, localUrls });
    this.trackers = new ClusterTrackers({ trackers: this.#trackers, identity, send, clock, sha256 });
    this.seeders = new ClusterSeeders({ trackers: this.#trackers, clock });
    this.jobs = new ClusterJobs({ trackers: this.#trackers, clock });
    this.settings = new ClusterSettings({ trackers: this.#trackers });
    this.shares = new ClusterShares({ trackers: this.#trackers });
    this.accounts = clusterAccounts(this.#trackers);
    this.access = new ClusterAccess({ hasKey: options.hasKey === true }, { trackers: this.#trackers });
    this.collection = new ClusterCollection({ trackers: this.#trackers, clock });
    this.#layouts = new LayoutCache({ timeoutMs }, { trackers: this.#trackers, identity, clock, rng });
    const level = new ClusterLevel({ layouts: this.#layouts, clock });
    this.history = new ClusterHistory({ trackers: this.#trackers, files: this, level });
    this.nodes = new ClusterNodes({ trackers: this.#trackers, layouts: this.#layouts, identity, send, clock });
    this.#checking = { trackers: this.#trackers, layouts: this.#layouts, identity, send, clock };
    this.#timeoutMs = timeoutMs;
    this.checks = new ClusterChecks(this.#checking);
    this.#seeders = new SeederClient(patience, { identity, send, clock, hasher, localUrls });
    this.#doubts = new Doubts({ identity, send, clock });
    const shares = calls === 'shared' ? { trackers: this.#trackers, seeders: this.#seeders, clock } : undefined;
    this.#reads = shares && new SharedReads(shares);
    const batches = shares && new SharedBatches(shares, deps.mediation);
    this.#session = new ClientSession({ trackers: this.#trackers, closing: this.#closing.signal, shared: batches });
    this.locks = new ClusterLocks({ trackers: this.#trackers, session: this.#session, clock, rng });
    const session = new ClientSession({ trackers: this.#trackers, closing: this.#closing.signal });
    this.trees = new ClusterTrees({ trackers: this.#trackers, session, level, clock, rng });
    const zone = options.zone === undefined ? {} : { zone: options.zone };
    this.#reader = new ChunkReader({ ...zone, timeoutMs, retries }, { layouts: this.#layouts, seeders: this.#seeders, doubts: this.#doubts, ranges: shares && new SharedRanges(shares), source: deps.chunkSource, hasher, clock, rng, ...(log === undefined ? {} : { log }) });
    this.#bundles = new BundleReader({ layouts: this.#layouts, seeders: this.#seeders, reader: this.#reader, doubts: this.#doubts, hasher, sha256, clock });
    this.#bandwidth = new Bandwidth({ clock });
    this.#downloads = { trackers: this.#trackers, reader: this.#reader, hasher, bandwidth: this.#bandwidth, bundles: this.#bundles };
    this.inodes = new Inodes(this.#downloads);
    const uploads: EditContext = {
      bandwidth: this.#bandwidth,
      writer: new ChunkWriter({ patienceMs: patience.writeMs, retries }, { layouts: this.#layouts, seeders: this.#seeders, clock, rng }),
      layouts: this.#layouts, session: this.#session, level, classes: new NewFileClass({ trackers: this.#trackers, clock }),
      hasher, sha256, clock, rng, chunkBytes, retries, trackers: this.#trackers, reader: this.#reader, bundles: this.#bundles,
      budget: new Semaphore({ permits: limits.uploadBytesMax, waitersMax: limits.uploadWaitersMax }),
      memory: new UploadBufferPool(chunkBytes),
      trackerReach: () => {
        // Of two trackers, only one may be a voter.
        const copies = Math.ceil(this.#trackers.trackers.length / 2);
        return { copies, lossesSurvived: copies - 1 };
      },
    };
    this.backups = clusterBackups({ ...uploads, identity, send });
    this.bodies = new SharedBodies(uploads, batches);
    this.#uploads = shares === undefined ? uploads : { ...uploads, bodies: this.bodies };
    const heldClasses = new LeasedFileClass({ trackers: this.#trackers, clock });
    const contents = new ClusterContents({ context: this.#uploads, classes: heldClasses });
    this.manifests = new ClusterManifests({ context: this.#uploads, downloads: this.#downloads, classes: heldClasses });
    const storeSmall: ContentStore['storeSmall'] = (files, outer, shortcuts) => this.#while(outer, (signal) => contents.storeSmall(files, signal, shortcuts));
    this.contents = { storeSmall, idOf: (bytes) => contents.idOf(bytes), maybeIdAtOnce: (bytes) => contents.maybeIdAtOnce(bytes) };
  }

  async stat(path: string, follow: Follow, signal: AbortSignal, directory?: Ino): Promise<NodeInfo> {
    return this.#while(signal, async (inner) => {
      await this.#mustFollow(follow, inner);
      return (await this.#reads?.read({ route: 'node', path, follow }, inner) ?? await this.#trackers.read('node', { path, follow, directory }, nodeAnswer, inner)).node;
    });
  }

  get cluster(): RemoteFiles['cluster'] {
    return this.#identity.cluster;
  }

  async *list(path: string, signal: AbortSignal, prefix?: string, follow?: 'none', behind?: string): AsyncGenerator<DirectoryEntry, void, undefined> {
    for await (const entries of this.listPages(path, signal, prefix, follow, behind)) yield* entries;
  }

  async *listPages(path: string, signal: AbortSignal, prefix?: string, follow?: 'none', behind?: string): AsyncGenerator<readonly DirectoryEntry[], void, undefined> {
    await this.#while(signal, (inner) => this.#mustFollow(follow, inner));
    const ask = (after: string | undefined, reading: AbortSignal): Promise<ListAnswer> =>
      this.#while(reading, (inner) => this.#trackers.read('list', { path, prefix, after: after ?? behind, limit: limits.listPageDefault, follow }, listAnswer, inner));
    for await (const { entries } of pagesAhead(ask, signal)) yield entries;
  }

  async *find(path: string, question: FindQuestion, signal: AbortSignal): AsyncGenerator<FoundNode, void, undefined> {
    const text = JSON.stringify(question);
    if (encodeUtf8(text).length > limits.findQuestionBytesMax) throw new OffshoreError('bad-request', { bytesMax: limits.findQuestionBytesMax }, { message: 'The search expression is too long' });
    const ask = (after: string | undefined, reading: AbortSignal): Promise<FindAnswer> =>
      this.#while(reading, (inner) => this.#trackers.read('find', { path, question: text, after }, findAnswer, inner));
    for await (const { matches } of pagesAhead(ask, signal)) yield* matches;
  }

  run(operations: readonly Operation[], options: { readonly signal: AbortSignal; readonly operationId?: string }): Promise<readonly Outcome[]> {
    const operationId = (options.operationId ?? orderedId(this.#deps.rng, this.#deps.clock)) as OperationId;
    return this.#while(options.signal, async (signal) => {
      await this.#uploads.level.mustSupport(operations, signal);
      return await this.#session.run(operations, { operationId, signal });
    });
  }

  async upload(source: UploadSource, path: string, options: UploadOptions): Promise<Receipt> {
    return this.#while(options.signal, async (signal) => {
      await this.#mustFollow(options.follow, signal);
      return this.#settled(await upload(source, path, { ...options, signal }, this.#uploads), options.durability, signal);
    });
  }

  async checkUpload(path: string, bytes: number, { signal, asks, ...target }: UploadTarget & { readonly signal: AbortSignal; readonly asks?: 'always' }): Promise<void> {
    const check = new UploadCheck({ ...target, path, scope: 'all', ...(asks && { uncheckedBytes: -1 }) }, this.#uploads);
    await this.#while(signal, (inner) => check.mustAllow(bytes, inner));
    check.mustFit(bytes);
  }

  async *uploadTree(files: AsyncIterable<TreeFile>, options: UploadOptions & { readonly transfers?: number }): AsyncGenerator<TreeOutcome, void, undefined> {
    const joined = joinSignals(options.signal, this.#closing.signal);
    try {
      await this.#mustFollow(options.follow, joined.signal);
      for await (const outcome of uploadTree(files, { ...options, signal: joined.signal }, this.#uploads)) {
        yield outcome.ok ? { ...outcome, receipt: await this.#settled(outcome.receipt, options.durability, joined.signal, outcome.bundle) } : outcome;
      }
    } finally {
      joined.off();
    }
  }

  async edit(path: string, edit: FileEdit, options: UploadOptions): Promise<Receipt> {
    return this.#while(options.signal, async (signal) => {
      await this.#mustFollow(options.follow, signal);
      await mustBeWritable(this, path, signal);
      return this.#settled(await editFile(path, edit, { ...options, signal }, this.#uploads), options.durability, signal);
    });
  }

  async draft(path: string, start: DraftStart, signal: AbortSignal): Promise<FileDraft> {
    return this.#while(signal, (inner) => ClusterDraft.begin(path, start, { context: this.#uploads, memory: this.#draftMemory }, inner));
  }

  async open(path: string, signal: AbortSignal, follow?: 'none'): Promise<RemoteFile> {
    return this.#while(signal, async (inner) => {
      await this.#mustFollow(follow, inner);
      const manifest = await this.#reads?.read({ route: 'manifest', path, follow }, inner);
      return manifest === undefined ? openFile({ path, follow }, this.#downloads, inner) : fileOf({ path, follow }, manifest, this.#downloads);
    });
  }

  fileOf(path: string, manifest: Omit<ManifestAnswer, 'index'>): RemoteFile {
    return fileOf({ path, follow: 'none' }, manifest, this.#downloads);
  }

  get trackerClient(): TrackerClient {
    return this.#trackers;
  }

  async runPlain(operation: Operation, { directories, operationId, signal }: Parameters<ServingFiles['runPlain']>[1]): Promise<Outcome | undefined> {
    return (await this.#session.run([operation], { directories, operationId: operationId as OperationId, signal }))[0];
  }

  limitBandwidth(bytesPerSecond: number): () => void {
    return this.#bandwidth.limit(bytesPerSecond);
  }

  async readMany(files: readonly ListedFile[], signal: AbortSignal): Promise<ReadonlyMap<string, Uint8Array>> {
    const deps = { trackers: this.#trackers, layouts: this.#layouts, seeders: this.#seeders, reader: this.#reader, hasher: this.#deps.hasher, bandwidth: this.#bandwidth, bundles: this.#bundles };
    return this.#while(signal, (inner) => readMany(files, deps, inner));
  }

  async contentOf(source: FileSource, signal: AbortSignal, like: Pick<RemoteFile, 'chunkBytes'> = {}): Promise<ContentId> {
    const { chunkBytes = this.#uploads.chunkBytes } = like;
    return this.#while(signal, (inner) => contentIdOfSource(source, { ...this.#uploads, chunkBytes }, inner));
  }

  async *watch(path: string, options: WatchOptions): AsyncGenerator<WatchAnswer, void, undefined> {
    const joined = joinSignals(options.signal, this.#closing.signal);
    try {
      yield* watchPath(path, { ...options, signal: joined.signal }, this.#trackers);
    } finally {
      joined.off();
    }
  }

  async asOf(when: When, signal: AbortSignal): Promise<RemoteFiles> {
    const at = await this.#while(signal, (inner) => this.history.indexOf(when, inner));
    const past = new OffshoreClient({ ...this.#options, trackers: this.#trackers.trackers, at }, this.#deps, 'own');
    this.#pasts.add(past);
    onAbort(past.#closing.signal, () => this.#pasts.delete(past));
    return past;
  }

  async findContent(prefix: string, signal: AbortSignal): Promise<ContentsAnswer['matches']> {
    // Only present files are listed by their contents.
    if (this.#options.at !== undefined) return [];
    return this.#while(signal, async (inner) => (await this.#trackers.read('contents', { prefix }, contentsAnswer, inner)).matches);
  }

  async usage(path: string, signal: AbortSignal): Promise<{ readonly bytes: number; readonly inodes: number }> {
    if (this.#options.at !== undefined) return weighTree(this, path, signal);
    return this.#while(signal, async (inner) => {
      const { bytes, inodes } = await this.#trackers.read('usage', { path }, usageAnswer, inner);
      return { bytes, inodes };
    });
  }

  async retentions(path: string | undefined, signal: AbortSignal): Promise<Retentions> {
    return this.#while(signal, async (inner) => (await this.#trackers.read('retentions', { path }, retentionsAnswer, inner)).retentions);
  }

  async quotas(path: string | undefined, signal: AbortSignal): Promise<readonly QuotaUse[]> {
    return this.#while(signal, async (inner) => (await this.#trackers.read('quotas', { path }, quotasAnswer, inner)).quotas);
  }

  async formatLevel(signal: AbortSignal): Promise<number> {
    return this.#while(signal, (inner) => this.#uploads.level.current(inner));
  }

  async status(signal: AbortSignal): Promise<ClusterStatus> {
    return this.#while(signal, (inner) => readStatus(this.#trackers, this.#deps.clock, inner));
  }

  async ping(signal: AbortSignal): Promise<readonly NodePing[]> {
    const { send, clock } = this.#deps;
    return this.#while(signal, (inner) => pingNodes({ trackers: this.#trackers, layouts: this.#layouts, identity: this.#identity, send, clock }, inner));
  }

  places(path: string, signal: AbortSignal): AsyncIterable<ChunkPlace> {
    return locateChunks(path, { trackers: this.#trackers, layouts: this.#layouts, seeders: this.#seeders, reader: this.#reader }, signal);
  }

  /** Stops what is under way and gives the session back, if that is quick: trackers remember a limited number of them. Seeders still hear of wrong copies. */
  async close(): Promise<void> {
    this.#closing.abort(new OffshoreError('aborted', { reason: 'client closed' }));
    await Promise.all([...this.#pasts].map((past) => past.close()));
    const { signal } = new AbortController();
    // A session that cannot be closed now expires.
    await within(signal, limits.closeSessionMs, this.#deps.clock, async (inner) => {
      await Promise.all([this.trees.close(inner), this.#session.close(inner), orAborted(this.#doubts.settled(), inner)]);
    }).catch(() => undefined);
  }

  /** An older tracker would follow links all the same. */
  async #mustFollow(follow: Follow | undefined, signal: AbortSignal): Promise<void> {
    if (follow === 'none') await this.#uploads.level.mustReach(2, signal);
  }

  /** The receipt of a file whose writer may want more copies than were there when it was published. */
  async #settled(receipt: Receipt, copies: number | undefined, signal: AbortSignal, bundle?: ChunkRef): Promise<Receipt> {
    return copies === undefined ? receipt : awaitDurability(receipt, { copies, timeoutMs: this.#timeoutMs, bundle }, this.#checking, signal);
  }

  /** Runs `work` until it ends, the caller stops it, or the client is closed. */
  async #while<T>(signal: AbortSignal, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const joined = joinSignals(signal, this.#closing.signal);
    try {
      return await work(joined.signal);
    } finally {
      joined.off();
    }
  }
}
