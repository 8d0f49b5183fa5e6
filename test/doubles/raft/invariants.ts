// The safety properties of Raft (figure 3 of the paper, and what durability adds), as checks over what nodes show.
// Each is a function of its own, so that a search over states can ask them one by one; `InvariantChecker` asks all of them
// along one run. They throw AssertionError with the name of the property that is broken.

import { assert } from '../../../src/base/assert.ts';
import { equalBytes } from '../../../src/base/bytes.ts';
import type { LogPlace } from '../../../src/raft/core/log.ts';
import { entryAt, lastIndexOf, lastPlaceOf } from './observed-node.ts';
import type { DurableState, ObservedLog, ObservedNode } from './observed-node.ts';
import { allVoters, jointVote } from '../../../src/raft/core/quorum.ts';
import type { Entry, Message, RaftId } from '../../../src/raft/core/types.ts';
import { noNode } from '../../../src/raft/core/types.ts';

export interface CommittedEntry {
  readonly entry: Entry;
  /** The lowest term in which a node is known to have taken it for committed. */
  readonly seenInTerm: number;
}

/** What must hold for ever after: who led which term, and what was committed. Never changed, only succeeded. */
export interface History {
  readonly leaders: ReadonlyMap<number, RaftId>;
  /** By index. */
  readonly committed: ReadonlyMap<number, CommittedEntry>;
}

export const emptyHistory: History = { leaders: new Map(), committed: new Map() };

/** The history after this node was seen; the same object when it showed nothing new. */
export function remember(history: History, node: ObservedNode): History {
  return rememberCommitted(rememberLeader(history, node), node);
}

export function checkCursors(node: ObservedNode): void {
  const { id, applied, commit, durable } = node;
  assert(applied <= commit && commit <= lastIndexOf(node.log), `applied <= commit <= last index on ${id}`);
  assert(durable.log.boundary.index <= durable.snapshot && durable.snapshot <= applied, `first index - 1 <= snapshot <= applied on ${id}`);
}

/** Two looks at one node, the later one perhaps after a crash: then only what was durable must have stayed. */
export function checkProgress(before: ObservedNode, after: ObservedNode, meanwhile: 'ran' | 'restarted'): void {
  const rises = (what: string, from: number, to: number): void => assert(to >= from, `monotone ${what}: ${after.id} went from ${from} to ${to}`);
  if (meanwhile === 'ran') {
    rises('term', before.term, after.term);
    rises('commit', before.commit, after.commit);
    rises('applied', before.applied, after.applied);
  }
  const [then, now] = [before.durable, after.durable];
  rises('durable term', then.term, now.term);
  // Figure 2: votedFor.
  const kept = now.term > then.term || then.vote === noNode || now.vote === then.vote;
  assert(kept, `one vote per term: ${after.id} voted for ${then.vote} and then for ${now.vote} in term ${now.term}`);
}

/** What a node tells others must be what a crash right now would leave (Raft 5.1, pitfalls P1 and P6). */
export function checkPromise(message: Message, durable: DurableState): void {
  // In a later term the node cannot take back what it said in this one.
  if (message.reject || durable.term > message.term) return;
  if (message.type === 'MsgVoteResp') {
    const kept = durable.term === message.term && durable.vote === message.to;
    assert(kept, `promises are durable: ${message.from} voted for ${message.to} in term ${message.term}, its disk says ${durable.vote} in ${durable.term}`);
  } else if (message.type === 'MsgVote') {
    // Whoever grants it relies on this log, even if the candidate crashes and campaigns in the same term again.
    const last = lastPlaceOf(durable.log);
    const kept = wouldVoteFor(last, { index: message.index, term: message.logTerm });
    assert(kept, `promises are durable: ${message.from} asks for votes with a log up to index ${message.index}, its disk ends at ${last.index}`);
  } else if (message.type === 'MsgAppResp') {
    const kept = durable.term === message.term && lastIndexOf(durable.log) >= message.index;
    assert(kept, `promises are durable: ${message.from} acknowledged index ${message.index} in term ${message.term}, its disk ends at ${lastIndexOf(durable.log)} in ${durable.term}`);
  }
}

/** A leader holds all that was committed in terms before its own. */
export function checkLeaderCompleteness(history: History, node: ObservedNode): void {
  if (node.role !== 'leader') return;
  for (const [index, { entry, seenInTerm }] of history.committed) {
    if (seenInTerm >= node.term || index <= node.log.boundary.index) continue;
    const own = entryAt(node.log, index);
    assert(own !== undefined && sameEntry(own, entry), `leader completeness: ${node.id} leads term ${node.term} without index ${index}`);
  }
}

