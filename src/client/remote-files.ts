// Port: the file system as the shell and the gateways see it. Implementation: offshore-client (the cluster);
// test/support/memory-remote-files serves unit tests of the shell. Paths are absolute and normal (`/a/b`).
// Every method throws OffshoreError with a code of the table.

import type { AccountAdmin } from './admin/account-admin.ts';
import type { BackupAdmin } from './admin/backup-admin.ts';
import type { ChunkRef } from './core/chunk-standing.ts';
import type { ChunkId, ClusterId, ContentId, Ino, LogIndex, NodeName } from '../base/ids.ts';
import type { ManifestEntry } from '../model/manifest.ts';
import type { DirectoryEntry, NodeInfo } from '../model/node-info.ts';
import type { AttributeChange, Expect, ExtendedChange, Follow, Operation, Outcome, FileContent } from '../model/operation.ts';
import type { Retentions } from '../model/retention.ts';
import type { CachedManifest, StoredContent, StoredVersion } from '../model/stored-version.ts';
import type { QuotaUse } from '../model/tree-quota.ts';
import type { FindQuestion, FoundNode } from '../protocol/find-api.ts';
import type { ClusterStatus } from '../protocol/status-api.ts';
import type { ContentsAnswer } from '../protocol/namespace-api.ts';
import type { WatchAnswer } from '../protocol/watch-api.ts';
import type { When } from '../model/when.ts';
import type { FileHistory } from './history/file-history.ts';
import type { HealthChecks } from './health/health-checks.ts';
import type { CollectionAdmin } from './admin/collection-admin.ts';
import type { JobAdmin } from './admin/job-admin.ts';
import type { ContentStore, FileDestination, TreeLeases } from './tree-leases.ts';
import type { Locks } from './locks.ts';
import type { NodeSurvey } from './admin/node-survey.ts';
import type { SeederAdmin } from './admin/seeder-admin.ts';
import type { SettingsAdmin } from './admin/settings-admin.ts';
import type { Shares } from './shares.ts';
import type { TrackerAdmin } from './admin/tracker-admin.ts';
import type { BlockCache } from './read/block-cache.ts';
import type { Inodes } from './read/inodes.ts';
import type { WatchOptions } from './watch.ts';
import type { AccessAdmin } from './admin/access-admin.ts';

/** What is remembered of a file between two tries of its upload, so that the second reads and sends only what the first did not store. */
export interface ChunkMemory {
  /** Entries by the number of their chunk, of a cut at this size; asked for once, before the first `note`. */
  recall(chunkBytes: number): Promise<ReadonlyMap<number, ManifestEntry>>;
  /** The chunk is durable. Returns at once. */
  note(number: number, entry: ManifestEntry): void;
}

export interface FileSource {
  readonly kind: 'file';
  readonly bytes: number;
  /** `into`: memory for at least so many bytes, to be used or not; what is answered may be overwritten once its chunk is stored. */
  read(offset: number, length: number, into?: Uint8Array): Promise<Uint8Array>;
  readonly memory?: ChunkMemory;
}

/** Where bytes to upload come from. A file may be read again after a failure, a stream only once (its window is kept). */
export type UploadSource =
  | FileSource
  /** `bytes`: the announced length. With it, an upload that cannot succeed is refused before the stream is read. */
  | { readonly kind: 'stream'; readonly stream: AsyncIterable<Uint8Array>; readonly bytes?: number | undefined };

/** What happened so far in one transfer; counts only grow. */
export interface TransferProgress {
  readonly path: string;
  readonly bytesTotal?: number;
  readonly bytesDone: number;
  /** Bytes that did not travel because the cluster had them. */
  readonly bytesShared: number;
  readonly chunksDone: number;
}

export interface TransferOptions {
  readonly signal: AbortSignal;
  /** Chunks under way at once for one file. */
  readonly chunksInFlight?: number;
  readonly onProgress?: (progress: TransferProgress) => void;
}

export interface ReadOptions extends TransferOptions {
  /**
   * `blocks`: of a chunk that is not wanted whole only the blocks of 64 KiB travel that the range touches. The checksums that their seeder recorded vouch for
   * them, not the id of the chunk (docs/ARCHITECTURE.md, G3).
   */
  readonly fetch?: 'chunks' | 'blocks';
  /** Where blocks are looked for first, and kept. */
  readonly cache?: BlockCache;
}

