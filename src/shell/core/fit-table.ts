// Fits a table to the screen by dropping columns, because a wrapped line is harder to read than a shorter one.

import { displayWidth, toTable } from './format.ts';

/** Returns the table's lines. `spare` lists the columns to drop if the table is too wide, least important first. */
export function fitTable(
  rows: readonly (readonly string[])[],
  { width, spare }: { readonly width: number; readonly spare: readonly number[] },
): string[] {
  const left = new Set<number>();
  const linesOf = (): string[] => {
    const kept = rows.map((row) => row.filter((_, column) => !left.has(column)));
    return toTable(
      kept,
      (kept[0] ?? []).map(() => 'left' as const),
    );
  };
  let lines = linesOf();
  for (const column of spare) {
    if (lines.every((line) => displayWidth(line) <= width)) break;
    left.add(column);
    lines = linesOf();
  }
  return lines;
}
