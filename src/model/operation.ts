// What users ask the namespace to change: the operations of `POST /v1/batch`, and what comes back for each.
// The wire carries them as JSON, the log in the frozen binary form of `storage/meta/core/codec/command-codec.ts`.
// Paths are absolute, without `.`, `..` and empty names: the client resolves those, the tracker refuses them.

import type { Brand } from '../base/brand.ts';
import type { ErrorCodeName } from '../base/error-codes.ts';
import type { ErrorDetails } from '../base/errors.ts';
import type { ChunkId, ContentId, Ino, LogIndex, PageId, WallMillis } from '../base/ids.ts';
import type { LockMode } from './lock.ts';
import type { ExtendedAttribute } from './extended-attribute.ts';
import type { ManifestEntry } from './manifest.ts';
import type { Retention } from './retention.ts';
import type { WriteBackInfo, JournaledFile } from './tree-lease.ts';
import type { TreeQuota } from './tree-quota.ts';
import type { ChangeName } from './node-info.ts';
import type { EditLockStep } from './edit-lock.ts';

/** Random 128 bits as 32 hex digits; all batches of one shell command carry the same. */
export type OperationId = Brand<string, 'OperationId'>;

/**
 * Precondition on the named node (for `rename` the one at `from`): nothing there, or exactly this version. Undefined: no condition. `ino` keeps
 * apart two files that one batch published, when one of them took the name of the other.
 */
export type Expect = { readonly kind: 'absent' } | { readonly kind: 'version'; readonly version: LogIndex; readonly ino?: Ino };

/** A page of a published file: carried along (one-page files), or named because it was staged before. */
export type PublishedPage =
  | { readonly kind: 'carried'; readonly entries: readonly ManifestEntry[] }
  | { readonly kind: 'staged'; readonly page: PageId };

export type FileContent =
  /** With a class, the leader later moves it to the seeders, and it may be larger. Format level 6. */
  | { readonly kind: 'inline'; readonly bytes: Uint8Array; readonly storageClass?: string }
  | {
    readonly kind: 'chunked';
    readonly bytes: number;
    readonly chunkBytes: number;
    /** `copies=3`. */
    readonly storageClass: string;
    readonly contentId: ContentId;
    readonly pages: readonly PublishedPage[];
    /** Index at which the writer read the layout, before its first touch. */
    readonly stamp: LogIndex;
    /** Upload session that staged the pages; needed when any page is `staged`. */
    readonly upload?: string;
  }
  | BundledContent;

/**
 * The bytes of a small file within a chunk that it shares with others. Readers compare them with the content id, which counts the file as one chunk of its own;
 * trackers cannot. Format level 2.
 */
export interface BundledContent {
  readonly kind: 'bundled';
  readonly bytes: number;
  readonly chunkBytes: number;
  readonly storageClass: string;
  readonly contentId: ContentId;
  readonly stamp: LogIndex;
  readonly bundle: BundleChunk;
  /** Where the file begins in the bundle. */
  readonly offset: number;
}

export interface BundleChunk {
  readonly chunk: ChunkId;
  readonly bytes: number;
}

export interface AttributeChange {
  readonly mode?: number;
  readonly uid?: number;
  readonly gid?: number;
  readonly mtimeMs?: WallMillis;
}

/** One extended attribute as it is to be; without a value it goes. */
export type ExtendedChange = Pick<ExtendedAttribute, 'name'> & Partial<Pick<ExtendedAttribute, 'value'>>;

/**
 * What becomes of symbolic links in a path: all are followed, all but the last name, or none. With `none` a path that leads through a link is refused with
 * `symlink-in-path`, so that nobody leaves a tree by one; an operation that is about links themselves still takes one as the last name. Format level 2.
 */
export type Follow = 'final-symlink' | 'never' | 'none';

/** Of operations whose kind says whether they follow the last name. */
interface Linked {
  readonly follow?: 'none';
}

/** One version of a node. `until`: the change that replaced it; absent for the present one. */
export interface NodeVersion {
  readonly ino: Ino;
  readonly version: LogIndex;
  readonly until?: ChangeName;
}

