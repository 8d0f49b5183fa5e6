// Wraps text to the width of a terminal. Lines break between words and continue in the column where they began.

import { wrapWords } from '../../base/wrap-words.ts';
import { displayWidth, padEnd } from './format.ts';

/** The maximum width of the name column. */
const nameWidthMax = 26;

/** Each input line is a paragraph. Consecutive lines that contain two adjacent spaces form a two-column table. */
export function wrapText(text: string, width: number): string[] {
  const lines: string[] = [];
  let table: (readonly [string, string])[] = [];
  const flushTable = (): void => {
    const column = Math.max(0, ...table.map(([name]) => displayWidth(name))) + 2;
    lines.push(...table.flatMap(([name, description]) => rowOf(name, description, { width, column })));
    table = [];
  };
  for (const line of text.split('\n')) {
    const [, name, description] = /^(\S.*?)\s{2,}(\S.*)$/.exec(line) ?? [];
    if (name !== undefined && description !== undefined && displayWidth(name) <= width / 2) {
      table.push([name, description]);
      continue;
    }
    flushTable();
    lines.push(...wrapWords(line, { width, measure: displayWidth }));
  }
  flushTable();
  return lines;
}

/** Formats names and their descriptions as two aligned columns. */
export function wrapRows(rows: readonly (readonly [string, string])[], width: number): string[] {
  const column = Math.min(nameWidthMax, Math.max(0, ...rows.map(([name]) => displayWidth(name)))) + 4;
  return rows.flatMap(([name, text]) => rowOf(`  ${name}`, text, { width, column }));
}

function rowOf(
  name: string,
  text: string,
  { width, column }: { readonly width: number; readonly column: number },
): string[] {
  const lines = wrapWords(text, { width: Math.max(20, width - column), measure: displayWidth });
  const rest = lines.map((line) => `${' '.repeat(column)}${line}`);
  if (displayWidth(name.trimEnd()) + 2 > column) return [name.trimEnd(), ...(text === '' ? [] : rest)];
  return [`${padEnd(name, column)}${lines[0] ?? ''}`.trimEnd(), ...rest.slice(1)];
}
