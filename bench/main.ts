// `npm run bench`: how fast a real cluster is, beside programs that do a part of its work, in turns. Exit 0: every aim was met; 1: one was missed, or a row failed; 2: wrong use.

import { setMaxListeners } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Bench } from './harness/bench.ts';
import { Clients } from './harness/clients.ts';
import { problemOf } from './harness/problem.ts';
import { startProfiling, summarizeProfiles } from './harness/profiles.ts';
import { describeMachine, type Report } from './harness/report.ts';
import { record } from './harness/record.ts';
import { meetsAim } from './harness/result.ts';
import { textOf } from './harness/result-text.ts';
import { readOptions, type Options } from './options.ts';
import type { Row } from './rows/row.ts';

// Every operation under way listens to the same signal.
setMaxListeners(0);
const options = readOptions();
const stop = new AbortController();
// Once is enough: a clean-up that is broken off leaves nodes, mounts and gigabytes behind.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => stop.abort(new Error('interrupted; cleaning up')));

const startMs = performance.now();
const say = (line: string): void => void process.stderr.write(`${((performance.now() - startMs) / 1000).toFixed(0).padStart(5)} s  ${line}\n`);
const reports: Report[] = [];
for (const row of options.rows) {
  if (stop.signal.aborted) break;
  const report = await runRow(row, options);
  reports.push(report);
  process.stdout.write(textOf(report));
  if (options.json !== undefined) writeFileSync(options.json, `${JSON.stringify(reports, undefined, 2)}\n`);
}
if (options.record && !stop.signal.aborted) record(reports, process.argv.slice(2));
const missed = reports.flatMap(({ results }) => results).filter((result) => meetsAim(result) === false);
const failed = reports.filter(({ problem, results }) => [problem, ...results.map(({ missing }) => missing)].some((each) => each?.kind === 'failed'));
process.stdout.write(`${reports.length} rows: ${missed.length} targets missed, ${failed.length} rows failed\n`);
process.exitCode = stop.signal.aborted ? 130 : missed.length + failed.length === 0 ? 0 : 1;

/** In a folder of its own, which is gone afterwards whatever happened. */
async function runRow(row: Row, { sizes, disks, basePort, profiles, earlier }: Options): Promise<Report> {
  const about = { row: row.name, about: row.about, date: new Date().toISOString(), machine: describeMachine(), sizes };
  mkdirSync(disks, { recursive: true });
  const folder = await mkdtemp(join(disks, `offshore-bench-${row.name}-`));
  // Everything that we start makes its temporary folders there.
  process.env['TMPDIR'] = folder;
  const profileFolder = profiles === undefined ? undefined : join(profiles, row.name);
  try {
    say(`${row.name}: ${row.about}`);
    const bench = new Bench({ ...sizes, folder, basePort, earlier, signal: stop.signal, clients: new Clients(stop.signal), say: (line) => say(`${row.name}: ${line}`) });
    bench.install(row.packages);
    if (profileFolder !== undefined) startProfiling(profileFolder);
    const results = await row.run(bench);
    return { ...about, packages: bench.packages, results };
  } catch (error) {
    return { ...about, packages: [], results: [], problem: problemOf(error) };
  } finally {
    if (profileFolder !== undefined) process.stdout.write(summarizeProfiles(profileFolder));
    await rm(folder, { recursive: true, force: true });
  }
}
