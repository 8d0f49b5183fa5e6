// Leases on trees: granting, renewal, recall and expiry. `telling.ts` applies a holder's write-back, and
// `tree-reach.ts` finds the leases that other clients run into. Times are in cluster age, so a missing leader, a pause
// or a wrong clock can only lengthen a lease. An expired lease stays in effect until another client needs the tree,
// because its holder may come back.

import { mustExist } from '../../../../base/assert.ts';
import type { Ino } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import type { Operation, Outcome, SingleOperation } from '../../../../model/operation.ts';
import { owns } from '../../../../model/permission.ts';
import { leasedInos } from '../../../../model/tree-lease.ts';
import { allocate } from '../allocate.ts';
import type { BatchCommand, CommandResult } from '../command.ts';
import { type Context, refusal } from '../context.ts';
import type { Draft } from '../draft.ts';
import { isOverShare } from '../held/shares.ts';
import { removeJournal, streamsOf } from '../journal/records.ts';
import { allocatorsFact } from '../records/records-facts.ts';
import {
  endOf,
  isSealed,
  type NumberRange,
  sealed,
  type TreeLease,
  treeLeasesFact,
} from '../records/records-leases.ts';
import { inodeTable, quotaTable } from '../records/records-names.ts';
import { inoOf, mustResolve } from '../namespace/resolve.ts';
import { above, treesBelow, treesChanged } from './tree-reach.ts';
import { isNearLocks } from '../s3/object-lock.ts';

const stickyBit = 0o1000;

/** Aborts a batch that enters trees leased to other clients. The client sees no error, because the batch is retried. */
export class TreesLeased extends Error {
  readonly trees: ReadonlySet<Ino>;

  constructor(trees: ReadonlySet<Ino>) {
    super('the tree is leased to another client');
    this.trees = trees;
  }
}

export function checkUnleased({ draft, leased }: Context, operation: SingleOperation): void {
  const reached = leased.size === 0 ? leased : treesChanged(draft, operation, leased);
  if (reached.size > 0) throw new TreesLeased(reached);
}

/** The leader checks afterwards whether there is a quota below the directory. Here that could take unbounded time. */
export function takeLease(
  context: Context,
  { path }: Extract<Operation, { kind: 'take-lease' }>,
  batch: BatchCommand,
): Outcome {
  const { draft, index, age } = context;
  const holder = mustHolder(batch);
  // Follow no links: another client could change a link on the path and redirect the holder to another tree.
  const found = mustResolve(draft, path, 'none');
  if (found.kind === 'entry' && found.dirent.kind !== 'directory') throw refusal('not-a-directory', { path });
  const top = inoOf(found);
  if ([...above(draft, top)].some((ino) => draft.get(quotaTable, ino) !== undefined))
    throw refusal('locked', { path, reason: 'a quota counts there' });
  if (isNearLocks(context, top)) throw refusal('locked', { path, reason: 'a bucket has object lock' });
  if (isSharedWithOthers(context, top))
    throw refusal('locked', { path, reason: 'a sticky directory can only be leased by its owner' });
  const left = makeRoom(context, { top, holder, path });
  if (
    isOverShare(
      context,
      left.filter((lease) => endOf(lease) > age || hasRecords(draft, lease)),
      limits.treeLeasesMax,
    )
  )
    throw refusal('locked', { path, reason: 'this user has too many leases' });
  if (!hasNumbers(draft)) throw refusal('locked', { path, reason: 'too many numbers were reserved' });
  const kept = new Set(left.map((lease) => lease.top));
  for (const lease of leasesOf(draft)) if (!kept.has(lease.top)) removeJournal(draft, lease.top);
  const numbers = reserveNumbers(draft);
  const times = { granted: index, grantedMs: context.wallMs, renewed: age };
  keepLeases(draft, [...left, { top, holder, user: batch.user, ...times, numbers: [numbers] }]);
  return { ok: true, index, version: index, ino: numbers.next };
}

export function renewLease(
  { draft, index, age }: Context,
  { top, granted, after }: Extract<Operation, { kind: 'renew-lease' }>,
  batch: BatchCommand,
): Outcome {
  const holder = mustHolder(batch);
  const leases = leasesOf(draft);
  const own = leases.find((lease) => lease.holder === holder && lease.top === top && lease.granted === granted);
  if (own === undefined) throw refusal('lease-lost');
  const isNew = ({ next }: NumberRange): boolean => after !== undefined && next > after;
  // Ranges whose response was lost are still reserved. A holder that does not use its ranges gets no more.
  const needsMore = after !== undefined && !own.numbers.some(isNew) && own.numbers.length < limits.leaseNumbersMax;
  const numbers = needsMore && hasNumbers(draft) ? [...own.numbers, reserveNumbers(draft)] : own.numbers;
  keepLeases(
    draft,
    leases.map((lease) => (lease === own ? { ...own, renewed: age, numbers } : lease)),
  );
  const ino = numbers.find(isNew)?.next;
  return { ok: true, index, version: granted, ...(ino === undefined ? {} : { ino }) };
}

/** Releasing a lease that is no longer held is not an error. */
export function dropLease(
  context: Context,
  { top }: Extract<Operation, { kind: 'drop-lease' }>,
  batch: BatchCommand,
): Outcome {
  const holder = mustHolder(batch);
  const own = leasesOf(context.draft).filter((lease) => lease.holder === holder && lease.top === top);
  if (own.some(isSealed)) removeJournal(context.draft, top);
  endLeases(context.draft, own);
  return { ok: true, index: context.index };
}

