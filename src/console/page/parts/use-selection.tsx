// A column of checkboxes for a table, so that one button can act on several rows.

import { useState } from 'preact/hooks';
import type { Column } from './page.tsx';

export function useSelection<Row>(
  rows: readonly Row[],
  { idOf, labelOf }: { readonly idOf: (row: Row) => string | number; readonly labelOf: (row: Row) => string },
): { readonly selected: readonly Row[]; readonly column: Column<Row>; readonly clear: () => void } {
  const [ids, setIds] = useState<ReadonlySet<string | number>>(new Set());
  const selected = rows.filter((row) => ids.has(idOf(row)));
  const checkbox = (label: string, own: readonly Row[]) => {
    const isChecked = own.length > 0 && own.every((row) => ids.has(idOf(row)));
    const toggle = () =>
      setIds(new Set((isChecked ? selected.filter((row) => !own.includes(row)) : [...selected, ...own]).map(idOf)));
    return (
      <label>
        <input type="checkbox" aria-label={`Select ${label}`} checked={isChecked} onChange={toggle} />
      </label>
    );
  };
  const column: Column<Row> = {
    head: 'Selected',
    kind: 'check',
    control: checkbox('all', rows),
    cell: (row) => rows.includes(row) && checkbox(labelOf(row), [row]),
  };
  return { selected, column, clear: () => setIds(new Set()) };
}
