// `npm run prove -- planted-bugs`: plants each bug in a copy of the program and shows who notices it. Exit 0: all were noticed; 1: some were not;
// 2: wrong use.

import { rmSync } from 'node:fs';
import { stop } from 'esbuild';
import { Ledger } from '../support/evidence.ts';
import { flag, toldOptions, whole } from '../support/told-options.ts';
import { outputFolder } from './bundle.ts';
import type { DetectorName, Finding } from './detector.ts';
import { record, resultsFile } from './record.ts';
import { bugs } from './table.ts';
import { noticedBy, Trials, type TrialResult } from './trial.ts';

const options = toldOptions({
  name: 'planted-bugs', names: bugs.map(({ id }) => id),
  about: 'Plants each selected bug in a copy of the program, and runs its detectors until one detects it.',
}, {
  list: flag('list the bugs and exit'), seeds: whole(300, 'maximum number of simulator seeds per bug'), seconds: whole(400, 'CPU time limit per bug and detector'), first: whole(1, 'the first seed'),
  jobs: whole(2, 'number of bugs to test in parallel'), record: flag('append to test/planted/results.jsonl, and update results.md and docs/testing.md'),
});

function describe(by: DetectorName, finding: Finding): string {
  if (finding.kind === 'no-verdict') return `${by}: no verdict: ${finding.why}\n`;
  const seed = finding.kind === 'noticed' && finding.seed !== undefined ? `seed ${finding.seed}, ` : '';
  return `${by}: ${finding.kind} (${seed}${finding.tried} tried, ${finding.seconds.toFixed(1)} s)${finding.kind === 'noticed' ? `: ${finding.says}` : ''}\n`;
}

async function main(): Promise<number> {
  const bounds = { firstSeed: options.first, seedsMax: options.seeds, secondsMax: options.seconds };
  const ledger = options.record ? new Ledger(resultsFile, ['src']) : undefined;
  const trials = new Trials(bounds, (by, finding) => process.stdout.write(`  the unmodified program also fails: ${describe(by, finding)}`));
  const results: TrialResult[] = [];
  const waiting = bugs.filter(({ id }) => options.names.includes(id));
  await Promise.all(Array.from({ length: options.jobs }, async () => {
    for (let bug = waiting.shift(); bug !== undefined; bug = waiting.shift()) {
      const result = await trials.hold(bug);
      const findings = result.findings.map(({ by, finding }) => `  ${describe(by, finding)}`);
      process.stdout.write(`${bug.id}${bug.pitfall === undefined ? '' : ` (${bug.pitfall})`}: ${bug.what}\n${findings.join('')}`);
      results.push(result);
    }
  }));
  const missed = results.filter((result) => noticedBy(result) === undefined);
  if (ledger !== undefined) record(ledger, results);
  process.stdout.write(`${results.length - missed.length} passed, ${missed.length} failed\n`);
  return missed.length === 0 ? 0 : 1;
}

if (options.list) for (const { id, pitfall, what } of bugs) process.stdout.write(`${id.padEnd(36)} ${(pitfall ?? '').padEnd(4)} ${what}\n`);
else {
  process.exitCode = await main().finally(() => rmSync(`${outputFolder}/${process.pid}`, { recursive: true, force: true }));
  await stop();
}
