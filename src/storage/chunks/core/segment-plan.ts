// Sizes and choices of segments: how big they are, how much stays free, which one compaction takes. Numbers in, numbers out.

import { limits, MiB } from '../../../base/limits.ts';

/** Segment size for a disk: a 32nd of it, within bounds, in whole MiB. Small ones get room for headers on top, or 8 MiB would hold only one full chunk. */
export function segmentBytesFor(totalBytes: number): number {
  const share = Math.floor(totalBytes / limits.segmentsPerDisk / MiB) * MiB;
  return Math.min(limits.segmentBytes, Math.max(limits.segmentBytesMin, share) + limits.segmentHeadroomBytes);
}

/** Size of the next file: as large as all before it together, so that the first ones add up to one whole segment. */
export function nextSegmentBytes({ segmentBytes, takenBytes }: { readonly segmentBytes: number; readonly takenBytes: number }): number {
  let bytes = segmentBytes;
  while (bytes > takenBytes && bytes >= 2 * limits.segmentFirstBytes && bytes % 2 === 0) bytes /= 2;
  return bytes;
}

/** Bytes of the disk that segments never take: the index, and whoever else writes there, live on them. */
export function floorBytesFor(totalBytes: number): number {
  return Math.min(limits.storeFloorBytesMax, Math.max(limits.storeFloorBytesMin, Math.floor(totalBytes * limits.storeFloorShare)));
}

/** What a store has of its disk when it may take no more than `capacityBytes`, and has taken some of that already. */
export function offeredSpace<Disk extends { readonly totalBytes: number; readonly freeBytes: number }>(disk: Disk, offer: { readonly capacityBytes?: number; readonly takenBytes: number }): Disk {
  const { capacityBytes = disk.totalBytes, takenBytes } = offer;
  if (capacityBytes >= disk.totalBytes) return disk;
  return { ...disk, totalBytes: capacityBytes, freeBytes: Math.min(disk.freeBytes, Math.max(0, capacityBytes - takenBytes)) };
}

/** Segments that may still be made without going below the floor. */
export function segmentsCreatable(disk: { readonly freeBytes: number; readonly floorBytes: number; readonly segmentBytes: number }): number {
  return Math.max(0, Math.floor((disk.freeBytes - disk.floorBytes) / disk.segmentBytes));
}

/** `scarce`: puts may soon be refused. `exhausted`: at most one segment is left for them. */
export type StoreRoom = 'ample' | 'scarce' | 'exhausted';

export interface SegmentUse {
  readonly slot: number;
  readonly generation: number;
  readonly bytes: number;
  /** Where its records end. */
  readonly tail: number;
  readonly heldBytes: number;
  readonly quarantinedBytes: number;
}

/**
 * The sealed segment whose rewriting frees most: less than half in use, with something to move. Quarantined bytes stay where
 * they are; a segment that has only those is not chosen, it is recycled when quarantine is emptied.
 *
 * With little room left any segment is worth it that is an eighth dead: else a disk on which a third of every segment was deleted would
 * stay full. With next to none left far less is worth it, or the space of a few deleted chunks in every segment would never come back.
 * It ends, because each rewriting leaves fewer dead bytes; what is quarantined would only be joined by a second copy of the rest.
 */
export function segmentToCompact(sealed: readonly SegmentUse[], room: StoreRoom): SegmentUse | undefined {
  let best: SegmentUse | undefined;
  for (const each of sealed) {
    const used = each.heldBytes + each.quarantinedBytes;
    if (each.heldBytes === 0) continue;
    if (used * 2 >= each.bytes && (room === 'ample' || each.quarantinedBytes > 0 || each.tail - used < deadBytesMin(each.bytes, room))) continue;
    if (best === undefined || used < best.heldBytes + best.quarantinedBytes) best = each;
  }
  return best;
}

/**
 * A segment is sealed when the next chunk does not fit, so its end stays unused. On a full disk the one with the longest such end is
 * rewritten if that is clearly more than the active segment has left: afterwards the end is in the active segment, where puts can use it.
 * This terminates, because the unused ends of sealed segments shrink in total with each rewrite.
 */
export function segmentToRepack(sealed: readonly SegmentUse[], store: { readonly segmentBytes: number; readonly activeRoomBytes: number }): SegmentUse | undefined {
  let best: SegmentUse | undefined;
  let unusedBytesMin = store.activeRoomBytes + deadBytesMin(store.segmentBytes, 'exhausted');
  for (const each of sealed) {
    // A segment from before the capacity was lowered would not fit one of today's.
    if (each.heldBytes === 0 || each.quarantinedBytes > 0 || each.bytes > store.segmentBytes) continue;
    if (each.bytes - each.tail < unusedBytesMin) continue;
    best = each;
    unusedBytesMin = each.bytes - each.tail;
  }
  return best;
}

function deadBytesMin(segmentBytes: number, room: StoreRoom): number {
  const eighth = segmentBytes / 8;
  return room === 'exhausted' ? Math.min(eighth, Math.max(limits.compactDeadBytesMin, segmentBytes * limits.compactDeadShareWhenFull)) : eighth;
}
