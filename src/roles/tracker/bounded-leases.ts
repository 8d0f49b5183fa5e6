// Keeps quotas out of leased trees. `apply` grants a lease but cannot search the tree for quotas, which could take
// unbounded time. So the leader searches after the grant, when no other client can set a quota there, and drops the
// lease before its holder learns of it. If the holder later moves a directory with a quota into the tree, the lease is
// recalled.

import type { Ino } from '../../base/ids.ts';
import type { Operation, Outcome } from '../../model/operation.ts';
import type { BatchCommand } from '../../storage/meta/core/command.ts';
import type { Proposer } from './proposer.ts';
import { metaMachine, readLocal, type TrackerRaft } from './tracker-raft.ts';

export interface BoundedLeasesDeps {
  readonly raft: Pick<TrackerRaft, 'machine' | 'useMachine'>;
  readonly proposer: Pick<Proposer, 'one'>;
}

/** Operations that can introduce a quota into a tree. */
const bringing: ReadonlySet<Operation['kind']> = new Set(['rename', 'attach', 'take-back', 'set-quota']);

/** Returns the outcomes to report to the client. The cached outcome of a retried batch is checked like a new one. */
export async function refuseBounded(
  batch: BatchCommand,
  outcomes: readonly Outcome[],
  deps: BoundedLeasesDeps,
  signal: AbortSignal,
): Promise<readonly Outcome[]> {
  const told: Outcome[] = [];
  for (const [at, outcome] of outcomes.entries()) {
    const operation = batch.operations[at];
    const isGranted = operation?.kind === 'take-lease' && outcome.ok;
    if (!isGranted || (await isFree(batch, outcome.index, deps, signal))) told.push(outcome);
    else
      told.push({
        ok: false,
        code: 'locked',
        details: { path: operation.path, reason: 'a directory that contains a quota cannot be leased' },
      });
  }
  return told;
}

/**
 * Runs before the batch is acknowledged. Changes flushed under a lease are skipped: they move nothing into the tree.
 */
export async function recallBounded(
  { holder, operations }: BatchCommand,
  { raft, proposer }: BoundedLeasesDeps,
  signal: AbortSignal,
): Promise<void> {
  if (!operations.some(mayBringQuota)) return;
  const leases = metaMachine(raft).treeLeases();
  const held = leases.flatMap((lease) => (lease.holder === holder && lease.recalled === undefined ? [lease.top] : []));
  if (held.length === 0) return;
  const tops = await boundedOf(held, raft);
  if (tops.length > 0) await proposer.one({ kind: 'recall-leases', tops }, signal, 'frees');
}

function mayBringQuota(operation: Operation): boolean {
  if (operation.kind !== 'together') return bringing.has(operation.kind);
  return operation.done === undefined && operation.operations.some(mayBringQuota);
}

async function isFree(
  { holder = '', operation, user, by }: BatchCommand,
  granted: number,
  { raft, proposer }: BoundedLeasesDeps,
  signal: AbortSignal,
): Promise<boolean> {
  const leases = metaMachine(raft).treeLeases();
  const tops = leases.filter((lease) => lease.holder === holder && lease.granted === granted).map(({ top }) => top);
  if (tops.length > 0 && (await boundedOf(tops, raft)).length === 0) return true;
  const operations = tops.map((top) => ({ kind: 'drop-lease', top }) as const);
  if (tops.length > 0)
    await proposer.one(
      { kind: 'batch', operation, user, holder, operations, ...(by === undefined ? {} : { by }) },
      signal,
      'frees',
    );
  return false;
}

/** The trees that contain a quota. */
async function boundedOf(tops: readonly Ino[], raft: BoundedLeasesDeps['raft']): Promise<readonly Ino[]> {
  const bounded = await readLocal(raft, (queries) => Promise.all(tops.map((top) => queries.isBoundedBelow(top))));
  return tops.filter((_, at) => bounded[at]);
}
