// Linearizable reads by ReadIndex (Ongaro's thesis 6.4). Reads that arrive while a round is in flight wait for the next
// round: the running one may have looked at the commit index before they began. A round without an answer is followed by another one with
// a context of its own, so that a late answer serves exactly the reads that began before its round (etcd-io/etcd#20418).

import { mustNotBeAborted, toAbortError } from '../../async/abort.ts';
import { toHex } from '../../base/bytes.ts';
import { ByteWriter } from '../../base/codec.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { Incarnation, LogIndex, NodeId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { Waiting } from './waiting.ts';

interface Read {
  readonly waiting: Waiting<LogIndex>;
  /** The first round that began after this read. */
  readonly since: number;
}

export class Reads {
  readonly #prefix: Uint8Array;
  readonly #waitersMax: number;
  /** Reads that no round was begun for. */
  #arrived: Waiting<LogIndex>[] = [];
  #asked: readonly Read[] = [];
  /** By context, those that may still be answered; numbers only grow. */
  readonly #rounds = new Map<string, number>();
  #lastRound = 0;
  /** Until the last round is given up; 0 when none is under way. */
  #ticksLeft = 0;
  /** Reads whose index is known and not applied yet, by that index. */
  readonly #confirmed = new Map<LogIndex, Read[]>();

  /** `run` tells this process from an earlier one of the same tracker, so that contexts are never reused. */
  constructor(options: { readonly id: NodeId; readonly incarnation: Incarnation; readonly run: number; readonly waitersMax?: number }) {
    this.#waitersMax = options.waitersMax ?? limits.readWaitersMax;
    this.#prefix = new ByteWriter().u64(options.id).u64(options.run).text(options.incarnation).finish();
  }

  get size(): number {
    let confirmed = 0;
    for (const reads of this.#confirmed.values()) confirmed += reads.length;
    return this.#arrived.length + this.#asked.length + confirmed;
  }

  /** Reads wait, and no round is under way for them. */
  get isRoundDue(): boolean {
    return this.#ticksLeft === 0 && this.#arrived.length + this.#asked.length > 0;
  }

  /** Resolves with an index that covers everything acknowledged before the call, once it is applied here. */
  barrier(signal: AbortSignal): Promise<LogIndex> {
    mustNotBeAborted(signal);
    if (this.size >= this.#waitersMax) throw new OffshoreError('overloaded', { reads: this.size });
    const waiting = new Waiting<LogIndex>(signal, () => toAbortError(signal));
    this.#arrived.push(waiting);
    return waiting.promise;
  }

  /** The context of a round to ask the core for now; undefined while one runs or nobody waits. */
  startRound(): Uint8Array | undefined {
    if (this.#ticksLeft > 0) return undefined;
    const since = this.#lastRound + 1;
    this.#asked = [...this.#asked, ...this.#arrived.map((waiting) => ({ waiting, since }))].filter(({ waiting }) => waiting.state === 'waiting');
    this.#arrived = [];
    if (this.#asked.length === 0) return undefined;
    const context = new ByteWriter().raw(this.#prefix).u64(since).finish();
    this.#rounds.set(toHex(context), since);
    this.#lastRound = since;
    this.#ticksLeft = limits.readRoundTicks;
    return context;
  }

  /** The leader confirmed `index` for this context. */
  answered(answer: { readonly context: Uint8Array; readonly index: LogIndex }, applied: LogIndex): void {
    const round = this.#rounds.get(toHex(answer.context));
    if (round === undefined) return;
    const served = this.#asked.filter(({ since }) => since <= round);
    this.#confirmed.set(answer.index, [...(this.#confirmed.get(answer.index) ?? []), ...served]);
    this.#keepAsked(({ since }) => since > round);
    this.applied(applied);
  }

  applied(index: LogIndex): void {
    for (const [at, reads] of this.#confirmed) {
      if (at > index) continue;
      for (const { waiting } of reads) waiting.resolve(at);
      this.#confirmed.delete(at);
    }
  }

  /** A round that nobody answers (lost message, no leader) is followed by another one; a read gives up after several. */
  tick(): void {
    if (this.#ticksLeft === 0) return;
    this.#ticksLeft -= 1;
    if (this.#ticksLeft > 0) return;
    const hasHope = ({ since }: Read): boolean => this.#lastRound - since + 1 < limits.readRoundsMax;
    for (const read of this.#asked) if (!hasHope(read)) read.waiting.reject(new OffshoreError('no-leader'));
    this.#keepAsked(hasHope);
  }

  /** Another leader, or none: the answer will hardly come. */
  leaderChanged(): void {
    this.#ticksLeft = 0;
  }

  close(error: OffshoreError): void {
    for (const { waiting } of [...this.#asked, ...[...this.#confirmed.values()].flat()]) waiting.reject(error);
    for (const waiting of this.#arrived) waiting.reject(error);
    this.#arrived = [];
    this.#confirmed.clear();
    this.#keepAsked(() => false);
  }

  /** Rounds that no read is left for are forgotten. */
  #keepAsked(isKept: (read: Read) => boolean): void {
    this.#asked = this.#asked.filter(isKept);
    const oldest = this.#asked[0]?.since ?? Infinity;
    for (const [context, round] of this.#rounds) if (round < oldest) this.#rounds.delete(context);
    if (this.#asked.length === 0) this.#ticksLeft = 0;
  }
}