/** How the leader copies a node for a user who restores a tree in place. Clients cannot send it. Format level 6. */
export interface RestoredNode {
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
  /** `moved`: it comes from elsewhere, and the user may not write it. `unread`: the user cannot read the file. `link`: another name of a copy. */
  readonly marks: readonly ('moved' | 'unread' | 'link')[];
  /** Of the top: the path at which it may be attached, and the deepest existing directory on that path. */
  readonly place?: { readonly path: string; readonly directory: Ino };
}

/**
 * Appends a record to the journal of a lease: to the stream of `file`, or else to the stream of the holder's next group.
 * An empty record clears the stream. Format level 5.
 */
export interface JournalOperation {
  readonly kind: 'journal';
  readonly top: Ino;
  readonly granted: LogIndex;
  readonly file?: JournaledFile;
  /** The holder asks to send the stream's later records to witnesses. If it may, the outcome has a `version`. */
  readonly witnessed?: true;
  readonly record: Uint8Array;
}

/** An operation that stands for itself. */
export type SingleOperation =
  /**
   * `parents: 'make'` is `mkdir -p`: makes what is missing, an existing directory is no error. `inherit`: the client has no umask, so in a group-writable
   * set-gid directory the group also gets that directory's group bits. `implied`: a new directory gets the attribute `offshore.implied`
   * in the same step. At most one of the two; format level 5.
   */
  | (Linked & { readonly kind: 'make-directory'; readonly path: string; readonly mode: number; readonly parents: 'must-exist' | 'make'; readonly inherit?: 'group'; readonly implied?: true })
  /**
   * Creates or replaces a file in one step. Follows a final symlink. `parents` as above. `extended`: attributes that change in the same step, the others of a
   * file that is replaced stay; format level 2.
   */
  | (Linked & {
    readonly kind: 'publish'; readonly path: string; readonly content: FileContent; readonly attributes: AttributeChange;
    readonly parents: 'must-exist' | 'make'; readonly expect?: Expect; readonly extended?: readonly ExtendedChange[];
  })
  /** Opens or renews an upload session (24 h lease); `upload` is 32 random hex digits drawn by the client. */
  | { readonly kind: 'open-upload'; readonly upload: string }
  | { readonly kind: 'stage'; readonly upload: string; readonly storageClass: string; readonly entries: readonly ManifestEntry[]; readonly stamp: LogIndex }
  | { readonly kind: 'close-upload'; readonly upload: string }
  /**
   * POSIX rename; `replace: 'never'` refuses an existing target (`mv -n`, `mv -T` to nothing). `exchange` gives each of two nodes the other's name in one
   * step; format level 2. Never follows a final symlink.
   */
  | (Linked & { readonly kind: 'rename'; readonly from: string; readonly to: string; readonly replace: 'allowed' | 'never' | 'exchange'; readonly expect?: Expect })
  /** Copies one file or symlink by sharing its chunks; directories are made by the client, one by one. */
  | (Linked & { readonly kind: 'copy'; readonly from: string; readonly to: string; readonly replace: 'allowed' | 'never' })
  | (Linked & { readonly kind: 'symlink'; readonly path: string; readonly target: string })
  /** `file`: unlink of anything but a directory. `empty-directory`: rmdir. `tree`: anything, detached in one entry. */
  | (Linked & { readonly kind: 'remove'; readonly path: string; readonly what: 'file' | 'empty-directory' | 'tree'; readonly expect?: Expect })
  | { readonly kind: 'set-attributes'; readonly path: string; readonly change: AttributeChange; readonly follow: Follow; readonly expect?: Expect }
  /** Storage class for new files below a directory; undefined inherits again. */
  | (Linked & { readonly kind: 'set-policy'; readonly path: string; readonly storageClass?: string })
  /** What may hang below a directory; undefined: anything. Takes the place of the quota it had. */
  | (Linked & { readonly kind: 'set-quota'; readonly path: string; readonly quota?: TreeQuota; readonly expect?: Expect })
  /** How much of the past is kept below a directory; undefined: as above it. Takes the place of what it said. */
  | (Linked & { readonly kind: 'set-retention'; readonly path: string; readonly retention?: Retention; readonly expect?: Expect })
  /** One extended attribute; without a value it goes. */
  | { readonly kind: 'set-extended'; readonly path: string; readonly name: string; readonly value?: string; readonly follow: Follow; readonly expect?: Expect }
  /** Another name for a file or symbolic link; `from` is not followed. What has the name goes, if that is allowed. */
  | (Linked & { readonly kind: 'link'; readonly from: string; readonly to: string; readonly replace: 'allowed' | 'never' })
  /** Takes an advisory lock or renews it; `owner` is 32 random hex digits. The path is a name: nothing need be there. */
  | { readonly kind: 'take-lock'; readonly path: string; readonly owner: string; readonly mode: LockMode }
  | { readonly kind: 'drop-lock'; readonly path: string; readonly owner: string }
  /** Takes, drops or heeds a lock of WebDAV. Format level 4. */
  | { readonly kind: 'edit-lock'; readonly path: string; readonly step: EditLockStep }
  /**
   * Takes a lease on a directory and all below it (`tree-lease.ts`); one that the same client has there ends. The outcome says when it was granted (`version`), and
   * the first number that its holder may give to a node (`ino`). The path has no symbolic link. Format level 3.
   * `quota`: the holder keeps within a quota of the directory itself, which would otherwise prevent the lease. Format level 5.
   */
  | { readonly kind: 'take-lease'; readonly path: string; readonly quota?: 'enforced' }
  /**
   * Refused with `lease-lost` when the lease that was granted then has ended. `after`, the largest number that its holder has, asks for more of them: the outcome
   * says the next one that it may give (`ino`), unless it has used too few of the earlier ones.
   */
  | { readonly kind: 'renew-lease'; readonly top: Ino; readonly granted: LogIndex; readonly after?: Ino }
  | { readonly kind: 'drop-lease'; readonly top: Ino }
  | JournalOperation
  /** Takes one change back: what it replaced or removed comes back, what it made goes. Changes of one shell command are taken back newest first. */
  | { readonly kind: 'take-back'; readonly change: ChangeName; readonly conflicts: 'refuse' | 'overrule' }
  /**
   * Copies one version of a node, alone, into a tree that is built out of sight; without `into` it is the top of a new one. `attach` brings it to light.
   * `times`: whether the copy keeps the time of what it is a copy of. `link`: the source is already in that tree, and gets another name instead of a copy.
   * Format level 5.
   */
  | { readonly kind: 'copy-node'; readonly source: NodeVersion; readonly into?: { readonly directory: Ino; readonly name: string }; readonly times: 'kept' | 'now'; readonly link?: true; readonly restored?: RestoredNode }
  /** Puts the top of a tree that was removed, or built out of sight, in a place; what is there is removed whole. */
  | (Linked & { readonly kind: 'attach'; readonly ino: Ino; readonly path: string; readonly replace: 'allowed' | 'never' })
  /** The tree as it is, or as it was right after an earlier entry, stays readable until the snapshot is dropped. */
  | { readonly kind: 'make-snapshot'; readonly name: string; readonly at?: LogIndex }
  | { readonly kind: 'drop-snapshot'; readonly name: string };

