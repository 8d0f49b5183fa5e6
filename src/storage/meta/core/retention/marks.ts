// Marks are the full minutes, hours and days of cluster age by which versions are thinned. A version that existed at a
// mark belongs to a point in time that users may return to. A version that existed only between two marks does not.

import { limits } from '../../../../base/limits.ts';
import { parseThinning, type ThinningStep } from '../../../../model/thinning.ts';
import type { Since } from '../records/record-parts.ts';
import { changeTable } from '../records/records-change.ts';
import type { Settings } from '../settings.ts';
import type { Rows } from '../records/tables.ts';

interface VersionLifetime {
  readonly since: Since;
  readonly until: Since;
}

interface ThinningContext {
  readonly settings: Settings;
  readonly age: number;
}

/**
 * The thinning step for a version that this change replaced or removed. Undefined while all versions are still kept.
 */
export function stepFor(rows: Rows, ended: Since, { settings, age }: ThinningContext): ThinningStep | undefined {
  const endedAge = ageOf(rows, ended);
  if (endedAge === undefined) return undefined;
  return parseThinning(settings.historyThinning)?.findLast(({ afterMs }) => endedAge + afterMs <= age);
}

/** False for a version that predates the oldest retained change, because it has existed for a long time. */
export function isBetweenMarks(rows: Rows, { since, until }: VersionLifetime, { everyMs }: ThinningStep): boolean {
  const [began, ended] = [ageOf(rows, since), ageOf(rows, until)];
  return began !== undefined && ended !== undefined && Math.floor(began / everyMs) === Math.floor(ended / everyMs);
}

/** Uses the default marks if thinning is off. */
export function existedAtMark(rows: Rows, lifetime: VersionLifetime, { settings, age }: ThinningContext): boolean {
  const [first] = parseThinning(settings.historyThinning) ?? [];
  if (first !== undefined)
    return !isBetweenMarks(rows, lifetime, stepFor(rows, lifetime.until, { settings, age }) ?? first);
  return existedAtMark(rows, lifetime, {
    settings: { ...settings, historyThinning: limits.historyThinningDefault },
    age,
  });
}

export function ageOf(rows: Rows, change: Since): number | undefined {
  return rows.get(changeTable, change)?.age;
}
