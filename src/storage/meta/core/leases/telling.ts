// Applies write-back: groups of operations that a lease holder has already performed in its own memory. They must be
// inside its leased trees, their nodes keep the times and inode numbers that it assigned, and they renew its leases. A
// group that arrives after the lease is lost is rejected entirely, because other clients have since accessed the tree
// without seeing it.

import type { Ino, WallMillis } from '../../../../base/ids.ts';
import type { GroupedOperation } from '../../../../model/operation.ts';
import type { DoneBefore } from '../../../../model/tree-lease.ts';
import type { BatchCommand } from '../command.ts';
import { type Context, refusal } from '../context.ts';
import { groupStream, removeStream, streamsOf } from '../journal/records.ts';
import { isSealed, type TreeLease } from '../records/records-leases.ts';
import { rootIno } from '../namespace/resolve.ts';
import type { Rows } from '../records/tables.ts';
import { keepLeases, leasesOf, mustHolder } from './tree-leases.ts';
import { above, type Look, lookUp, reachOf } from './tree-reach.ts';

/** A holder's leases by their tops, as updated by the group so far. */
export type Telling = Map<Ino, TreeLease>;

/** These operations bring in trees from elsewhere or limit them, which affects other clients. */
const notAlone: ReadonlySet<GroupedOperation['kind']> = new Set(['take-back', 'attach', 'set-quota']);

/** Operations that change a node itself, which may be the top directory. Other operations change a directory entry. */
const ofNodes: ReadonlySet<GroupedOperation['kind']> = new Set([
  'set-attributes',
  'set-extended',
  'set-policy',
  'set-retention',
]);

export function beginTelling(context: Context, batch: BatchCommand): Telling {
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
export function prepareTold(context: Context, telling: Telling, operation: GroupedOperation, done: DoneBefore): void {
  if (notAlone.has(operation.kind))
    throw refusal('bad-request', { reason: `a lease does not cover ${operation.kind}` });
  const reach = reachOf(context.draft, operation);
  const looks = reach !== 'everywhere' && 'looks' in reach ? reach.looks : [];
  const part = ofNodes.has(operation.kind) ? 'node' : 'name';
  let grantedMs = -Infinity;
  for (const look of looks) {
    const lease = leaseOver(context.draft, telling, look, part);
    if (lease === undefined) throw refusal('lease-lost', { path: look.path });
    grantedMs = Math.max(grantedMs, lease.grantedMs);
    telling.set(lease.top, { ...lease, renewed: context.age });
    removeStream(context.draft, { top: lease.top, file: groupStream });
  }
  context.wallMs = Math.min(context.enteredMs, Math.max(grantedMs, done.wallMs)) as WallMillis;
  context.given = done.ino;
  if (done.ino !== undefined) useNumber(telling, done.ino);
}

/** Call after the operation has run. */
export function checkTold({ given }: Context): void {
  if (typeof given === 'number')
    throw refusal('bad-request', { reason: 'a number for a node, and none was made', ino: given });
}

export function endTelling({ draft }: Context, telling: Telling): void {
  // No two leases have the same top.
  keepLeases(
    draft,
    leasesOf(draft).map((lease) => telling.get(lease.top) ?? lease),
  );
}

/** The lease on the tree that a path leads into. If the path does not resolve, the operation itself reports why. */
function leaseOver(rows: Rows, telling: Telling, look: Look, part: 'node' | 'name'): TreeLease | undefined {
  let passed: TreeLease | undefined;
  const found = lookUp(rows, look, (ino) => {
    passed = telling.get(ino) ?? passed;
  });
  if (found === undefined) return passed;
  const isItself = found.kind === 'entry' && part === 'node' && found.dirent.kind === 'directory';
  const place = found.kind === 'root' ? rootIno : isItself ? found.dirent.ino : found.parent;
  for (const ino of above(rows, place)) {
    const lease = telling.get(ino);
    if (lease !== undefined) return lease;
  }
  return undefined;
}

/** Inode numbers must be used in order, so that none is used twice. */
function useNumber(telling: Telling, ino: Ino): void {
  for (const lease of telling.values()) {
    const at = lease.numbers.findIndex(({ next, end }) => next <= ino && ino < end);
    const range = lease.numbers[at];
    if (range === undefined) continue;
    const rest = ino + 1 < range.end ? [{ next: (ino + 1) as Ino, end: range.end }] : [];
    telling.set(lease.top, { ...lease, numbers: [...rest, ...lease.numbers.slice(at + 1)] });
    return;
  }
  throw refusal('bad-request', { reason: 'not the next number of a lease', ino });
}
