// Log matching (Raft, figure 3): an entry is known by index and term, on every tracker and for ever, and so is the one before it.

import { assert } from '../../../src/base/assert.ts';
import { crc32c } from '../../../src/base/crc32c.ts';
import type { Entry } from '../../../src/raft/core/types.ts';
import type { LogPlace } from '../../../src/raft/driver/log/log-store.ts';
import { decodeEntry } from '../../../src/storage/meta/core/codec/command-codec.ts';

interface Known {
  readonly crc: number;
  /** Undefined while nobody was seen with the entry before it. */
  termBefore: number | undefined;
}

export class EntryBook {
  readonly #known = new Map<string, Known>();
  /** A leader wanted history to go before its time, because disks are nearly full or somebody asked for it. */
  historyGivesWay = false;

  saw(who: string, entry: Entry, termBefore: number | undefined): void {
    const place = `${entry.term}/${entry.index}`;
    const crc = crcOf(entry);
    const known = this.#known.get(place);
    if (known === undefined) {
      this.#known.set(place, { crc, termBefore });
      this.historyGivesWay ||= dropsHistory(entry);
      return;
    }
    assert(known.crc === crc, `log matching: ${who} has other data at ${place}`);
    assert(known.termBefore === undefined || termBefore === undefined || known.termBefore === termBefore, `log matching: ${who} has another entry before ${place}`);
    known.termBefore ??= termBefore;
  }

  /** Whether this command is the entry there. */
  isAt({ index, term }: LogPlace, data: Uint8Array): boolean {
    return this.#known.get(`${term}/${index}`)?.crc === crcOf({ type: 'normal', data });
  }
}

/** The first entry founds the group of trackers, and says nothing about files. */
function dropsHistory({ type, index, data }: Entry): boolean {
  return type === 'normal' && index > 1 && data.length > 0 && decodeEntry(data).commands.some((command) => command.kind === 'prune' && command.age === 'skipped');
}

function crcOf({ type, data }: Pick<Entry, 'type' | 'data'>): number {
  return crc32c(data) ^ type.length;
}
