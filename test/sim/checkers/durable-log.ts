// What one tracker's Raft log would hold after a crash now, read from what reached its disk. Checkers compare promises with it.

import { assert } from '../../../src/base/assert.ts';
import { DecodeError } from '../../../src/base/codec.ts';
import type { HardState } from '../../../src/raft/core/types.ts';
import { blockRange, decodeBlock, decodeBoundary, decodeHead, keys } from '../../../src/raft/driver/log/log-records.ts';
import type { LogPlace } from '../../../src/raft/driver/log/log-store.ts';
import { logStart } from '../../../src/raft/driver/log/log-start.ts';
import { compareBytes, equalBytes } from '../../../src/base/bytes.ts';
import type { KvWrite } from '../../../src/storage/kv/kv.ts';
import type { EntryBook } from './entry-book.ts';

export class DurableLog {
  readonly #owner: string;
  readonly #entries: EntryBook;
  readonly #terms = new Map<number, number>();
  hardState: HardState = { term: 0, vote: 0, commit: 0 };
  last: LogPlace = logStart;
  /** Up to where it was forgotten. */
  boundary: LogPlace = logStart;

  constructor(owner: string, deps: { readonly entries: EntryBook }) {
    this.#owner = owner;
    this.#entries = deps.entries;
  }

  /** One batch that is durable now. */
  take(writes: readonly KvWrite[]): void {
    for (const write of writes) {
      if (write.kind === 'put') this.#put(write.key, write.value);
    }
    for (const index of [...this.#terms.keys()]) {
      if (index > this.last.index || index <= this.boundary.index) this.#terms.delete(index);
    }
  }

  /** Everything from the disk again, after a crash. A damaged row is the tracker's to find; it promised nothing new. */
  reload(rows: readonly { readonly key: Uint8Array; readonly value: Uint8Array }[]): void {
    try {
      this.take(rows.map((row) => ({ kind: 'put', ...row })));
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
    }
  }

  holds(index: number, term: number): boolean {
    return index <= this.boundary.index || this.#terms.get(index) === term;
  }

  termAt(index: number): number | undefined {
    return index === this.boundary.index ? this.boundary.term : this.#terms.get(index);
  }

  #put(key: Uint8Array, value: Uint8Array): void {
    if (equalBytes(key, keys.head)) return this.#putHead(value);
    if (equalBytes(key, keys.boundary)) {
      this.boundary = decodeBoundary(value);
      return;
    }
    const isBlock = compareBytes(key, blockRange.from) >= 0 && compareBytes(key, blockRange.to) < 0;
    if (!isBlock) return;
    for (const entry of decodeBlock(key, value).entries) {
      this.#terms.set(entry.index, entry.term);
      this.#entries.saw(this.#owner, entry, this.termAt(entry.index - 1));
    }
  }

  #putHead(value: Uint8Array): void {
    const { hardState, last } = decodeHead(value);
    assert(hardState.term >= this.hardState.term, `monotone term: ${this.#owner} went from ${this.hardState.term} to ${hardState.term} on disk`);
    const { term, vote } = this.hardState;
    assert(hardState.term > term || vote === 0 || hardState.vote === vote, `one vote a term: ${this.#owner} changed its vote in term ${term} from ${vote} to ${hardState.vote} on disk`);
    // Only the leader of a term makes its entries, and it never takes one back (Raft, figure 3: leader append-only).
    assert(last.index >= this.last.index || this.last.term < hardState.term, `no entry is cut off in its own term: the log of ${this.#owner} ended at ${this.last.term}/${this.last.index} and ends at ${last.term}/${last.index}`);
    this.hardState = hardState;
    this.last = last;
  }
}
