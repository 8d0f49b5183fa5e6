// What is remembered about changes of the namespace, as readers see it.

import { OffshoreError } from '../base/errors.ts';
import type { Ino, LogIndex, WallMillis } from '../base/ids.ts';
import type { ChangeName, NodeInfo, NodeKind } from './node-info.ts';
import type { OperationId, OperationKind, Outcome } from './operation.ts';

/** One row of the changes table. */
export interface Change {
  readonly index: LogIndex;
  readonly position: number;
  readonly operation: OperationId;
  readonly user: string;
  /** The key or link that the user asked with; absent in an open cluster. */
  readonly key?: string;
  readonly wallMs: WallMillis;
  readonly what: OperationKind;
  readonly ino: Ino;
  /** As the user named them; two for rename and copy. */
  readonly paths: readonly string[];
  /** Of a rename: the node at the second path got the first one. */
  readonly exchanged?: true;
}

/** One change, or all changes of one operation by the first of them. */
export interface LoggedChange extends Change {
  /** Of an operation: how many changes it made that are still remembered. `index` is that of the last. */
  readonly changes?: number;
  /** Of an operation with several changes: how many files it wrote. Absent if the page does not cover all of it. */
  readonly files?: number;
}

/** `next`: from where to go on, if there may be more. */
export interface LogPage {
  readonly changes: readonly LoggedChange[];
  readonly next?: ChangeName;
}

/** What was at a path from an entry on. `gone`: the entry that took it away from there. */
export interface PathVersion {
  readonly index: LogIndex;
  readonly node: NodeInfo;
  readonly gone?: LogIndex;
}

export interface VersionsPage {
  readonly versions: readonly PathVersion[];
  /** Pass as `before` for older ones; absent at the end of what is remembered. */
  readonly next?: LogIndex;
}

/** `last`: of the user, without what took something back and what was taken back. */
export type UndoTarget =
  | { readonly kind: 'last' }
  | { readonly kind: 'index'; readonly index: LogIndex }
  | { readonly kind: 'operation'; readonly operation: OperationId };

export interface UndoConflict {
  readonly index: LogIndex;
  readonly path: string;
  readonly reason: string;
  /** The error code, unless later changes are in the way: only those can be overruled. */
  readonly code?: string;
}

/** Why a change cannot be taken back. */
export function undoConflict({ index, paths }: Pick<Change, 'index' | 'paths'>, { code, details }: Outcome & { readonly ok: false }): UndoConflict {
  const place = { index, path: paths.at(-1) ?? '' };
  if (code === 'precondition-failed') return { ...place, reason: String(details['reason'] ?? code) };
  const { message } = new OffshoreError(code);
  return { ...place, code, reason: typeof details['hint'] === 'string' ? `${message}. ${details['hint']}` : message };
}

/** What taking an operation back would do, tried on the state as it is. Lists hold the first of them. */
export interface UndoPlan {
  readonly operation: OperationId;
  readonly user: string;
  readonly wallMs: WallMillis;
  readonly first: LogIndex;
  readonly last: LogIndex;
  /** `undone`: somebody took it back already. */
  readonly state: 'done' | 'undone';
  readonly total: number;
  /** Newest first, the order in which they are taken back. */
  readonly changes: readonly LoggedChange[];
  /** So many of the newest were tried. */
  readonly checked: number;
  readonly conflicting: number;
  readonly conflicts: readonly UndoConflict[];
}

/** The top of something that was removed and can come back. */
export interface RemovedNode {
  readonly ino: Ino;
  readonly kind: NodeKind;
  /** What it was called; if its directory moved since, what it would be called now. */
  readonly path: string;
  /** Entry that removed it. */
  readonly index: LogIndex;
  readonly wallMs: WallMillis;
  readonly user: string;
  /** With everything in it, itself included. */
  readonly bytes: number;
  readonly inodes: number;
  /** What removed it; absent from trackers of the first release. */
  readonly operation?: OperationId;
}

export interface RemovedPage {
  readonly nodes: readonly RemovedNode[];
  /** Pass as `before` for older ones; says nothing else. */
  readonly next?: string;
}

/** The tree as it was right after an entry, kept under a name. */
export interface Snapshot {
  readonly name: string;
  readonly index: LogIndex;
  /** When it was made, and by whom. */
  readonly wallMs: WallMillis;
  readonly user: string;
}