export interface UploadOptions extends TransferOptions {
  readonly attributes?: AttributeChange;
  /**
   * Changes of extended attributes; the others of a file that is replaced stay. From format level 2 on they come with the bytes or the upload is refused; before
   * that they follow them, and a refusal leaves the file without. They may still be on their way while the bytes travel.
   */
  readonly extended?: readonly ExtendedChange[] | Promise<readonly ExtendedChange[]>;
  /** Refuses a path that leads through a symbolic link (`symlink-in-path`). Format level 2. */
  readonly follow?: 'none';
  readonly parents?: 'must-exist' | 'make';
  readonly expect?: Expect;
  /** Commands of one shell line share it; drawn when absent. */
  readonly operationId?: string;
  /** Waits after the publish until so many copies of every chunk are durable, within the client's time-out. The receipt says how many there are. */
  readonly durability?: number;
  /** For `upload`: the size that this file is cut at, at most the client's; and its class, where the caller knows it. */
  readonly chunkBytes?: number;
  readonly storageClass?: string;
  /** For `upload`: publishes the stored bytes in place of the client, such as in a `together`. After `reupload` it is called again. */
  readonly publish?: (content: FileContent) => Promise<Outcome>;
  /** With `publish`, only quotas and free space are checked before a large upload. `all`: it is a plain publish at this path, so permissions are checked too. */
  readonly precheck?: 'all';
}

/** What decides whether a file may be published at a path. */
export type UploadTarget = Pick<UploadOptions, 'parents' | 'expect' | 'follow' | 'storageClass'>;

/** A change of part of a file. A missing file is made; what lies between its end and the first new byte is a hole. */
export type FileEdit =
  | { readonly kind: 'write'; readonly at: number | 'end'; readonly source: UploadSource }
  | { readonly kind: 'resize'; readonly to: number }
  /** Longer, or shorter for a number below 0. */
  | { readonly kind: 'resize'; readonly by: number };

/** Proof of what an upload reached. */
export interface Receipt {
  readonly path: string;
  readonly bytes: number;
  readonly contentId: ContentId;
  readonly index: LogIndex;
  /** Seeders that durably had a copy, or a shard, of the chunk that survives least; inline files count trackers of a majority. */
  readonly copies: number;
  /** Losses of seeders that every chunk survived when it was acknowledged. */
  readonly lossesSurvived: number;
  readonly bytesShared: number;
  /** Set by edits, for a file that has holes. */
  readonly holeBytes?: number;
}

/** One file of a tree upload. */
export interface TreeFile {
  readonly path: string;
  readonly source: FileSource;
  readonly attributes: AttributeChange;
  /** As those of an upload. */
  readonly extended?: readonly ExtendedChange[];
}

/** A file as its directory lists it. */
export interface ListedFile {
  readonly path: string;
  readonly node: Pick<NodeInfo, 'ino' | 'version' | 'bytes'>;
}

export type TreeOutcome =
  /** `bundle`: the chunk that the file shares with others. Trackers name it only to root. */
  | { readonly path: string; readonly ok: true; readonly receipt: Receipt; readonly bundle?: ChunkRef }
  | { readonly path: string; readonly ok: false; readonly error: Error };

/** An open file version: reads stay on it even when the path gets a new one. */
export interface RemoteFile {
  readonly node: NodeInfo;
  /** Size of its chunks: equal bytes have equal content ids when they are cut alike. Absent when they live at the trackers. */
  readonly chunkBytes?: number;
  /** Verified bytes of [start, end), in order; holes come as zeros. */
  read(range: { readonly start: number; readonly end: number }, options: ReadOptions): AsyncIterable<Uint8Array>;
  /** A shortcut for a random read of less than a block, within the file. Undefined: use `read`. */
  readPages?(range: { readonly start: number; readonly end: number }, signal: AbortSignal): Promise<Uint8Array | undefined>;
  /** Its chunks and holes in order, to compare files by names; none when its bytes live at the trackers. */
  entries(signal: AbortSignal): AsyncIterable<ManifestEntry>;
  /** The same, from the entry that contains `offset`. Absent if the file cannot have holes. */
  entriesFrom?(offset: number, signal: AbortSignal): AsyncIterable<ManifestEntry>;
  /**
   * Brings what `here` lacks or has wrong: `write` gets whole chunks as they arrive, in any order, several at once. Of holes it hears only where `here`
   * has something else. Answers how many bytes were right, which did not travel.
   */
  complete(here: FileSource, write: (offset: number, bytes: Uint8Array) => Promise<void>, options: TransferOptions): Promise<number>;
}

/** For the holder of a lease, whose newest versions the trackers do not know yet. */
export interface KnownManifests {
  /** With the class that a new file gets there. */
  ofEmpty(place: FileDestination, signal: AbortSignal): Promise<CachedManifest>;
  open(path: string, node: NodeInfo, manifest: CachedManifest): RemoteFile;
  /** After `reupload`: the same chunks under a new stamp. */
  renew(path: string, content: StoredContent, signal: AbortSignal): Promise<StoredContent>;
}

