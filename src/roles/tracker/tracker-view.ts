// Every tracker's own account of itself, collected by the one that was asked: whoever does not answer is unreachable, whatever the
// configuration says. States are compared at the newest index that two trackers have in common.

import type { TrackerKeyReport } from '../../model/encryption.ts';
import { sendWithin } from '../../rpc/send-within.ts';
import type { Clock } from '../../base/clock.ts';
import type { NodeId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { type TrackerSelf, trackerSelfAnswer } from '../../protocol/membership-api.ts';
import { pathTo } from '../../protocol/routes.ts';
import type { Send } from '../../protocol/send.ts';
import type { TrackerStatus } from '../../protocol/status-api.ts';
import { mustParse } from '../../protocol/schema/matches-schema.ts';
import type { Member } from '../../raft/driver/members/members.ts';
import type { RaftStatus } from '../../raft/driver/raft-status.ts';
import { firstLevel, supportedLevel } from '../../storage/meta/core/levels.ts';
import { clocksAgree } from '../../storage/meta/core/time/judge-clock.ts';
import { compareAtNewest, ownMarks } from './state-comparison.ts';
import type { TrackerRaft } from './tracker-raft.ts';

export interface TrackerViewDeps {
  readonly raft: TrackerRaft;
  readonly send: Send;
  readonly clock: Clock;
  readonly encryption?: { readonly report: TrackerKeyReport } | undefined;
  readonly nameCopies?: { readonly count: number } | undefined;
  readonly startingSeeders?: ReadonlySet<string> | undefined;
  readonly eraser?: { readonly erasedThrough: number } | undefined;
}

/** `self` is absent when it did not answer in time, or somebody else did. */
export interface SeenTracker {
  readonly member: Member;
  readonly self?: TrackerSelf;
}

export function trackerSelf({ raft, clock, encryption, nameCopies, startingSeeders, eraser }: Omit<TrackerViewDeps, 'send'>): TrackerSelf {
  const { id, name, role, term, leader, commit, applied, disk, receiving } = raft.status();
  return {
    wallMs: clock.wallMs(), ...(nameCopies && { nameCopies: nameCopies.count }), ...(eraser && { erasedThrough: eraser.erasedThrough }),
    ...(startingSeeders?.size && { startingSeeders: [...startingSeeders] }),
    name, role: role === 'pre-candidate' ? 'candidate' : role, term, commit, applied, disk, level: supportedLevel, marks: ownMarks(raft), ...(encryption && { diskKey: encryption.report }),
    ...(id === undefined ? {} : { id }), ...(leader === undefined ? {} : { leader: leader.id }), ...(receiving === undefined ? {} : { receiving }),
  };
}

/** In the order of ids. */
export function seeTrackers(deps: TrackerViewDeps, signal: AbortSignal): Promise<readonly SeenTracker[]> {
  const { members, id } = deps.raft.status();
  return Promise.all(members.map(async (member) => {
    const self = member.id === id ? trackerSelf(deps) : await maybeAsk(member, deps, signal);
    return self === undefined ? { member } : { member, self };
  }));
}

/** The newest format level that a tracker applies; undefined when it did not answer. */
export function levelOf({ self }: SeenTracker): number | undefined {
  return self === undefined ? undefined : self.level ?? firstLevel;
}

/** Those that could commit the next entry: they answer, follow the same leader in the same term, and take appends. */
export function wellTrackers(seen: readonly SeenTracker[], leading: Pick<RaftStatus, 'id' | 'term'>): ReadonlySet<NodeId> {
  const well = seen.filter(({ self }) => self !== undefined && self.leader === leading.id && self.term === leading.term && self.disk !== 'critical' && self.disk !== 'hung');
  return new Set(well.map(({ member }) => member.id));
}

export function toTrackerStatuses(seen: readonly SeenTracker[], raft: RaftStatus, nowMs?: number): readonly TrackerStatus[] {
  const own = seen.find(({ member }) => member.id === raft.id)?.self;
  const commit = Math.max(0, ...seen.map(({ self }) => self?.commit ?? 0));
  return seen.map(({ member, self }): TrackerStatus => {
    const known = { id: member.id, name: member.name, url: member.url, seat: raft.learners.includes(member.id) ? 'learner' : 'voter' } as const;
    if (self === undefined) return { ...known, role: 'unreachable' };
    const { role, term, applied, disk, receiving, wallMs, nameCopies } = self;
    const peer = raft.peers.find((each) => each.member.id === member.id);
    const notes = {
      ...(peer?.isStalled && receiving === undefined && { stalled: true as const }), ...(peer?.wasRolledBack && { rolledBack: true as const }),
      ...clockNote(wallMs, nowMs), ...(nameCopies !== undefined && { nameCopies }),
    };
    const compared = own === undefined ? undefined : compareAtNewest(own.marks, self);
    const state = compared === undefined ? {} : { state: compared.own === compared.theirs ? 'equal' as const : 'differs' as const };
    return { ...known, role, term, commit: self.commit, applied, lag: commit - applied, disk, ...(receiving === undefined ? {} : { receiving }), ...state, ...notes };
  });
}

export function clockNote(wallMs: number | undefined, nowMs: number | undefined): Pick<TrackerStatus, 'clockAheadMs'> {
  return wallMs === undefined || nowMs === undefined || clocksAgree(wallMs, nowMs) ? {} : { clockAheadMs: Math.round(wallMs - nowMs) };
}

async function maybeAsk(member: Member, deps: TrackerViewDeps, signal: AbortSignal): Promise<TrackerSelf | undefined> {
  try {
    const message = { to: member.url, method: 'GET', path: pathTo('trackerSelf'), headers: {}, body: [] } as const;
    const answer = await sendWithin(message, limits.trackerProbeMsMax, deps, signal);
    if (answer.status !== 200) return undefined;
    const self = mustParse(answer, trackerSelfAnswer, member.name);
    // A wiped tracker, or its successor, answers at the same address.
    return self.id === member.id ? self : undefined;
  } catch {
    signal.throwIfAborted();
    return undefined;
  }
}
