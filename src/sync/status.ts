// Sums up a plan for `offshore folder`: whether the folder is up to date, and what its user must look at.

import { mustExist } from '../base/assert.ts';
import { syncLimits as limits } from '../base/limits/sync.ts';
import type { FolderNote, FolderStatus, Problem } from '../model/synced-folder.ts';
import type { SyncContext } from './context.ts';
import { type DeletionGuard, filesAmong } from './core/deletion-guard.ts';
import { type Item, pathOf, type Side, sides } from './core/item.ts';
import type { Plan } from './core/plan.ts';
import { isAboutName } from './core/trees.ts';
import { busyProblem, conflictProblem, deletionsProblem, failureProblem, skipProblem } from './problems.ts';

export interface RoundFacts {
  readonly plan: Plan;
  /** The steps that will run. */
  readonly changes: number;
  readonly guards: Readonly<Record<Side, DeletionGuard>>;
  readonly context: SyncContext;
  readonly operation: string | undefined;
}

export function statusOf({ plan, changes, guards, context: { trees, settings }, operation }: RoundFacts): FolderStatus {
  const failureOf = (item: Item) => mustExist(trees.failures.get(item), 'the plan has found its failure');
  const failed = plan.failed.filter((item) => !isAboutName(failureOf(item)));
  const skipped = [...plan.failed.filter((item) => isAboutName(failureOf(item))), ...plan.skipped];
  const notesOf = (kind: FolderNote['kind'], items: readonly Item[], problemOf: (item: Item) => Problem) =>
    items
      .slice(0, limits.notesMax)
      .map((item) => ({ kind, path: pathOf(item).replaceAll('\0', ''), ...problemOf(item) }));
  const explain = (item: Item): Problem =>
    plan.failed.includes(item) ? failureProblem(failureOf(item), item) : skipProblem(item);
  const deletions = sides.flatMap((side): readonly FolderNote[] => {
    const { held } = guards[side];
    if (held.length === 0) return [];
    return [
      {
        kind: 'deletions',
        path: commonPath(held.map(({ item }) => item)),
        ...deletionsProblem(side, filesAmong(held), settings),
      },
    ];
  });
  const notes = [
    ...deletions,
    ...notesOf('failed', failed, explain),
    ...notesOf('busy', plan.busy, () => busyProblem),
    ...notesOf('conflict', plan.conflicts, () => conflictProblem),
    ...notesOf('skipped', skipped, explain),
  ];
  const unsynced = deletions.length + failed.length + plan.busy.length;
  const bytesTo = (side: Side): number =>
    plan.copy[side].reduce((sum, step) => sum + (step[side === 'local' ? 'remote' : 'local']?.bytes ?? 0), 0);
  return {
    state: changes + plan.unsettled > 0 ? 'syncing' : unsynced > 0 ? 'waiting' : 'up-to-date',
    files: plan.files,
    changes: changes + plan.unsettled,
    bytes: bytesTo('local') + bytesTo('remote'),
    operation,
    notes,
    moreNotes: unsynced + plan.conflicts.length + skipped.length - notes.length,
  };
}

function commonPath(items: readonly Item[]): string {
  const paths = items.map((item) => `${pathOf(item)}/`);
  let common = paths[0] ?? '';
  for (const path of paths)
    while (!path.startsWith(common)) common = common.slice(0, common.lastIndexOf('/', common.length - 2) + 1);
  return common.slice(0, -1);
}
