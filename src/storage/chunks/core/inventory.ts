// Counts and digests per slice: what the inventory is made of. A tally changes only together with the rows it counts;
// the digest covers chunks that are held and live, nothing else.

import { limits } from '../../../base/limits.ts';
import type { ChunkKey } from '../../../model/chunk.ts';
import { sliceOf } from '../../../model/chunk.ts';
import { addToDigest, formatDigest, subtractFromDigest, zeroDigest, type InventoryDigest } from '../../../model/inventory-digest.ts';
import type { ClassCode } from '../../../model/storage-class.ts';
import type { Mark } from './mark.ts';

export interface SliceRef {
  readonly classCode: ClassCode;
  readonly shard: number;
  readonly slice: number;
}

/** Where a walk over all slices is: classes in order, each from its first slice to its last. */
export interface SlicePlace {
  readonly classCode: ClassCode;
  readonly slice: number;
}

/** Slices [first, end). */
export interface SliceRun {
  readonly classCode: ClassCode;
  readonly first: number;
  readonly end: number;
}

export interface SliceTally {
  readonly live: number;
  readonly fresh: number;
  readonly condemned: number;
  /** Bodies of all three. */
  readonly bytes: number;
  /** Sum of the terms of the live ones. */
  readonly digest: InventoryDigest;
}

export const emptyTally: SliceTally = { live: 0, fresh: 0, condemned: 0, bytes: 0, digest: zeroDigest };

export function isEmptyTally(tally: SliceTally): boolean {
  return tally.live === 0 && tally.fresh === 0 && tally.condemned === 0;
}

export function sliceRefOf(key: ChunkKey): SliceRef {
  return { classCode: key.classCode, shard: key.shard, slice: sliceOf(key.chunk) };
}

interface Member {
  readonly mark: Mark;
  readonly bytes: number;
}

/** The tally after one chunk changed; undefined stands for not held. `term` is asked for only when the live set changes. */
export function changeTally(tally: SliceTally, change: { readonly before: Member | undefined; readonly after: Member | undefined }, term: () => InventoryDigest): SliceTally {
  const { before, after } = change;
  const wasLive = before?.mark.kind === 'live';
  const isLive = after?.mark.kind === 'live';
  const count = (kind: Mark['kind']): number => (after?.mark.kind === kind ? 1 : 0) - (before?.mark.kind === kind ? 1 : 0);
  return {
    live: tally.live + count('live'),
    fresh: tally.fresh + count('fresh'),
    condemned: tally.condemned + count('condemned'),
    bytes: tally.bytes + (after?.bytes ?? 0) - (before?.bytes ?? 0),
    digest: wasLive === isLive ? tally.digest : isLive ? addToDigest(tally.digest, term()) : subtractFromDigest(tally.digest, term()),
  };
}

/** A sum of slices stays true until one of their stretches changes. So many slices are a stretch: a partition of a usual class. */
const stretchSlices = limits.slices / limits.partitionsInitial;

interface SliceSum {
  readonly tally: SliceTally;
  /** As reports carry it. */
  readonly digest: string;
  /** Chunks of other slots. */
  readonly foreign: number;
}

/** Every tally of the store, in memory; the index writes the rows. */
export class SliceTable {
  readonly #byShard = new Map<number, Map<number, SliceTally>>();
  readonly #counts = { live: 0, fresh: 0, condemned: 0 };
  /** Seeders report all partitions every second, and few of them change. By slot and first slice. */
  readonly #sums = new Map<number, SliceSum & { readonly end: number; readonly at: number }>();
  /** By class and stretch: which change was the last one there. */
  readonly #changedAt = new Map<number, number>();
  #changes = 0;

  get(ref: SliceRef): SliceTally {
    return this.#byShard.get(shardKey(ref))?.get(ref.slice) ?? emptyTally;
  }

  set(ref: SliceRef, tally: SliceTally): void {
    const before = this.get(ref);
    for (const mark of ['live', 'fresh', 'condemned'] as const) this.#counts[mark] += tally[mark] - before[mark];
    let slices = this.#byShard.get(shardKey(ref));
    if (slices === undefined) {
      slices = new Map();
      this.#byShard.set(shardKey(ref), slices);
    }
    if (isEmptyTally(tally)) slices.delete(ref.slice);
    else slices.set(ref.slice, tally);
    this.#changes += 1;
    this.#changedAt.set(stretchKey(ref), this.#changes);
  }

