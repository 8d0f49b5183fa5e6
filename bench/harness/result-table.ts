// The table of docs/performance.md: selected results of one run, each beside the fastest of its references.
// A run that lacks a result or a reference is rejected, because the remaining references could be the slow ones.

import { markdownTable } from '../../test/support/page-table.ts';
import type { Report } from './report.ts';
import type { Result } from './result.ts';
import { figureText, short } from './result-text.ts';

export interface Headline {
  readonly row: string;
  /** Precedes the result's name in the table. */
  readonly prefix: string;
  /** Selects results by name. Names that differ only in ", beside …" share a line. */
  readonly results: RegExp;
}

export function tableOf(headlines: readonly Headline[], reports: readonly Report[]): string {
  const lines = headlines.flatMap(({ row, prefix, results: pattern }) => {
    const results = reports.find((each) => each.row === row)?.results.filter(({ name }) => pattern.test(name)) ?? [];
    if (results.length === 0) throw new Error(`cannot write the table: ${row} has no result`);
    return [...new Set(results.map(operationOf))].map((operation) => [
      `${prefix}: ${operation}`,
      ...cellsOf(results.filter((result) => operationOf(result) === operation)),
    ]);
  });
  return markdownTable(['operation', 'unit', 'OFFSHORE', 'fastest reference', 'its result', 'relative speed'], lines);
}

function operationOf({ name }: Result): string {
  return name.replace(/, beside .*/, '');
}

function cellsOf(results: readonly Result[]): readonly string[] {
  const { unit, ours, reference, speed } = results
    .map(({ name, unit, ours, reference, ratio, better }) => {
      if (reference === undefined || ratio === undefined)
        throw new Error(`cannot write the table: the reference of "${name}" has no result`);
      return { unit, ours, reference, speed: better === 'more' ? ratio : 1 / ratio };
    })
    .reduce((worst, each) => (each.speed < worst.speed ? each : worst));
  return [unit, figureText(ours), reference.name, figureText(reference), short(speed)];
}