/** Where a draft begins: with the bytes that the file has, or with none. The path must lead to this file then, and when it is published. */
export interface DraftStart {
  readonly ino: Ino;
  readonly from:
    /** `removed`: the file has no name now, and is read by its inode number. */
    | { readonly kind: 'present'; readonly removed?: true }
    | { readonly kind: 'nothing'; readonly version: LogIndex }
    /** The caller knows the present version, so the trackers are not asked. */
    | { readonly kind: 'known'; readonly version: LogIndex; readonly manifest: CachedManifest };
  /** The caller knows that quotas allow this length, so writes up to it make no request. */
  readonly allowedBytes?: number;
}

/** Takes over a version that replaces the one expected, and returns its number. Undefined declines it. */
export type QueueVersion = (stored: StoredVersion, expect: Expect) => Promise<LogIndex | undefined>;

/** Extended attributes that do not fit are left out: they do not decide about the file. */
export type DraftPublishOptions = Pick<UploadOptions, 'signal' | 'attributes' | 'extended' | 'expect'>;

/** A version of a file that is being written. Nobody sees it before it is published; after that it may be written further. One call at a time. */
export interface FileDraft {
  readonly bytes: number;
  /** How often it was written over a version of somebody else: its bytes are not only those that were written here. */
  readonly merges: number;
  /** The version at the trackers that it changes, if there is one. */
  readonly base?: { readonly version: LogIndex; readonly chunkBytes: number } | undefined;
  /** What the file would give, cut to its length. */
  read(range: { readonly start: number; readonly end: number }): Promise<Uint8Array>;
  /** Chunks that are full travel while others are written. Throws what went wrong with earlier ones, which are tried again by `publish`. */
  write(at: number | 'end', bytes: Uint8Array): Promise<void>;
  /** A shortcut of `write` for bytes that only have to be copied. False: nothing was written. */
  writeAtOnce?(at: number | 'end', bytes: Uint8Array): boolean;
  resize(bytes: number): Promise<void>;
  /** The first half of `publish`, for a caller that cannot publish yet: stores the chunks that were written. */
  store?(): Promise<void>;
  /**
   * When somebody else changed the file meanwhile, what was written is written over their version; what was only written to the end stands behind
   * theirs. `changed` when the path does not lead to the file any more.
   */
  publish(path: string, options: DraftPublishOptions): Promise<Receipt>;
  /** Like `publish`, for a caller that commits the version itself later. Undefined: nothing has changed, and `publish` must do it. */
  handOver?(path: string, queue: QueueVersion, signal: AbortSignal): Promise<Receipt | undefined>;
  /** The number that the trackers gave its base, if the caller gave it another. Needed before `publish`. */
  renumber?(version: LogIndex): void;
  /** Ends it; what was not published is lost. */
  drop(): void;
}

export interface NodePing {
  readonly name: NodeName;
  readonly url: string;
  readonly role: 'tracker' | 'seeder';
  readonly isLeader: boolean;
  /** Absent when it did not answer. */
  readonly roundTripMs?: number;
  readonly error?: string;
}

/** Where one chunk of a file lives now. */
export interface ChunkPlace {
  readonly chunk: ChunkId;
  readonly bytes: number;
  readonly seeders: readonly NodeName[];
  /** Of a chunk that is cut: the number of each seeder's shard. */
  readonly shards?: readonly number[];
}

