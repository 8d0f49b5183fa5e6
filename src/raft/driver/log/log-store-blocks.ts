// What log stores have in common: reads over blocks, and a write that is planned, made durable, and only then seen. Where it becomes
// durable is for each store to say. After a failed write none is tried again.

import { assert, mustExist } from '../../../base/assert.ts';
import { OffshoreError } from '../../../base/errors.ts';
import type { LogIndex, Term } from '../../../base/ids.ts';
import type { Entry, HardState } from '../../core/types.ts';
import type { BlockPlan, LogBlocks } from './log-blocks.ts';
import type { InstalledState, LogChange, LogIdentity, LogPlace, LogStore } from './log-store.ts';

/** What a log holds beside its entries; without identity and state until it is created. */
export interface LogFacts {
  readonly identity?: LogIdentity | undefined;
  readonly state?: InstalledState | undefined;
  readonly hardState: HardState;
}

export abstract class BlockLogStore implements LogStore {
  readonly #blocks: LogBlocks;
  #facts: LogFacts;
  #writing: 'idle' | 'busy' = 'idle';
  #poison: unknown;

  constructor(blocks: LogBlocks, facts: LogFacts) {
    this.#blocks = blocks;
    this.#facts = facts;
  }

  identity(): LogIdentity | undefined {
    return this.#facts.identity;
  }

  hardState(): HardState {
    return this.#facts.hardState;
  }

  state(): InstalledState {
    return mustExist(this.#facts.state, 'a log is created before it is used');
  }

  boundary(): LogPlace {
    return this.#blocks.boundary;
  }

  last(): LogPlace {
    return this.#blocks.last;
  }

  term(index: LogIndex): Term | undefined {
    return this.#blocks.term(index);
  }

  entries(range: { readonly from: LogIndex; readonly to: LogIndex }, bytesMax: number): readonly Entry[] {
    return this.#blocks.entries(range, bytesMax);
  }

  indexWithTail(bytesMax: number): LogIndex {
    return this.#blocks.indexWithTail(bytesMax);
  }

  bytesThrough(index: LogIndex): number {
    return this.#blocks.bytesThrough(index);
  }

  async write(change: LogChange): Promise<void> {
    if (this.#poison !== undefined) throw new OffshoreError('local-io', {}, { cause: this.#poison });
    assert(this.#writing === 'idle', 'one write of the log at a time');
    assert((change.create === undefined) === (this.#facts.identity !== undefined), 'a log is created once, before anything else');
    this.#writing = 'busy';
    try {
      const plan = this.#blocks.plan(change);
      const facts = {
        identity: this.#facts.identity ?? change.create?.identity,
        state: change.install ?? change.create?.state ?? this.#facts.state,
        hardState: change.hardState ?? this.#facts.hardState,
      };
      await this.persist({ change, plan, hardState: facts.hardState });
      this.#blocks.commit(plan);
      this.#facts = facts;
    } catch (error) {
      this.#poison = error;
      throw error;
    } finally {
      this.#writing = 'idle';
    }
  }

  abstract close(): Promise<void>;

  /** Durable as a whole when it resolves. Reads still say what was before. */
  protected abstract persist(write: PlannedWrite): Promise<void>;
}

export interface PlannedWrite {
  readonly change: LogChange;
  readonly plan: BlockPlan;
  /** As of after the change. */
  readonly hardState: HardState;
}
