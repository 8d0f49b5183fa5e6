// `npm run prove -- open-files` keeps files open on two mounts while both mounts and the shell rename, replace, link and
// remove them and their folders, and kills the mounts. No write may be lost unless its mount died within 5 s, and none
// may reach another file. Exit codes: 0 without a difference, 1 with one, 2 on a usage error or if mounting is impossible.

import { resolve } from 'node:path';
import { whyNoMount } from '../support/mounted-cluster.ts';
import { flag, text, toldOptions, whole, wrongUse } from '../support/told-options.ts';
import { runOpenFiles } from './run.ts';

const name = 'open-files';
const { program, nodes, trace, stop, ...options } = toldOptions(
  { name, about: 'Compares open files on two mounts with a model, while their names change. Requires root.' },
  {
    seeds: whole(200, 'number of seeds'),
    first: whole(1, 'the first seed'),
    lanes: whole(20, 'number of seeds that run concurrently', 1, 50),
    steps: whole(25, 'number of steps before each kill, and after the last'),
    kills: whole(2, 'number of kills in each seed', 0),
    trace: flag('print each step before it runs'),
    stop: flag('start no further seeds after a difference'),
    program: text(undefined, 'run this executable instead of dist/offshore'),
    nodes: text(undefined, 'run the trackers and seeders with this executable, such as an earlier release'),
  },
);
const noMountReason = whyNoMount();
if (noMountReason !== undefined) wrongUse(name, noMountReason);
const print = (line: string): void => void process.stdout.write(`${line}\n`);
const { seeds, differences, counts, mountLog } = await runOpenFiles({
  ...options,
  afterDifference: stop ? 'stop' : 'continue',
  writeBack: 'timed',
  program: program === undefined ? undefined : resolve(program),
  nodes: nodes === undefined ? undefined : resolve(nodes),
  onStep: trace ? print : undefined,
  onDifference: print,
});
if (differences.length > 0) print(`The mounts printed:\n${mountLog}`);
const kinds = [...counts].sort().map(([kind, count]) => `${kind} ${count}`);
print(`${kinds.join(', ')}
${seeds} seeds: ${differences.length} differences
${seeds - differences.length} passed, ${differences.length} failed`);
process.exitCode = differences.length === 0 ? 0 : 1;