export interface RemoteFiles {
  /** Known once a node has responded. */
  readonly cluster?: ClusterId | undefined;
  /** `none`, here and below: a path that leads through a symbolic link is refused (`symlink-in-path`); `stat` still shows a link itself. Format level 2. `directory`: `changed` if the path leads into another one. */
  stat(path: string, follow: Follow, signal: AbortSignal, directory?: Ino): Promise<NodeInfo>;
  /** Pages are fetched as the iteration goes; nothing is held but one page. With a prefix only names that begin so, which costs nothing for the others; with `behind` only names behind that one. */
  list(path: string, signal: AbortSignal, prefix?: string, follow?: 'none', behind?: string): AsyncIterable<DirectoryEntry>;
  /** Like `list`, without a promise for each entry. */
  listPages?(path: string, signal: AbortSignal): AsyncIterable<readonly DirectoryEntry[]>;
  /** What passes the tests at and below a path, parents first and in the order of names. Trackers look; only matches travel. Links are not followed. */
  find(path: string, question: FindQuestion, signal: AbortSignal): AsyncIterable<FoundNode>;
  /**
   * Operations in order, split into as many batches as the bounds need; one outcome each. Exactly once. What must happen whole or not at all goes into one
   * `together`. `version-unsupported` when the cluster's format level is too low for one of them: then none was sent.
   */
  run(operations: readonly Operation[], options: { readonly signal: AbortSignal; readonly operationId?: string }): Promise<readonly Outcome[]>;
  upload(source: UploadSource, path: string, options: UploadOptions): Promise<Receipt>;
  /** Throws what an upload of so many new bytes would throw, for callers that collect them elsewhere first. Short ones pass without a request, unless `asks` is set. */
  checkUpload(path: string, bytes: number, options: UploadTarget & { readonly signal: AbortSignal; readonly asks?: 'always' }): Promise<void>;
  /** Many files at once: small ones travel in packs and are published in batches. Outcomes come as files finish. */
  uploadTree(files: AsyncIterable<TreeFile>, options: UploadOptions & { readonly transfers?: number }): AsyncIterable<TreeOutcome>;
  /**
   * Publishes a version that differs in part. Only the chunks that it touches travel. When somebody else was faster it is done again on their
   * version, so that concurrent appends all arrive; with `expect` that is `precondition-failed`.
   */
  edit(path: string, edit: FileEdit, options: UploadOptions): Promise<Receipt>;
  /** Begins to write a file in many small steps, in any order. */
  draft(path: string, start: DraftStart, signal: AbortSignal): Promise<FileDraft>;
  open(path: string, signal: AbortSignal, follow?: 'none'): Promise<RemoteFile>;
  /** Changes at a path as they happen: first where the watch begins, then what changed. Ends by its signal only; `pruned` when it begins too long ago. */
  watch(path: string, options: WatchOptions): AsyncIterable<WatchAnswer>;
  /** The files as they were: reads are as of that moment, changes are refused. Closed together with this one. `pruned` when history does not reach back so far. */
  asOf(when: When, signal: AbortSignal): Promise<RemoteFiles>;
  /** Bytes of small files by path, many at once, as far as that works at the first try: the others are to be opened. */
  readMany(files: readonly ListedFile[], signal: AbortSignal): Promise<ReadonlyMap<string, Uint8Array>>;
  /** The content id that the bytes would have here, cut as an upload or another file is; nothing is sent. */
  contentOf(source: FileSource, signal: AbortSignal, like?: Pick<RemoteFile, 'chunkBytes'>): Promise<ContentId>;
  /** So many bytes of chunks a second at most, of everything this client transfers, until the returned function is called. */
  limitBandwidth(bytesPerSecond: number): () => void;
  findContent(prefix: string, signal: AbortSignal): Promise<ContentsAnswer['matches']>;
  usage(path: string, signal: AbortSignal): Promise<{ readonly bytes: number; readonly inodes: number }>;
  /** What is kept of the past, and the directories that say so for themselves: all of them, or those at and above a path, the nearest first. */
  retentions(path: string | undefined, signal: AbortSignal): Promise<Retentions>;
  /** Trees with a quota and what they use: all of them, or those that bound what is at a path, the nearest first. */
  quotas(path: string | undefined, signal: AbortSignal): Promise<readonly QuotaUse[]>;
  /** Format level of the cluster, on which depends what `run` and `follow` take. It only rises. */
  formatLevel(signal: AbortSignal): Promise<number>;
  status(signal: AbortSignal): Promise<ClusterStatus>;
  ping(signal: AbortSignal): Promise<readonly NodePing[]>;
  /** Places of the chunks of a file, page by page. */
  places(path: string, signal: AbortSignal): AsyncIterable<ChunkPlace>;
  /** Who the trackers are, for administrators. */
  readonly trackers: TrackerAdmin;
  readonly seeders: SeederAdmin;
  /** How safe the data is. */
  readonly checks: HealthChecks;
  /** Long actions of administrators. */
  readonly jobs: JobAdmin;
  readonly settings: SettingsAdmin;
  readonly collection: CollectionAdmin;
  readonly locks: Locks;
  /** Trees that this client changes alone, and tells the trackers of later. */
  readonly trees: TreeLeases;
  readonly contents: ContentStore;
  readonly manifests?: KnownManifests;
  readonly inodes?: Pick<Inodes, 'locate' | 'open'>;
  /** Links for people without this program. */
  readonly shares: Shares;
  /** Users, keys, invitations and the secret. */
  readonly access: AccessAdmin;
  readonly accounts: AccountAdmin;
  readonly backups: BackupAdmin;
  /** Who changed what, and how to take it back. */
  readonly history: FileHistory;
  /** Every node by itself. */
  readonly nodes: NodeSurvey;
  close(): Promise<void>;
}
