// What is there besides the present tree: removed files and trees, which can come back, and named snapshots.

import { OffshoreError } from '../../base/errors.ts';
import { joinPath } from '../../base/fs-path.ts';
import type { Ino } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { RemovedNode, RemovedPage, Snapshot } from '../../model/history.ts';
import type { KeptVersion } from './core/command.ts';
import { u64 } from './core/records/key.ts';
import type { Since } from './core/records/record-parts.ts';
import { changeTable, type ChangeRow } from './core/records/records-change.ts';
import { detachedTable, direntTable, historyTable, inodeTable } from './core/records/records-names.ts';
import { keptIn, keptTable, snapshotsFact } from './core/records/records-snapshots.ts';
import { removedIn } from './core/retention/retention.ts';
import { mustBeFounded, type PinnedView } from './pinned-view.ts';
import { pathOf } from './query-names.ts';

/** Newest first. `before`: where the page before ended. */
export async function removed(view: PinnedView, page: { readonly before?: string; readonly limit: number }): Promise<RemovedPage> {
  mustBeFounded(view);
  const nodes: RemovedNode[] = [];
  let to = page.before;
  for (let round = 0; round < limits.logRoundsMax; round += 1) {
    const rows = await view.scan(detachedTable, { ...(to === undefined ? {} : { to }), order: 'descending' }, limits.listPageMax);
    for (const { body, row } of rows) {
      if (nodes.length >= page.limit) return { nodes, ...(to === undefined ? {} : { next: to }) };
      to = body;
      const { since, ino } = removedIn(body);
      const change = view.get(changeTable, since);
      const inode = view.get(inodeTable, ino);
      // Without a change it is pruned, or was never in the namespace; what is being taken apart cannot come back.
      if (change === undefined || inode === undefined || row.left !== 'all') continue;
      const { bytes, inodes } = row;
      const { wallMs, user, operation } = change;
      nodes.push({ ino, kind: inode.kind, path: placeOf(view, { since, ino, change }), index: since.index, wallMs, user, bytes, inodes, operation });
    }
    if (rows.length < limits.listPageMax) return { nodes };
  }
  return { nodes, ...(to === undefined ? {} : { next: to }) };
}

/** What it would be called now: its directory may have moved since. */
function placeOf(view: PinnedView, { since, ino, change }: { readonly since: Since; readonly ino: Ino; readonly change: ChangeRow }): string {
  for (const record of change.records) {
    const stored = record.kind === 'dirent' ? view.get(historyTable, { of: record, until: since }) : undefined;
    if (record.kind !== 'dirent' || stored === undefined || direntTable.decode(stored).ino !== ino) continue;
    const parent = pathOf(view, record.parent);
    if (parent !== undefined) return joinPath(parent, record.name);
  }
  return change.paths.at(-1) ?? '';
}

export function snapshots(view: PinnedView): readonly Snapshot[] {
  mustBeFounded(view);
  return view.get(snapshotsFact, 'only') ?? [];
}

export function mustSnapshot(view: PinnedView, name: string): Snapshot {
  const found = snapshots(view).find((snapshot) => snapshot.name === name);
  if (found === undefined) throw new OffshoreError('not-found', { name, hint: 'To list snapshots: `snapshot ls`. Times are written as \'1 day ago\' or 2026-01-31T12:00.' }, { message: `There is no snapshot ${name}` });
  return found;
}

/** What was kept for snapshots that are gone, for `forget-kept`: whatever lies between the indexes of those that are there. */
export async function forgettableKept(view: PinnedView, limit: number): Promise<readonly KeptVersion[]> {
  const versions: KeptVersion[] = [];
  const indexes: readonly number[] = [...new Set(snapshots(view).map(({ index }) => index)), Number.MAX_SAFE_INTEGER];
  let from = 0;
  for (const index of indexes) {
    if (versions.length >= limit) break;
    const rows = await view.scan(keptTable, { from: u64(from), to: u64(index) }, limit - versions.length);
    versions.push(...rows.map(({ body }) => keptIn(body)));
    from = index + 1;
  }
  return versions;
}
