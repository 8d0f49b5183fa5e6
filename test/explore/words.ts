// A state as a list of numbers, written under a renaming of the nodes, and the 64 bits it is known by.
// Nodes are alike, so a state and the same state with other names for them need be explored once; see `registry.ts`.

import type { ConfState, Entry, Message, RaftId, SnapshotMeta } from '../../src/raft/core/types.ts';
import { messageTypes } from '../../src/raft/core/types.ts';

/** `names[id]` is what node `id` is called; position 0 is unused. */
export type Renaming = readonly number[];

export class Words {
  #words = new Int32Array(1024);
  #length = 0;
  #names: Renaming = [];
  /** The names of the nodes, and the node of each name. */
  #nodes: number[] = [];
  /** The two halves of the last hash. */
  low = 0;
  high = 0;

  start(names: Renaming): void {
    this.#length = 0;
    if (names === this.#names) return;
    this.#names = names;
    this.#nodes = [];
    names.forEach((name, id) => {
      this.#nodes[name] = id;
    });
  }

  number(value: number): void {
    if (this.#length === this.#words.length) {
      const longer = new Int32Array(2 * this.#length);
      longer.set(this.#words);
      this.#words = longer;
    }
    this.#words[this.#length] = value;
    this.#length += 1;
  }

  text(text: string): void {
    let sum = text.length;
    for (let i = 0; i < text.length; i += 1) sum = Math.imul(sum, 31) + text.charCodeAt(i);
    this.number(sum);
  }

  flag(value: boolean): void {
    this.number(value ? 1 : 0);
  }

  /** Local threads and nobody keep their names. */
  id(id: RaftId): void {
    this.number(id > 0 ? (this.#names[id] ?? id) : id);
  }

  /** A set, whatever its order. */
  ids(ids: Iterable<RaftId>): void {
    let mask = 0;
    for (const id of ids) mask |= 1 << (this.#names[id] ?? id);
    this.number(mask);
  }

  /** Pairs of a node and something, in the order of the new names. */
  byNode<T>(pairs: readonly (readonly [RaftId, T])[], write: (value: T) => void): void {
    this.number(pairs.length);
    for (const node of this.#nodes) {
      const pair = pairs.find(([id]) => id === node);
      if (pair === undefined) continue;
      this.id(node);
      write(pair[1]);
    }
  }

  bytes(bytes: Uint8Array): void {
    this.number(bytes.length);
    for (const byte of bytes) this.number(byte);
  }

  list<T>(values: readonly T[], write: (value: T) => void): void {
    this.number(values.length);
    for (const value of values) write(value);
  }

  /** Target by target, in the order of the new names: a node writes to the others by name, and nobody sees in which order. */
  outgoing(messages: readonly Message[]): void {
    this.number(messages.length);
    for (const node of this.#nodes) {
      for (const message of messages) if (message.to === node) this.message(message);
    }
  }

  entry(entry: Entry): void {
    this.number(entry.term);
    this.number(entry.index);
    this.text(entry.type);
    // A command is the name of the node that proposed it (`member.ts`).
    if (entry.type === 'normal' && entry.data.length === 1) this.id(entry.data[0] as number);
    else this.bytes(entry.data);
  }

  snapshot({ index, term, confState }: SnapshotMeta): void {
    this.number(index);
    this.number(term);
    this.confState(confState);
  }

  confState(state: ConfState): void {
    for (const ids of [state.voters, state.votersOutgoing, state.learners, state.learnersNext]) this.ids(ids);
    this.flag(state.autoLeave);
  }

  message(message: Message): void {
    this.number(messageTypes.indexOf(message.type));
    this.id(message.from);
    this.id(message.to);
    this.number(message.term);
    this.number(message.logTerm);
    this.number(message.index);
    this.number(message.commit);
    this.id(message.vote);
    this.list(message.entries, (entry) => this.entry(entry));
    this.flag(message.reject);
    this.number(message.rejectHint);
    this.flag(message.snapshot !== undefined);
    if (message.snapshot !== undefined) this.snapshot(message.snapshot.meta);
    this.bytes(message.context);
    this.outgoing(message.responses);
  }

  /** Two independent mixes of 32 bits each, with the finish of MurmurHash3 (Appleby, public domain). */
  hash(): void {
    let [a, b] = [0x243f6a88, 0x85a308d3];
    for (let i = 0; i < this.#length; i += 1) {
      const word = this.#words[i] as number;
      a = Math.imul(a ^ word, 0xcc9e2d51);
      a = (a << 15) | (a >>> 17);
      b = Math.imul(b ^ word, 0x1b873593);
      b = ((b << 13) | (b >>> 19)) + a;
    }
    this.low = finish(a ^ this.#length);
    this.high = finish(b + this.low);
  }
}

function finish(value: number): number {
  let mixed = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return mixed ^ (mixed >>> 16);
}
