// Which of the newest entries of the log hold nothing but changes that the holder of a lease made in its own memory.
// That client knows them, so its watch need not read them again. Only a shortcut: a tracker that has just started, or
// has forgotten an entry, tells the client of its own changes too.

import type { LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { Command } from './core/command.ts';

/** In place of the holder, for an entry that no watch needs to read. */
const noChange = '';

export class HolderEntries {
  /** Oldest first. */
  readonly #holders = new Map<LogIndex, string>();

  note(index: LogIndex, commands: readonly Command[]): void {
    const [command] = commands;
    if (commands.length !== 1 || command?.kind !== 'batch' || command.holder === undefined) return;
    const changes = command.operations.filter(({ kind }) => kind !== 'journal' && kind !== 'renew-lease');
    if (!changes.every((each) => each.kind === 'together' && each.done !== undefined)) return;
    this.#holders.set(index, changes.length === 0 ? noChange : command.holder);
    const [oldest] = this.#holders.keys();
    if (this.#holders.size > limits.holderEntriesMax && oldest !== undefined) this.#holders.delete(oldest);
  }

  /** The last entry up to which only `holder` has changed anything since `after`. Without a holder: nobody has. */
  lastInRow(holder: string | undefined, after: LogIndex): LogIndex {
    const isSkipped = (by: string | undefined): boolean => by !== undefined && (by === noChange || by === holder);
    let last = after;
    while (isSkipped(this.#holders.get((last + 1) as LogIndex))) last = (last + 1) as LogIndex;
    return last;
  }
}
