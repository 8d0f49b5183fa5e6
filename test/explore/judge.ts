// The properties of the group as a whole, asked once for each combination of what they look at, and then looked up.
// A history is a number too: it is part of the state, since what was committed must stay even when nobody remembers it.

import { assert } from '../../src/base/assert.ts';
import { checkLeaderCompleteness, checkLogMatching, emptyHistory, holdsCommitted, mayStand, remember, wouldVoteFor } from '../doubles/raft/invariants.ts';
import type { History } from '../doubles/raft/invariants.ts';
import { lastPlaceOf } from '../doubles/raft/observed-node.ts';
import type { ObservedLog, ObservedNode } from '../doubles/raft/observed-node.ts';
import { jointVote } from '../../src/raft/core/quorum.ts';
import { startPlace } from './group.ts';
import { writeHistory, writeLog } from './other-words.ts';
import { PairTable } from './pair-table.ts';
import { Registry } from './registry.ts';
import type { Renaming } from './words.ts';

/** What a table says of a pair that was looked at. */
const no = 1;
const yes = 2;

export class Judge {
  readonly histories: Registry<History>;
  /** Number of the history in which nothing happened. */
  readonly start: number;
  readonly #views: Registry<ObservedNode>;
  readonly #logs: Registry<ObservedLog>;
  /** Two numbers for each view: of its log, and of what is durable of it. */
  readonly #logsOf: number[] = [];
  readonly #committed: number[] = [];
  readonly #remembered = new PairTable();
  readonly #holding = new PairTable();
  readonly #completeness = new PairTable();
  readonly #matching = new PairTable();
  readonly #votes = new PairTable();
  readonly #quorums = new PairTable();

  constructor(views: Registry<ObservedNode>, renamings: readonly Renaming[]) {
    this.#views = views;
    this.#logs = new Registry(renamings.slice(0, 1), writeLog);
    this.histories = new Registry(renamings, writeHistory);
    this.start = this.histories.number(emptyHistory);
  }

  /** The highest index that was ever committed. */
  committedOf(history: number): number {
    return (this.#committed[history] ??= Math.max(...this.histories.of(history).committed.keys(), startPlace.index));
  }

  /** The history after this view. Throws AssertionError. */
  remember(history: number, view: number): number {
    const known = this.#remembered.get(history, view);
    if (known !== 0) return known;
    const next = this.histories.number(remember(this.histories.of(history), this.#views.of(view)));
    this.#remembered.set(history, view, next);
    return next;
  }

  /** Throws AssertionError when the views contradict the history, or each other. */
  check(history: number, views: readonly number[]): void {
    let holders = 0;
    for (let i = 0; i < views.length; i += 1) {
      const view = views[i] as number;
      if (this.#logsOf[2 * view] === undefined) this.#readLogs(view);
      if (this.#holds(history, view)) holders |= 1 << i;
      this.#checkCompleteness(history, view);
      for (let j = 0; j < i; j += 1) this.#match(views[j] as number, view);
    }
    for (let i = 0; i < views.length; i += 1) {
      if ((holders & (1 << i)) === 0) this.#checkUnelectable(views[i] as number, views);
    }
  }

  #readLogs(view: number): void {
    const { log, durable } = this.#views.of(view);
    this.#logsOf[2 * view] = this.#logs.number(log);
    this.#logsOf[2 * view + 1] = this.#logs.number(durable.log);
  }

  #holds(history: number, view: number): boolean {
    const log = this.#logsOf[2 * view + 1] as number;
    const known = this.#holding.get(history, log);
    if (known !== 0) return known === yes;
    const answer = holdsCommitted(this.histories.of(history), this.#logs.of(log));
    this.#holding.set(history, log, answer ? yes : no);
    return answer;
  }

  #checkCompleteness(history: number, view: number): void {
    if (this.#completeness.get(history, view) !== 0) return;
    checkLeaderCompleteness(this.histories.of(history), this.#views.of(view));
    this.#completeness.set(history, view, yes);
  }

  #match(left: number, right: number): void {
    const [one, other] = [this.#logsOf[2 * left] as number, this.#logsOf[2 * right] as number];
    if (this.#matching.get(one, other) !== 0) return;
    checkLogMatching(this.#views.of(left), this.#views.of(right));
    this.#matching.set(one, other, yes);
  }

  /** See `checkCommittedSurvives`. */
  #checkUnelectable(candidate: number, views: readonly number[]): void {
    let votes = 0;
    for (let i = 0; i < views.length; i += 1) {
      if (this.#votesFor(candidate, views[i] as number)) votes |= 1 << i;
    }
    if (!this.#isQuorum(votes, candidate)) return;
    const node = this.#views.of(candidate);
    assert(!mayStand(node), `committed entries survive: ${node.id} could be elected without them`);
  }

  #votesFor(candidate: number, voter: number): boolean {
    const [theirs, ours] = [this.#logsOf[2 * candidate + 1] as number, this.#logsOf[2 * voter + 1] as number];
    const known = this.#votes.get(theirs, ours);
    if (known !== 0) return known === yes;
    const answer = wouldVoteFor(lastPlaceOf(this.#logs.of(theirs)), lastPlaceOf(this.#logs.of(ours)));
    this.#votes.set(theirs, ours, answer ? yes : no);
    return answer;
  }

  #isQuorum(granted: number, view: number): boolean {
    const known = this.#quorums.get(granted, view);
    if (known !== 0) return known === yes;
    const { voters } = this.#views.of(view);
    const votes = new Map([...voters.incoming, ...voters.outgoing].map((id) => [id, (granted & (1 << (id - 1))) !== 0]));
    const answer = jointVote(voters, votes) === 'won';
    this.#quorums.set(granted, view, answer ? yes : no);
    return answer;
  }
}
