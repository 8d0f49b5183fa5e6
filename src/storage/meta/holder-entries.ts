// Tracks which recent log entries contain only a lease holder's write-back. That client already knows these changes, so
// its watch can skip them. This is only an optimization: a tracker that has just started, or has evicted an entry,
// reports the client's own changes too.

import type { LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { LruCache } from '../../base/lru-cache.ts';
import type { Command } from './core/command.ts';

/** Used in place of the holder for an entry that no watch needs to read. */
const noChange = '';

export class HolderEntries {
  readonly #holders = new LruCache<LogIndex, string>(limits.holderEntriesMax);

  record(index: LogIndex, commands: readonly Command[]): void {
    const [command] = commands;
    if (commands.length !== 1 || command?.kind !== 'batch' || command.holder === undefined) return;
    const changes = command.operations.filter(({ kind }) => kind !== 'journal' && kind !== 'renew-lease');
    if (!changes.every((each) => each.kind === 'together' && each.done !== undefined)) return;
    this.#holders.set(index, changes.length === 0 ? noChange : command.holder);
  }

  /**
   * The last index up to which only `holder` has made changes since `after`. Without a holder, the last index up to
   * which nothing has changed.
   */
  lastConsecutive(holder: string | undefined, after: LogIndex): LogIndex {
    const isSkipped = (by: string | undefined): boolean => by !== undefined && (by === noChange || by === holder);
    let last = after;
    while (isSkipped(this.#holders.peek((last + 1) as LogIndex))) last = (last + 1) as LogIndex;
    return last;
  }
}
