// What was applied is committed: the same everywhere, on the disks of a quorum, and never taken back (state machine safety, leader
// completeness; Raft 5.4). States that applied the same are equal, down to the last byte that counts.

import { assert } from '../../../src/base/assert.ts';
import type { LogIndex, Term } from '../../../src/base/ids.ts';
import type { ConfState } from '../../../src/raft/core/types.ts';
import type { LogPlace } from '../../../src/raft/driver/log/log-store.ts';
import type { StateMark } from '../../../src/storage/meta/machine.ts';
import type { DurableLog } from './durable-log.ts';

export interface Applied {
  readonly who: string;
  readonly log: DurableLog;
  /** The group reaches from after `from` to `to`. */
  readonly from: number;
  readonly to: number;
  /** In force after the group. */
  readonly config: ConfState;
}

/** The present one, one that not everybody has applied, and the joint one between them. */
const configsInForce = 3;

export class AppliedBook {
  /** Entry 1 is the founding map: every founder writes it by itself, and nobody votes on it. */
  readonly #terms = new Map<number, number>([[1, 1]]);
  readonly #hashes = new Map<number, string>();
  /** In the order of their first appearance. A leader that has not applied the last change yet still counts by the one before. */
  readonly #configs = new Map<string, ConfState>();
  readonly #logOf: (id: number) => DurableLog | undefined;
  #last = 0;
  #lastPlace: LogPlace = { index: 1 as LogIndex, term: 1 as Term };

  /** `logOf`: by Raft id, also of members that are gone. */
  constructor(deps: { readonly logOf: (id: number) => DurableLog | undefined }) {
    this.#logOf = deps.logOf;
  }

  /** The highest index that anybody applied. */
  get last(): number {
    return this.#last;
  }

  /** The highest entry that anybody applied one by one, and not as part of a received state. */
  get lastPlace(): LogPlace {
    return this.#lastPlace;
  }

  applied(group: Applied): void {
    this.#configs.set(JSON.stringify(group.config), group.config);
    for (let index = group.from + 1; index <= group.to; index += 1) {
      const term = group.log.termAt(index);
      if (term === undefined) continue;
      const known = this.#terms.get(index);
      assert(known === undefined || known === term, `state machine safety: ${group.who} applies term ${term} at ${index}, others ${known}`);
      if (known === undefined) this.#committed(group, { index, term });
    }
    this.#last = Math.max(this.#last, group.to);
  }

  /** What a log forgot was committed: it must remember the right term for the place before its first entry. */
  forgot(who: string, { index, term }: LogPlace): void {
    const known = this.#terms.get(index) ?? term;
    assert(known === term, `log matching: the log of ${who} begins after ${term}/${index}, and ${known}/${index} was committed`);
  }

  hashed(who: string, mark: StateMark): void {
    const known = this.#hashes.get(mark.index) ?? mark.hash;
    assert(known === mark.hash, `equal states: ${who} hashes to ${mark.hash} at ${mark.index}, others to ${known}`);
    this.#hashes.set(mark.index, mark.hash);
  }

  #committed(group: Applied, place: { readonly index: number; readonly term: number }): void {
    const holds = (id: number): boolean => this.#logOf(id)?.holds(place.index, place.term) ?? false;
    const durable = [...this.#configs.values()].slice(-configsInForce).some(({ voters, votersOutgoing }) => isMajority(voters, holds) && (votersOutgoing.length === 0 || isMajority(votersOutgoing, holds)));
    assert(durable, `committed is on a quorum of durable logs: ${group.who} applies ${place.term}/${place.index}`);
    this.#terms.set(place.index, place.term);
    if (place.index > this.#lastPlace.index) this.#lastPlace = { index: place.index as LogIndex, term: place.term as Term };
  }
}

function isMajority(voters: readonly number[], holds: (id: number) => boolean): boolean {
  return voters.filter(holds).length > voters.length / 2;
}
