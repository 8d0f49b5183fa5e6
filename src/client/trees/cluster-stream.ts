// One stream of a lease's journal. Its first record goes through the trackers' log, and the later ones go to witnesses
// if the leader allows that.

import { mustNotBeAborted, orAborted } from '../../async/abort.ts';
import { emptyBytes } from '../../base/bytes.ts';
import type { Ino, LogIndex } from '../../base/ids.ts';
import type { JournalOperation } from '../../model/operation.ts';
import type { JournaledFile } from '../../model/tree-lease.ts';
import type { JournalWriter } from '../tree-leases.ts';
import type { Witnesses } from './witnesses.ts';

export interface ClusterStreamDeps {
  readonly top: Ino;
  /** Aborts when the lease is lost or released. */
  readonly leaseSignal: AbortSignal;
  readonly witnesses: Witnesses;
  /** Returns the index of the entry if it has opened a witnessed stream. */
  readonly log: (
    append: Pick<JournalOperation, 'record' | 'file' | 'witnessed'>,
    signal: AbortSignal,
  ) => Promise<LogIndex | undefined>;
}

export class ClusterStream implements JournalWriter {
  readonly #deps: ClusterStreamDeps;
  #records = 0;
  #opened: LogIndex | undefined;

  constructor(deps: ClusterStreamDeps) {
    this.#deps = deps;
  }

  async append(record: Uint8Array, signal: AbortSignal, file?: JournaledFile): Promise<void> {
    const { top, leaseSignal, witnesses, log } = this.#deps;
    const [opened, number] = [this.#opened, this.#records];
    mustNotBeAborted(leaseSignal);
    if (opened === undefined) {
      const isWitnessed = number === 0 && witnesses.areReachable;
      this.#opened = await log({ record, ...(file && { file }), ...(isWitnessed && { witnessed: true }) }, signal);
    } else {
      await orAborted(
        witnesses.store({ top, file: file?.ino ?? (0 as Ino), opened, number, record }, leaseSignal),
        signal,
      );
    }
    this.#records += 1;
  }

  async clear(signal: AbortSignal): Promise<void> {
    mustNotBeAborted(this.#deps.leaseSignal);
    await this.#deps.log({ record: emptyBytes }, signal);
  }
}
