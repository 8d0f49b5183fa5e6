// A pinned state as typed rows and typed scans, at one index. What queries read; never the live store, whose next batch may land in between.

import { afterPrefix } from '../../base/bytes.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { ClusterAge, LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { LeaderTime } from '../../model/access.ts';
import type { KvReader } from '../kv/kv.ts';
import { keyHeads } from './core/draft.ts';
import { bodyAt, fromBytes, toBytes } from './core/records/key.ts';
import { clockFact, foundedFact } from './core/records/records-facts.ts';
import { progressTable } from './core/records/records-local.ts';
import type { Rows, Table } from './core/records/tables.ts';
import { timeRecordOf } from './core/time/time-record.ts';
import { believedTime } from './core/time/trusted-time.ts';
import type { EmptyScans } from './empty-scans.ts';

/** Bodies of keys: `from` included, `to` excluded, all of the table where absent. */
export interface ScanRange {
  readonly from?: string;
  readonly to?: string;
  readonly order?: 'ascending' | 'descending';
}

export interface ScannedRow<V> {
  /** The key behind group and table. */
  readonly body: string;
  readonly row: V;
}

export interface PinnedView extends Rows {
  readonly index: LogIndex;
  scan<K, V>(table: Table<K, V>, range: ScanRange, limit: number): Promise<readonly ScannedRow<V>[]>;
  /** Rows of the table, at most `limit`; none is decoded. */
  count(table: Pick<Table<never, unknown>, 'number'>, limit: number): Promise<number>;
  getMany<K, V>(table: Table<K, V>, names: readonly K[]): Promise<readonly (V | undefined)[]>;
}

/** `emptyScans`: of the state that is read. */
export function pinnedView(reader: KvReader, group: number, emptyScans?: EmptyScans): PinnedView {
  const heads = keyHeads(group);
  const keyOf = <K, V>(table: Table<K, V>, name: K): Uint8Array => toBytes((heads[table.number] as string) + table.key(name));
  const get = <K, V>(table: Table<K, V>, name: K): V | undefined => {
    const bytes = reader.get(keyOf(table, name));
    return bytes === undefined ? undefined : table.decode(bytes);
  };
  const index = get(progressTable, 'only')?.index ?? 0 as LogIndex;
  return {
    index,
    get,
    getMany: async (table, names) => {
      const found = await reader.getMany(names.map((name) => keyOf(table, name)));
      return found.map((bytes) => (bytes === undefined ? undefined : table.decode(bytes)));
    },
    count: async (table, limit) => {
      const from = toBytes(heads[table.number] as string);
      const to = afterPrefix(from);
      return (await reader.page({ from, ...(to === undefined ? {} : { to }), order: 'ascending' }, { entries: limit })).length;
    },
    scan: async (table, range, limit) => {
      const name = rangeName(range);
      if (limit <= 0 || emptyScans?.has(table.number, name, index) === true) return [];
      const head = heads[table.number] as string;
      const end = range.to === undefined ? afterPrefix(toBytes(head)) : toBytes(head + range.to);
      const bounds = { from: toBytes(head + (range.from ?? '')), ...(end === undefined ? {} : { to: end }), order: range.order ?? 'ascending' };
      const entries = await reader.page(bounds, { entries: limit });
      if (entries.length === 0) emptyScans?.add(table.number, name, index);
      return entries.map((entry) => ({ body: fromBytes(entry.key).slice(bodyAt), row: table.decode(entry.value) }));
    },
  };
}

/** The length keeps the two ends apart: bodies may hold any character. */
export function rangeName({ from = '', to }: ScanRange): string {
  return `${from.length} ${from}${to === undefined ? '' : `-${to}`}`;
}

/** Smallest body above every body that starts with the prefix; undefined when there is none. */
export function bodyAfter(prefix: string): string | undefined {
  const after = afterPrefix(toBytes(prefix));
  return after === undefined ? undefined : fromBytes(after);
}

/** Smallest body above exactly this one. */
export function bodyBehind(body: string): string {
  return `${body}\0`;
}

/** The time at which a query of this state runs, if the tracker's clock says `wallMs`. */
export function timeOfView(view: Rows, wallMs: number): LeaderTime {
  return believedTime(timeRecordOf(view), { age: clockOf(view), wallMs });
}

/** Cluster age of the newest entry; it stands still while nothing is written. */
export function clockOf(view: Rows): ClusterAge {
  return view.get(clockFact, 'only') ?? 0 as ClusterAge;
}

/** Throws `starting` while the state has not been founded. */
export function mustBeFounded(view: Rows): void {
  if (view.get(foundedFact, 'only') === undefined) throw new OffshoreError('starting');
}

/** All rows of the range, in ascending order. */
export async function* scanPages<K, V>(view: PinnedView, table: Table<K, V>, range: Omit<ScanRange, 'order'>): AsyncGenerator<readonly ScannedRow<V>[], void, undefined> {
  for (let rest = range; ;) {
    const rows = await view.scan(table, rest, limits.backupListedRowsMax);
    const last = rows.at(-1);
    if (last === undefined) return;
    yield rows;
    rest = { ...range, from: bodyBehind(last.body) };
  }
}
