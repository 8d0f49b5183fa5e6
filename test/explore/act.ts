// What one input makes of a member: the core takes it, and then the work that is not deferred is done until none is left.
// Which work is done at once and which is a move of its own is the configuration's choice: the fewer moves, the deeper the search.

import { assert } from '../../src/base/assert.ts';
import { emptyBytes } from '../../src/base/bytes.ts';
import { confChangeOf } from '../../src/raft/core/conf-change-codec.ts';
import { checkPromise } from '../doubles/raft/invariants.ts';
import type { MemoryStorage } from '../doubles/raft/memory-storage.ts';
import { durableOf } from '../doubles/raft/observed-node.ts';
import type { RawNode } from '../../src/raft/core/raw-node.ts';
import type { ConfState, Entry, HardState, Message, RaftId, ReadState, Snapshot } from '../../src/raft/core/types.ts';
import { localAppendThread, localApplyThread } from '../../src/raft/core/types.ts';
import type { Deferred } from './configuration.ts';
import { restartMember } from './member.ts';
import type { Act, Input, Member } from './member.ts';

/** Throws AssertionError when the core, or a promise it makes, breaks. */
export const act: Act = (member, input) => {
  const storage = member.storage.clone();
  if (input.kind === 'restart') return { member: restartMember(member, storage), sent: [] };
  const working = new Working(member, storage);
  working.take(input);
  working.finish(member.deferred);
  return { member: { ...member, raw: working.raw, storage, appendWork: working.appendWork, applyWork: working.applyWork }, sent: working.sent };
};

/** A copy that is being changed. */
class Working {
  readonly id: RaftId;
  readonly raw: RawNode;
  readonly storage: MemoryStorage;
  readonly appendWork: Message[];
  readonly applyWork: Message[];
  readonly sent: Message[] = [];
  readonly #isAsync: boolean;

  constructor(member: Member, storage: MemoryStorage) {
    this.id = member.id;
    this.storage = storage;
    this.raw = member.raw.clone({ storage });
    this.appendWork = [...member.appendWork];
    this.applyWork = [...member.applyWork];
    this.#isAsync = member.options.asyncStorageWrites;
  }

  take(input: Exclude<Input, { kind: 'restart' }>): void {
    switch (input.kind) {
      case 'deliver': return this.#step(input.message);
      case 'campaign': return this.raw.campaign();
      case 'tick': return this.raw.tick();
      // Whoever looks at a log sees which node proposed what.
      case 'propose': return ignoringRefusals(() => this.raw.propose(new Uint8Array([this.id])));
      // Two bytes, since one would be the name of a node.
      case 'read': return this.raw.readIndex(new Uint8Array([0, input.acknowledged]));
      case 'transfer': return this.raw.transferLeader(input.to);
      case 'report': return this.raw.reportSnapshot(input.about, input.outcome);
      case 'reconfigure': return ignoringRefusals(() => this.raw.proposeConfChange(input.change));
      case 'compact': return this.#compact();
      default: this.#work(input.kind);
    }
  }

  /** Does what is not deferred, until nothing is left of it. */
  finish(deferred: ReadonlySet<Deferred>): void {
    for (let worked = true; worked;) {
      worked = false;
      for (const kind of ['ready', 'append', 'apply'] as const) {
        if (!deferred.has(kind) && this.#work(kind)) worked = true;
      }
    }
  }

  #work(kind: Deferred): boolean {
    if (kind === 'ready') return this.#ready();
    const work = kind === 'append' ? this.appendWork.shift() : this.applyWork.shift();
    if (work === undefined) return false;
    if (kind === 'append') this.#write({ ...work, hardState: work.term === 0 ? undefined : work });
    else this.#apply(work.entries);
    this.#send(work.responses);
    return true;
  }

  #ready(): boolean {
    if (!this.raw.hasReady()) return false;
    const ready = this.raw.ready();
    for (const state of ready.readStates) checkRead(this.id, state);
    if (!this.#isAsync) this.#write(ready);
    this.#send(ready.messages);
    if (!this.#isAsync) {
      this.#apply(ready.committedEntries);
      this.raw.advance(ready);
    }
    return true;
  }

  #write(work: { readonly hardState: HardState | undefined; readonly snapshot: Snapshot | undefined; readonly entries: readonly Entry[] }): void {
    if (work.hardState !== undefined) {
      const { term, vote, commit } = work.hardState;
      this.storage.setHardState({ term, vote, commit });
    }
    if (work.snapshot !== undefined) this.storage.applySnapshot(work.snapshot);
    this.storage.append(work.entries);
  }

  /** The state machine keeps its place and the configuration with every entry, and it is what followers are sent. */
  #apply(entries: readonly Entry[]): void {
    for (const entry of entries) {
      const change = confChangeOf(entry);
      const confState: ConfState = change === undefined ? this.storage.snapshot().meta.confState : this.raw.applyConfChange(change);
      this.storage.createSnapshot(entry.index, confState, emptyBytes);
    }
  }

  #compact(): void {
    const { index } = this.storage.snapshot().meta;
    if (index >= this.storage.firstIndex()) this.storage.compact(index);
  }

  #send(messages: readonly Message[]): void {
    for (const message of messages) {
      if (message.to === localAppendThread) this.appendWork.push(message);
      else if (message.to === localApplyThread) this.applyWork.push(message);
      else if (message.to === this.id) this.#step(message);
      else {
        checkPromise(message, durableOf(this.storage));
        this.sent.push(message);
      }
    }
  }

  #step(message: Message): void {
    ignoringRefusals(() => this.raw.step(message));
  }
}

function checkRead(id: RaftId, { index, context }: ReadState): void {
  const acknowledged = context[1] ?? 0;
  assert(index >= acknowledged, `linearizable reads: ${id} may read at index ${index}, but ${acknowledged} was committed before it asked`);
}

/** What nobody takes now is lost, as for any client or peer. */
function ignoringRefusals(work: () => void): void {
  try {
    work();
  } catch (error) {
    if (!(error instanceof Error) || (error.name !== 'StepPeerNotFound' && error.name !== 'ProposalDropped')) throw error;
  }
}
