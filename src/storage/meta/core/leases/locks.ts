// Advisory locks. A lease counts in cluster age, so a leaderless cluster, a pause or a wrong clock only make it longer; whoever wants a lock looks
// past holders whose lease is over, and expiry sweeps up after them.

import { limits } from '../../../../base/limits.ts';
import type { Operation, Outcome } from '../../../../model/operation.ts';
import { safeTimeOf } from '../access/fact.ts';
import type { CommandResult } from '../command.ts';
import { type Context, refusal } from '../context.ts';
import { claim, isAbandoned, release } from '../claims/claims.ts';
import { isAtHolderLimit } from '../claims/shares.ts';
import { parsePath } from '../namespace/path.ts';
import { lockCountTable, type LockHold, lockTable } from '../records/records-locks.ts';
import { expireEditLocks } from './edit-locks.ts';

/** Takes a lock, or renews or changes the own one. `version` of the outcome is the index at which it was taken. */
export function takeLock(context: Context, operation: Extract<Operation, { kind: 'take-lock' }>, user: string): Outcome {
  const { path, owner, mode } = operation;
  parsePath(path);
  const held = present(context, path);
  const others = held.filter((hold) => hold.owner !== owner);
  const [first] = others;
  if (first !== undefined && (mode === 'exclusive' || others.some((hold) => hold.mode === 'exclusive'))) throw refusal('locked', { path, user: first.user, index: first.taken });
  if (isAtHolderLimit(context, others, user)) throw refusal('overloaded', { path, holders: others.length });
  const taken = held.find((hold) => hold.owner === owner)?.taken ?? context.index;
  keep(context, path, [...others, { owner, user, mode, taken, renewed: context.age }]);
  return { ok: true, index: context.index, version: taken };
}

/** Giving back what one does not hold any more is no error. */
export function dropLock(context: Context, { path, owner }: Extract<Operation, { kind: 'drop-lock' }>): Outcome {
  keep(context, path, present(context, path).filter((hold) => hold.owner !== owner));
  return { ok: true, index: context.index };
}

export function expireLocks(context: Context, paths: readonly string[]): CommandResult {
  let accepted = 0;
  for (const path of paths) {
    if (context.level >= 4) expireEditLocks(context, path);
    const before = context.draft.get(lockTable, path)?.length ?? 0;
    const left = present(context, path);
    if (left.length === before) continue;
    keep(context, path, left);
    accepted += 1;
  }
  return { kind: 'counted', accepted, skipped: paths.length - accepted };
}

/** For a lock whose holder is known to be gone. */
export function breakLock(context: Context, path: string): void {
  keep(context, path, []);
}

function present(context: Context, path: string): readonly LockHold[] {
  const isFreed = ({ owner }: LockHold): boolean => context.level >= 5 && isAbandoned(context.draft, { resource: 'lock', id: owner, path }, safeTimeOf(context));
  return (context.draft.get(lockTable, path) ?? []).filter((hold) => hold.renewed + limits.lockLeaseMs > context.age && !isFreed(hold));
}

function keep(context: Context, path: string, holds: readonly LockHold[]): void {
  const { draft } = context;
  const before = draft.get(lockTable, path) ?? [];
  const isNew = before.length === 0;
  if (isNew && holds.length === 0) return;
  const nameOf = ({ owner, taken }: LockHold): string => `${owner} ${taken}`;
  const [had, has] = [new Set(before.map(nameOf)), new Set(holds.map(nameOf))];
  for (const hold of before) if (!has.has(nameOf(hold))) release(context, { resource: 'lock', id: hold.owner, path });
  for (const hold of holds) if (!had.has(nameOf(hold))) claim(context, { resource: 'lock', id: hold.owner, path }, hold.user);
  const count = (draft.get(lockCountTable, 'only') ?? 0) + (isNew ? 1 : 0) - (holds.length === 0 ? 1 : 0);
  if (context.level < 5 && isNew && count > limits.locksMax) throw refusal('overloaded', { path, locks: count - 1 });
  draft.put(lockCountTable, 'only', count);
  if (holds.length === 0) draft.remove(lockTable, path);
  else draft.put(lockTable, path, holds);
}
