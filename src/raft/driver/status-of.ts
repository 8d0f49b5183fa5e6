// Puts a tracker's status together from what it knows at this moment.

import { type ClusterId, type LogIndex, type NodeId, type Term, type NodeName } from '../../base/ids.ts';
import type { ProgressStatus, Status } from '../core/types.ts';
import type { Identity } from './members/identity-file.ts';
import type { LogIdentity } from './log/log-store.ts';
import type { Member } from './members/members.ts';
import type { RaftRole } from './raft-events.ts';
import type { RaftLoop } from './raft-loop.ts';
import type { RaftDeps } from './raft-options.ts';
import type { PeerStatus, RaftPhase, RaftStatus } from './raft-status.ts';

export interface StatusParts<Result> {
  readonly phase: RaftPhase;
  readonly identity: Identity;
  readonly log: LogIdentity | undefined;
  readonly loop: RaftLoop<Result> | undefined;
  readonly registered: RaftDeps<Result>['registered'];
}

export function statusOf<Result>(parts: StatusParts<Result>): RaftStatus {
  const { phase, identity, log, loop } = parts;
  const who = { phase, name: identity.name, incarnation: identity.incarnation };
  if (log === undefined || loop === undefined) return { ...who, ...blank };
  const core = loop.status();
  const { confState } = loop.side.config;
  const members = loop.side.config.members.map((member) => ({ ...member, name: (parts.registered?.(member.incarnation)?.name ?? member.name) as NodeName, url: loop.transport.urlOf(member.id) ?? member.url }));
  const leader = memberOf(members, core.lead);
  return {
    ...who,
    id: log.id, cluster: log.cluster as ClusterId,
    role: roleOf(core),
    term: core.term as Term,
    ...(leader === undefined ? {} : { leader }),
    commit: core.commit as LogIndex, applied: loop.side.applied.index,
    first: core.firstIndex as LogIndex, last: core.lastIndex as LogIndex,
    members, voters: confState.voters as readonly NodeId[], learners: confState.learners as readonly NodeId[],
    ...(confState.votersOutgoing.length > 0 ? { isJoint: true } : {}),
    peers: [...core.progress].flatMap(([id, progress]) => toPeer(memberOf(members, id), progress).map((peer) => ({ ...peer, ...loop.rollbacks.notesOn(id, progress.match) }))),
    disk: loop.floors.own,
    ...(loop.receiving === undefined ? {} : { receiving: loop.receiving }),
    proposalsWaiting: loop.proposals.size, readsWaiting: loop.reads.size,
    ...(loop.house.diskHangs ? { disk: 'hung' } : {}),
  };
}

const blank = {
  role: 'follower', term: 0 as Term, commit: 0 as LogIndex, applied: 0 as LogIndex, first: 0 as LogIndex, last: 0 as LogIndex,
  members: [], voters: [], learners: [], peers: [], disk: 'ample', proposalsWaiting: 0, readsWaiting: 0,
} as const satisfies Partial<RaftStatus>;

function roleOf(core: Status): RaftRole {
  return core.role === 'follower' && core.confState.learners.includes(core.id) ? 'learner' : core.role;
}

function toPeer(member: Member | undefined, progress: ProgressStatus): readonly PeerStatus[] {
  if (member === undefined) return [];
  return [{
    member, kind: progress.isLearner ? 'learner' : 'voter', state: progress.state,
    match: progress.match as LogIndex, next: progress.next as LogIndex, active: progress.recentActive ? 'recently' : 'silent',
  }];
}

function memberOf(members: readonly Member[], id: number): Member | undefined {
  return members.find((member) => member.id === id);
}
