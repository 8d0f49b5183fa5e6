// Leases on trees: granting, renewal, recall and expiry. `write-back.ts` applies a holder's write-back, and
// `tree-footprint.ts` finds the leases that other clients run into. Times are in cluster age, so a missing leader, a pause
// or a wrong clock can only lengthen a lease. An expired lease stays in effect until another client needs the tree,
// because its holder may come back.

import { mustExist } from '../../../../base/assert.ts';
import type { Ino } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import type { Operation, Outcome, SingleOperation } from '../../../../model/operation.ts';
import { owns, permits } from '../../../../model/permission.ts';
import { leasedInos } from '../../../../model/tree-lease.ts';
import { quotaBytesOf } from '../accounts/owned-bytes.ts';
import { allocate } from '../allocate.ts';
import type { BatchCommand, CommandResult } from '../command.ts';
import { type Context, refusal } from '../context.ts';
import type { Draft } from '../draft.ts';
import { isOverShare } from '../claims/shares.ts';
import { removeJournal, streamsOf } from '../journal/records.ts';
import { allocatorsFact } from '../records/records-facts.ts';
import {
  leaseExpiryOf,
  isSealed,
  type InoRange,
  sealed,
  type TreeLease,
  treeLeasesFact,
} from '../records/records-leases.ts';
import { inodeTable, quotaTable } from '../records/records-names.ts';
import { inoOf, mustResolve } from '../namespace/resolve.ts';
import { isGuestAt } from '../sharing/boundaries.ts';
import { GrantResolver } from '../sharing/grant-resolver.ts';
import { selfAndAncestors, treesBelow, treesChanged } from './tree-footprint.ts';
import { overlapsLockedBucket } from '../s3/object-lock.ts';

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
  { path, quota }: Extract<Operation, { kind: 'take-lease' }>,
  batch: BatchCommand,
): Outcome {
  const { draft, index, age } = context;
  const holder = mustHolder(batch);
  // Follow no links: another client could change a link on the path and redirect the holder to another tree.
  const found = mustResolve(draft, path, 'none');
  if (found.kind === 'entry' && found.dirent.kind !== 'directory') throw refusal('not-a-directory', { path });
  const top = inoOf(found);
  if (
    [...selfAndAncestors(draft, top)]
      .slice(quota === 'enforced' ? 1 : 0)
      .some((ino) => draft.get(quotaTable, ino) !== undefined)
  )
    throw refusal('locked', { path, reason: 'a quota counts there' });
  if (context.actor !== undefined && quotaBytesOf(draft, context.actor.uid) !== undefined)
    throw refusal('locked', { path, reason: 'the user has a quota' });
  if (dependsOnGrant(context, top)) throw refusal('locked', { path, reason: 'the user has access only by a grant' });
  if (overlapsLockedBucket(context, top)) throw refusal('locked', { path, reason: 'a bucket has object lock' });
  if (isSharedWithOthers(context, top))
    throw refusal('locked', { path, reason: 'a sticky directory can only be leased by its owner' });
  const remaining = evictForLease(context, { top, holder, path });
  if (
    isOverShare(
      context,
      remaining.filter((lease) => leaseExpiryOf(lease) > age || hasRecords(draft, lease)),
      limits.treeLeasesMax,
    )
  )
    throw refusal('locked', { path, reason: 'this user has too many leases' });
  if (!canReserveInos(draft)) throw refusal('locked', { path, reason: 'too many numbers were reserved' });
  const kept = new Set(remaining.map((lease) => lease.top));
  for (const lease of leasesOf(draft)) if (!kept.has(lease.top)) removeJournal(draft, lease.top);
  const numbers = reserveInos(draft);
  const times = { granted: index, grantedMs: context.wallMs, renewed: age };
  saveLeases(draft, [...remaining, { top, holder, user: batch.user, ...times, numbers: [numbers] }]);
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
  const isNew = ({ next }: InoRange): boolean => after !== undefined && next > after;
  // Ranges whose response was lost are still reserved. A holder that does not use its ranges gets no more.
  const needsMore = after !== undefined && !own.numbers.some(isNew) && own.numbers.length < limits.leaseInoRangesMax;
  const numbers = needsMore && canReserveInos(draft) ? [...own.numbers, reserveInos(draft)] : own.numbers;
  saveLeases(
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
  revokeLeases(context.draft, own);
  return { ok: true, index: context.index };
}

/** Recalls leases that another client is waiting for. Only the first recall sets the deadline. */
export function recallLeases(context: Context, roots: readonly Ino[]): CommandResult {
  const leases = leasesOf(context.draft);
  const isTarget = ({ top, recalled }: TreeLease): boolean => recalled === undefined && roots.includes(top);
  const accepted = leases.filter(isTarget).length;
  if (accepted > 0)
    saveLeases(
      context.draft,
      leases.map((lease) => (isTarget(lease) ? { ...lease, recalled: context.age } : lease)),
    );
  return { kind: 'counted', accepted, skipped: Math.max(0, roots.length - accepted) };
}

/**
 * Removes expired leases, to admit other clients or after a long silence of the holder. Leases that were renewed in the
 * meantime are kept.
 */
export function expireLeases({ draft, age }: Context, roots: readonly Ino[]): CommandResult {
  const expired = leasesOf(draft).filter((lease) => roots.includes(lease.top) && leaseExpiryOf(lease) <= age);
  revokeLeases(draft, expired);
  return { kind: 'counted', accepted: expired.length, skipped: Math.max(0, roots.length - expired.length) };
}

/**
 * Removes leases. A lease with journal records is sealed instead, and its holder's leases above and below it are
 * removed.
 */
export function revokeLeases(draft: Draft, revoked: readonly TreeLease[]): void {
  if (revoked.length === 0) return;
  const roots = new Set(
    revoked
      .flatMap((lease) => (hasRecords(draft, lease) ? nestedWith(draft, lease.top) : [lease]))
      .map(({ top }) => top),
  );
  const remaining = leasesOf(draft).flatMap((lease) => {
    if (!roots.has(lease.top)) return [lease];
    if (hasRecords(draft, lease)) return [sealed(lease)];
    removeJournal(draft, lease.top);
    return [];
  });
  saveLeases(draft, remaining);
}

/** The leases at, above and below a directory. */
export function nestedWith(draft: Draft, root: Ino): readonly TreeLease[] {
  const leases = leasesOf(draft);
  const nested = new Set([
    ...selfAndAncestors(draft, root),
    ...treesBelow(draft, root, new Set(leases.map((lease) => lease.top))),
  ]);
  return leases.filter((lease) => nested.has(lease.top));
}

export function leasesOf(draft: Draft): readonly TreeLease[] {
  return draft.get(treeLeasesFact, 'only') ?? [];
}

export function saveLeases(draft: Draft, leases: readonly TreeLease[]): void {
  if (leases.length === 0) draft.remove(treeLeasesFact, 'only');
  else draft.put(treeLeasesFact, 'only', leases);
}

export function mustHolder({ holder }: BatchCommand): string {
  if (holder === undefined) throw refusal('bad-request', { reason: 'no holder is named' });
  return holder;
}

/** The leases that remain alongside a new one. Expired leases are evicted, unless they have journal records. */
function evictForLease(
  { draft, age }: Context,
  { top, holder, path }: Pick<TreeLease, 'top' | 'holder'> & { readonly path: string },
): readonly TreeLease[] {
  const leases = leasesOf(draft);
  const nested = new Set(nestedWith(draft, top).map((lease) => lease.top));
  const isNested = (lease: TreeLease): boolean => nested.has(lease.top);
  // A client with a recalled lease gets no new one there until it has released the old one. Otherwise waiting clients
  // could starve.
  const isBlocking = (lease: TreeLease): boolean =>
    leaseExpiryOf(lease) > age && (lease.holder !== holder || lease.recalled !== undefined) && isNested(lease);
  const conflicts = (lease: TreeLease): boolean => (lease.holder === holder ? lease.top === top : isNested(lease));
  const other = leases.find((lease) => isBlocking(lease) || (conflicts(lease) && hasRecords(draft, lease)));
  if (other !== undefined) throw refusal('locked', { path, user: other.user, index: other.granted });
  const remaining = leases.filter((lease) => !conflicts(lease));
  if (remaining.length < limits.treeLeasesMax) return remaining;
  const freeAt = (lease: TreeLease): number => (hasRecords(draft, lease) ? Infinity : leaseExpiryOf(lease));
  const first = remaining.reduce((least, lease) => (freeAt(lease) < freeAt(least) ? lease : least));
  if (freeAt(first) > age) throw refusal('locked', { path, leases: remaining.length });
  return remaining.filter((lease) => lease !== first);
}

/** A lease makes others wait, so a user cannot lease a shared directory such as `/tmp` or `/s3`. */
function isSharedWithOthers({ draft, level, actor }: Context, root: Ino): boolean {
  const inode = level < 5 || actor === undefined ? undefined : draft.get(inodeTable, root);
  return inode !== undefined && actor !== undefined && (inode.mode & stickyBit) !== 0 && !owns(actor, inode);
}

/** A holder serves its tree from memory, so it would not notice that its user has left a group with a grant. */
function dependsOnGrant({ draft, actor, level }: Context, root: Ino): boolean {
  const grants = actor && GrantResolver.of(draft, actor);
  const inode = draft.get(inodeTable, root);
  if (actor === undefined || grants === undefined || inode === undefined) return false;
  if (level >= 6 && isGuestAt(draft, actor, root)) return true;
  return grants.inside(root).reach !== 'modes' || !permits(actor, inode, 'rwx');
}

function hasRecords(draft: Draft, { top }: TreeLease): boolean {
  return streamsOf(draft, top).length > 0;
}

function canReserveInos(draft: Draft): boolean {
  return mustExist(draft.get(allocatorsFact, 'only'), 'an initialized state has allocators').ino <= limits.leasedInoMax;
}

function reserveInos(draft: Draft): InoRange {
  const next = allocate(draft, 'ino', leasedInos) as Ino;
  return { next, end: (next + leasedInos) as Ino };
}
