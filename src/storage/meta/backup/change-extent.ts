// Decides how much of a backup round some changed keys require. In doubt, it requires more.

import type { ChangeExtent } from '../../../model/backup.ts';
import type { OperationKind } from '../../../model/operation.ts';
import { auditCountFact } from '../core/access/records.ts';
import { backupsFact, backupsOf, standbysFact } from '../core/backup/records.ts';
import { bodyAt, type Key, tableAt } from '../core/records/key.ts';
import { sinceIn } from '../core/records/record-parts.ts';
import { type ChangeRow, changeTable } from '../core/records/records-change.ts';
import { clockFact, countsFact, feedFact, horizonFact } from '../core/records/records-facts.ts';
import { tableNumbers } from '../core/records/tables.ts';
import { eventCursorFact } from '../core/s3/event-queues.ts';
import type { PinnedView } from '../pinned-view.ts';
import { bodiesIn } from './chunk-list.ts';
import { skippedDirectories } from './skipped-files.ts';

export async function extentOf(view: PinnedView, changed: readonly Key[]): Promise<ChangeExtent> {
  if (changed.every(isBookkeeping)) return 'bookkeeping';
  return (await affectsSkipping(view, changed)) ? 'skipping' : 'data';
}

const inPlace: readonly OperationKind[] = ['publish', 'make-directory', 'symlink', 'set-attributes', 'set-extended'];

/** Whether the changes may have brought files out of a skipped directory. That does not change the files' rows. */
async function affectsSkipping(view: PinnedView, changed: readonly Key[]): Promise<boolean> {
  if (bodiesIn(changed, backupsFact).includes(backupsFact.key('only'))) return true;
  const { skipped } = backupsOf(view);
  if (skipped.length === 0) return false;
  const [isSkipped, namesOnPaths] = [skippedDirectories(view), new Set(skipped.flatMap((path) => path.split('/')))];
  // The paths of a change may lead through symbolic links, but its records name the real directories.
  const isHarmless = ({ what, records }: ChangeRow): boolean => {
    if (what !== 'remove' && what !== 'rename') return inPlace.includes(what);
    const entries = records.filter((record) => record.kind === 'dirent');
    const sides = new Set(entries.map(({ parent }) => isSkipped(parent)));
    return sides.size === 1 && !entries.some(({ name }) => namesOnPaths.has(name));
  };
  const changes = await view.getMany(
    changeTable,
    bodiesIn(changed, changeTable).map((body) => sinceIn(body)),
  );
  return !changes.every((change) => change !== undefined && isHarmless(change));
}

/** A key's row records its last use. Adding or revoking a key also changes its user's row. */
const bookkeepingTables: readonly number[] = (
  [
    'session',
    'outcomes',
    'lock',
    'lockCount',
    'claim',
    'claimCount',
    'horizonMark',
    'feed',
    'key',
    'deed',
    'deedRing',
    'backupReport',
  ] as const
).map((name) => tableNumbers[name]);
const bookkeepingFacts = [
  clockFact,
  countsFact,
  horizonFact,
  feedFact,
  auditCountFact,
  eventCursorFact,
  standbysFact,
].map(({ key }) => key('only'));

/** True for rows that change in an idle cluster, or because of the backup itself. They do not justify a new point. */
function isBookkeeping(key: Key): boolean {
  const table = key.charCodeAt(tableAt);
  return table === tableNumbers.facts
    ? bookkeepingFacts.includes(key.slice(bodyAt))
    : bookkeepingTables.includes(table);
}
