// What one member does with one input: computed once by the real core, then looked up. A group has thousands of times more states
// than its members have, and this is what makes millions of them affordable.

import { checkCursors, checkProgress } from '../doubles/raft/invariants.ts';
import { observeNode } from '../doubles/raft/observed-node.ts';
import type { ObservedNode } from '../doubles/raft/observed-node.ts';
import type { Message } from '../../src/raft/core/types.ts';
import type { Configuration } from './configuration.ts';
import { startPlace } from './group.ts';
import { writeInput, writeView } from './other-words.ts';
import { memberWriter } from './member-words.ts';
import type { Act, Input, Member } from './member.ts';
import { PairTable } from './pair-table.ts';
import { Registry } from './registry.ts';
import type { Renaming } from './words.ts';

/** Results of `step` that are no place in `outcomes`. */
export const nothing = 1;
export const outOfBounds = 2;

/** Writes, or promises before a Ready, that wait in one node. A message that would add to them is not delivered yet: repeated for ever, it would fill the queue for ever. */
const workMax = 2;

export class Transitions {
  readonly members: Registry<Member>;
  readonly inputs: Registry<Input>;
  readonly views: Registry<ObservedNode>;
  /** At each place: the next member, how many messages it sends, and these. */
  readonly outcomes: number[] = [0, 0, 0];
  readonly #results = new PairTable();
  readonly #act: Act;
  readonly #termMax: number;
  readonly #indexMax: number;
  /** By number of a member. */
  readonly #views: number[] = [0];
  /** For each member the last term of which it can ignore requests, votes, and answers to a leader for good. */
  readonly #over: number[] = [0, 0, 0];
  /** By number of an input that delivers a message. */
  readonly #targets: number[] = [];
  readonly #terms: number[] = [];
  /** Which of the three a message is for. */
  readonly #offices: number[] = [];

  constructor(configuration: Configuration, act: Act, renamings: readonly Renaming[]) {
    this.#act = act;
    this.#termMax = startPlace.term + configuration.terms;
    this.#indexMax = startPlace.index + configuration.entries;
    this.members = new Registry(renamings, memberWriter(configuration));
    this.inputs = new Registry(renamings, writeInput);
    this.views = new Registry(renamings.slice(0, 1), writeView);
  }

  /** How often the core was asked. */
  get size(): number {
    return this.#results.size;
  }

  viewOf(member: number): number {
    return this.#views[member] as number;
  }

  /** Position of the node that the message of this input goes to. */
  targetOf(input: number): number {
    return this.#targets[input] as number;
  }

  add(member: Member): number {
    const number = this.members.number(member);
    if (number === this.#views.length) {
      const view = observeNode(member.raw, member.storage);
      checkCursors(view);
      this.#views.push(this.views.number(view));
      const { role, durable: { term } } = view;
      this.#over.push(term - 1, term, role === 'follower' ? term : term - 1);
    }
    return number;
  }

  /** A place in `outcomes`, `nothing` or `outOfBounds`. Throws when the core breaks a property on its own. */
  step(member: number, input: number): number {
    const known = this.#results.get(member, input);
    if (known !== 0) return known;
    const result = this.#compute(member, input);
    this.#results.set(member, input, result);
    return result;
  }

  /** True when the message is ignored now and will be for ever: not even a crash brings its term, or the office it is for, back. */
  isOutdated(member: number, input: number): boolean {
    const term = this.#terms[input] as number;
    return term <= (this.#over[3 * member + (this.#offices[input] as number)] as number) && this.step(member, input) === nothing;
  }

  #compute(number: number, input: number): number {
    const { kind } = this.inputs.of(input);
    const { member, sent } = this.#act(this.members.of(number), this.inputs.of(input));
    const { term, lastIndex } = member.raw.basicStatus();
    if (term > this.#termMax || sent.some((message) => message.term > this.#termMax)) return outOfBounds;
    if (waitingIn(member) > workMax) return outOfBounds;
    if ((kind === 'propose' || kind === 'reconfigure') && lastIndex > this.#indexMax) return outOfBounds;
    const next = this.add(member);
    if (next === number && sent.length === 0) return nothing;
    const [before, after] = [this.views.of(this.viewOf(number)), this.views.of(this.viewOf(next))];
    checkProgress(before, after, kind === 'restart' ? 'restarted' : 'ran');
    const place = this.outcomes.length;
    this.outcomes.push(next, sent.length, ...sent.map((message) => this.#deliveryOf(message)));
    return place;
  }

  #deliveryOf(message: Message): number {
    const input = this.inputs.number({ kind: 'deliver', message });
    this.#targets[input] = message.to - 1;
    // Requests without a term are never outdated.
    this.#terms[input] = message.term === 0 ? Infinity : message.term;
    this.#offices[input] = message.type === 'MsgVoteResp' ? 1 : message.type === 'MsgAppResp' || message.type === 'MsgHeartbeatResp' ? 2 : 0;
    return input;
  }
}

function waitingIn({ appendWork, deferred, raw }: Member): number {
  return deferred.has('ready') ? raw.dump().messagesAfterAppend.length : appendWork.length;
}
