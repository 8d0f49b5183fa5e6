// What is wanted, summed per slice: how much of a partition is missing here, and which set that is. Memory only: made from the rows at the
// start and changed with them, so that a report costs no scan.

import { fromHex } from '../../../base/bytes.ts';
import type { ChunkKey } from '../../../model/chunk.ts';
import type { WantedSums } from '../../../model/feed.ts';
import { addToDigest, digestFromBytes, formatDigest, subtractFromDigest, zeroDigest, type InventoryDigest } from '../../../model/inventory-digest.ts';
import type { ClassCode } from '../../../model/storage-class.ts';
import { shardKey, sliceRefOf } from './inventory.ts';

export interface WantedTally {
  readonly chunks: number;
  readonly bytes: number;
  readonly sum: InventoryDigest;
}

export const nothingWanted: WantedTally = { chunks: 0, bytes: 0, sum: zeroDigest };

/** The tally after one chunk came or went. Ids are hashes already, so they are summed as they are. */
export function changeWanted(tally: WantedTally, chunk: Pick<ChunkKey, 'chunk'> & { readonly bytes: number }, by: 1 | -1): WantedTally {
  const move = by === 1 ? addToDigest : subtractFromDigest;
  return { chunks: tally.chunks + by, bytes: tally.bytes + by * chunk.bytes, sum: move(tally.sum, digestFromBytes(fromHex(chunk.chunk.slice(32)))) };
}

export function toWantedSums(tally: WantedTally): { readonly wanted?: WantedSums } {
  return tally.chunks === 0 ? {} : { wanted: { chunks: tally.chunks, bytes: tally.bytes, sum: formatDigest(tally.sum) } };
}

export class WantedTable {
  /** By class and slot, then by slice; only what is not nothing. */
  readonly #slots = new Map<number, Map<number, WantedTally>>();

  get isEmpty(): boolean {
    return this.#slots.size === 0;
  }

  change(key: ChunkKey, { before, after }: { readonly before: number | undefined; readonly after: number | undefined }): void {
    const { classCode, shard, slice } = sliceRefOf(key);
    const slices = this.#slots.get(shardKey({ classCode, shard })) ?? new Map<number, WantedTally>();
    let tally = slices.get(slice) ?? nothingWanted;
    if (before !== undefined) tally = changeWanted(tally, { chunk: key.chunk, bytes: before }, -1);
    if (after !== undefined) tally = changeWanted(tally, { chunk: key.chunk, bytes: after }, 1);
    if (tally.chunks === 0) slices.delete(slice);
    else slices.set(slice, tally);
    if (slices.size === 0) this.#slots.delete(shardKey({ classCode, shard }));
    else this.#slots.set(shardKey({ classCode, shard }), slices);
  }

  /** Slices [first, end) of one class and slot. */
  sum(range: { readonly classCode: ClassCode; readonly shard: number; readonly first: number; readonly end: number }): WantedTally {
    const slices = this.#slots.get(shardKey(range));
    let total = nothingWanted;
    if (slices === undefined) return total;
    for (let slice = range.first; slice < range.end; slice += 1) {
      const each = slices.get(slice);
      if (each !== undefined) total = { chunks: total.chunks + each.chunks, bytes: total.bytes + each.bytes, sum: addToDigest(total.sum, each.sum) };
    }
    return total;
  }
}