/** Operations that look up a path, and so can refuse to follow links. */
const resolvingKinds = [
  'make-directory', 'publish', 'rename', 'copy', 'symlink', 'remove', 'set-attributes', 'set-policy', 'set-quota', 'set-retention', 'set-extended', 'link', 'attach',
] as const satisfies readonly SingleOperation['kind'][];

/** What `together` takes: changes of the tree. */
const groupedKinds = [...resolvingKinds, 'take-back', 'edit-lock'] as const satisfies readonly SingleOperation['kind'][];

export type ResolvingOperation = Extract<SingleOperation, { readonly kind: (typeof resolvingKinds)[number] }>;

export type GroupedOperation = Extract<SingleOperation, { readonly kind: (typeof groupedKinds)[number] }>;

export type Operation =
  | SingleOperation
  /**
   * All of them happen, in order, or none does. Quotas are asked once, at the end. The outcome is that of the last one; `refused` among the details of a refusal
   * is the place in the list, from 0, of the operation that could not be done, and absent when a quota is too small for all of them. Format level 2.
   * `done`: the holder of a lease did them before, in its own memory; one for each. Format level 3.
   */
  | { readonly kind: 'together'; readonly operations: readonly GroupedOperation[]; readonly done?: readonly WriteBackInfo[] };

