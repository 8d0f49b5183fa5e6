// Questions of forgetting: which changes are old enough to lose their history, which removed trees nobody can read any more, how much waits.

import type { ClusterAge, Ino, PageId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { RemovedTree } from './core/command.ts';
import { readU64, readUtf8, u64 } from './core/records/key.ts';
import { sinceIn, type Since } from './core/records/record-parts.ts';
import { changeTable } from './core/records/records-change.ts';
import { chunkTable, unreferencedTable } from './core/records/records-content.ts';
import { collectionFact, noCollection, settingsFact } from './core/records/records-facts.ts';
import { detachedTable, type DirentName, direntTable, standingTable } from './core/records/records-names.ts';
import { isPrunedUnevenly, isPruned, removedIn, type Removed } from './core/retention/retention.ts';
import { defaultSettings } from './core/settings.ts';
import { clockOf, mustBeFounded, type PinnedView } from './pinned-view.ts';
import { bundlesDue } from './query-bundles.ts';
import { uploadsDue } from './query-cluster.ts';
import { classChunk, condemnable } from './query-data.ts';
import { forgettableKept } from './query-kept.ts';
import type { Collection, Moment, PrunablePage } from './query-types.ts';

/** The oldest changes, as long as the first of them is due for the same reason. */
export async function prunable(view: PinnedView, limit: number, now: ClusterAge = clockOf(view)): Promise<PrunablePage> {
  mustBeFounded(view);
  const { historyAgeMs } = view.get(settingsFact, 'only') ?? defaultSettings;
  const { dropHistoryThrough, prunedThrough } = view.get(collectionFact, 'only') ?? noCollection;
  // Behind the last one that was pruned are only those that some directory keeps longer: `outOfTurn` looks at them.
  const from = isPrunedUnevenly(view) && prunedThrough > dropHistoryThrough ? u64(prunedThrough + 1) : '';
  const oldest = async (rows: number): Promise<readonly { readonly since: Since; readonly age: ClusterAge }[]> =>
    (await view.scan(changeTable, { from }, rows)).map(({ body, row }) => ({ since: sinceIn(body), age: row.age }));
  const [first] = await oldest(1);
  const age = (first?.since.index ?? Infinity) <= dropHistoryThrough ? 'skipped' : 'kept';
  const isDue = (row: NonNullable<typeof first>): boolean => (age === 'skipped' ? row.since.index <= dropHistoryThrough : row.age + historyAgeMs <= now);
  // Most of the time nothing is due, and one look must tell.
  if (first === undefined || !isDue(first)) return { age, changes: [] };
  const rows = await oldest(limit);
  const end = rows.findIndex((row) => !isDue(row));
  return { age, changes: (end < 0 ? rows : rows.slice(0, end)).map(({ since }) => since) };
}

/** Removed trees whose removal is pruned, each with some of its leaves, about `limit` nodes in all. */
export async function reapable(view: PinnedView, limit: number): Promise<readonly RemovedTree[]> {
  mustBeFounded(view);
  const { prunedThrough } = view.get(collectionFact, 'only') ?? noCollection;
  const tops = await view.scan(detachedTable, { to: u64(prunedThrough + 1) }, limit);
  return treesOf(view, tops.map(({ body }) => removedIn(body)).filter((removed) => isPruned(view, removed)), limit);
}

/** With some of their leaves, until there are about `limit` nodes. */
export async function treesOf(view: PinnedView, tops: readonly Removed[], limit: number): Promise<readonly RemovedTree[]> {
  const trees: RemovedTree[] = [];
  let nodes = 0;
  for (const { since, ino } of tops) {
    if (nodes >= limit) break;
    const below = isLeaf(view, ino) ? [] : await leavesBelow(view, ino, limit - nodes);
    trees.push({ since, ino, below });
    nodes += 1 + below.length;
  }
  return trees;
}

/** Nodes without anything below them: those of the first directory, going down, that has some. */
async function leavesBelow(view: PinnedView, top: Ino, limit: number): Promise<readonly DirentName[]> {
  for (let directory = top; ;) {
    const entries = await view.scan(direntTable, { from: u64(directory), to: u64(directory + 1) }, limit);
    const leaves = entries.filter(({ row }) => row.kind !== 'directory' || isLeaf(view, row.ino));
    const [first] = entries;
    if (leaves.length > 0 || first === undefined) return leaves.map(({ body }) => ({ parent: directory, name: readUtf8(body, 8) }));
    directory = first.row.ino;
  }
}

function isLeaf(view: PinnedView, ino: Ino): boolean {
  return (view.get(standingTable, ino)?.tally?.children ?? 0) === 0;
}

/** `stuck`: bundles that cannot be rewritten now. Nobody waits for them. */
export async function collection(view: PinnedView, asOf: Moment = { age: clockOf(view), index: view.index }, stuck: ReadonlySet<PageId> = new Set()): Promise<Collection> {
  mustBeFounded(view);
  const most = limits.waitingCountedMax;
  const fact = view.get(collectionFact, 'only') ?? noCollection;
  const [change] = await view.scan(changeTable, {}, 1);
  const changes = await view.count(changeTable, most);
  const trees = await view.scan(detachedTable, {}, most);
  const chunks = (await view.scan(unreferencedTable, {}, most)).map(({ body }) => ({ idle: readU64(body, 0) as ClusterAge, ...classChunk(body) }));
  const rows = await view.getMany(chunkTable, chunks);
  const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);
  const [chunk] = chunks;
  const isReapable = trees.slice(0, limits.outOfTurnPageMax).some(({ body }) => {
    const removed = removedIn(body);
    return removed.since.index <= Math.min(asOf.index, fact.dropHistoryThrough) || (removed.since.index <= asOf.index && isPruned(view, removed));
  });
  const isDue = async (grace: 'kept' | 'marked'): Promise<boolean> => (await condemnable(view, 1, grace, asOf.age)).length > 0;
  return {
    ...fact,
    waiting: {
      changes, trees: trees.length, inodes: sum(trees.map(({ row }) => row.inodes)), treeBytes: sum(trees.map(({ row }) => (row.left === 'all' ? row.bytes : 0))),
      chunks: chunks.length, chunkBytes: sum(rows.map((row) => row?.bytes ?? 0)), more: [changes, trees.length, chunks.length].includes(most),
    },
    oldest: { ...(change === undefined ? {} : { change: change.row.age }), ...(chunk === undefined ? {} : { chunk: chunk.idle }) },
    due: {
      history: isReapable || (await prunable(view, 1, asOf.age)).changes.length > 0 || (await uploadsDue(view, 1, asOf.age)).length > 0 || (await forgettableKept(view, 1)).length > 0,
      chunks: await isDue('marked') || await isDue('kept') || (await bundlesDue(view, 1 + stuck.size, asOf.age)).some(({ page }) => !stuck.has(page)),
    },
  };
}
