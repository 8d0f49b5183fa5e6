// Fits a table to the screen by dropping columns, because a wrapped line is harder to read than a shorter one.

import { displayWidth, toTable } from './format.ts';

/** Returns the table's lines. `optionalColumns` lists the columns to drop if the table is too wide, least important first. */
export function fitTable(
  rows: readonly (readonly string[])[],
  { width, optionalColumns }: { readonly width: number; readonly optionalColumns: readonly number[] },
): string[] {
  const dropped = new Set<number>();
  const linesOf = (): string[] => {
    const visible = rows.map((row) => row.filter((_, column) => !dropped.has(column)));
    return toTable(
      visible,
      (visible[0] ?? []).map(() => 'left' as const),
    );
  };
  let lines = linesOf();
  for (const column of optionalColumns) {
    if (lines.every((line) => displayWidth(line) <= width)) break;
    dropped.add(column);
    lines = linesOf();
  }
  return lines;
}
