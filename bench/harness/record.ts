// Writes results down: a line of JSON for each row in bench/results.jsonl, and from these the tables of docs/performance.md.

import { readFileSync } from 'node:fs';
import type { Ledger } from '../../test/support/evidence.ts';
import { writeTable } from '../../test/support/page-table.ts';
import { repeatsOf, repeatsText } from './repeats.ts';
import type { Report } from './report.ts';
import { newestOf, tableOf, type RecordedReport } from './result-table.ts';

export const resultsFile = 'bench/results.jsonl';
const page = 'docs/performance.md';
const marks = { start: '<!-- benchmark: written by `npm run bench -- --record` -->', end: '<!-- end of benchmark -->' };
const repeatMarks = { start: '<!-- repeats: written by `npm run bench -- --record` -->', end: '<!-- end of repeats -->' };

export function record(ledger: Ledger, report: Report): void {
  ledger.record(report);
  writeFigures();
}

/** From what was recorded so far. */
export function writeFigures(): void {
  const all = readFileSync(resultsFile, 'utf8').trim().split('\n').map((line) => JSON.parse(line) as RecordedReport);
  writeTable(page, marks, tableOf(newestOf(all)));
  writeTable(page, repeatMarks, repeatsText(repeatsOf(all)));
}
