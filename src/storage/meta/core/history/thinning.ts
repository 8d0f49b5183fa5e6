// Decides which short-lived versions lose their content as they age. A version is kept if it existed at a mark (each
// full minute, later each full hour, of cluster age), so that history can still be read as of every mark. Queries and
// apply use the same functions.

import type { Ino } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import { parseThinning, type ThinningStep } from '../../../../model/thinning.ts';
import { isEarlierChange, type Since } from '../records/record-parts.ts';
import { direntTable, type FileInode, hasContent, type Inode, inodeTable } from '../records/records-names.ts';
import { ageOf, isBetweenMarks, stepFor } from '../retention/marks.ts';
import {
  hasOwnRule,
  isEmptiable,
  isGuarded,
  type Judgement,
  lastNameOf,
  leftAt,
  type ReplacedFile,
} from '../retention/retention.ts';
import { shownBy } from './snapshots.ts';
import type { Rows } from '../records/tables.ts';

/**
 * A removed file whose name was soon reused. `again` is the change that removed or replaced the name once more, and is
 * absent while the name is still in use.
 */
export interface TransientFile {
  readonly since: Since;
  readonly ino: Ino;
  readonly again?: Since;
}

/** Whether a replaced version existed only between two marks. Directories with their own retention rule are exempt. */
export function isTransientVersion(
  rows: Rows,
  { ino, until }: ReplacedFile,
  inode: Inode,
  policy: Judgement,
): inode is FileInode {
  if (inode.kind !== 'file' || !hasContent(inode.body)) return false;
  const step = stepFor(rows, until, policy);
  if (step === undefined || hasOwnRule(rows, policy, { kind: 'inode', ino })) return false;
  return isBetweenMarks(rows, { since: inode.since, until }, step) && shownBy(rows, inode.since, until) === undefined;
}

/**
 * Whether marks decide which versions of a file are kept. They do not if the cluster keeps fewer versions than the
 * default, or if a directory has its own rule.
 */
export function isThinned(rows: Rows, ino: Ino, policy: Judgement & { readonly level: number }): boolean {
  const { level, settings } = policy;
  const keepsDefaultVersions = settings.historyVersions >= limits.historyVersionsDefault;
  return (
    level >= 2 &&
    keepsDefaultVersions &&
    firstStep(settings) !== undefined &&
    !hasOwnRule(rows, policy, { kind: 'inode', ino })
  );
}

/**
 * Whether a version is kept despite the limit on the number of versions. A database that commits every second creates a
 * thousand versions within minutes, and must still be readable as of each minute and hour.
 */
export function isMarked(
  rows: Rows,
  { ino, until }: ReplacedFile,
  inode: Inode,
  policy: Judgement & { readonly level: number },
): boolean {
  if (!isThinned(rows, ino, policy) || rows.get(inodeTable, ino) === undefined) return false;
  const step = stepFor(rows, until, policy) ?? firstStep(policy.settings);
  return step !== undefined && !isBetweenMarks(rows, { since: inode.since, until }, step);
}

/**
 * Whether a removed file existed only between two marks and its name was reused soon after, as with database journals.
 * A file that was removed by mistake is the last one with its name, so it is kept.
 */
export function isTransientFile(rows: Rows, file: TransientFile, inode: Inode, policy: Judgement): inode is FileInode {
  const { since, ino, again } = file;
  const step = stepFor(rows, since, policy);
  const name = step === undefined ? undefined : lastNameOf(rows, { since, ino });
  if (step === undefined || name === undefined || hasOwnRule(rows, policy, { kind: 'dirent', ...name })) return false;
  // The name may be new while the file is old, or comes from a directory with a rule.
  const isOlder = (): boolean =>
    !isBetweenMarks(rows, { since: inode.since, until: since }, step) ||
    hasOwnRule(rows, policy, { kind: 'inode', ino });
  if (isGuarded(rows) && isOlder()) return false;
  const next = again === undefined ? rows.get(direntTable, name) : leftAt(rows, name, again);
  const first = leftAt(rows, name, since);
  if (first === undefined || next === undefined || isEarlierChange(next.since, since)) return false;
  const waitedMs = (ageOf(rows, next.since) ?? Infinity) - (ageOf(rows, since) ?? 0);
  return (
    waitedMs <= step.everyMs &&
    isBetweenMarks(rows, { since: first.since, until: since }, step) &&
    isEmptiable(rows, { since, ino }, inode)
  );
}

function firstStep({ historyThinning }: Judgement['settings']): ThinningStep | undefined {
  return parseThinning(historyThinning)?.[0];
}
