// What the safety properties look at in one node: its cursors, its log as it sees it, and what a crash would leave of both.
// For tests; observes only.

import type { LogPlace } from '../../../src/raft/core/log.ts';
import type { VoterHalves } from '../../../src/raft/core/quorum.ts';
import type { RawNode } from '../../../src/raft/core/raw-node.ts';
import type { Entry, HardState, RaftId, Role, Storage } from '../../../src/raft/core/types.ts';
import { noLimit } from '../../../src/raft/core/types.ts';

export interface ObservedLog {
  /** The place before the first entry. */
  readonly boundary: LogPlace;
  readonly entries: readonly Entry[];
}

/** What a crash would leave: a vote or an entry in memory only was not given yet. */
export interface DurableState extends HardState {
  readonly log: ObservedLog;
  /** Index of the latest snapshot. */
  readonly snapshot: number;
}

export interface ObservedNode {
  readonly id: RaftId;
  readonly role: Role;
  readonly term: number;
  readonly commit: number;
  readonly applied: number;
  readonly voters: VoterHalves;
  readonly log: ObservedLog;
  readonly durable: DurableState;
}

export function observeNode(raw: RawNode, storage: Storage): ObservedNode {
  const { status, confState, unstable } = raw.dump();
  const durable = durableOf(storage);
  const { boundary, entries } = durable.log;
  return {
    id: status.id, role: status.role, term: status.term, commit: status.commit, applied: status.applied,
    voters: { incoming: confState.voters, outgoing: confState.votersOutgoing },
    log: unstable.snapshot !== undefined
      ? { boundary: unstable.snapshot, entries: unstable.entries }
      : { boundary, entries: [...entries.slice(0, unstable.offset - boundary.index - 1), ...unstable.entries] },
    durable,
  };
}

export function durableOf(storage: Storage): DurableState {
  const [first, last] = [storage.firstIndex(), storage.lastIndex()];
  return {
    ...storage.initialState().hardState,
    log: { boundary: { index: first - 1, term: storage.term(first - 1) }, entries: first > last ? [] : storage.entries(first, last + 1, noLimit) },
    snapshot: storage.snapshot().meta.index,
  };
}

export function lastIndexOf(log: ObservedLog): number {
  return log.boundary.index + log.entries.length;
}

export function lastPlaceOf(log: ObservedLog): LogPlace {
  return log.entries.at(-1) ?? log.boundary;
}

/** Undefined for what was compacted and for what is not there. */
export function entryAt(log: ObservedLog, index: number): Entry | undefined {
  return log.entries[index - log.boundary.index - 1];
}
