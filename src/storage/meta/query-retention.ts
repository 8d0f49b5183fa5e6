// Which directories say for themselves what is kept, and which replaced versions need their bytes no longer because of that or of their number.

import type { ClusterAge, Ino } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { RetentionRule, Retentions } from '../../model/retention.ts';
import { purgedFact } from './core/accounts/records.ts';
import type { RemovedTree } from './core/command.ts';
import { readU64, u64 } from './core/records/key.ts';
import { firstLevel } from './core/levels.ts';
import { isHeldByEarlier, otherNames } from './core/namespace/names.ts';
import { sinceIn, type Since } from './core/records/record-parts.ts';
import { type ChangeRow, changeTable } from './core/records/records-change.ts';
import { collectionFact, foundedFact, noCollection, settingsFact } from './core/records/records-facts.ts';
import { named } from './core/records/records-jobs.ts';
import { detachedTable, type DirentName, direntTable, historyOfInodes, historyTable, inodeTable, retentionTable } from './core/records/records-names.ts';
import { snapshotsFact } from './core/records/records-snapshots.ts';
import { inoOf, mustResolve } from './core/namespace/resolve.ts';
import { isEmptiable, isKeptLonger, isPruned, isShortLived, isSurplus, type Judgement, type Removed, removedIn, type ReplacedFile } from './core/retention/retention.ts';
import { defaultSettings } from './core/settings.ts';
import type { Rows, Table } from './core/records/tables.ts';
import { isMarked } from './core/history/thinning.ts';
import { below, endOf } from './past-view.ts';
import { bodyBehind, clockOf, mustBeFounded, type PinnedView, type ScannedRow, type ScanRange } from './pinned-view.ts';
import { treesOf } from './query-history.ts';
import { pathOf } from './query-names.ts';
import { above } from './query-quotas.ts';
import { memoizeRows } from './memoize-rows.ts';

/** All of them, by inode, at most a page; with a path those that may matter for what is there, the nearest first. */
export async function retentions(view: PinnedView, path: string | undefined): Promise<Retentions> {
  mustBeFounded(view);
  const { historyAgeMs, historyVersions } = view.get(settingsFact, 'only') ?? defaultSettings;
  const directories = path === undefined
    ? (await view.scan(retentionTable, {}, limits.listPageMax)).map(({ body }) => readU64(body, 0) as Ino)
    : above(view, inoOf(mustResolve(view, path, 'final-symlink')));
  return { usual: { ageMs: historyAgeMs, versions: historyVersions }, rules: directories.flatMap((ino) => ruleOf(view, ino) ?? []) };
}

/** Undefined for a node without one, or in a removed tree. */
function ruleOf(view: PinnedView, ino: Ino): RetentionRule | undefined {
  const inode = view.get(inodeTable, ino);
  const path = inode?.kind === 'directory' && inode.retention !== undefined ? pathOf(view, ino) : undefined;
  if (inode?.kind !== 'directory' || inode.retention === undefined || path === undefined) return undefined;
  return { path, version: inode.since.index, retention: inode.retention };
}

/** Another text whenever a rule, a setting or a snapshot changes, or history was forgotten: then versions may go that had to stay before. */
export async function retentionState(view: PinnedView): Promise<string> {
  const directories = await view.scan(retentionTable, {}, limits.listPageMax);
  const rules = directories.map(({ body }) => {
    const ino = readU64(body, 0) as Ino;
    const inode = view.get(inodeTable, ino);
    return [ino, inode?.kind === 'directory' ? inode.retention : undefined];
  });
  return JSON.stringify([view.get(settingsFact, 'only'), view.get(collectionFact, 'only'), view.get(snapshotsFact, 'only'), view.get(purgedFact, 'only'), rules]);
}

/** Where the next look begins in each table; absent: at its beginning. */
export interface OutOfTurnPlaces {
  readonly changes?: string;
  readonly trees?: string;
  readonly versions?: string;
}