  /** All slices [first, end) of one class and slot in one tally. */
  sum(range: SliceRun & { readonly shard: number }): SliceSum {
    const name = shardKey(range) * limits.slices + range.first;
    const known = this.#sums.get(name);
    if (known?.end === range.end && this.#lastChange(range) <= known.at) return known;
    const { tally, foreign } = this.#add(range);
    const sum = { tally, digest: formatDigest(tally.digest), foreign, end: range.end, at: this.#changes };
    this.#sums.set(name, sum);
    return sum;
  }

  #lastChange(range: SliceRun): number {
    const { classCode } = range;
    let last = 0;
    const end = stretchKey({ classCode, slice: range.end - 1 });
    for (let stretch = stretchKey({ classCode, slice: range.first }); stretch <= end; stretch += 1) last = Math.max(last, this.#changedAt.get(stretch) ?? 0);
    return last;
  }

  #add(range: SliceRun & { readonly shard: number }): Pick<SliceSum, 'tally' | 'foreign'> {
    let tally = emptyTally;
    let foreign = 0;
    for (const [key, slices] of this.#byShard) {
      if (classOf(key) !== range.classCode) continue;
      for (const each of talliesIn(slices, range)) {
        if (key === shardKey(range)) tally = addTallies(tally, each);
        else foreign += each.live + each.fresh + each.condemned;
      }
    }
    return { tally, foreign };
  }

  /** The next run of neighbouring slices in which something has this mark, from `from` on. */
  nextRun(mark: Mark['kind'], from: SlicePlace): SliceRun | undefined {
    if (this.#counts[mark] === 0) return undefined;
    const classes = [...new Set([...this.#byShard.keys()].map(classOf))].filter((each) => each >= from.classCode).sort((left, right) => left - right);
    for (const classCode of classes) {
      const shards = [...this.#byShard].flatMap(([key, slices]) => (classOf(key) === classCode ? [slices] : []));
      const has = (slice: number): boolean => shards.some((slices) => (slices.get(slice)?.[mark] ?? 0) > 0);
      const first = firstMarked(shards, mark, classCode === from.classCode ? from.slice : 0);
      let end = first;
      while (end < limits.slices && has(end)) end += 1;
      if (end > first) return { classCode, first, end };
    }
    return undefined;
  }

  /** How many held chunks have the mark. */
  count(mark: Mark['kind']): number {
    return this.#counts[mark];
  }

  totals(): { readonly chunks: number; readonly bytes: number } {
    let chunks = 0;
    let bytes = 0;
    for (const slices of this.#byShard.values()) {
      for (const each of slices.values()) {
        chunks += each.live + each.fresh + each.condemned;
        bytes += each.bytes;
      }
    }
    return { chunks, bytes };
  }
}

function classOf(key: number): ClassCode {
  return Math.floor(key / 256) as ClassCode;
}

/** The first slice with the mark, from `from` on; `limits.slices` when there is none. Few slices are marked as a rule, and a small store has few at all. */
function firstMarked(shards: readonly ReadonlyMap<number, SliceTally>[], mark: Mark['kind'], from: number): number {
  let first: number = limits.slices;
  for (const slices of shards) for (const [slice, tally] of slices) if (slice >= from && slice < first && tally[mark] > 0) first = slice;
  return first;
}

/** A partition of many slices in a small store is found by looking at those that there are. */
function* talliesIn(slices: ReadonlyMap<number, SliceTally>, { first, end }: { readonly first: number; readonly end: number }): Generator<SliceTally> {
  if (slices.size < end - first) {
    for (const [slice, tally] of slices) if (slice >= first && slice < end) yield tally;
    return;
  }
  for (let slice = first; slice < end; slice += 1) {
    const tally = slices.get(slice);
    if (tally !== undefined) yield tally;
  }
}

function stretchKey({ classCode, slice }: Pick<SliceRef, 'classCode' | 'slice'>): number {
  return classCode * limits.slices + Math.floor(slice / stretchSlices);
}

export function shardKey(ref: { readonly classCode: ClassCode; readonly shard: number }): number {
  return ref.classCode * 256 + ref.shard;
}

function addTallies(left: SliceTally, right: SliceTally): SliceTally {
  return {
    live: left.live + right.live,
    fresh: left.fresh + right.fresh,
    condemned: left.condemned + right.condemned,
    bytes: left.bytes + right.bytes,
    digest: addToDigest(left.digest, right.digest),
  };
}
