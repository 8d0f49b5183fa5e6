// What queries answer. Shapes only; `queries.ts` says what each answer means.

import type { ChunkId, ClusterAge, ClusterId, ContentId, Ino, LogIndex, SessionId } from '../../base/ids.ts';
import type { Change } from '../../model/history.ts';
import type { ManifestEntry } from '../../model/manifest.ts';
import type { DirectoryEntry, NodeInfo, NodeKind } from '../../model/node-info.ts';
import type { BundleChunk } from '../../model/operation.ts';
import type { ClassCode } from '../../model/storage-class.ts';
import type { Since } from './core/records/record-parts.ts';
import type { CollectionFact } from './core/records/records-facts.ts';
import type { Settings } from './core/settings.ts';
import type { SlotSums } from './core/content/slice-sums.ts';

export interface ListPage {
  /** Names behind this one. */
  readonly after?: string;
  readonly limit: number;
  /** Only names that begin so. */
  readonly prefix?: string;
  /** Whoever does not want all of them saves reading what the others are. */
  readonly wants?: (name: string, kind: NodeKind) => boolean;
  readonly follow?: 'none';
}

export interface Listing {
  /** The directory itself, links followed. */
  readonly directory: NodeInfo;
  readonly entries: readonly DirectoryEntry[];
  /** Pass as `after` for the next page; absent at the end. */
  readonly next?: string;
}

export type FileTarget = { readonly kind: 'path'; readonly path: string; readonly follow?: 'none' } | { readonly kind: 'ino'; readonly ino: Ino };

export interface ManifestRange {
  /** Version to read, also one that was replaced meanwhile; `changed` when it is gone. Absent: the present one. */
  readonly version?: LogIndex;
  readonly fromPage: number;
  readonly pages: number;
}

export type FileBody =
  | { readonly kind: 'inline'; readonly bytes: Uint8Array }
  /** `pages` are the pages asked for, from `fromPage`; `pageCount` how many the file has. */
  | { readonly kind: 'chunked'; readonly chunkBytes: number; readonly pageCount: number; readonly pages: readonly (readonly ManifestEntry[])[] }
  /** From `offset` on in a chunk that small files share. */
  | { readonly kind: 'bundled'; readonly chunkBytes: number; readonly bundle: BundleChunk; readonly offset: number };

export interface FileManifest {
  readonly node: NodeInfo;
  readonly body: FileBody;
}

export interface ContentMatch {
  readonly contentId: ContentId;
  readonly node: NodeInfo;
  readonly path: string;
}

export interface Usage {
  readonly bytes: number;
  readonly inodes: number;
}

export interface ClassTotals {
  readonly classCode: ClassCode;
  readonly partitions: number;
  /** Distinct live chunks and their bytes, each counted once whatever the copies. */
  readonly chunks: number;
  readonly bytes: number;
}

export interface Totals {
  /** The whole tree, root excluded. */
  readonly tree: Usage;
  readonly classes: readonly ClassTotals[];
  readonly feedEvents: number;
  readonly sessions: number;
  readonly uploads: number;
}

/** `stale`: the feed no longer reaches back to the index asked for, or the scan would be too long. */
export type PartitionDigest =
  | { readonly kind: 'known'; readonly index: LogIndex; readonly bytes: number; readonly slots: readonly SlotSums[] }
  | { readonly kind: 'stale' };

/** Without an index: as of now, which is never `stale`. */
export interface DigestRequest {
  readonly classCode: ClassCode;
  readonly partition: number;
  readonly atIndex?: LogIndex;
}

export interface SliceDigest {
  readonly slice: number;
  readonly bytes: number;
  readonly slots: readonly SlotSums[];
}

export interface ChangesPage {
  readonly changes: readonly Change[];
  /** Everything up to here is in this page or before. */
  readonly index: LogIndex;
}

export interface SessionInfo {
  readonly session: SessionId;
  readonly user: string;
  readonly usedAge: ClusterAge;
}

export interface CondemnableChunk {
  readonly classCode: ClassCode;
  readonly chunk: ChunkId;
  readonly bytes: number;
}

/** What is kept although no present file needs it: counted up to a bound, `more` beyond it. */
export interface WaitingThings {
  /** Changes whose history is still there. */
  readonly changes: number;
  /** Removed files and trees, with everything in them. */
  readonly trees: number;
  readonly inodes: number;
  readonly treeBytes: number;
  /** Chunks that nothing references any more, history included. */
  readonly chunks: number;
  readonly chunkBytes: number;
  readonly more: boolean;
}

/** A moment of the log: what came after it does not count. */
export interface Moment {
  readonly age: ClusterAge;
  readonly index: LogIndex;
}

/** What an administrator need not wait for, and how far it got. */
export interface Collection extends CollectionFact {
  readonly waiting: WaitingThings;
  /** Since when the oldest change and the oldest chunk wait; absent when none does. */
  readonly oldest: { readonly change?: ClusterAge; readonly chunk?: ClusterAge };
  /** Whether there is any whose time is over, or that need not wait for it, as of the moment that was asked about. */
  readonly due: { readonly history: boolean; readonly chunks: boolean };
}

/** Changes for one `prune`, oldest first; `age` says which of its reasons they have. */
export interface PrunablePage {
  readonly age: 'kept' | 'skipped';
  readonly changes: readonly Since[];
}

/** Up to which stamp a chunk that no file names is a stray. */
export interface StrayBounds {
  /** Stamps below it are from before a recent recovery, and are never strays. */
  readonly kept: LogIndex;
  readonly graceMs: number;
  /** Stamps below it are older than the grace, as far as the hourly marks tell. */
  readonly aged: LogIndex;
  /** Stamps below it need not grow old: `gc run --now` was asked for less than a grace ago. */
  readonly hurried: LogIndex;
}

export interface ClusterFacts {
  readonly cluster: ClusterId;
  readonly level: number;
  readonly settings: Settings;
}

export interface StateHash {
  readonly index: LogIndex;
  /** 1,024 hashes of 32 hex digits; range = table * 32 + bucket. */
  readonly ranges: readonly string[];
}
