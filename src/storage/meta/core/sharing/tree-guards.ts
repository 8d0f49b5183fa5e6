// Lets apply rely on the leader's inspection of a tree, which apply cannot list itself (docs/decisions/0308). A batch
// that needs an inspection is rolled back, and a guard starts to record the tree's changes. The leader then proposes the
// batch again with its finding, which counts only if the tree has not changed since.

import type { ClusterAge, Ino } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import type { Outcome, SingleOperation } from '../../../../model/operation.ts';
import type { Context } from '../context.ts';
import { selfAndAncestors } from '../leases/tree-footprint.ts';
import { inodeTable, namesTable, standingTable } from '../records/records-names.ts';
import { guardsUntilFact, type TreeFinding, treeGuardTable } from './records.ts';

/** Undefined if the leader has not inspected the tree, or the tree has changed since in a way that matters. */
export function findingFor({ draft, age, inspections }: Context, top: Ino): TreeFinding | undefined {
  const { finding, index = 0 } = inspections?.given.find((each) => each.top === top) ?? {};
  if (finding === undefined || finding.kind === 'refused') return finding;
  const guard = draft.get(treeGuardTable, top);
  if (guard === undefined || guard.until < age) return undefined;
  if (finding.kind !== 'copied') return guard.mixed <= index ? finding : undefined;
  // A copy can be used only once.
  const { removed, name } = draft.get(standingTable, finding.copy) ?? {};
  const isUnused =
    removed !== undefined && name === '' && draft.get(inodeTable, finding.copy)?.uid === inspections?.user.uid;
  return isUnused && guard.changed <= index ? finding : undefined;
}

export function guardTrees({ draft, age, index }: Context, tops: Iterable<Ino>): void {
  const until = (age + limits.treeGuardMs) as ClusterAge;
  for (const top of tops) {
    const old = draft.get(treeGuardTable, top);
    const isActive = old !== undefined && old.until >= age;
    draft.put(treeGuardTable, top, isActive ? { ...old, until } : { changed: index, mixed: index, until });
  }
  draft.put(guardsUntilFact, 'only', until);
}

/** Call right after the operation, while `context.touched` lists what it wrote. */
export function noteGuardedChanges(context: Context, { kind }: SingleOperation, outcome: Outcome & { ok: true }): void {
  const { draft, actor, age, index, level } = context;
  if (level < 6 || (draft.get(guardsUntilFact, 'only') ?? -1) < age) return;
  // A tree stays its owner's own while that owner creates and removes nodes in it.
  const creator = ownKinds.has(kind) ? actor?.uid : undefined;
  const note = (ino: Ino, what: 'names' | 'version'): void => {
    for (const start of draft.get(namesTable, ino)?.map(({ parent }) => parent) ?? [ino])
      for (const top of selfAndAncestors(draft, start)) {
        const guard = draft.get(treeGuardTable, top);
        if (guard === undefined) continue;
        const mayMix = what === 'names' && creator !== draft.get(inodeTable, top)?.uid;
        draft.put(treeGuardTable, top, { ...guard, changed: index, mixed: mayMix ? index : guard.mixed });
      }
  };
  for (const record of context.touched.values()) {
    if (record.kind === 'dirent') note(record.parent, 'names');
    else note(record.ino, 'version');
  }
  if (kind === 'link' && outcome.ino !== undefined) note(outcome.ino, 'names');
}

const ownKinds: ReadonlySet<string> = new Set(['publish', 'make-directory', 'symlink', 'copy', 'remove']);