/** What may go earlier or later than the cluster's time says; `next` is for the next look. */
export interface OutOfTurn {
  readonly changes: readonly Since[];
  readonly trees: readonly RemovedTree[];
  readonly versions: readonly ReplacedFile[];
  readonly next: OutOfTurnPlaces;
}

/**
 * Looks at a page of each, whatever it finds, and begins again at the end: rules change, directories move and snapshots go, and nobody notes what that
 * means for the versions below. Only a large tree takes several looks, one after the other.
 */
export async function outOfTurn(view: PinnedView, places: OutOfTurnPlaces, age: ClusterAge = clockOf(view)): Promise<OutOfTurn> {
  const rows = memoizeRows(view);
  const judgement = { settings: view.get(settingsFact, 'only') ?? defaultSettings, age, level: view.get(foundedFact, 'only')?.level ?? firstLevel };
  const { prunedThrough } = view.get(collectionFact, 'only') ?? noCollection;
  const changes = await pageOf(view, changeTable, { to: u64(prunedThrough + 1) }, places.changes);
  const trees = await pageOf(view, detachedTable, {}, places.trees);
  const versions = await pageOf(view, historyTable, below(historyOfInodes), places.versions);
  const isDue = (change: Since, row: ChangeRow): boolean => row.age + judgement.settings.historyAgeMs <= age && !isKeptLonger(rows, change, row, judgement);
  const due = await dueTrees({ view, rows }, trees.rows.map(({ body }) => removedIn(body)), judgement);
  return {
    changes: changes.rows.map(({ body, row }) => ({ change: sinceIn(body), row })).filter(({ change, row }) => isDue(change, row)).map(({ change }) => change),
    trees: due,
    versions: versions.rows.flatMap(({ body, row }) => {
      const inode = inodeTable.decode(row);
      const version = { ino: readU64(body, historyOfInodes.length) as Ino, until: endOf(body) };
      return inode.kind === 'file' && isSurplus(rows, { ...version, inode }, judgement) && !isMarked(rows, version, inode, judgement) ? [version] : [];
    }),
    next: { ...named('changes', changes.next), ...named('trees', due.length === 0 ? trees.next : places.trees), ...named('versions', versions.next) },
  };
}

/** Those that their directory does not keep, without what is held by another removal or a snapshot. */
async function dueTrees({ view, rows }: { readonly view: PinnedView; readonly rows: Rows }, removed: readonly Removed[], judgement: Judgement): Promise<readonly RemovedTree[]> {
  const trees = await treesOf(view, removed.filter((each) => isPruned(rows, each) || isShortLived(rows, each, judgement)), limits.outOfTurnPageMax);
  return trees.flatMap((tree) => {
    const inode = view.get(inodeTable, tree.ino);
    const below = tree.below.filter((name) => !isHeld(view, name, tree.since));
    const isDue = below.length > 0 || isPruned(rows, tree) || (inode !== undefined && isEmptiable(view, tree, inode));
    return isDue ? [{ ...tree, below }] : [];
  });
}

function isHeld(view: PinnedView, name: DirentName, removal: Since): boolean {
  const ino = view.get(direntTable, name)?.ino;
  const inode = ino === undefined ? undefined : view.get(inodeTable, ino);
  return ino !== undefined && inode !== undefined && inode.links > 1 && isHeldByEarlier(view, ino, otherNames(view, ino, name), removal);
}

async function pageOf<K, V>(view: PinnedView, table: Table<K, V>, range: ScanRange, after: string | undefined): Promise<{ readonly rows: readonly ScannedRow<V>[]; readonly next?: string }> {
  const rows = await view.scan(table, { ...range, ...(after === undefined ? {} : { from: bodyBehind(after) }) }, limits.outOfTurnPageMax);
  return { rows, ...named('next', rows.length < limits.outOfTurnPageMax ? undefined : rows.at(-1)?.body) };
}
