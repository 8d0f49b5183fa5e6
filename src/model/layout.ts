// The layout: per class and partition the seeders that hold it. Small enough to be cached by every part.

import { mustExist } from '../base/assert.ts';
import type { ChunkId, Incarnation, LogIndex, NodeName, SeederId } from '../base/ids.ts';
import { partitionOf } from './chunk.ts';
import type { ClassCode } from './storage-class.ts';

/**
 * `up` · `down`: silent past the limit · `maintenance`: stopped cleanly, or said to be away, expected back ·
 * `draining`: gives everything to others · `cordoned`: keeps what it has and gets nothing new · `removed`: for good.
 */
export type SeederState = 'up' | 'down' | 'maintenance' | 'draining' | 'cordoned' | 'removed';

export interface SeederInfo {
  readonly id: SeederId;
  readonly name: NodeName;
  readonly incarnation: Incarnation;
  /** Base URL, `http://127.0.0.1:7101`. */
  readonly url: string;
  /** As the seeder itself says. */
  readonly zone: string;
  /** Zone that an administrator gave it; counts instead of its own. */
  readonly label?: string;
  readonly host: string;
  /** Bytes the seeder offers; the planner shares slots by it. */
  readonly capacityBytes: number;
  readonly state: SeederState;
}

export interface PartitionLists {
  /** Where writes go, in rank order; position = shard number for ec. */
  readonly now: readonly SeederId[];
  /** Index at which `now` last changed. */
  readonly since: LogIndex;
  /** Every seeder that was in `now` since the partition was last settled; reads may use them. */
  readonly before: readonly SeederId[];
}

export interface ClassLayout {
  readonly classCode: ClassCode;
  /** One element a partition; the length is a power of two. */
  readonly partitions: readonly PartitionLists[];
}

export interface Layout {
  /** Index of the entry that last changed anything here. */
  readonly version: LogIndex;
  readonly seeders: readonly SeederInfo[];
  readonly classes: readonly ClassLayout[];
}

/** The zone that counts. */
export function zoneOf(seeder: Pick<SeederInfo, 'zone' | 'label'>): string {
  return seeder.label ?? seeder.zone;
}

/** The lists of a chunk; undefined when the class has no layout yet. */
export function listsOf(layout: Layout, classCode: ClassCode, chunk: ChunkId): PartitionLists | undefined {
  const found = layout.classes.find((each) => each.classCode === classCode);
  if (found === undefined) return undefined;
  return mustExist(found.partitions[partitionOf(chunk, found.partitions.length)], 'every chunk has a partition');
}

/** The seeders a reader may ask: the places of `now` that hold something of the chunk, all unless said, then those of `before` that are not among them. */
export function readersOf(layout: Layout, lists: PartitionLists | undefined, places?: number): readonly SeederInfo[] {
  return [...new Set([...(lists?.now ?? []).slice(0, places), ...(lists?.before ?? [])])].map((id) => seederById(layout, id)).filter((seeder) => seeder !== undefined);
}

export function seederById(layout: Layout, id: SeederId): SeederInfo | undefined {
  return layout.seeders.find((seeder) => seeder.id === id);
}
