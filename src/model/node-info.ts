// What a reader learns about one node of the namespace.

import type { ContentId, Ino, LogIndex, WallMillis } from '../base/ids.ts';
import type { ExtendedAttribute } from './extended-attribute.ts';
import type { GrantEffect } from './grant.ts';
import type { Retention } from './retention.ts';
import type { TreeQuota } from './tree-quota.ts';

/** Which change of the log: an entry, and the operation's place in it. */
export interface ChangeName {
  readonly index: LogIndex;
  readonly position: number;
}

export type NodeKind = 'file' | 'directory' | 'symlink';

export interface Attributes {
  /** Permission bits, 0 to 0o7777. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly mtimeMs: WallMillis;
}

export interface NodeInfo extends Attributes {
  readonly ino: Ino;
  readonly kind: NodeKind;
  /** Index of the entry that wrote this version; what `expect` compares. */
  readonly version: LogIndex;
  /** Bytes of a file, length of a symlink's target, 0 for a directory. */
  readonly bytes: number;
  /** How many of a file's bytes are holes, if that is known. Only an estimate for st_blocks. */
  readonly holeBytes?: number;
  readonly ctimeMs: WallMillis;
  /** When the node got this name, if that was after `ctimeMs`. It is the ctime that stat(2) reports. */
  readonly movedMs?: WallMillis;
  readonly links: number;
  readonly contentId?: ContentId;
  /** `copies=3`: class of a file's version, or the policy set on a directory itself (absent: inherited). */
  readonly storageClass?: string;
  readonly target?: string;
  /** Directories: number of entries, and bytes and inodes of everything below. */
  readonly children?: number;
  readonly treeBytes?: number;
  readonly treeInodes?: number;
  readonly quota?: TreeQuota;
  readonly retention?: Retention;
  /** In order of names; absent when there are none. */
  readonly extended?: readonly ExtendedAttribute[];
  /** Of a version that is not the present one any more: the change that replaced it. */
  readonly until?: ChangeName;
  /** How grants change the reader's permissions on this node. */
  readonly grant?: GrantEffect;
}

export interface DirectoryEntry {
  readonly name: string;
  readonly node: NodeInfo;
}
