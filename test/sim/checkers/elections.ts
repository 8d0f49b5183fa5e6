// Who may lead (Raft, figure 3): one in a term, who got the votes of a majority and holds everything that anybody applied. It is judged
// when a leader first speaks, whether or not another one ever does: most bad elections do no harm that the data would show.

import { assert } from '../../../src/base/assert.ts';
import type { Message } from '../../../src/raft/core/types.ts';
import type { LogPlace } from '../../../src/raft/driver/log/log-store.ts';
import type { DurableLog } from './durable-log.ts';

/** Who speaks, as it is at that moment. */
export interface Candidate {
  readonly log: DurableLog;
  /** By its own configuration; in a joint one, those of the new half. */
  readonly voters: () => readonly number[];
  /** The last place that anybody applied. */
  readonly committed: LogPlace;
}

export class Elections {
  readonly #leaders = new Map<number, number>();
  /** By term: where the log of its leader ended before, and what that leader knew to be committed. */
  readonly #inherited = new Map<number, { readonly last: number; readonly commit: number }>();
  #termMax = 0;
  /** Votes on their way, by frame. */
  readonly #sent = new WeakMap<Uint8Array, string>();
  /** `voter>candidate/term` of votes that arrived. */
  readonly #arrived = new Set<string>();

  voted(frame: Uint8Array, { from, to, term }: Message): void {
    this.#sent.set(frame, `${from}>${to}/${term}`);
  }

  arrived(frame: Uint8Array): void {
    const vote = this.#sent.get(frame);
    if (vote !== undefined) this.#arrived.add(vote);
  }

  leads(message: Message, { log, voters, committed }: Candidate): void {
    const { term, from } = message;
    const leader = this.#leaders.get(term);
    assert(leader === undefined || leader === from, `election safety: ${leader} and ${from} lead term ${term}`);
    if (leader !== undefined) return this.#commits(message);
    this.#leaders.set(term, from);
    // By late votes somebody may win a term that is over: what its successors committed it need not have.
    const isOver = term < this.#termMax;
    this.#termMax = Math.max(this.#termMax, term);
    const all = voters();
    const votes = all.filter((voter) => (voter === from ? log.hardState.vote === from : this.#arrived.has(`${voter}>${from}/${term}`)));
    assert(votes.length > all.length / 2, `a majority elects: ${from} leads term ${term} with votes of ${votes.join() || 'nobody'} among ${all.join()}`);
    if (message.type !== 'MsgApp' || message.logTerm >= term) return;
    this.#inherited.set(term, { last: message.index, commit: message.commit });
    if (isOver) return;
    // The first append follows the last entry from before. Its disk may lack entries that the disks of its voters have.
    const holds = message.logTerm > committed.term || (message.logTerm === committed.term && message.index >= committed.index);
    assert(holds, `leader completeness: ${from} leads term ${term} with a log up to ${message.logTerm}/${message.index}, and ${committed.term}/${committed.index} was applied`);
  }

  /** That a majority has an entry of an earlier term does not commit it (Raft 5.4.2, figure 8). */
  #commits({ type, term, from, commit }: Message): void {
    const inherited = this.#inherited.get(term);
    if (type !== 'MsgApp' || inherited === undefined || commit <= inherited.commit) return;
    assert(commit > inherited.last, `entries of earlier terms are not committed by counting: ${from} commits ${commit} in term ${term}, which it began after ${inherited.last}`);
  }
}
