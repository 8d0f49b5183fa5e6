// Estimates what a shorter retention would delete, so that root can be asked to confirm. It evaluates the expiry rules
// twice: with the current settings and with the proposed ones.

import type { ClusterAge, Ino } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { HistoryLoss, Retention } from '../../../model/retention.ts';
import { type Since, sinceIn } from '../core/records/record-parts.ts';
import { type ChangeRow, changeTable } from '../core/records/records-change.ts';
import { countsFact, foundedFact, settingsFact } from '../core/records/records-facts.ts';
import { inodeTable } from '../core/records/records-names.ts';
import { inoOf, mustResolve } from '../core/namespace/resolve.ts';
import { type Displaced, displacedBy } from '../core/retention/displaced.ts';
import { holdsTable } from '../core/retention/holds.ts';
import { isKeptLonger, isShortLived, isSurplus, type Judgement, retentionOf } from '../core/retention/retention.ts';
import { defaultSettings, type Settings } from '../core/settings.ts';
import { shownBy } from '../core/history/snapshots.ts';
import type { Rows, Table } from '../core/records/tables.ts';
import { isMarked, isTransientVersion } from '../core/history/thinning.ts';
import { bodyBehind, clockOf, type PinnedView } from '../pinned-view.ts';
import { memoizeRows } from '../memoize-rows.ts';

interface ProposedRetention {
  readonly rows: Rows;
  readonly settings: Settings;
}

/** Returns undefined if the new settings retain at least as much as the current ones. */
export async function lossBySettings(view: PinnedView, proposed: Settings): Promise<HistoryLoss | undefined> {
  const settings = settingsOf(view);
  const isLower = (['historyAgeMs', 'historyVersions'] as const).some((field) => proposed[field] < settings[field]);
  const thins = proposed.historyThinning !== settings.historyThinning && proposed.historyThinning !== 'off';
  if (isLower || thins) return countLoss(view, { rows: view, settings: proposed });
  // These settings delete no version, but shorten the time in which deleted data can be recovered.
  const isSooner = (['collectGraceMs', 'quarantineMs'] as const).some((field) => proposed[field] < settings[field]);
  return isSooner ? { versions: 0, files: 0, more: false } : undefined;
}

/** Returns undefined if the directory would retain at least as much after the rule is set or removed. */
export async function lossByRule(
  view: PinnedView,
  path: string,
  retention: Retention | undefined,
): Promise<HistoryLoss | undefined> {
  const ino = inoOf(mustResolve(view, path, 'final-symlink'));
  const rows = withRule(view, ino, retention);
  const policy = { settings: settingsOf(view), age: clockOf(view) };
  const before = retentionOf(view, policy, { kind: 'dirent', parent: ino, name: '' });
  const after = retentionOf(rows, policy, { kind: 'dirent', parent: ino, name: '' });
  if (after.ageMs >= before.ageMs && after.versions >= before.versions) return undefined;
  return countLoss(view, { rows, settings: policy.settings });
}

async function countLoss(view: PinnedView, proposed: ProposedRetention): Promise<HistoryLoss> {
  const age = (clockOf(view) + limits.lossWithinMs) as ClusterAge;
  const level = view.get(foundedFact, 'only')?.level ?? 1;
  // Otherwise versions that would be thinned within the hour would not count as lost to a shorter age.
  const thinning = proposed.settings.historyThinning === settingsOf(view).historyThinning ? 'ignored' : 'counted';
  const loss = { versions: 0, files: 0 };
  let from = '';
  for (let seen = 0; seen < limits.lossChangesMax; seen += limits.outOfTurnPageMax) {
    const page = await view.scan(changeTable, { from }, limits.outOfTurnPageMax);
    const [current, future] = [memoizeRows(view), memoizeRows(proposed.rows)];
    const [before, after] = [
      { settings: settingsOf(view), age, level, thinning },
      { settings: proposed.settings, age, level, thinning },
    ] as const;
    for (const { body, row } of page) {
      const change = sinceIn(body);
      for (const item of displacedBy(current, change, row)) {
        if (expires(future, { change, row, item }, after) && !expires(current, { change, row, item }, before))
          loss[item.kind === 'version' ? 'versions' : 'files'] += item.nodes;
      }
    }
    const last = page.at(-1);
    if (last === undefined || page.length < limits.outOfTurnPageMax) return { ...loss, more: false };
    from = bodyBehind(last.body);
  }
  return { ...loss, more: true };
}

function expires(
  rows: Rows,
  { change, row, item }: { readonly change: Since; readonly row: ChangeRow; readonly item: Displaced },
  policy: Judgement & { readonly level: number; readonly thinning: 'counted' | 'ignored' },
): boolean {
  const { kind, ino, inode } = item;
  if (inode.kind === 'file' && shownBy(rows, inode.since, change) !== undefined) return false;
  if (row.age + policy.settings.historyAgeMs <= policy.age && !isKeptLonger(rows, change, row, policy)) return true;
  if (kind === 'removed' || inode.kind !== 'file') return isShortLived(rows, { since: change, ino }, policy);
  const version = { ino, until: change };
  if (isSurplus(rows, { ...version, inode }, policy) && !isMarked(rows, version, inode, policy)) return true;
  return policy.thinning === 'counted' && isTransientVersion(rows, version, inode, policy);
}

/** The rows as they would be after root set the rule. */
function withRule(rows: Rows, ino: Ino, retention: Retention | undefined): Rows {
  const counts = rows.get(countsFact, 'only');
  const inode = rows.get(inodeTable, ino);
  return {
    get: <K, V>(table: Table<K, V>, name: K): V | undefined => {
      const requested: unknown = table;
      if (requested === countsFact) return { ...counts, retentions: 1 } as V;
      if (requested === inodeTable && name === ino) return { ...inode, retention } as V;
      if (requested === holdsTable && name === ino) return { inside: rows.get(holdsTable, ino)?.inside } as V;
      return rows.get(table, name);
    },
  };
}

function settingsOf(rows: Rows): Settings {
  return rows.get(settingsFact, 'only') ?? defaultSettings;
}
