// Port: trees that a client changes alone. It answers its programs from its own memory and tells the trackers soon afterwards; whoever else looks there
// makes the trackers recall the lease first, and then sees everything.

import type { OffshoreError } from '../base/errors.ts';
import type { ContentId, Ino, LogIndex } from '../base/ids.ts';
import type { DoneBefore, JournaledFile } from '../model/tree-lease.ts';
import type { FileContent, GroupedOperation, OperationId } from '../model/operation.ts';
import type { Shortcuts } from './write/shortcuts.ts';

export interface TreeLeases {
  /**
   * Undefined when another client works there, a quota counts there, the format level is too low, or silent trackers do not hear that an earlier lease was given back:
   * then everything goes to the trackers at once, as ever.
   * The path leads to a directory by no symbolic link. `busy` while this client has a lease on it that it has not given back.
   */
  take(path: string, signal: AbortSignal): Promise<HeldTree | undefined>;
  /** Discards the journals that are waiting for their replay, and returns their number. Root only. */
  discardJournals(signal: AbortSignal): Promise<number>;
}

export interface HeldTree {
  /** The directory at the top. */
  readonly top: Ino;
  /** Aborts when another client looks there: everything has to be told soon, and the lease given back. */
  readonly recalled: AbortSignal;
  /** Aborts when another client was let in, with the reason. What was not told by then never happened. */
  readonly lost: AbortSignal;
  /**
   * The trackers were not heard for so long that they may let another client in. Nothing may be changed while it is true, and what is known of the tree may be old.
   * No event tells when it begins: ask right before each change.
   */
  readonly isSilent: boolean;
  /** Resolves as soon as the tree may be changed; at once where trackers are not silent. `signal` is the only limit. Throws when the lease is lost or given back. */
  heard(signal: AbortSignal): Promise<void>;
  /** A number for a node that is about to be made; each is larger than all before, and they are told in that order. Waits only for silent trackers, and when the numbers at hand are used up. */
  nextIno(signal: AbortSignal): Promise<Ino>;
  /**
   * All of them happen, in order and in one step, or none: then it throws, with `refused` among the details where one operation is to blame.
   * `lease-lost`: none happened, and none will. Answers the index, which is the version of all that they changed. One call at a time, of at most
   * `limits.togetherOperationsMax` operations. It waits until the trackers answer, even when the lease is lost meanwhile: who stops it does not know what happened.
   * Groups with one `operationId` are taken back together; without it each is for itself.
   */
  tell(
    operations: readonly GroupedOperation[],
    done: readonly DoneBefore[],
    signal: AbortSignal,
    operationId?: OperationId,
  ): Promise<LogIndex>;
  /** False below format level 5. */
  readonly hasJournal: boolean;
  /** Another stream of the journal, for the next group or for one file. Nothing is sent yet. */
  journalStream(): JournalStream;
  /** Leaves the journal to the leader once `before` has settled. The lease is silent from now on, and then lost. */
  forfeit(reason: OffshoreError, before?: Promise<unknown>): Promise<void>;
  /** No other client is let in for so long, which must be less than `limits.treeLeaseMarginMs`. Not while it `isSilent`. */
  keepFor(ms: number): void;
  /** Resolves when that time has passed. */
  kept(): Promise<void>;
  /** Gives it back, after everything was told. */
  release(): Promise<void>;
}

/** The leader replays its records when the lease ends, unless they are superseded: those of a file by its next publish, any others by the next `tell`. The stream must not be used after that. */
export interface JournalStream {
  /** Makes a record durable (`protocol/journal-record.ts`), one call at a time. If this throws, the record may have been appended all the same, and no other one may follow. */
  append(record: Uint8Array, signal: AbortSignal, file?: JournaledFile): Promise<void>;
  /** Removes the records of a group. */
  clear(signal: AbortSignal): Promise<void>;
}

export interface FilePlace {
  /** Where it will be, by no symbolic link: its directory says in which class it is stored, or the nearest one that the trackers know. */
  readonly path: string;
  /** A directory above it that gives files the same class. Files that name the same one cost one question. */
  readonly classDirectory?: string;
}

export interface SmallFile extends FilePlace {
  /** At most one chunk (4 MiB). The array must never change. */
  readonly bytes: Uint8Array;
}

/** Bytes of new files that are durable before any name leads to them. */
export interface ContentStore {
  /**
   * One content a file, in their order; those of one class share chunks. Each has to be published within a few minutes.
   * After `reupload` the caller stores them again, without shortcuts.
   */
  storeSmall(files: readonly SmallFile[], signal: AbortSignal, shortcuts?: Shortcuts): Promise<readonly FileContent[]>;
  /** The content id that a small file with these bytes gets. Nothing is sent. The array must never change. */
  idOf(bytes: Uint8Array): Promise<ContentId>;
}
