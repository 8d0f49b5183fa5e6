// Edit locks: their rows, and the single operation that acquires, releases and checks them. Apply cannot scan ranges,
// so it sees only the locks on a path and its ancestors. The gateway checks for locks inside a tree before it moves or
// locks the tree.

import { limits } from '../../../../base/limits.ts';
import { count, listOf, struct, text } from '../../../../base/shape.ts';
import { hasExpired, timeAfter, type LeaderTime } from '../../../../model/access.ts';
import { type EditLockStep, type EditLockOptions, ancestorPaths } from '../../../../model/edit-lock.ts';
import type { Operation, Outcome } from '../../../../model/operation.ts';
import { leaderTimeOf, safeTimeOf } from '../access/fact.ts';
import { leaderTimeShape, table } from '../access/records.ts';
import { type Context, refusal } from '../context.ts';
import { lockApplies } from '../claims/lock-scope.ts';
import { claim, type ClaimedResource, isAbandoned, release } from '../claims/claims.ts';
import { editLockFields } from '../claims/edit-lock-shapes.ts';
import { isAtHolderLimit } from '../claims/shares.ts';
import { utf8 } from '../records/key.ts';
import { parsePath } from '../namespace/path.ts';
import { lockTable } from '../records/records-locks.ts';
import { inodeTable } from '../records/records-names.ts';
import { type Rows, tableNumbers } from '../records/tables.ts';
import { lookUp } from './tree-footprint.ts';

export interface EditLockHolder extends EditLockOptions {
  readonly user: string;
  readonly ends: LeaderTime;
}

/** By path. A row has at least one holder. */
export const editLockTable = table<string, readonly EditLockHolder[]>(
  tableNumbers.editLock,
  utf8,
  listOf(struct<EditLockHolder>({ ...editLockFields, user: text, ends: leaderTimeShape })),
);

/** The number of edit locks that each user holds. */
const editLockCountTable = table<string, number>(tableNumbers.editLockCount, utf8, count());

export function editLock(
  context: Context,
  { path, step }: Extract<Operation, { kind: 'edit-lock' }>,
  user: string,
): Outcome {
  parsePath(path);
  const holders = context.draft.get(editLockTable, path) ?? [];
  const others = (token: string): readonly EditLockHolder[] =>
    holders.filter((hold) => hold.token !== token || hold.user !== user);
  if (step.kind === 'heed') checkLocks(context, path, step, user);
  else if (step.kind === 'break') saveHolders(context, path, []);
  else if (step.kind === 'drop') saveHolders(context, path, others(step.token));
  else {
    const { kind: _kind, ...requested } = step;
    const remaining = unexpired(context, others(step.token));
    const conflict = [
      ...ancestorPaths(path).flatMap((above) => applicableLocks(context, { at: above, path }, 'tree')),
      ...applicableLocks(context, { at: path, path }, 'itself').filter((hold) => remaining.includes(hold)),
    ].find(({ mode }) => mode === 'exclusive' || step.mode === 'exclusive');
    if (conflict !== undefined) throw refusal('locked', { path, user: conflict.user });
    checkShellLock(context, path);
    if (isAtHolderLimit(context, remaining, user)) throw refusal('too-many', { path });
    saveHolders(context, path, [
      ...remaining,
      { ...requested, user, ends: timeAfter(leaderTimeOf(context), step.lastsMs) },
    ]);
  }
  return { ok: true, index: context.index };
}

/** Tokens are visible to other users, so the claim's name includes the user. */
export function editLockResource(
  path: string,
  { token, user }: EditLockHolder,
): ClaimedResource & { readonly user: string } {
  return { resource: 'edit', id: `${token}/${user}`, path, user };
}

/** Whether an expired lock can still be used by its holder. */
export function isRenewable(rows: Rows, path: string, { ends }: EditLockHolder, now: LeaderTime): boolean {
  const found = lookUp(rows, { path, follow: 'final-symlink' });
  const inode = found?.kind === 'entry' ? rows.get(inodeTable, found.dirent.ino) : undefined;
  return !isPastGracePeriod(ends, now) && inode !== undefined && inode.ctimeMs <= ends.wallMs;
}

export function isPastGracePeriod(ends: LeaderTime, now: LeaderTime): boolean {
  return hasExpired(timeAfter(ends, limits.editLockGraceMs), now);
}

export function expireEditLocks(context: Context, path: string): void {
  saveHolders(
    context,
    path,
    (context.draft.get(editLockTable, path) ?? []).filter(
      (hold) =>
        !isPastGracePeriod(hold.ends, safeTimeOf(context)) &&
        !(context.level >= 5 && isAbandoned(context.draft, editLockResource(path, hold), safeTimeOf(context))),
    ),
  );
}

function checkLocks(
  context: Context,
  path: string,
  { change, tokens }: Extract<EditLockStep, { kind: 'heed' }>,
  user: string,
): void {
  const above = ancestorPaths(path);
  for (const at of [...above, path]) {
    const holds = applicableLocks(
      context,
      { at, path },
      at === path || (change === 'name' && at === above.at(-1)) ? 'itself' : 'tree',
    );
    const [first] = holds;
    if (first !== undefined && !holds.some((hold) => hold.user === user && tokens.includes(hold.token)))
      throw refusal('locked', { path: at, user: first.user });
  }
  checkShellLock(context, path);
}

/** The locks on `at` that have at least this depth and apply to a change of `path`. */
function applicableLocks(
  context: Context,
  { at, path }: { readonly at: string; readonly path: string },
  depth: EditLockHolder['depth'],
): readonly EditLockHolder[] {
  return unexpired(context, context.draft.get(editLockTable, at) ?? []).filter(
    (hold) =>
      (depth === 'itself' || hold.depth === 'tree') &&
      lockApplies(context.draft, editLockResource(at, hold), path, safeTimeOf(context)),
  );
}

function checkShellLock(context: Context, path: string): void {
  const { draft, age } = context;
  const hold = draft
    .get(lockTable, path)
    ?.find(
      ({ renewed, owner, user }) =>
        renewed + limits.lockLeaseMs > age &&
        lockApplies(draft, { resource: 'lock', id: owner, path, user }, path, safeTimeOf(context)),
    );
  if (hold !== undefined) throw refusal('locked', { path, user: hold.user });
}

function unexpired(context: Context, holds: readonly EditLockHolder[]): readonly EditLockHolder[] {
  return holds.filter(({ ends }) => !hasExpired(ends, safeTimeOf(context)));
}

function saveHolders(context: Context, path: string, holds: readonly EditLockHolder[]): void {
  const { draft } = context;
  const before = draft.get(editLockTable, path) ?? [];
  // A refresh creates a new hold, which belongs to the key that sent the refresh.
  for (const hold of before) if (!holds.includes(hold)) release(context, editLockResource(path, hold));
  for (const hold of holds) if (!before.includes(hold)) claim(context, editLockResource(path, hold), hold.user);
  for (const user of new Set([...before, ...holds].map((hold) => hold.user))) {
    const [had, has] = [before, holds].map((each) => each.filter((hold) => hold.user === user).length) as [
      number,
      number,
    ];
    const total = (draft.get(editLockCountTable, user) ?? 0) + has - had;
    if (context.level < 5 && has > had && total > limits.editLocksPerUserMax) throw refusal('too-many', { path });
    if (total > 0) draft.put(editLockCountTable, user, total);
    else draft.remove(editLockCountTable, user);
  }
  if (holds.length > 0) draft.put(editLockTable, path, holds);
  else if (before.length > 0) draft.remove(editLockTable, path);
}
