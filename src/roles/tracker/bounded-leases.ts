// A lease on a tree is granted by the log, which cannot look for quotas below the directory: that could take any time. So the leader looks once nobody else can set
// one there any more, and gives the lease back before its holder hears of it. The holder itself may bring one there later, with a directory that it moves: then it has
// to give the lease back.

import type { Ino } from '../../base/ids.ts';
import type { Operation, Outcome } from '../../model/operation.ts';
import type { BatchCommand } from '../../storage/meta/core/command.ts';
import type { Proposer } from './proposer.ts';
import { metaMachine, readLocal, type TrackerRaft } from './tracker-raft.ts';

export interface BoundedLeasesDeps {
  readonly raft: Pick<TrackerRaft, 'machine' | 'useMachine'>;
  readonly proposer: Pick<Proposer, 'one'>;
}

/** They may bring a quota into a tree. */
const bringing: ReadonlySet<Operation['kind']> = new Set(['rename', 'attach', 'take-back', 'set-quota']);

/** What the client is told. An outcome that is remembered from before is looked at like a new one. */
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
    else told.push({ ok: false, code: 'locked', details: { path: operation.path, reason: 'a quota counts there' } });
  }
  return told;
}

/** Before the client hears that its changes are done. What it told under its leases brought nothing from elsewhere. */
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

/** Those below which a quota counts. */
async function boundedOf(tops: readonly Ino[], raft: BoundedLeasesDeps['raft']): Promise<readonly Ino[]> {
  const bounded = await readLocal(raft, (queries) => Promise.all(tops.map((top) => queries.isBoundedBelow(top))));
  return tops.filter((_, at) => bounded[at]);
}
