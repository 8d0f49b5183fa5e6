// Whether small bodies may go into the log. `apply` checks the size of each and their total again.

import { limits } from '../../../base/limits.ts';
import { memoizeLast } from '../../../base/memoize-last.ts';
import { loggedOf } from '../../../storage/meta/core/content/logged-bodies.ts';
import type { Roster } from '../roster.ts';
import { metaMachine, type TrackerRaft } from '../tracker-raft.ts';

/** For the layout, from which clients learn it. */
export function offersLog(raft: TrackerRaft): boolean {
  const machine = metaMachine(raft);
  return machine.level() >= 6 && hasEnoughVoters(raft) && loggedOf(machine.rows).bytes < limits.loggedBytesMax / 2;
}

/** For the leader: a write that the seeders could not store is not accepted in the log either. Judged once an entry. */
export function takesBodies(raft: TrackerRaft, roster: Pick<Roster, 'canStore'>): () => boolean {
  const judge = memoizeLast((_index: number) => hasEnoughVoters(raft) && roster.canStore());
  return () => judge(metaMachine(raft).progress().index);
}

function hasEnoughVoters(raft: TrackerRaft): boolean {
  const { members, learners } = raft.status();
  return members.length - learners.length >= limits.loggedVotersMin;
}
