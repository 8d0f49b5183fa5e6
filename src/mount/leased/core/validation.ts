// Helpers shared by the operations on a tree cache: path resolution and validation. The rules and their order must
// match `storage/meta/core`.

import { unreachable } from '../../../base/assert.ts';
import type { Ino, LogIndex, WallMillis } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { exceedsUtf8 } from '../../../base/utf8.ts';
import type { Expect, GroupedOperation, Operation, Outcome } from '../../../model/operation.ts';
import {
  type CachedNode,
  type TreeCache,
  type FailedOutcome,
  refused,
  type Dentry,
  type CacheMiss,
} from './tree-cache.ts';

/** The sequence number and time of one change. */
export interface ChangeContext {
  readonly number: number;
  /** The provisional version of the changed node, until the trackers assign the real one. */
  readonly version: LogIndex;
  readonly wallMs: WallMillis;
  /** The trackers record the time of a rename. */
  readonly datesMoves?: boolean;
  /** The inode number to use if the change creates a node. */
  readonly ino: Ino | undefined;
  /** The command that the change belongs to; absent if it belongs to none. */
  readonly operationId?: string | undefined;
}

/** A change to be committed to the trackers. */
export interface LocalChange {
  readonly operation: GroupedOperation;
  /** The node that it creates, writes or moves. */
  readonly node: CachedNode;
  /** `writes`: changes the attributes or content of an existing node. `names`: changes only directory entries. */
  readonly what: 'creates' | 'writes' | 'names';
  /** The directory entries that it changes. */
  readonly dentries: readonly Dentry[];
  /** The previous modification times of their directories. */
  readonly times: readonly (readonly [CachedNode, WallMillis])[];
}

/** `unknown` means that nothing was changed: fetch the missing information and retry. */
export type LocalResult = AppliedLocally | FailedOutcome | CacheMiss;

export interface AppliedLocally {
  readonly outcome: Extract<Outcome, { ok: true }>;
  /** Absent if the operation changed nothing. */
  readonly change?: LocalChange;
}

export type OperationOfKind<K extends Operation['kind']> = Extract<Operation, { kind: K }>;

export type PositiveDentry = Dentry & { readonly node: CachedNode };

export const needsTrackers = { unknown: 'remote' } as const;

export function isDentry<S extends Dentry>(found: S | FailedOutcome | CacheMiss): found is S {
  return !('ok' in found) && !('unknown' in found);
}

export function resolveDentry(tree: TreeCache, path: string): Dentry | FailedOutcome | CacheMiss {
  const isTooDeep = path.length >= limits.directoryDepthMax && path.split('/').length > limits.directoryDepthMax;
  const isTooLong = isTooDeep || exceedsUtf8(path, limits.pathBytesMax);
  return isTooLong ? refused('path-too-long', path) : tree.find(path);
}

export function resolveExisting(tree: TreeCache, path: string): PositiveDentry | FailedOutcome | CacheMiss {
  const dentry = resolveDentry(tree, path);
  if (!isDentry(dentry)) return dentry;
  return dentry.node === undefined ? refused('not-found', path) : { ...dentry, node: dentry.node };
}

export function namesIn(directory: CachedNode, path: string, { name, changed }: Dentry): 'none' | 'some' | CacheMiss {
  for (const { node } of directory.entries.values()) if (node !== undefined) return 'some';
  if (directory.coverage === 'complete') return 'none';
  return { unknown: 'names', directory, path, name, changed: Math.max(changed, directory.changed) };
}

export function checkPrecondition(
  expect: Expect | undefined,
  node: CachedNode | undefined,
  path: string,
): FailedOutcome | undefined {
  switch (expect?.kind) {
    case undefined:
      return undefined;
    case 'absent':
      return node === undefined ? undefined : refused('exists', path);
    case 'version': {
      const matches = node?.info.version === expect.version && (expect.ino === undefined || expect.ino === node.ino);
      return matches ? undefined : refused('precondition-failed', path);
    }
    default:
      return unreachable(expect);
  }
}

/** Updates the modification times of the directories, and returns the previous times. */
export function touch(directories: readonly CachedNode[], { wallMs, number }: ChangeContext): LocalChange['times'] {
  const times = directories.map((directory) => [directory, directory.info.mtimeMs] as const);
  for (const directory of directories) {
    directory.info = { ...directory.info, mtimeMs: wallMs };
    directory.changed = number;
    directory.mtimeChanged = number;
  }
  return times;
}

export function recordWrite(
  node: CachedNode,
  operation: GroupedOperation,
  { number, version }: ChangeContext,
): AppliedLocally {
  node.changed = number;
  return {
    outcome: { ok: true, index: version, ino: node.ino, version },
    change: { operation, node, what: 'writes', dentries: [], times: [] },
  };
}
