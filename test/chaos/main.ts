// `npm run prove -- chaos`: see options.ts. Exit 0: nothing was wrong; 1: something was, and its evidence is kept; 2: wrong use.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Figures } from './figures.ts';
import { chaosOptions } from './options.ts';
import { runChaos } from './run.ts';

async function main(): Promise<number> {
  const { keep, ...options } = chaosOptions();
  const dir = await mkdtemp(join(tmpdir(), 'offshore-chaos-'));
  const figures = new Figures();
  const problems: string[] = [];
  const say = (line: string): void => void process.stdout.write(`${new Date().toISOString().slice(11, 19)} ${line}\n`);
  const wrong = (what: string): void => {
    problems.push(what);
    say(`WRONG: ${what}`);
  };
  await runChaos(options, { dir, figures, say, wrong }).catch((error: unknown) => wrong(`the run was aborted: ${error instanceof Error ? error.stack : String(error)}`));
  process.stdout.write(`\n${figures.toText()}\n`);
  if (problems.length > 0) process.stdout.write(`\n${problems.join('\n')}\n`);
  if (problems.length === 0 && !keep) await rm(dir, { recursive: true, force: true });
  else process.stdout.write(`Data, logs and histories are kept in ${dir}\n`);
  process.stdout.write(`${figures.passed} passed, ${problems.length} failed\n`);
  return problems.length === 0 ? 0 : 1;
}

// Without this the trackers would outlive an interrupted run.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.once(signal, () => process.exit(1));
process.exit(await main());
