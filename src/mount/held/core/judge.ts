// What operations on a known tree have in common: where they happen, and what refuses them. The rules and their order are those of `storage/meta/core`.

import { unreachable } from '../../../base/assert.ts';
import type { Ino, LogIndex, WallMillis } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { exceedsUtf8 } from '../../../base/utf8.ts';
import type { Expect, GroupedOperation, Operation, Outcome } from '../../../model/operation.ts';
import { type KnownNode, type KnownTree, type Refused, refused, type Spot, type Unknown } from './known-tree.ts';

/** One change, and when. */
export interface Turn {
  readonly number: number;
  /** Of what it changes, until the trackers say which one it is. */
  readonly version: LogIndex;
  readonly wallMs: WallMillis;
  /** For a node that it makes. */
  readonly ino: Ino | undefined;
  /** The command that it is a part of; absent: one of its own. */
  readonly operationId?: string | undefined;
}

/** What the trackers are to be told. */
export interface Change {
  readonly operation: GroupedOperation;
  /** What it makes, writes, or gives another place. */
  readonly node: KnownNode;
  /** `writes`: attributes or bytes of a node that is there. `names`: only where names lead. */
  readonly what: 'makes' | 'writes' | 'names';
  /** Names that lead elsewhere now. */
  readonly spots: readonly Spot[];
  /** When the names of their directories changed last before. */
  readonly times: readonly (readonly [KnownNode, WallMillis])[];
}

/** With `unknown` nothing has changed: the same again once it is known. */
export type Performed = Done | Refused | Unknown;

export interface Done {
  readonly outcome: Extract<Outcome, { ok: true }>;
  /** Absent: everything is as it was. */
  readonly change?: Change;
}

export type Of<K extends Operation['kind']> = Extract<Operation, { kind: K }>;

export type TakenSpot = Spot & { readonly node: KnownNode };

export const elsewhere = { unknown: 'elsewhere' } as const;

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
  if (directory.standing === 'whole') return 'none';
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

/** Their names change now. Answers when they did before. */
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
