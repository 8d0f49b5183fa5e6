// Which versions lose their bytes as they age, because a program made them within moments. A version stays when it was there at a mark (each full minute,
// later each full hour, by cluster age), so that the past can still be read as of every mark. Queries and apply ask the same functions.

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

/** A removed file whose name was taken again soon. `again`: the change that ended that, too; absent while the name is taken. */
export interface BriefFile {
  readonly since: Since;
  readonly ino: Ino;
  readonly again?: Since;
}

/** Whether a replaced version lived between two marks. Directories with a rule of their own keep what that says. */
export function isPassing(
  rows: Rows,
  { ino, until }: ReplacedFile,
  inode: Inode,
  judgement: Judgement,
): inode is FileInode {
  if (inode.kind !== 'file' || !hasContent(inode.body)) return false;
  const step = stepFor(rows, until, judgement);
  if (step === undefined || hasOwnRule(rows, judgement, { kind: 'inode', ino })) return false;
  return isBetweenMarks(rows, { since: inode.since, until }, step) && shownBy(rows, inode.since, until) === undefined;
}

/** Whether marks decide what stays of a file. Who asks for fewer versions than is usual, or for a directory of its own, gets that instead. */
export function isThinned(rows: Rows, ino: Ino, judgement: Judgement & { readonly level: number }): boolean {
  const { level, settings } = judgement;
  const isUsual = settings.historyVersions >= limits.historyVersionsDefault;
  return (
    level >= 2 && isUsual && firstStep(settings) !== undefined && !hasOwnRule(rows, judgement, { kind: 'inode', ino })
  );
}

/**
 * Whether a version stays although there are more newer ones than are kept: a database with a commit each second has a thousand of them within minutes,
 * and its past of each minute and hour is to be read all the same.
 */
export function isMarked(
  rows: Rows,
  { ino, until }: ReplacedFile,
  inode: Inode,
  judgement: Judgement & { readonly level: number },
): boolean {
  if (!isThinned(rows, ino, judgement) || rows.get(inodeTable, ino) === undefined) return false;
  const step = stepFor(rows, until, judgement) ?? firstStep(judgement.settings);
  return step !== undefined && !isBetweenMarks(rows, { since: inode.since, until }, step);
}

/**
 * Whether a removed file lived between two marks, and its name was taken again soon after: journals of databases come and go like that. A file that was
 * removed by mistake is the last of its name, and stays.
 */
export function isBrief(rows: Rows, file: BriefFile, inode: Inode, judgement: Judgement): inode is FileInode {
  const { since, ino, again } = file;
  const step = stepFor(rows, since, judgement);
  const name = step === undefined ? undefined : lastNameOf(rows, { since, ino });
  if (step === undefined || name === undefined || hasOwnRule(rows, judgement, { kind: 'dirent', ...name }))
    return false;
  // The name may be new while the file is old, or comes from a directory with a rule.
  const isOlder = (): boolean =>
    !isBetweenMarks(rows, { since: inode.since, until: since }, step) ||
    hasOwnRule(rows, judgement, { kind: 'inode', ino });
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
