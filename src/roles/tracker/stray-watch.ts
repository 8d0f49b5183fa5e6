// Up to which stamp a chunk that no file names is a stray. The state's marks are an hour apart; in between this leader remembers which index
// the log had at which cluster age, so that a short grace works too. A new leader knows the marks only: it is later than it might be, never earlier.

import type { ClusterAge, LogIndex, Term } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { Leadership } from '../../raft/driver/raft-status.ts';
import type { MetaQueries } from '../../storage/meta/queries.ts';
import type { StrayBounds } from '../../storage/meta/query-types.ts';
import type { Proposer } from './proposer.ts';

interface Seen {
  readonly age: ClusterAge;
  readonly index: LogIndex;
}

export class StrayWatch {
  readonly #proposer: Pick<Proposer, 'clusterAge'>;
  readonly #isComplete: (() => boolean) | undefined;
  #term: Term | undefined;
  /** Oldest first. */
  #seen: Seen[] = [];

  /** `isComplete`: this is a standby that has all chunks of its point, and no longer needs those of the one before. */
  constructor(deps: { readonly proposer: Pick<Proposer, 'clusterAge'>; readonly isComplete?: () => boolean }) {
    this.#isComplete = deps.isComplete;
    this.#proposer = deps.proposer;
  }

  /** To be called every now and then; keeps a few dozen looks, spread over the grace. */
  async look(queries: MetaQueries, leadership: Leadership): Promise<void> {
    // In this order: whoever reads an index after this moment gets this one or a later one, and the age is not below that moment's.
    const index = await queries.index();
    const age = this.#proposer.clusterAge();
    const { graceMs } = await queries.strayBounds(age);
    if (this.#term !== leadership.term) this.#seen = [];
    this.#term = leadership.term;
    const last = this.#seen.at(-1);
    if (last !== undefined && age - last.age < graceMs / limits.indexAgesKept) return;
    const enough = this.#seen.findLastIndex((each) => each.age <= age - graceMs);
    this.#seen = [...this.#seen.slice(Math.max(0, enough)), { age, index }];
  }

  async bounds(queries: MetaQueries): Promise<StrayBounds> {
    const now = this.#proposer.clusterAge();
    const marked = await queries.strayBounds(now);
    const seen = this.#seen.findLast((each) => each.age <= now - marked.graceMs)?.index ?? 0;
    return { ...marked, aged: Math.max(marked.aged, seen) as LogIndex, ...(this.#isComplete?.() && { kept: 0 as LogIndex }) };
  }
}
