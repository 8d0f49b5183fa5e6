// Writes results down: a line of JSON for each run in results.jsonl, and from all lines a table beside it and its sum in docs/testing.md. A run of
// some bugs brings their rows up to date and leaves the others.

import { readFileSync, writeFileSync } from 'node:fs';
import type { Ledger } from '../support/evidence.ts';
import { markdownTable, writeTable } from '../support/page-table.ts';
import type { DetectorName } from './detector.ts';
import { bugs } from './table.ts';
import { noticedBy, type TrialResult } from './trial.ts';

export const resultsFile = 'test/planted/results.jsonl';
const page = 'docs/testing.md';
const table = 'test/planted/results.md';
const marks = { start: '<!-- planted bugs: written by `npm run prove -- planted-bugs --record` -->', end: '<!-- end of planted bugs -->' };

interface RecordedResult {
  readonly id: string;
  /** Absent: nobody noticed it. */
  readonly by?: DetectorName;
  readonly seed?: number;
  readonly tried?: number;
  readonly cpuSeconds?: number;
  readonly says?: string;
  /** Detectors that looked before and found nothing, and how much they tried. */
  readonly missedBy: Readonly<Partial<Record<DetectorName, number>>>;
}

interface RecordedRun {
  readonly results: readonly RecordedResult[];
}

export function record(ledger: Ledger, results: readonly TrialResult[]): void {
  ledger.record({ results: results.map(toRecorded) } satisfies RecordedRun);
  writeResults();
}

/** From what was recorded so far. */
export function writeResults(): void {
  const runs = readFileSync(resultsFile, 'utf8').trim().split('\n').map((line) => JSON.parse(line) as RecordedRun);
  const newest = new Map(runs.flatMap((each) => each.results).map((result) => [result.id, result]));
  writeFileSync(table, `# Planted bugs, and who noticed them\n\nWritten by \`npm run prove -- planted-bugs --record\`; \`docs/testing.md\` says what it means.\n\n${tableOf(newest)}`);
  writeTable(page, marks, sumOf(newest));
}

function toRecorded(result: TrialResult): RecordedResult {
  const noticed = noticedBy(result);
  const missedBy = Object.fromEntries(result.findings.flatMap(({ by, finding }) => (finding.kind === 'missed' ? [[by, finding.tried]] : [])));
  if (noticed === undefined) return { id: result.bug.id, missedBy };
  const { by, finding: { seed, tried, seconds, says } } = noticed;
  return { id: result.bug.id, by, ...(seed === undefined ? {} : { seed }), tried, cpuSeconds: Number(seconds.toFixed(1)), says, missedBy };
}

function tableOf(newest: ReadonlyMap<string, RecordedResult>): string {
  const rows = bugs.flatMap((bug) => {
    const result = newest.get(bug.id);
    return result === undefined ? [] : [[bug.pitfall ?? '', bug.what, noticer(result), String(result.cpuSeconds ?? '')]];
  });
  return markdownTable(['known mistake', 'planted bug', 'noticed by', 'CPU seconds'], rows);
}

function noticer({ by, seed, missedBy }: RecordedResult): string {
  const missed = Object.entries(missedBy).map(([name, tried]) => `${name} missed it in ${tried}`).join(', ');
  const found = by === undefined ? '**nobody**' : `${by}${seed === undefined ? '' : `, seed ${seed}`}`;
  return missed === '' ? found : `${found} (${missed})`;
}

/** How many were noticed, by kind of detector, and what nobody noticed. */
function sumOf(newest: ReadonlyMap<string, RecordedResult>): string {
  const tried = bugs.flatMap((bug) => {
    const result = newest.get(bug.id);
    return result === undefined ? [] : [{ what: bug.what, by: result.by }];
  });
  const kinds = ['simulator', 'cluster simulator', 'explore', 'scripts', 'interfaces', 'tests'] as const;
  const kindOf = (by: DetectorName): string => kinds.find((kind) => by === kind || by.startsWith(`${kind} `)) ?? 'tests';
  const rows = kinds.map((kind) => [kind, String(tried.filter(({ by }) => by !== undefined && kindOf(by) === kind).length)]).filter(([, count]) => count !== '0');
  const missed = tried.filter(({ by }) => by === undefined).map(({ what }) => `- Nobody noticed: ${what}\n`);
  return `${tried.length - missed.length} of ${tried.length} were noticed.\n\n${markdownTable(['first noticed by', 'bugs'], rows)}${missed.length === 0 ? '' : `\n${missed.join('')}`}`;
}
