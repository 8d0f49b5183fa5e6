// Finds the versions that are due for thinning. Changes are ordered by time, so each step of the rule follows them with
// its own cursor. A change is examined once per step, however long history is.

import type { ClusterAge } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { parseThinning, type ThinningStep } from '../../model/thinning.ts';
import { u32, u64 } from './core/records/key.ts';
import { isSameChange, type Since, sinceIn } from './core/records/record-parts.ts';
import { type ChangeRow, changeTable } from './core/records/records-change.ts';
import { foundedFact, settingsFact } from './core/records/records-facts.ts';
import {
  detachedTable,
  type DirentName,
  direntTable,
  historyPrefix,
  historyTable,
  inodeTable,
} from './core/records/records-names.ts';
import type { Judgement, ReplacedFile } from './core/retention/retention.ts';
import { defaultSettings } from './core/settings.ts';
import { type TransientFile, isTransientFile, isTransientVersion } from './core/history/thinning.ts';
import { below, endOf } from './past-view.ts';
import { bodyBehind, clockOf, mustBeFounded, type PinnedView } from './pinned-view.ts';

/** The cursor of each step of a rule. Cursors are not valid for another rule. */
export interface ThinningCursors {
  readonly rule: string;
  readonly after: readonly (string | undefined)[];
}

export interface Thinnable {
  readonly versions: readonly ReplacedFile[];
  readonly files: readonly TransientFile[];
  /** The cursors for the next query, once these versions and files have been thinned. */
  readonly next: ThinningCursors;
  readonly rest: 'none' | 'maybe-more';
  /** The cluster age at which the next change becomes old enough for a step. */
  readonly dueAge?: number;
}

export async function thinnable(
  view: PinnedView,
  cursors: ThinningCursors | undefined,
  age: ClusterAge = clockOf(view),
): Promise<Thinnable> {
  mustBeFounded(view);
  const settings = view.get(settingsFact, 'only') ?? defaultSettings;
  const rule = settings.historyThinning;
  const steps = (view.get(foundedFact, 'only')?.level ?? 1) < 2 ? [] : (parseThinning(rule) ?? []);
  const positions = cursors?.rule === rule ? cursors.after : [];
  const versions: ReplacedFile[] = [];
  const files: TransientFile[] = [];
  const after: (string | undefined)[] = [];
  const dueAges: number[] = [];
  let rest: Thinnable['rest'] = 'none';
  for (const [i, step] of steps.entries()) {
    const page = await changesOf(view, { after: positions[i], step, age });
    for (const { change, row } of page.changes) {
      const found = await replacedBy(view, change, row, { settings, age });
      versions.push(...found.versions);
      files.push(...found.files);
    }
    after.push(page.last ?? positions[i]);
    if (page.dueAge !== undefined) dueAges.push(page.dueAge);
    if (page.changes.length === limits.thinPageMax) rest = 'maybe-more';
  }
  const due = dueAges.length === 0 ? {} : { dueAge: Math.min(...dueAges) };
  return { versions, files, next: { rule, after }, rest, ...due };
}

interface DueChangesPage {
  readonly changes: readonly { readonly change: Since; readonly row: ChangeRow }[];
  readonly last?: string;
  /** The cluster age at which the following change becomes old enough too. */
  readonly dueAge?: number;
}

/** The next changes that are old enough for a step. */
async function changesOf(
  view: PinnedView,
  { after, step, age }: { readonly after: string | undefined; readonly step: ThinningStep; readonly age: ClusterAge },
): Promise<DueChangesPage> {
  const from = after === undefined ? '' : bodyBehind(after);
  // Usually nothing is due, and reading one row is enough to find that out.
  const isDue = (row: ChangeRow): boolean => row.age + step.afterMs <= age;
  const [first] = await view.scan(changeTable, { from }, 1);
  if (first === undefined) return { changes: [] };
  if (!isDue(first.row)) return { changes: [], dueAge: first.row.age + step.afterMs };
  const rows = await view.scan(changeTable, { from }, limits.thinPageMax);
  const end = rows.findIndex(({ row }) => !isDue(row));
  const due = end < 0 ? rows : rows.slice(0, end);
  const last = due.at(-1)?.body;
  const next = rows[due.length];
  return {
    changes: due.map(({ body, row }) => ({ change: sinceIn(body), row })),
    ...(last === undefined ? {} : { last }),
    ...(next === undefined ? {} : { dueAge: next.row.age + step.afterMs }),
  };
}

async function replacedBy(
  view: PinnedView,
  change: Since,
  row: ChangeRow,
  policy: Judgement,
): Promise<Pick<Thinnable, 'versions' | 'files'>> {
  const versions: ReplacedFile[] = [];
  const files: TransientFile[] = [];
  for (const of of row.records) {
    const stored = view.get(historyTable, { of, until: change });
    if (stored === undefined) continue;
    if (of.kind === 'inode') {
      const version = { ino: of.ino, until: change };
      if (isTransientVersion(view, version, inodeTable.decode(stored), policy)) versions.push(version);
      continue;
    }
    const { ino } = direntTable.decode(stored);
    const inode = view.get(inodeTable, ino);
    if (inode?.kind !== 'file' || view.get(detachedTable, { since: change, ino }) === undefined) continue;
    const file = { since: change, ino, ...(await nextRemoval(view, of, change)) };
    if (isTransientFile(view, file, inode, policy)) files.push(file);
  }
  return { versions, files };
}

/** The next change after `change` that removed or replaced the name. Empty if there has been none. */
async function nextRemoval(view: PinnedView, name: DirentName, change: Since): Promise<Pick<TransientFile, 'again'>> {
  const prefix = historyPrefix({ kind: 'dirent', ...name });
  const from = `${prefix}${u64(change.index)}${u32(change.position + 1)}`;
  const [next] = await view.scan(historyTable, { ...below(prefix), from }, 1);
  const again = next === undefined ? undefined : endOf(next.body);
  return again === undefined || isSameChange(again, change) ? {} : { again };
}
