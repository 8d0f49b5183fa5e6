// All rows of a table or a range, read page by page.

import { limits } from '../../../base/limits.ts';
import type { Table } from '../core/records/tables.ts';
import { bodyBehind, type PinnedView, type ScannedRow, type ScanRange } from '../pinned-view.ts';

export async function* rowsOf<K, V>(
  view: PinnedView,
  table: Table<K, V>,
  range: ScanRange = {},
): AsyncGenerator<ScannedRow<V>> {
  for (let page = range; ; ) {
    const rows = await view.scan(table, page, limits.listPageMax);
    yield* rows;
    const last = rows.at(-1);
    if (last === undefined || rows.length < limits.listPageMax) return;
    page = { ...range, from: bodyBehind(last.body) };
  }
}