/** Entries with equal index and term are equal, and so is everything before them. */
export function checkLogMatching(left: ObservedNode, right: ObservedNode): void {
  const low = Math.max(left.log.boundary.index, right.log.boundary.index) + 1;
  let mustMatch = false;
  for (let index = Math.min(lastIndexOf(left.log), lastIndexOf(right.log)); index >= low; index -= 1) {
    const [a, b] = [entryAt(left.log, index), entryAt(right.log, index)];
    if (a === undefined || b === undefined) continue;
    mustMatch ||= a.term === b.term;
    assert(!mustMatch || sameEntry(a, b), `log matching: ${left.id} and ${right.id} differ at index ${index}`);
  }
}

/** Whether a crash of this node would leave everything that was ever committed. */
export function holdsCommitted(history: History, log: ObservedLog): boolean {
  for (const [index, { entry }] of history.committed) {
    if (index <= log.boundary.index) continue;
    const own = entryAt(log, index);
    if (own === undefined || !sameEntry(own, entry)) return false;
  }
  return true;
}

/**
 * Were all nodes to crash now, nobody who lacks a committed entry could be elected. With one configuration for all this says that
 * committed entries are on the disks of a majority; while it changes, a majority of which one depends on who knows of the change.
 */
export function checkCommittedSurvives(history: History, nodes: readonly ObservedNode[]): void {
  for (const node of nodes) {
    if (!mayStand(node) || holdsCommitted(history, node.durable.log)) continue;
    const last = lastPlaceOf(node.durable.log);
    const votes = new Map(nodes.map((voter) => [voter.id, wouldVoteFor(last, lastPlaceOf(voter.durable.log))]));
    assert(jointVote(node.voters, votes) !== 'won', `committed entries survive: ${node.id} could be elected without them`);
  }
}

/** A voter. What it has to apply first may change who votes. */
export function mayStand({ id, voters, applied, commit }: ObservedNode): boolean {
  return applied === commit && allVoters(voters).includes(id);
}

/** All properties along one run. */
export class InvariantChecker {
  #history = emptyHistory;
  readonly #last = new Map<RaftId, ObservedNode>();
  readonly #restarted = new Set<RaftId>();

  check(nodes: readonly ObservedNode[]): void {
    for (const node of nodes) {
      checkCursors(node);
      const last = this.#last.get(node.id);
      if (last !== undefined) checkProgress(last, node, this.#restarted.has(node.id) ? 'restarted' : 'ran');
      this.#last.set(node.id, node);
      this.#history = remember(this.#history, node);
    }
    this.#restarted.clear();
    for (const node of nodes) checkLeaderCompleteness(this.#history, node);
    checkCommittedSurvives(this.#history, nodes);
    for (const [i, left] of nodes.entries()) {
      for (const right of nodes.slice(i + 1)) checkLogMatching(left, right);
    }
  }

  /** After a crash everything but what was durable may be lower. */
  restarted(id: RaftId): void {
    this.#restarted.add(id);
  }
}

/** Raft 5.4.1, once more: a mistake of the core must not hide itself. */
export function wouldVoteFor(theirs: LogPlace, ours: LogPlace): boolean {
  return theirs.term === ours.term ? theirs.index >= ours.index : theirs.term > ours.term;
}

function rememberLeader(history: History, node: ObservedNode): History {
  if (node.role !== 'leader') return history;
  const leader = history.leaders.get(node.term);
  assert(leader === undefined || leader === node.id, `election safety: ${leader} and ${node.id} led term ${node.term}`);
  return leader === undefined ? { ...history, leaders: new Map(history.leaders).set(node.term, node.id) } : history;
}

/** State machine safety: nobody ever takes another entry for committed at the same index. */
function rememberCommitted(history: History, node: ObservedNode): History {
  let committed: Map<number, CommittedEntry> | undefined;
  for (const entry of node.log.entries) {
    if (entry.index > node.commit) break;
    const known = history.committed.get(entry.index);
    assert(known === undefined || sameEntry(known.entry, entry), `state machine safety: ${node.id} differs at committed index ${entry.index}`);
    if (known !== undefined && known.seenInTerm <= node.term) continue;
    committed ??= new Map(history.committed);
    committed.set(entry.index, { entry, seenInTerm: node.term });
  }
  return committed === undefined ? history : { ...history, committed };
}

function sameEntry(left: Entry, right: Entry): boolean {
  return left === right || (left.term === right.term && left.type === right.type && equalBytes(left.data, right.data));
}
