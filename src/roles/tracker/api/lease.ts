// The long poll by which a lease holder learns that another client is waiting for its tree. Any tracker can respond,
// without reading its store.

import type { Context, Hono } from 'hono';
import type { Clock } from '../../../base/clock.ts';
import { OffshoreError } from '../../../base/errors.ts';
import type { Ino } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { LeaseState } from '../../../model/tree-lease.ts';
import { headerNames } from '../../../protocol/headers.ts';
import { type LeaseAnswer, leaseQuery } from '../../../protocol/lease-api.ts';
import { treeLeasesFact } from '../../../storage/meta/core/records/records-leases.ts';
import { answerJson, frameOf, mount, readQuery } from '../../http/exchange.ts';
import type { WakeUps } from '../duties/wake-ups.ts';
import { RequestSlots } from '../shares/request-slots.ts';
import { metaMachine, type TrackerRaft } from '../tracker-raft.ts';
import { holderOf } from './holder.ts';

export interface LeaseApiDeps {
  readonly raft: Pick<TrackerRaft, 'machine' | 'readBarrier'>;
  readonly wakeUps: Pick<WakeUps, 'countOf' | 'sleep'>;
  readonly clock: Clock;
}

export function mountLeaseApi(app: Hono, deps: LeaseApiDeps): void {
  const slots = new RequestSlots('lease watches', limits.watchersMax);
  mount(app, 'lease', async (c: Context, signal): Promise<Response> => {
    const { top } = readQuery(c, leaseQuery);
    const holder = holderOf(c);
    if (holder === undefined)
      throw new OffshoreError('bad-request', { field: headerNames.holder, problem: 'is missing' });
    const state = await slots.hold(frameOf(c).caller, () => longPollLease({ top, holder }, deps, signal));
    return answerJson(c, { state } satisfies LeaseAnswer);
  });
}

interface LeaseRef {
  readonly top: Ino;
  readonly holder: string;
}

async function longPollLease(leaseRef: LeaseRef, deps: LeaseApiDeps, signal: AbortSignal): Promise<LeaseState> {
  const { raft, wakeUps, clock } = deps;
  const deadlineMs = clock.monotonicMs() + limits.watchMs;
  // This tracker may not have applied the grant yet.
  await raft.readBarrier(signal);
  let lastCount = wakeUps.countOf([treeLeasesFact]);
  const hasChanged = (): boolean => {
    const count = wakeUps.countOf([treeLeasesFact]);
    if (count === lastCount) return false;
    lastCount = count;
    return stateOf(leaseRef, raft) !== 'held';
  };
  if (stateOf(leaseRef, raft) === 'held') await wakeUps.sleep(deadlineMs - clock.monotonicMs(), hasChanged, signal);
  // A partitioned tracker would never learn of a recall.
  if (stateOf(leaseRef, raft) === 'held') await raft.readBarrier(signal);
  return stateOf(leaseRef, raft);
}

function stateOf({ top, holder }: LeaseRef, raft: LeaseApiDeps['raft']): LeaseState {
  const lease = metaMachine(raft)
    .treeLeases()
    .find((each) => each.top === top && each.holder === holder);
  if (lease === undefined) return 'gone';
  return lease.recalled === undefined ? 'held' : 'recalled';
}
