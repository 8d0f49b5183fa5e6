// Finds history to discard when disks are nearly full, oldest first. History that a directory's rule retains is exempt,
// and snapshots keep their data.

import type { ClusterAge } from '../../base/ids.ts';
import { authorOf } from './core/accounts/lookup.ts';
import { u64 } from './core/records/key.ts';
import { type Since, sinceIn } from './core/records/record-parts.ts';
import { changeTable } from './core/records/records-change.ts';
import { collectionFact, noCollection, settingsFact } from './core/records/records-facts.ts';
import { hasRules, isAskedFor, sharesHistory } from './core/retention/retention.ts';
import { displacedBy } from './core/retention/displaced.ts';
import { defaultSettings } from './core/settings.ts';
import { bodyBehind, clockOf, mustBeFounded, type PinnedView } from './pinned-view.ts';

/** `bytes` is the size of the versions and files that the change retains in history. */
export interface ReclaimableChange {
  readonly change: Since;
  readonly user: string;
  readonly bytes: number;
}

export interface ReclaimableHistory {
  readonly changes: readonly ReclaimableChange[];
  /** The last change that was examined. */
  readonly last?: string;
  /** Pass as `after` in the next query. Absent at the end of history. */
  readonly next?: string;
}

export async function reclaimableHistory(
  view: PinnedView,
  after: string | undefined,
  { limit, now = clockOf(view) }: { readonly limit: number; readonly now?: ClusterAge | undefined },
): Promise<ReclaimableHistory> {
  mustBeFounded(view);
  const policy = { settings: view.get(settingsFact, 'only') ?? defaultSettings, age: now };
  const { prunedThrough } = view.get(collectionFact, 'only') ?? noCollection;
  // Unless users have shares, all remaining history before `prunedThrough` is retained by directory rules.
  const first = hasRules(view) && !sharesHistory(view) ? u64(prunedThrough + 1) : '';
  const from = after === undefined || after < first ? first : bodyBehind(after);
  const rows = await view.scan(changeTable, { from }, limit);
  const changes = rows
    .map(({ body, row }) => ({ change: sinceIn(body), row }))
    .filter(({ change, row }) => !isAskedFor(view, change, row, policy))
    .map(({ change, row }) => ({
      change,
      user: authorOf(view, row.user, change.index),
      bytes: displacedBy(view, change, row).reduce((sum, { bytes }) => sum + bytes, 0),
    }));
  const last = rows.at(-1)?.body;
  if (last === undefined) return { changes };
  return rows.length < limit ? { changes, last } : { changes, last, next: last };
}
