// Edit locks: their rows, and the single operation that acquires, releases and checks them. Apply cannot scan ranges,
// so it sees only the locks on a path and its ancestors. The gateway checks for locks inside a tree before it moves or
// locks the tree.

import { limits } from '../../../../base/limits.ts';
import { count, listOf, struct, text } from '../../../../base/shape.ts';
import { hasEnded, later, type Moment } from '../../../../model/access.ts';
import { type EditLockStep, type EditLockWish, pathsAbove } from '../../../../model/edit-lock.ts';
import type { Operation, Outcome } from '../../../../model/operation.ts';
import { momentOf } from '../access/fact.ts';
import { momentShape, table } from '../access/records.ts';
import { type Context, refusal } from '../context.ts';
import { binds } from '../held/binding.ts';
import { claim, type Held, isAbandoned, release } from '../held/claims.ts';
import { wishFields } from '../held/edit-lock-shapes.ts';
import { isCrowded } from '../held/shares.ts';
import { utf8 } from '../records/key.ts';
import { parsePath } from '../namespace/path.ts';
import { lockTable } from '../records/records-locks.ts';
import { inodeTable } from '../records/records-names.ts';
import { type Rows, tableNumbers } from '../records/tables.ts';
import { lookUp } from './tree-reach.ts';

export interface EditHold extends EditLockWish {
  readonly user: string;
  readonly ends: Moment;
}

/** By path. A row has at least one holder. */
export const editLockTable = table<string, readonly EditHold[]>(
  tableNumbers.editLock,
  utf8,
  listOf(struct<EditHold>({ ...wishFields, user: text, ends: momentShape })),
);

/** The number of edit locks that each user holds. */
const editLockCountTable = table<string, number>(tableNumbers.editLockCount, utf8, count());

export function editLock(
  context: Context,
  { path, step }: Extract<Operation, { kind: 'edit-lock' }>,
  user: string,
): Outcome {
  parsePath(path);
  const held = context.draft.get(editLockTable, path) ?? [];
  const others = (token: string): readonly EditHold[] =>
    held.filter((hold) => hold.token !== token || hold.user !== user);
  if (step.kind === 'heed') heed(context, path, step, user);
  else if (step.kind === 'break') keep(context, path, []);
  else if (step.kind === 'drop') keep(context, path, others(step.token));
  else {
    const { kind: _kind, ...wanted } = step;
    const staying = live(context, others(step.token));
    const rival = [
      ...pathsAbove(path).flatMap((above) => holdsOver(context, { at: above, path }, 'tree')),
      ...holdsOver(context, { at: path, path }, 'itself').filter((hold) => staying.includes(hold)),
    ].find(({ mode }) => mode === 'exclusive' || step.mode === 'exclusive');
    if (rival !== undefined) throw refusal('locked', { path, user: rival.user });
    checkShellLock(context, path);
    if (isCrowded(context, staying, user)) throw refusal('too-many', { path });
    keep(context, path, [...staying, { ...wanted, user, ends: later(momentOf(context), step.lastsMs) }]);
  }
  return { ok: true, index: context.index };
}

/** Tokens are visible to other users, so the claim's name includes the user. */
export function heldAt(path: string, { token, user }: EditHold): Held & { readonly user: string } {
  return { resource: 'edit', id: `${token}/${user}`, path, user };
}

/** Whether an expired lock can still be used by its holder. */
export function isRevivable(rows: Rows, path: string, { ends }: EditHold, now: Moment): boolean {
  const found = lookUp(rows, { path, follow: 'final-symlink' });
  const inode = found?.kind === 'entry' ? rows.get(inodeTable, found.dirent.ino) : undefined;
  return !isForgotten(ends, now) && inode !== undefined && inode.ctimeMs <= ends.wallMs;
}

export function isForgotten(ends: Moment, now: Moment): boolean {
  return hasEnded(later(ends, limits.editLockGraceMs), now);
}

export function expireEditLocks(context: Context, path: string): void {
  keep(
    context,
    path,
    (context.draft.get(editLockTable, path) ?? []).filter(
      (hold) =>
        !isForgotten(hold.ends, momentOf(context)) &&
        !(context.level >= 5 && isAbandoned(context.draft, heldAt(path, hold), momentOf(context))),
    ),
  );
}

function heed(
  context: Context,
  path: string,
  { change, tokens }: Extract<EditLockStep, { kind: 'heed' }>,
  user: string,
): void {
  const above = pathsAbove(path);
  for (const at of [...above, path]) {
    const holds = holdsOver(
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
function holdsOver(
  context: Context,
  { at, path }: { readonly at: string; readonly path: string },
  reach: EditHold['depth'],
): readonly EditHold[] {
  return live(context, context.draft.get(editLockTable, at) ?? []).filter(
    (hold) =>
      (reach === 'itself' || hold.depth === 'tree') && binds(context.draft, heldAt(at, hold), path, momentOf(context)),
  );
}

function checkShellLock(context: Context, path: string): void {
  const { draft, age } = context;
  const hold = draft
    .get(lockTable, path)
    ?.find(
      ({ renewed, owner, user }) =>
        renewed + limits.lockLeaseMs > age &&
        binds(draft, { resource: 'lock', id: owner, path, user }, path, momentOf(context)),
    );
  if (hold !== undefined) throw refusal('locked', { path, user: hold.user });
}

function live(context: Context, holds: readonly EditHold[]): readonly EditHold[] {
  return holds.filter(({ ends }) => !hasEnded(ends, momentOf(context)));
}

function keep(context: Context, path: string, holds: readonly EditHold[]): void {
  const { draft } = context;
  const before = draft.get(editLockTable, path) ?? [];
  // A refresh creates a new hold, which belongs to the key that sent the refresh.
  for (const hold of before) if (!holds.includes(hold)) release(context, heldAt(path, hold));
  for (const hold of holds) if (!before.includes(hold)) claim(context, heldAt(path, hold), hold.user);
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
