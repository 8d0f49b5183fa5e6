// Edit locks: their rows, and the one operation that takes, drops and heeds them. Apply reads no ranges, so it sees the locks on a path and above it;
// the gateway looks for those below a tree before it moves or locks one.

import { limits } from '../../../base/limits.ts';
import { count, hexOf, kinds, listOf, oneOf, struct, text } from '../../../base/shape.ts';
import { hasEnded, later, type Moment } from '../../../model/access.ts';
import { type EditLockStep, type EditLockWish, pathsAbove } from '../../../model/edit-lock.ts';
import type { Operation, Outcome } from '../../../model/operation.ts';
import { momentOf } from './access/fact.ts';
import { momentShape, table } from './access/records.ts';
import { type Context, refusal } from './context.ts';
import { utf8 } from './key.ts';
import { parsePath } from './path.ts';
import { lockModes, lockTable } from './records-locks.ts';
import { inodeTable } from './records-names.ts';
import { type Rows, tableNumbers } from './tables.ts';
import { lookUp } from './tree-reach.ts';

export interface EditHold extends EditLockWish {
  readonly user: string;
  readonly ends: Moment;
}

const wish = {
  token: hexOf(16),
  mode: oneOf(lockModes),
  depth: oneOf(['itself', 'tree']),
  lastsMs: count(),
  note: text,
};

export const editLockStepShape = kinds<EditLockStep>({
  take: wish,
  drop: { token: hexOf(16) },
  break: {},
  heed: { change: oneOf(['node', 'name']), tokens: listOf(hexOf(16)) },
});

/** By path. A row has at least one holder. */
export const editLockTable = table<string, readonly EditHold[]>(
  tableNumbers.editLock,
  utf8,
  listOf(struct<EditHold>({ ...wish, user: text, ends: momentShape })),
);

/** How many each user holds. */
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
    const rival = [...pathsAbove(path).flatMap((above) => holdsOver(context, above, 'tree')), ...staying].find(
      ({ mode }) => mode === 'exclusive' || step.mode === 'exclusive',
    );
    if (rival !== undefined) throw refusal('locked', { path, user: rival.user });
    checkShellLock(context, path);
    if (staying.length >= limits.lockHoldersMax) throw refusal('too-many', { path });
    keep(context, path, [...staying, { ...wanted, user, ends: later(momentOf(context), step.lastsMs) }]);
  }
  return { ok: true, index: context.index };
}

/** Whether a lock that has ended still counts for its holder. */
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
    (context.draft.get(editLockTable, path) ?? []).filter(({ ends }) => !isForgotten(ends, momentOf(context))),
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
    const holds = holdsOver(context, at, at === path || (change === 'name' && at === above.at(-1)) ? 'itself' : 'tree');
    const [first] = holds;
    if (first !== undefined && !holds.some((hold) => hold.user === user && tokens.includes(hold.token)))
      throw refusal('locked', { path: at, user: first.user });
  }
  checkShellLock(context, path);
}

/** Those on the path that reach at least so far. */
function holdsOver(context: Context, path: string, reach: EditHold['depth']): readonly EditHold[] {
  return live(context, context.draft.get(editLockTable, path) ?? []).filter(
    ({ depth }) => reach === 'itself' || depth === 'tree',
  );
}

function checkShellLock({ draft, age }: Context, path: string): void {
  const hold = draft.get(lockTable, path)?.find(({ renewed }) => renewed + limits.lockLeaseMs > age);
  if (hold !== undefined) throw refusal('locked', { path, user: hold.user });
}

function live(context: Context, holds: readonly EditHold[]): readonly EditHold[] {
  return holds.filter(({ ends }) => !hasEnded(ends, momentOf(context)));
}

function keep({ draft }: Context, path: string, holds: readonly EditHold[]): void {
  const before = draft.get(editLockTable, path) ?? [];
  for (const user of new Set([...before, ...holds].map((hold) => hold.user))) {
    const [had, has] = [before, holds].map((each) => each.filter((hold) => hold.user === user).length) as [
      number,
      number,
    ];
    const total = (draft.get(editLockCountTable, user) ?? 0) + has - had;
    if (has > had && total > limits.editLocksPerUserMax) throw refusal('too-many', { path });
    if (total > 0) draft.put(editLockCountTable, user, total);
    else draft.remove(editLockCountTable, user);
  }
  if (holds.length > 0) draft.put(editLockTable, path, holds);
  else if (before.length > 0) draft.remove(editLockTable, path);
}
