// Stores the state of a round. Only blocks with a changed key are read again. The sums of all blocks must add up to the
// tracker's state hash; if they do not, the whole state is read.

import { mapLimit } from '../../async/for-each-limit.ts';
import { toHex } from '../../base/bytes.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { PinnedState } from '../../client/admin/backup-admin.ts';
import { blockListShape, type BlockRef, type Point } from '../store/points.ts';
import { type StaleBlocks, sumOf } from './block-lists.ts';
import { ListWriter } from './list-writer.ts';
import type { RoundContext } from './round.ts';

/** An undefined bound is open. */
interface KeyRange {
  readonly after: Uint8Array | undefined;
  readonly through: Uint8Array | undefined;
}

interface StoredLists {
  readonly ids: readonly string[];
  readonly sum: string;
}

const allKeys: KeyRange = { after: undefined, through: undefined };

export async function storeState(
  context: RoundContext,
  state: PinnedState,
  stale: StaleBlocks | undefined,
): Promise<Pick<Point, 'blockLists'> & { readonly isIncremental: boolean }> {
  const updated = stale && (await updateLists(context, state, stale));
  if (updated?.sum === state.stateHash) return { blockLists: updated.ids, isIncremental: true };
  const { ids, sum } = await storeLists(context, await storeRange(context, state, allKeys));
  if (sum !== state.stateHash)
    throw new OffshoreError('state-damaged', {}, { message: "The tracker's state does not match its own hash" });
  return { blockLists: ids, isIncremental: false };
}

async function updateLists(
  context: RoundContext,
  state: PinnedState,
  { lists, opened }: StaleBlocks,
): Promise<StoredLists> {
  const parts: StoredLists[] = [];
  const marked = lists.map((list, position) => ({ ...list, position, isStale: opened.has(position) }));
  for (const run of runsOf(marked, allKeys)) {
    if (!run.isStale) {
      parts.push({ ids: run.items.map(({ id }) => id), sum: sumOf(run.items) });
      continue;
    }
    const blocks = run.items.flatMap(({ position }) => opened.get(position) ?? []);
    const update = async (each: Run<BlockRef>) => (each.isStale ? storeRange(context, state, each) : each.items);
    parts.push(await storeLists(context, (await mapLimit(runsOf(blocks, run), 2, update, context.signal)).flat()));
  }
  return { ids: parts.flatMap(({ ids }) => ids), sum: sumOf(parts) };
}

interface Run<Item> extends KeyRange {
  readonly isStale: boolean;
  readonly items: readonly Item[];
}

/** Groups neighbours that are all stale or all current. Together they cover `range`. */
function runsOf<Item extends BlockRef & { readonly isStale: boolean }>(
  items: readonly Item[],
  range: KeyRange,
): readonly Run<Item>[] {
  const starts = items.flatMap(({ isStale }, at) => (isStale === items[at - 1]?.isStale ? [] : [{ at, isStale }]));
  return starts.map(({ at, isStale }, number) => {
    const end = starts[number + 1]?.at;
    return {
      isStale,
      items: items.slice(at, end),
      after: items[at - 1]?.lastKey ?? range.after,
      through: end === undefined ? range.through : items[end - 1]?.lastKey,
    };
  });
}

async function storeRange(
  { writer }: RoundContext,
  state: PinnedState,
  { after, through }: KeyRange,
): Promise<readonly BlockRef[]> {
  const blocks: BlockRef[] = [];
  const range = { after: after && toHex(after), through: through && toHex(through) };
  // The key is copied, or it would keep the whole response in memory.
  for await (const { lastKey, sum, rows } of state.blocks(range))
    blocks.push({ id: await writer.addMetadata(rows), lastKey: Uint8Array.from(lastKey), sum });
  return blocks;
}

async function storeLists(context: RoundContext, blocks: readonly BlockRef[]): Promise<StoredLists> {
  const lists = new ListWriter({ shape: blockListShape, meanLength: limits.backupListedBlocks }, context);
  const ids: string[] = [];
  for (const block of blocks) if (lists.add(block.id, block)) ids.push(...(await lists.flush()));
  return { ids: [...ids, ...(await lists.flush())], sum: sumOf(blocks) };
}
