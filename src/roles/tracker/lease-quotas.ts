// Keeps quotas out of leased trees, except for the quota that a tree's root had when it was leased. `apply` grants a
// lease but cannot search the tree for quotas, which could take unbounded time. So the leader searches after the grant,
// when no other client can set a quota there, and drops the lease before its holder learns of it. If the holder later
// brings a quota into the tree, the lease is recalled. A user's lease likewise never contains a shared directory, whose
// boundary only the trackers enforce.

import type { Ino } from '../../base/ids.ts';
import { rootUser } from '../../model/access.ts';
import { type Operation, type Outcome, singlesOf } from '../../model/operation.ts';
import type { BatchCommand } from '../../storage/meta/core/command.ts';
import { quotaTable } from '../../storage/meta/core/records/records-names.ts';
import { grantTable } from '../../storage/meta/core/sharing/records.ts';
import type { MetaQueries } from '../../storage/meta/queries.ts';
import { hasRowBelow } from '../../storage/meta/query-leases.ts';
import type { Proposer } from './proposer.ts';
import { metaMachine, readLocal, type TrackerRaft } from './tracker-raft.ts';

export interface LeaseQuotasDeps {
  readonly raft: Pick<TrackerRaft, 'machine' | 'useMachine'>;
  readonly proposer: Pick<Proposer, 'one'>;
}

/** Operations that can introduce a quota into a tree. */
const quotaIntroducingKinds: ReadonlySet<Operation['kind']> = new Set(['rename', 'attach', 'take-back', 'set-quota']);

/** Returns the outcomes to report to the client. The cached outcome of a retried batch is checked like a new one. */
export async function rejectLeasesWithQuotas(
  batch: BatchCommand,
  outcomes: readonly Outcome[],
  deps: LeaseQuotasDeps,
  signal: AbortSignal,
): Promise<readonly Outcome[]> {
  const reported: Outcome[] = [];
  for (const [at, outcome] of outcomes.entries()) {
    const operation = batch.operations[at];
    const isGranted = operation?.kind === 'take-lease' && outcome.ok;
    if (!isGranted || (await confirmOrDropLease(batch, outcome.index, deps, signal))) reported.push(outcome);
    else
      reported.push({
        ok: false,
        code: 'locked',
        details: {
          path: operation.path,
          reason: 'a directory that contains a quota or a shared directory cannot be leased',
        },
      });
  }
  return reported;
}

/**
 * Runs before the batch is acknowledged. Changes flushed under a lease are skipped: they move nothing into the tree.
 */
export async function recallLeasesWithQuotas(
  { holder, operations, user }: BatchCommand,
  { raft, proposer }: LeaseQuotasDeps,
  signal: AbortSignal,
): Promise<void> {
  if (!operations.some(mayIntroduceQuota)) return;
  const leases = metaMachine(raft).treeLeases();
  const leasedRoots = leases.flatMap((lease) =>
    lease.holder === holder && lease.recalled === undefined ? [lease.top] : [],
  );
  if (leasedRoots.length === 0) return;
  const nested = await treesWithQuotas(leasedRoots, user, raft);
  const mayChangeQuota = singlesOf(operations).some(({ kind }) => kind === 'set-quota' || kind === 'take-back');
  const { rows } = metaMachine(raft);
  const roots = leasedRoots.filter(
    (top) => nested.includes(top) || (mayChangeQuota && rows.get(quotaTable, top) !== undefined),
  );
  if (roots.length > 0) await proposer.one({ kind: 'recall-leases', tops: roots }, signal, 'frees');
}

function mayIntroduceQuota(operation: Operation): boolean {
  if (operation.kind !== 'together') return quotaIntroducingKinds.has(operation.kind);
  return operation.done === undefined && operation.operations.some(mayIntroduceQuota);
}

async function confirmOrDropLease(
  { holder = '', operation, user, by }: BatchCommand,
  granted: number,
  { raft, proposer }: LeaseQuotasDeps,
  signal: AbortSignal,
): Promise<boolean> {
  const leases = metaMachine(raft).treeLeases();
  const roots = leases.filter((lease) => lease.holder === holder && lease.granted === granted).map(({ top }) => top);
  if (roots.length > 0 && (await treesWithQuotas(roots, user, raft)).length === 0) return true;
  const operations = roots.map((top) => ({ kind: 'drop-lease', top }) as const);
  if (roots.length > 0)
    await proposer.one(
      { kind: 'batch', operation, user, holder, operations, ...(by === undefined ? {} : { by }) },
      signal,
      'frees',
    );
  return false;
}

/** The trees that have a quota below their root, or a boundary that applies to the user. */
async function treesWithQuotas(
  roots: readonly Ino[],
  user: string,
  raft: LeaseQuotasDeps['raft'],
): Promise<readonly Ino[]> {
  const hasBoundaries = user !== rootUser.name && metaMachine(raft).level() >= 6;
  const isBounded = async (queries: MetaQueries, top: Ino): Promise<boolean> =>
    (await queries.isBoundedBelow(top)) ||
    (hasBoundaries && (await queries.pinned((view) => hasRowBelow(view, grantTable, top))));
  const hasQuota = await readLocal(raft, (queries) => Promise.all(roots.map((top) => isBounded(queries, top))));
  return roots.filter((_, at) => hasQuota[at]);
}
