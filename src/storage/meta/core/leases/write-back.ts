// Applies write-back: groups of operations that a lease holder has already performed in its own memory. They must be
// inside its leased trees, their nodes keep the times and inode numbers that it assigned, and they renew its leases. A
// group that arrives after the lease is lost is rejected entirely, because other clients have since accessed the tree
// without seeing it.

import type { Ino, WallMillis } from '../../../../base/ids.ts';
import type { GroupedOperation } from '../../../../model/operation.ts';
import type { WriteBackInfo } from '../../../../model/tree-lease.ts';
import type { BatchCommand } from '../command.ts';
import { type Context, refusal } from '../context.ts';
import { groupStream, removeStream, streamsOf } from '../journal/records.ts';
import { isSealed, type TreeLease } from '../records/records-leases.ts';
import { rootIno } from '../namespace/resolve.ts';
import type { Rows } from '../records/tables.ts';
import { saveLeases, leasesOf, mustHolder } from './tree-leases.ts';
import { selfAndAncestors, type PathLookup, lookUp, footprintOf } from './tree-footprint.ts';

/** A holder's leases by their root directories, as updated by the group so far. */
export type WriteBackLeases = Map<Ino, TreeLease>;

/** These operations bring in trees from elsewhere or limit them, which affects other clients. */
const unsupportedKinds: ReadonlySet<GroupedOperation['kind']> = new Set(['take-back', 'attach', 'set-quota']);

/** Operations that change a node itself, which may be the leased directory. Other operations change a directory entry. */
const inodeOperationKinds: ReadonlySet<GroupedOperation['kind']> = new Set([
  'set-attributes',
  'set-extended',
  'set-policy',
  'set-retention',
]);

export function beginWriteBack(context: Context, batch: BatchCommand): WriteBackLeases {
  const holder = mustHolder(batch);
  const isReplay = context.level >= 5 && isSealed(batch);
  // The session prevents a group that its client has abandoned from being applied later, under another lease.
  if (batch.session === undefined && !isReplay)
    throw refusal('bad-request', { reason: 'only a session tells what was done before' });
  const own = leasesOf(context.draft).filter((lease) => lease.holder === holder);
  if (own.length === 0) throw refusal('lease-lost');
  // A replay has no session. It runs only once because it removes its records.
  const isReplayed = ({ top }: TreeLease): boolean =>
    streamsOf(context.draft, top).every(({ file }) => file !== groupStream);
  if (isReplay && own.every(isReplayed)) throw refusal('lease-lost');
  return new Map(own.map((lease) => [lease.top, lease]));
}

/** Call before the operation runs. */
export function prepareWriteBackOperation(
  context: Context,
  leases: WriteBackLeases,
  operation: GroupedOperation,
  done: WriteBackInfo,
): void {
  if (unsupportedKinds.has(operation.kind))
    throw refusal('bad-request', { reason: `a lease does not cover ${operation.kind}` });
  const footprint = footprintOf(context.draft, operation);
  const lookups = footprint !== 'everywhere' && 'looks' in footprint ? footprint.looks : [];
  const part = inodeOperationKinds.has(operation.kind) ? 'node' : 'name';
  let grantedMs = -Infinity;
  for (const lookup of lookups) {
    const lease = coveringLease(context.draft, leases, lookup, part);
    if (lease === undefined) throw refusal('lease-lost', { path: lookup.path });
    grantedMs = Math.max(grantedMs, lease.grantedMs);
    leases.set(lease.top, { ...lease, renewed: context.age });
    removeStream(context.draft, { top: lease.top, file: groupStream });
  }
  context.wallMs = Math.min(context.enteredMs, Math.max(grantedMs, done.wallMs)) as WallMillis;
  context.given = done.ino;
  if (done.ino !== undefined) consumeIno(leases, done.ino);
}

/** Call after the operation has run. */
export function checkWriteBackOperation({ given: assignedIno }: Context): void {
  if (typeof assignedIno === 'number')
    throw refusal('bad-request', { reason: 'a number for a node, and none was made', ino: assignedIno });
}

export function endWriteBack({ draft }: Context, leases: WriteBackLeases): void {
  // No two leases have the same root.
  saveLeases(
    draft,
    leasesOf(draft).map((lease) => leases.get(lease.top) ?? lease),
  );
}

/** The lease on the tree that a path leads into. If the path does not resolve, the operation itself reports why. */
function coveringLease(
  rows: Rows,
  leases: WriteBackLeases,
  lookup: PathLookup,
  part: 'node' | 'name',
): TreeLease | undefined {
  let traversed: TreeLease | undefined;
  const found = lookUp(rows, lookup, (ino) => {
    traversed = leases.get(ino) ?? traversed;
  });
  if (found === undefined) return traversed;
  const isItself = found.kind === 'entry' && part === 'node' && found.dirent.kind === 'directory';
  const directory = found.kind === 'root' ? rootIno : isItself ? found.dirent.ino : found.parent;
  for (const ino of selfAndAncestors(rows, directory)) {
    const lease = leases.get(ino);
    if (lease !== undefined) return lease;
  }
  return undefined;
}

/** Inode numbers must be used in order, so that none is used twice. */
function consumeIno(leases: WriteBackLeases, ino: Ino): void {
  for (const lease of leases.values()) {
    const at = lease.numbers.findIndex(({ next, end }) => next <= ino && ino < end);
    const range = lease.numbers[at];
    if (range === undefined) continue;
    const rest = ino + 1 < range.end ? [{ next: (ino + 1) as Ino, end: range.end }] : [];
    leases.set(lease.top, { ...lease, numbers: [...rest, ...lease.numbers.slice(at + 1)] });
    return;
  }
  throw refusal('bad-request', { reason: 'not the next number of a lease', ino });
}