export type OperationKind = Operation['kind'];

/** Those of `together` in place of it. */
export function singlesOf(operations: readonly Operation[]): readonly SingleOperation[] {
  if (operations.every((each) => each.kind !== 'together')) return operations;
  return operations.flatMap((each): readonly SingleOperation[] => (each.kind === 'together' ? each.operations : [each]));
}

export function isResolving(operation: Operation): operation is ResolvingOperation {
  return resolvingKinds.some((kind) => kind === operation.kind);
}

export function isGrouped(operation: Operation): operation is GroupedOperation {
  return groupedKinds.some((kind) => kind === operation.kind);
}

/** The format level that a cluster must have for the operation (docs/formats.md, Levels): older trackers stop at some, and pass over parts of others. */
export function levelOfOperation(operation: Operation): number {
  if (operation.kind === 'copy-node' && operation.restored !== undefined) return 6;
  if (operation.kind === 'together' ? operation.operations.some(logsBody) : logsBody(operation)) return 6;
  if (operation.kind === 'together' ? operation.operations.some(needsLevel5) : needsLevel5(operation)) return 5;
  if (operation.kind === 'edit-lock' || (operation.kind === 'together' && operation.operations.some(({ kind }) => kind === 'edit-lock'))) return 4;
  if (operation.kind === 'take-lease' || operation.kind === 'renew-lease' || operation.kind === 'drop-lease' || (operation.kind === 'together' && operation.done !== undefined)) return 3;
  const isNew = operation.kind === 'together' || ('follow' in operation && operation.follow === 'none')
    || (operation.kind === 'publish' && (operation.extended !== undefined || operation.content.kind === 'bundled')) || (operation.kind === 'rename' && operation.replace === 'exchange');
  return isNew ? 2 : 1;
}

function logsBody(operation: SingleOperation): boolean {
  return operation.kind === 'publish' && operation.content.kind === 'inline' && operation.content.storageClass !== undefined;
}

function needsLevel5(operation: SingleOperation): boolean {
  if (operation.kind === 'take-lease') return operation.quota !== undefined;
  if (operation.kind === 'copy-node') return operation.link !== undefined;
  return operation.kind === 'journal' || (operation.kind === 'make-directory' && (operation.inherit ?? operation.implied) !== undefined);
}

/** The operation for a cluster of this level. Clients may always ask to inherit the group bits; below level 5 they get the mode that they gave. */
export function forLevel(operation: Operation, level: number): Operation {
  const plain = <Single extends SingleOperation>(single: Single): Single => {
    const { inherit: _dropped, ...rest } = single as Single & { readonly inherit?: 'group' };
    return rest as Single;
  };
  if (level >= 5) return operation;
  return operation.kind === 'together' ? { ...operation, operations: operation.operations.map(plain) } : plain(operation);
}

/** What one operation did. `index` is where in the log; `version` what the node has now. */
export type Outcome =
  | {
    readonly ok: true; readonly index: LogIndex;
    /** The node made or changed; absent where there is none (close-upload). */
    readonly ino?: Ino; readonly version?: LogIndex; readonly contentId?: ContentId;
    /** `stage`: the name of the page. */
    readonly page?: PageId;
    /** `remove`: inodes that went. */
    readonly removed?: number;
  }
  | { readonly ok: false; readonly code: ErrorCodeName; readonly details: ErrorDetails };
