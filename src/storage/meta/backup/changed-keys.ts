// The keys of recently changed rows, so that a backup round need not read the whole state. They are only in memory. A
// mistake here cannot damage a backup, because the runner compares the state hash.

import type { LogIndex } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { auditCountFact } from '../core/access/records.ts';
import { bodyAt, type Key, tableAt } from '../core/records/key.ts';
import { clockFact, countsFact, feedFact, horizonFact } from '../core/records/records-facts.ts';
import { tableNumbers } from '../core/records/tables.ts';
import { eventCursorFact } from '../core/s3/event-queues.ts';

export class ChangedKeys {
  /** The index of each key's last change, in two generations. All changes after `#since` are there. */
  #older = new Map<Key, LogIndex>();
  #newer = new Map<Key, LogIndex>();
  #since: LogIndex;
  #newerSince: LogIndex;

  constructor(index: LogIndex) {
    this.#since = this.#newerSince = index;
  }

  record(changes: readonly { readonly key: Key }[], index: LogIndex): void {
    for (const { key } of changes) this.#newer.set(key, index);
    if (this.#newer.size < limits.backupChangedKeysMax) return;
    [this.#older, this.#newer] = [this.#newer, new Map()];
    [this.#since, this.#newerSince] = [this.#newerSince, index];
  }

  /** In key order. Undefined if the record does not reach back to `index`. */
  after(index: LogIndex): readonly Key[] | undefined {
    if (index < this.#since) return undefined;
    const keys = new Set<Key>();
    for (const generation of [this.#older, this.#newer])
      for (const [key, at] of generation) if (at > index) keys.add(key);
    return [...keys].sort();
  }
}

/** A key's row records its last use. Adding or revoking a key also changes its user's row. */
const bookkeepingTables: readonly number[] = (
  [
    'session',
    'outcomes',
    'lock',
    'lockCount',
    'claim',
    'claimCount',
    'horizonMark',
    'feed',
    'key',
    'deed',
    'deedRing',
    'backupReport',
  ] as const
).map((name) => tableNumbers[name]);
const bookkeepingFacts = [clockFact, countsFact, horizonFact, feedFact, auditCountFact, eventCursorFact].map(
  ({ key }) => key('only'),
);

/** True for rows that change in an idle cluster, or because of the backup itself. They do not justify a new point. */
export function isBookkeeping(key: Key): boolean {
  const table = key.charCodeAt(tableAt);
  return table === tableNumbers.facts
    ? bookkeepingFacts.includes(key.slice(bodyAt))
    : bookkeepingTables.includes(table);
}
