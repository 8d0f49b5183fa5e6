// The lists of blocks of the previous point, and the blocks that changes have made stale. A runner remembers a summary of
// each list, so a round decodes only the lists that contain a changed key.

import { mustExist } from '../../base/assert.ts';
import { compareBytes, fromHex } from '../../base/bytes.ts';
import type { PinnedState } from '../../client/admin/backup-admin.ts';
import { type ChangeExtent, changeExtents } from '../../model/backup.ts';
import { blockListShape, type BlockRef, type Point } from '../store/points.ts';
import type { RoundContext } from './round.ts';

/** In key order. `sum` and `lastKey` cover all blocks of a list. `isIntact`: the target has the list and its blocks. */
export type BlockLists = readonly (BlockRef & { readonly isIntact: boolean })[];

export interface StaleBlocks {
  readonly extent: ChangeExtent;
  readonly lists: BlockLists;
  /** By position, the lists that must be written again. */
  readonly opened: ReadonlyMap<number, readonly OpenedBlock[]>;
}

export type OpenedBlock = BlockRef & { isStale: boolean };

/** Undefined if a list is lost. */
export async function loadBlockLists(
  { repository, signal }: RoundContext,
  { blockLists: ids }: Point,
): Promise<BlockLists | undefined> {
  const { index } = repository;
  const [intact, needed] = [index.intactBlockLists, new Set(ids)];
  for (const id of intact.keys()) if (!needed.has(id)) intact.delete(id);
  const known = new Map(intact);
  const unknown = ids.filter((id) => !known.has(id));
  for await (const { id, items } of repository.readLists(unknown, blockListShape, signal)) {
    const last = items?.at(-1);
    if (items === undefined || last === undefined) return undefined;
    const summary = { lastKey: Uint8Array.from(last.lastKey), sum: sumOf(items) };
    known.set(id, summary);
    if ([{ id }, ...items].every((blob) => index.isStored(blob.id, 'metadata'))) intact.set(id, summary);
  }
  return ids.map((id) => ({ ...mustExist(known.get(id), 'every list was read'), id, isIntact: intact.has(id) }));
}

/** Undefined if the tracker does not know what has changed, or a list is lost. */
export async function findStaleBlocks(
  { repository, writer, signal }: RoundContext,
  state: PinnedState,
  lists: BlockLists,
): Promise<StaleBlocks | undefined> {
  const opened = new Map<number, readonly OpenedBlock[]>();
  const open = async (wanted: readonly number[]): Promise<boolean> => {
    const positions = [...new Set(wanted)].filter((position) => !opened.has(position));
    const ids = positions.map((position) => lists[position]?.id ?? '');
    for await (const { items } of repository.readLists(ids, blockListShape, signal)) {
      if (items === undefined) return false;
      const blocks = items.map((block) => ({ ...block, isStale: !writer.has(block.id, 'metadata') }));
      opened.set(positions.shift() ?? 0, blocks);
    }
    return true;
  };
  if (!(await open(lists.flatMap(({ isIntact }, position) => (isIntact ? [] : [position]))))) return undefined;
  let extent: ChangeExtent = 'bookkeeping';
  for await (const page of state.changePages()) {
    const keys = page?.keys.map(fromHex) ?? [];
    const positions = keys.map((key) => positionOf(key, lists));
    if (page === undefined || !(await open(positions))) return undefined;
    if (changeExtents.indexOf(page.extent) > changeExtents.indexOf(extent)) extent = page.extent;
    for (const [at, key] of keys.entries()) {
      const blocks = opened.get(positions[at] ?? 0) ?? [];
      (blocks[positionOf(key, blocks)] as OpenedBlock).isStale = true;
    }
  }
  return { extent, lists, opened };
}

/** Adds four lanes modulo 2^32, as the state hash does. */
export function sumOf(blocks: readonly Pick<BlockRef, 'sum'>[]): string {
  const laneSum = (at: number): number =>
    blocks.reduce((total, { sum }) => (total + Number.parseInt(sum.slice(at, at + 8), 16)) % 2 ** 32, 0);
  return [0, 8, 16, 24].map((at) => laneSum(at).toString(16).padStart(8, '0')).join('');
}

/** The last range also covers all later keys. */
function positionOf(key: Uint8Array, ranges: readonly BlockRef[]): number {
  let [low, high] = [0, ranges.length - 1];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (compareBytes(key, (ranges[middle] as BlockRef).lastKey) <= 0) high = middle;
    else low = middle + 1;
  }
  return low;
}
