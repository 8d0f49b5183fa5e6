// What live chunks add up to, for a slice or a partition: counts, bytes, and a digest for each slot of the class. Sums have no order, so an
// event can be taken back, and a sum be had as of an older index.

import { addToDigest, digestTerm, formatDigest, subtractFromDigest, zeroDigest } from '../../../../model/inventory-digest.ts';
import { type ClassCode, fromClassCode, shardNumbers, slotsOf } from '../../../../model/storage-class.ts';
import type { Context } from '../context.ts';
import type { FeedRow, SliceRow } from '../records/records-data.ts';

/** What the seeder in a slot is to hold. */
export interface SlotSums {
  readonly count: number;
  readonly digest: string;
}

export function emptySums(code: ClassCode): SliceRow {
  return { count: 0, uncut: 0, bytes: 0, digests: Array.from({ length: slotsOf(fromClassCode(code)) }, () => zeroDigest) };
}

/** One chunk more, or one less. */
export function changeSums(sums: SliceRow, event: Pick<FeedRow, 'classCode' | 'chunk' | 'bytes'>, by: 1 | -1, { salt, sha256 }: Pick<Context, 'salt' | 'sha256'>): SliceRow {
  const { classCode, chunk, bytes } = event;
  const shards = shardNumbers(fromClassCode(classCode), bytes);
  const move = by === 1 ? addToDigest : subtractFromDigest;
  return {
    count: sums.count + by, uncut: sums.uncut + (shards < sums.digests.length ? by : 0), bytes: sums.bytes + by * bytes,
    digests: sums.digests.map((digest, shard) => (shard < shards ? move(digest, digestTerm({ salt, classCode, chunk, shard }, sha256)) : digest)),
  };
}

export function addSums(left: SliceRow, right: SliceRow): SliceRow {
  return {
    count: left.count + right.count, uncut: left.uncut + right.uncut, bytes: left.bytes + right.bytes,
    digests: left.digests.map((digest, shard) => addToDigest(digest, right.digests[shard] ?? zeroDigest)),
  };
}

/** One a slot; a single one for copies, whose seeders all hold the same. */
export function slotSums(code: ClassCode, sums: SliceRow): readonly SlotSums[] {
  const full = shardNumbers(fromClassCode(code), 0);
  return sums.digests.map((digest, slot) => ({ count: slot < full ? sums.count : sums.count - sums.uncut, digest: formatDigest(digest) }));
}
