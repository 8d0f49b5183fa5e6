// Port: trees that a client holds an exclusive lease on. The holder serves its programs from memory and flushes changes
// to the trackers soon afterwards. Another client's access makes the trackers recall the lease first, so that client
// sees all changes.

import type { OffshoreError } from '../base/errors.ts';
import type { ContentId, Ino, LogIndex } from '../base/ids.ts';
import type { WriteBackInfo, JournaledFile } from '../model/tree-lease.ts';
import type { FileContent, GroupedOperation, OperationId } from '../model/operation.ts';
import type { Shortcuts } from './write/shortcuts.ts';

export interface TreeLeases {
  /**
   * Undefined if another client is working in the tree, a quota applies there, the format level is too low, or the
   * release of an earlier lease cannot reach the trackers. The caller then writes through to the trackers. The path
   * must name a directory and contain no symbolic link. Throws `busy` while this client still holds a lease on it.
   * With `quota`, the directory itself may have a quota, and the caller must keep its changes within it.
   */
  take(path: string, signal: AbortSignal, quota?: 'enforced'): Promise<TreeLeaseHandle | undefined>;
  /** Discards the journals that are waiting for their replay, and returns their number. Root only. */
  discardJournals(signal: AbortSignal): Promise<number>;
}

export interface TreeLeaseHandle {
  /** The root directory of the tree. */
  readonly top: Ino;
  /** Aborts when another client accesses the tree: the holder must soon flush all changes and release the lease. */
  readonly recalled: AbortSignal;
  /** Aborts, with the reason, when another client has been admitted. Uncommitted changes are discarded. */
  readonly lost: AbortSignal;
  /**
   * The trackers have not responded for so long that they may admit another client. While this is true nothing may be
   * changed, and cached data may be stale. No event signals it: check right before each change.
   */
  readonly isSilent: boolean;
  /** How long the client's callers are willing to wait for the trackers. */
  readonly timeoutMs: number;
  /**
   * Resolves as soon as the tree may be changed, immediately unless `isSilent`. Only `signal` limits the wait. Throws
   * if the lease is lost or released.
   */
  heard(signal: AbortSignal): Promise<void>;
  /**
   * An inode number for a new node. Numbers increase, and must be committed in that order. Waits only while `isSilent`,
   * or when the reserved numbers are used up.
   */
  nextIno(signal: AbortSignal): Promise<Ino>;
  /** A fast path of `nextIno` that ignores the state of the lease. Undefined if the reserved numbers are used up. */
  maybeNextIno(): Ino | undefined;
  /**
   * Commits the operations atomically and in order, and returns the log index, which is the version of everything that
   * they changed. On failure it throws, with `refused` in the details if one operation caused it. After `lease-lost`,
   * none was or will be applied. One call at a time, with at most `limits.togetherOperationsMax` operations. It waits
   * for the trackers' response even if the lease is lost meanwhile: a caller that aborts cannot know the outcome.
   * Groups with the same `operationId` are undone together; without one, each group is undone separately.
   */
  tell(
    operations: readonly GroupedOperation[],
    done: readonly WriteBackInfo[],
    signal: AbortSignal,
    operationId?: OperationId,
  ): Promise<LogIndex>;
  /** False below format level 5. */
  readonly hasJournal: boolean;
  /** The trackers record the time of a rename (`NodeInfo.movedMs`). False below format level 6. */
  readonly datesMoves: boolean;
  /** Creates a journal stream, for the next group or for one file. Nothing is sent yet. */
  journalStream(): JournalWriter;
  /**
   * Leaves the journal to the leader once `before` has settled. `isSilent` becomes true immediately, and the lease is
   * then lost.
   */
  forfeit(reason: OffshoreError, before?: Promise<unknown>): Promise<void>;
  /**
   * Guarantees that no other client is admitted for `ms`, which must be less than `limits.treeLeaseMarginMs`. Must not
   * be called while `isSilent`.
   */
  pinFor(ms: number): void;
  /** Resolves when the period set by `pinFor` has elapsed. */
  kept(): Promise<void>;
  /** Releases the lease. All changes must have been flushed. */
  release(): Promise<void>;
}

/**
 * The leader replays a stream's records when the lease ends, unless they are superseded: a file's records by its next
 * publish, and all others by the next commit (`tell`). The stream must not be used after that.
 */
export interface JournalWriter {
  /**
   * Makes a record durable (`protocol/journal-record.ts`), one call at a time. If this throws, the record may still
   * have been appended, and no further record may follow.
   */
  append(record: Uint8Array, signal: AbortSignal, file?: JournaledFile): Promise<void>;
  /** Removes the records of a group. */
  clear(signal: AbortSignal): Promise<void>;
}

export interface FileDestination {
  /**
   * The file's future path, without symbolic links. Its directory, or the nearest ancestor that the trackers know,
   * determines the storage class.
   */
  readonly path: string;
  /** An ancestor directory with the same storage class. Files that name the same directory share one query. */
  readonly classDirectory?: string;
}

export interface SmallFileToStore extends FileDestination {
  /** At most one chunk (4 MiB). The array must never change. */
  readonly bytes: Uint8Array;
}

/** Makes the bytes of new files durable before any path refers to them. */
export interface ContentStore {
  /**
   * Returns one content per file, in order. Files of the same class share chunks. Each must be published within a few
   * minutes. After `reupload` the caller stores them again, without shortcuts.
   */
  storeSmall(
    files: readonly SmallFileToStore[],
    signal: AbortSignal,
    shortcuts?: Shortcuts,
  ): Promise<readonly FileContent[]>;
  /** The content id that a small file with these bytes gets. Nothing is sent. The array must never change. */
  idOf(bytes: Uint8Array): Promise<ContentId>;
  /** The fast path of `idOf`. Undefined if the file is too large to hash on this thread. */
  maybeIdAtOnce(bytes: Uint8Array): ContentId | undefined;
}
