// A user who can list only one side of a move sees that side: a removal, or an arrival. Otherwise files would vanish
// from a folder without a trace in its activity, and watchers would miss them. The other path is never revealed.

import type { LogIndex } from '../../../base/ids.ts';
import { sinceIn, type Since } from '../core/records/record-parts.ts';
import { type ChangeRow, changeTable } from '../core/records/records-change.ts';
import type { Table } from '../core/records/tables.ts';
import type { PinnedView, ScanRange } from '../pinned-view.ts';
import type { ReadFilter } from './read-filter.ts';

/** People understand a `rename` with one path. Watchers expect two, so they get an `attach`. */
type Arrival = 'rename' | 'attach';

/** The view, with such moves rewritten in its table of changes. Callers still omit what `canSeeChange` rejects. */
export function withHalfSeenMoves(view: PinnedView, filter: ReadFilter | undefined, arrival: Arrival): PinnedView {
  if (filter === undefined) return view;
  const rewrite = <V>(row: V, { index }: Since): V => visibleSideOf(row as ChangeRow, index, filter, arrival) as V;
  return {
    ...view,
    get: <K, V>(table: Table<K, V>, name: K) => {
      const row = view.get(table, name);
      return table.number === changeTable.number && row !== undefined ? rewrite(row, name as Since) : row;
    },
    scan: async <K, V>(table: Table<K, V>, range: ScanRange, limit: number) => {
      const rows = await view.scan(table, range, limit);
      if (table.number !== changeTable.number) return rows;
      return rows.map(({ body, row }) => ({ body, row: rewrite(row, sinceIn(body)) }));
    },
  };
}

function visibleSideOf(row: ChangeRow, index: LogIndex, filter: ReadFilter, arrival: Arrival): ChangeRow {
  if (row.paths.length < 2 || filter.canSeeChange(row, index)) return row;
  const { exchanged, ...rest } = row;
  const sides = row.paths.flatMap((path, at) => {
    const isRemoval = at === 0 && exchanged === undefined;
    const what =
      row.what === 'take-back' ? row.what : row.what !== 'rename' ? 'attach' : isRemoval ? 'remove' : arrival;
    const entries = row.records.filter((record) => record.kind === 'dirent' && path.endsWith(`/${record.name}`));
    return entries.map((entry): ChangeRow => ({ ...rest, what, paths: [path], records: [entry] }));
  });
  return sides.find((side) => filter.canSeeChange(side, index)) ?? row;
}
