// Duty of the leader: counts the existing files of users whose usage is newly needed, one range of inodes per entry.
// From then on `apply` keeps their totals current.

import type { Ino } from '../../../base/ids.ts';
import { hour } from '../../../base/limits/measures.ts';
import type { ChangeOf } from '../../../storage/meta/core/access/change.ts';
import { countedUsersFact } from '../../../storage/meta/core/accounts/records.ts';
import { readU64, u64 } from '../../../storage/meta/core/records/key.ts';
import { allocatorsFact } from '../../../storage/meta/core/records/records-facts.ts';
import { treeLeasesFact } from '../../../storage/meta/core/records/records-leases.ts';
import { inodeTable } from '../../../storage/meta/core/records/records-names.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';
import type { Proposer } from '../proposer.ts';
import { readLocal, type TrackerRaft } from '../tracker-raft.ts';
import type { Duty } from './duty.ts';

export class UsageCounter implements Duty {
  readonly name = 'count-usage';
  readonly restMs = 10;
  readonly wokenBy = [countedUsersFact];
  readonly safetyMs = hour;
  readonly #deps: UsageCounterDeps;

  constructor(deps: UsageCounterDeps) {
    this.#deps = deps;
  }

  async round(_: unknown, signal: AbortSignal): Promise<undefined> {
    const change = await readLocal(this.#deps.raft, (queries) => queries.pinned(nextCount));
    if (change !== undefined) await this.#deps.proposer.one({ kind: 'access', change }, signal);
    return undefined;
  }
}

interface UsageCounterDeps {
  readonly raft: Pick<TrackerRaft, 'useMachine'>;
  readonly proposer: Pick<Proposer, 'one'>;
}

/** Skips the numbers at which no inode exists or can appear: a lease holder may still use the ones that it reserved. */
export async function nextCount(view: PinnedView): Promise<ChangeOf<'count-files'> | undefined> {
  const next = view.get(countedUsersFact, 'only')?.find((user) => user.next !== undefined)?.next;
  if (next === undefined) return undefined;
  const existing = (await view.scan(inodeTable, { from: u64(next) }, 1)).map(({ body }) => readU64(body, 0));
  const reserved = (view.get(treeLeasesFact, 'only') ?? [])
    .flatMap(({ numbers }) => numbers)
    .filter(({ end }) => end > next);
  const first = Math.min(
    view.get(allocatorsFact, 'only')?.ino ?? next,
    ...existing,
    ...reserved.map((range) => range.next),
  );
  return { kind: 'count-files', next, from: Math.max(next, first) as Ino };
}
