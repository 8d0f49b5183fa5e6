// Adapts a restored state to the loss of all machines: it must not wait for old nodes, or for chunks that no backup
// contains. The trackers apply these steps while they load the backup (`roles/tracker/backup/lost-seeders.ts`).

import { mustExist } from '../../../../base/assert.ts';
import type { Ino } from '../../../../base/ids.ts';
import { backupLockPath } from '../../../../model/backup.ts';
import { nodesFact } from '../access/records.ts';
import { purgedFact } from '../accounts/records.ts';
import { releaseContent } from '../content/contents.ts';
import type { Context } from '../context.ts';
import { removeJournal } from '../journal/records.ts';
import { breakLock } from '../leases/locks.ts';
import { leasesOf, revokeLeases } from '../leases/tree-leases.ts';
import { isReachable, namesOf } from '../namespace/names.ts';
import { topOf } from '../namespace/tree.ts';
import { bumpVersion, eachPartition } from '../placement/layout.ts';
import { seederTable } from '../records/records-cluster.ts';
import { partitionTable, uploadTable } from '../records/records-data.ts';
import { settingsFact } from '../records/records-facts.ts';
import { detachedTable, historyTable, inodeTable, standingTable } from '../records/records-names.ts';
import { allSeeders } from '../restored.ts';
import { defaultSettings } from '../settings.ts';
import { backupsFact, backupsOf, type FileVersionName, restoringFact, versionNamed } from './records.ts';

/** Pauses the targets, so that a rehearsal can neither write to the real backup nor prune it. */
export function loseSeeders(context: Context, discardedJournals: readonly Ino[]): void {
  const { draft, index } = context;
  for (const id of allSeeders(context)) draft.update(seederTable, id, (row) => ({ ...row, state: 'removed' as const }));
  eachPartition(context, (name) => draft.put(partitionTable, name, { now: [], since: index, before: [] }));
  bumpVersion(context);
  const nodes = draft.get(nodesFact, 'only')?.map((node) => ({ ...node, state: 'removed' as const }));
  if (nodes !== undefined) draft.put(nodesFact, 'only', nodes);
  for (const top of discardedJournals) removeJournal(draft, top);
  revokeLeases(draft, leasesOf(draft));
  const { targets, skipped } = backupsOf(draft);
  draft.put(backupsFact, 'only', { skipped, targets: targets.map((each) => ({ ...each, state: 'paused' as const })) });
  for (const { name } of targets) breakLock(context, backupLockPath(name));
  // The first new gateway enters its own address.
  draft.put(settingsFact, 'only', { ...context.settings, gateway: defaultSettings.gateway });
  draft.put(restoringFact, 'only', index);
}

export function closeUploads({ draft }: Context, uploads: readonly string[]): void {
  for (const upload of uploads) {
    const row = draft.get(uploadTable, upload);
    if (row !== undefined) draft.put(uploadTable, upload, { ...row, state: 'closed' });
  }
}

/** The version stays listed, like any version whose content has expired. A file that is in the tree is unchanged. */
export function discardVersion(context: Context, version: FileVersionName): void {
  const [{ draft }, { ino, until }] = [context, version];
  const name = until && ({ of: { kind: 'inode', ino }, until } as const);
  const inode = versionNamed(draft, version);
  if (inode?.kind !== 'file' || (name === undefined && isReachable(draft, ino))) return;
  const discarded = { ...inode, body: { kind: 'given-up' } } as const;
  releaseContent(context, inode.body);
  if (name !== undefined) {
    draft.put(historyTable, name, mustExist(inodeTable.encode(discarded), 'a decoded row can be encoded'));
    return;
  }
  draft.put(inodeTable, ino, discarded);
  for (const node of [ino, ...namesOf(draft, ino).map(({ parent }) => parent)]) {
    const top = topOf(draft, node) ?? node;
    const since = draft.get(standingTable, top)?.removed;
    if (since !== undefined)
      draft.update(detachedTable, { since, ino: top }, (tree) => ({ ...tree, left: 'purged' as const }));
  }
  draft.put(purgedFact, 'only', context.index);
}
