// Helpers shared by the operations on a known tree: path resolution and validation. The rules and their order must
// match `storage/meta/core`.

import { unreachable } from '../../../base/assert.ts';
import type { Ino, LogIndex, WallMillis } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { exceedsUtf8 } from '../../../base/utf8.ts';
import type { Expect, GroupedOperation, Operation, Outcome } from '../../../model/operation.ts';
import { type KnownNode, type KnownTree, type Refused, refused, type Spot, type Unknown } from './known-tree.ts';

/** The sequence number and time of one change. */
export interface Turn {
  readonly number: number;
  /** The provisional version of the changed node, until the trackers assign the real one. */
  readonly version: LogIndex;
  readonly wallMs: WallMillis;
  /** The inode number to use if the change creates a node. */
  readonly ino: Ino | undefined;
  /** The command that the change belongs to; absent if it belongs to none. */
  readonly operationId?: string | undefined;
}

/** A change to be committed to the trackers. */
export interface Change {
  readonly operation: GroupedOperation;
  /** The node that it creates, writes or moves. */
  readonly node: KnownNode;
  /** `writes`: changes the attributes or content of an existing node. `names`: changes only directory entries. */
  readonly what: 'creates' | 'writes' | 'names';
  /** The directory entries that it changes. */
  readonly spots: readonly Spot[];
  /** The previous modification times of their directories. */
  readonly times: readonly (readonly [KnownNode, WallMillis])[];
}

/** `unknown` means that nothing was changed: fetch the missing information and retry. */
export type Performed = Done | Refused | Unknown;

export interface Done {
  readonly outcome: Extract<Outcome, { ok: true }>;
  /** Absent if the operation changed nothing. */
  readonly change?: Change;
}

export type Of<K extends Operation['kind']> = Extract<Operation, { kind: K }>;

export type TakenSpot = Spot & { readonly node: KnownNode };

export const elsewhere = { unknown: 'remote' } as const;

export function isSpot<S extends Spot>(found: S | Refused | Unknown): found is S {
  return !('ok' in found) && !('unknown' in found);
}

export function placeOf(tree: KnownTree, path: string): Spot | Refused | Unknown {
  const isTooDeep = path.length >= limits.directoryDepthMax && path.split('/').length > limits.directoryDepthMax;
  const isTooLong = isTooDeep || exceedsUtf8(path, limits.pathBytesMax);
  return isTooLong ? refused('path-too-long', path) : tree.find(path);
}

export function thereAt(tree: KnownTree, path: string): TakenSpot | Refused | Unknown {
  const spot = placeOf(tree, path);
  if (!isSpot(spot)) return spot;
  return spot.node === undefined ? refused('not-found', path) : { ...spot, node: spot.node };
}

export function namesIn(directory: KnownNode, path: string, { name, changed }: Spot): 'none' | 'some' | Unknown {
  for (const { node } of directory.entries.values()) if (node !== undefined) return 'some';
  if (directory.standing === 'complete') return 'none';
  return { unknown: 'names', directory, path, name, changed: Math.max(changed, directory.changed) };
}

export function unexpected(expect: Expect | undefined, node: KnownNode | undefined, path: string): Refused | undefined {
  switch (expect?.kind) {
    case undefined:
      return undefined;
    case 'absent':
      return node === undefined ? undefined : refused('exists', path);
    case 'version': {
      const isIt = node?.info.version === expect.version && (expect.ino === undefined || expect.ino === node.ino);
      return isIt ? undefined : refused('precondition-failed', path);
    }
    default:
      return unreachable(expect);
  }
}

/** Updates the modification times of the directories, and returns the previous times. */
export function touch(directories: readonly KnownNode[], { wallMs, number }: Turn): Change['times'] {
  const times = directories.map((directory) => [directory, directory.info.mtimeMs] as const);
  for (const directory of directories) {
    directory.info = { ...directory.info, mtimeMs: wallMs };
    directory.changed = number;
    directory.timed = number;
  }
  return times;
}

export function written(node: KnownNode, operation: GroupedOperation, { number, version }: Turn): Done {
  node.changed = number;
  return {
    outcome: { ok: true, index: version, ino: node.ino, version },
    change: { operation, node, what: 'writes', spots: [], times: [] },
  };
}
