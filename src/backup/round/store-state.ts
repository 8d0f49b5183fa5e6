// Stores the state of a round. Only blocks with a changed key are read again. The sums of all blocks must add up to the
// tracker's state hash; if they do not, the whole state is read.

import { mapLimit } from '../../async/for-each-limit.ts';
import { compareBytes, fromHex, toHex } from '../../base/bytes.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { PinnedState } from '../../client/admin/backup-admin.ts';
import { blockListShape, type BlockRef, type Point } from '../store/points.ts';
import { ListWriter } from './list-writer.ts';
import type { RoundContext } from './round.ts';

/** `previous`: the blocks of the point that `state.changes` refers to. */
export async function storeState(
  context: RoundContext,
  state: PinnedState,
  previous: readonly BlockRef[] | undefined,
): Promise<Pick<Point, 'blockLists'> & { readonly isIncremental: boolean }> {
  const updated = previous && state.changes && (await updateBlocks(context, state, previous));
  const isIncremental = updated !== undefined && sumOf(updated) === state.stateHash;
  const blocks = isIncremental ? updated : await storeRange(context, state, { after: undefined, through: undefined });
  if (!isIncremental && sumOf(blocks) !== state.stateHash)
    throw new OffshoreError('state-damaged', {}, { message: "The tracker's state does not match its own hash" });
  const lists = new ListWriter({ shape: blockListShape, meanLength: limits.backupListedBlocks }, context);
  const ids: string[] = [];
  for (const block of blocks) if (lists.add(block.id, block)) ids.push(...(await lists.flush()));
  return { blockLists: [...ids, ...(await lists.flush())], isIncremental };
}

async function updateBlocks(
  context: RoundContext,
  state: PinnedState,
  previous: readonly BlockRef[],
): Promise<readonly BlockRef[]> {
  const keys = (state.changes?.keys ?? []).map(fromHex);
  // The last block also covers all later keys.
  const endOf = (position: number): Uint8Array | undefined =>
    position < previous.length - 1 ? previous[position]?.lastKey : undefined;
  const runs: { readonly isStale: boolean; readonly first: number; last: number }[] = [];
  let nextKey = 0;
  for (const [position, { id }] of previous.entries()) {
    const [firstKey, end] = [nextKey, endOf(position)];
    while (nextKey < keys.length && (end === undefined || compareBytes(keys[nextKey] as Uint8Array, end) <= 0))
      nextKey += 1;
    const isStale = nextKey > firstKey || !context.writer.has(id, 'metadata');
    const run = runs.at(-1);
    if (run?.isStale === isStale) run.last = position;
    else runs.push({ isStale, first: position, last: position });
  }
  const update = async ({ isStale, first, last }: (typeof runs)[number]): Promise<readonly BlockRef[]> => {
    const [after, through] = [endOf(first - 1), endOf(last)].map((key) => key && toHex(key));
    return isStale ? storeRange(context, state, { after, through }) : previous.slice(first, last + 1);
  };
  return (await mapLimit(runs, 2, update, context.signal)).flat();
}

async function storeRange(
  { writer }: RoundContext,
  state: PinnedState,
  range: Parameters<PinnedState['blocks']>[0],
): Promise<readonly BlockRef[]> {
  const blocks: BlockRef[] = [];
  // The key is copied, or it would keep the whole response in memory.
  for await (const { lastKey, sum, rows } of state.blocks(range))
    blocks.push({ id: await writer.addMetadata(rows), lastKey: Uint8Array.from(lastKey), sum });
  return blocks;
}

/** Adds four lanes modulo 2^32, as the state hash does. */
function sumOf(blocks: readonly BlockRef[]): string {
  const laneSum = (at: number): number =>
    blocks.reduce((total, { sum }) => (total + Number.parseInt(sum.slice(at, at + 8), 16)) % 2 ** 32, 0);
  return [0, 8, 16, 24].map((at) => laneSum(at).toString(16).padStart(8, '0')).join('');
}
