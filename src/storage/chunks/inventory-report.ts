// One partition's inventory from the tallies: what is held and live by count and digest, and how much else is there.
// A chunk found damaged is no longer held, even when its removal could not be written.

import { sliceOf, slicesOf } from '../../model/chunk.ts';
import type { InventoryReport } from '../../model/feed.ts';
import { formatDigest } from '../../model/inventory-digest.ts';
import type { ChunkIndex } from './chunk-index.ts';
import { changeTally } from './core/inventory.ts';
import { changeWanted, toWantedSums } from './core/wanted-table.ts';
import type { PartitionOf } from './liveness.ts';

export function inventoryOf(index: ChunkIndex, partition: PartitionOf & { readonly shard?: number }): InventoryReport {
  const { classCode, shard = 0 } = partition;
  const slices = slicesOf(partition.partition, partition.of);
  const range = { classCode, shard, first: slices.first, end: slices.end };
  const sum = index.slices.sum(range);
  let { tally } = sum;
  let foreign = sum.foreign;
  let wanted = index.wanted.sum(range);
  for (const { key, row } of index.lost()) {
    const slice = sliceOf(key.chunk);
    if (key.classCode !== classCode || slice < slices.first || slice >= slices.end) continue;
    if (key.shard !== shard) {
      foreign -= 1;
      continue;
    }
    tally = changeTally(tally, { before: row, after: undefined }, () => index.term(key));
    // It will be as soon as its removal is written.
    if (row.mark.kind === 'live') wanted = changeWanted(wanted, { chunk: key.chunk, bytes: row.bytes }, 1);
  }
  const report: InventoryReport = {
    classCode,
    partition: partition.partition,
    of: partition.of,
    index: index.cursor,
    count: tally.live,
    digest: tally === sum.tally ? sum.digest : formatDigest(tally.digest),
    others: tally.fresh + tally.condemned + foreign,
    deletionsPending: tally.condemned,
  };
  return wanted.chunks === 0 ? report : { ...report, ...toWantedSums(wanted) };
}
