// Which of the newest entries of the log hold nothing but changes that the holder of a lease made in its own memory.
// That client knows them, so its watch need not read them again. Only a shortcut: a tracker that has just started, or
// has forgotten an entry, tells the client of its own changes too.

import type { LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { Command } from './core/command.ts';

export class HolderEntries {
  /** Oldest first. */
  readonly #holders = new Map<LogIndex, string>();

  note(index: LogIndex, commands: readonly Command[]): void {
    const [command] = commands;
    if (commands.length !== 1 || command?.kind !== 'batch' || command.holder === undefined) return;
    if (!command.operations.every((each) => each.kind === 'together' && each.done !== undefined)) return;
    this.#holders.set(index, command.holder);
    const [oldest] = this.#holders.keys();
    if (this.#holders.size > limits.holderEntriesMax && oldest !== undefined) this.#holders.delete(oldest);
  }

  /** The last of the holder's entries that follow `after` without a gap; `after` itself when the next is another's. */
  lastInRow(holder: string, after: LogIndex): LogIndex {
    let last = after;
    while (this.#holders.get((last + 1) as LogIndex) === holder) last = (last + 1) as LogIndex;
    return last;
  }
}