/** Recalls leases that another client is waiting for. Only the first recall sets the deadline. */
export function recallLeases(context: Context, tops: readonly Ino[]): CommandResult {
  const leases = leasesOf(context.draft);
  const isMeant = ({ top, recalled }: TreeLease): boolean => recalled === undefined && tops.includes(top);
  const accepted = leases.filter(isMeant).length;
  if (accepted > 0)
    keepLeases(
      context.draft,
      leases.map((lease) => (isMeant(lease) ? { ...lease, recalled: context.age } : lease)),
    );
  return { kind: 'counted', accepted, skipped: Math.max(0, tops.length - accepted) };
}

/**
 * Removes expired leases, to admit other clients or after a long silence of the holder. Leases that were renewed in the
 * meantime are kept.
 */
export function expireLeases({ draft, age }: Context, tops: readonly Ino[]): CommandResult {
  const over = leasesOf(draft).filter((lease) => tops.includes(lease.top) && endOf(lease) <= age);
  endLeases(draft, over);
  return { kind: 'counted', accepted: over.length, skipped: Math.max(0, tops.length - over.length) };
}

/**
 * Removes leases. A lease with journal records is sealed instead, and its holder's leases above and below it are
 * removed.
 */
export function endLeases(draft: Draft, ending: readonly TreeLease[]): void {
  if (ending.length === 0) return;
  const tops = new Set(
    ending
      .flatMap((lease) => (hasRecords(draft, lease) ? nestedWith(draft, lease.top) : [lease]))
      .map(({ top }) => top),
  );
  const left = leasesOf(draft).flatMap((lease) => {
    if (!tops.has(lease.top)) return [lease];
    if (hasRecords(draft, lease)) return [sealed(lease)];
    removeJournal(draft, lease.top);
    return [];
  });
  keepLeases(draft, left);
}

/** The leases at, above and below a directory. */
export function nestedWith(draft: Draft, top: Ino): readonly TreeLease[] {
  const leases = leasesOf(draft);
  const near = new Set([...above(draft, top), ...treesBelow(draft, top, new Set(leases.map((lease) => lease.top)))]);
  return leases.filter((lease) => near.has(lease.top));
}

export function leasesOf(draft: Draft): readonly TreeLease[] {
  return draft.get(treeLeasesFact, 'only') ?? [];
}

export function keepLeases(draft: Draft, leases: readonly TreeLease[]): void {
  if (leases.length === 0) draft.remove(treeLeasesFact, 'only');
  else draft.put(treeLeasesFact, 'only', leases);
}

export function mustHolder({ holder }: BatchCommand): string {
  if (holder === undefined) throw refusal('bad-request', { reason: 'no holder is named' });
  return holder;
}

/** The leases that remain alongside a new one. Expired leases are evicted, unless they have journal records. */
function makeRoom(
  { draft, age }: Context,
  { top, holder, path }: Pick<TreeLease, 'top' | 'holder'> & { readonly path: string },
): readonly TreeLease[] {
  const leases = leasesOf(draft);
  const near = new Set(nestedWith(draft, top).map((lease) => lease.top));
  const isNear = (lease: TreeLease): boolean => near.has(lease.top);
  // A client with a recalled lease gets no new one there until it has released the old one. Otherwise waiting clients
  // could starve.
  const isKept = (lease: TreeLease): boolean =>
    endOf(lease) > age && (lease.holder !== holder || lease.recalled !== undefined) && isNear(lease);
  const isInTheWay = (lease: TreeLease): boolean => (lease.holder === holder ? lease.top === top : isNear(lease));
  const other = leases.find((lease) => isKept(lease) || (isInTheWay(lease) && hasRecords(draft, lease)));
  if (other !== undefined) throw refusal('locked', { path, user: other.user, index: other.granted });
  const left = leases.filter((lease) => !isInTheWay(lease));
  if (left.length < limits.treeLeasesMax) return left;
  const freeAt = (lease: TreeLease): number => (hasRecords(draft, lease) ? Infinity : endOf(lease));
  const first = left.reduce((least, lease) => (freeAt(lease) < freeAt(least) ? lease : least));
  if (freeAt(first) > age) throw refusal('locked', { path, leases: left.length });
  return left.filter((lease) => lease !== first);
}

/** A lease makes others wait, so a user cannot lease a shared directory such as `/tmp` or `/s3`. */
function isSharedWithOthers({ draft, level, actor }: Context, top: Ino): boolean {
  const inode = level < 5 || actor === undefined ? undefined : draft.get(inodeTable, top);
  return inode !== undefined && actor !== undefined && (inode.mode & stickyBit) !== 0 && !owns(actor, inode);
}

function hasRecords(draft: Draft, { top }: TreeLease): boolean {
  return streamsOf(draft, top).length > 0;
}

function hasNumbers(draft: Draft): boolean {
  return mustExist(draft.get(allocatorsFact, 'only'), 'a founded state has allocators').ino <= limits.leasedInoMax;
}

function reserveNumbers(draft: Draft): NumberRange {
  const next = allocate(draft, 'ino', leasedInos) as Ino;
  return { next, end: (next + leasedInos) as Ino };
}
