// Results as the table of docs/performance.md. An aim that was missed stands out, and a row without a reference says why.

import { markdownTable } from '../../test/support/page-table.ts';
import type { Report } from './report.ts';
import type { Result } from './result.ts';
import { aimText, figureText, memoryText, short } from './result-text.ts';

/** `sources`: a hash of the program that was measured. */
export type RecordedReport = Report & { readonly revision: string; readonly sources: string };

const head = ['row', 'what', 'offshore', 'reference', 'ratio', 'aim', 'CPU s/GB, ours and its', 'peak MiB, ours'] as const;

export function tableOf(reports: readonly RecordedReport[]): string {
  const packages = new Set(reports.flatMap((each) => each.packages.map(({ name, version }) => `${name} ${version}`)));
  const notes = new Set(reports.flatMap(({ results }) => results.flatMap(({ name, note }) => (note === undefined ? [] : [`${withoutSizes(name)}: ${note}`]))));
  const about = [...[...runsOf(reports)].map(([run, rows]) => `${rows.join(', ')}: ${run}`), ...(packages.size === 0 ? [] : [`References: ${[...packages].join(', ')}`]), ...notes];
  return `${about.map((line) => `- ${line}.\n`).join('')}\n${markdownTable(head, reports.flatMap(rowsOf))}`;
}

/** Rows by what was the same for them: machine, rounds, date and revision. */
function runsOf(reports: readonly RecordedReport[]): ReadonlyMap<string, readonly string[]> {
  const runs = new Map<string, string[]>();
  for (const { row, machine, sizes, date, revision } of reports) {
    const run = `${sizes.rounds} ${sizes.rounds === 1 ? 'round' : 'rounds'}${sizes.memory === 'as it is' ? ' with `--no-fill`' : ''} on ${date.slice(0, 10)}, revision ${revision}, ${machine}`;
    runs.set(run, [...(runs.get(run) ?? []), row]);
  }
  return runs;
}

/** One note for files of all sizes. */
function withoutSizes(name: string): string {
  return name.replace(/ of \d+ [KM]iB$/, '');
}

/** Of reports in order of time, the last one of each row. */
export function newestOf(reports: readonly RecordedReport[]): readonly RecordedReport[] {
  return [...new Map(reports.map((each) => [each.row, each])).values()];
}

function rowsOf({ row, results, problem }: RecordedReport): readonly (readonly string[])[] {
  if (problem !== undefined) return [[row, `no result: ${problem.text}`, ...head.slice(2).map(() => '')]];
  return results.map((result) => [row, ...cellsOf(result)]);
}

function cellsOf(result: Result): readonly string[] {
  const { name, unit, ours, reference, missing, ratio } = result;
  const aim = aimText(result);
  const cost = [ours, reference].map((side) => side?.cpuSecondsPerGB).filter((each) => each !== undefined).map(short);
  return [
    name, `${figureText(ours)} ${unit}`, reference === undefined ? missingText(missing) : `${figureText(reference)} ${unit}, ${reference.name}`,
    ratio === undefined ? '' : short(ratio), aim.endsWith('missed') ? `**${aim}**` : aim, cost.join(' and '), memoryText(ours),
  ];
}

/** What a program said when it failed may be long. */
function missingText(missing: Result['missing']): string {
  return missing === undefined ? '' : `${missing.name}: no result: ${missing.text.replace(/:?\n[^]*/, '')}`;
}
