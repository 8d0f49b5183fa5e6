// `npm run prove -- interfaces` runs random operations as several users through every interface, and compares the
// results with a model. It exits with 0 if no seed shows a difference.

import { whyNoMount } from '../support/mounted-cluster.ts';
import { flag, text, toldOptions, whole, wrongUse } from '../support/told-options.ts';
import { runModelTest } from './run.ts';

const name = 'interfaces';
const options = toldOptions(
  { name, about: 'Compares the shell, mounts, S3, WebDAV, the console and links with one model. Requires root.' },
  {
    seeds: whole(200, 'number of seeds'),
    first: whole(1, 'the first seed'),
    steps: whole(30, 'number of steps per seed that the model predicts', 0),
    people: whole(30, "number of steps per seed by the seed's own users, which are checked against the rules", 0),
    program: text(undefined, 'the path of an executable to test instead of the current build'),
    trace: flag('print each step before it runs'),
    stop: flag('stop at the first difference'),
  },
);
const noMountReason = whyNoMount();
if (noMountReason !== undefined) wrongUse(name, noMountReason);
const { seeds, differences, succeeded, refusedSteps, reads, crossings } = await runModelTest({
  ...options,
  peopleSteps: options.people,
  afterDifference: options.stop ? 'stop' : 'continue',
  onStep: options.trace ? (line) => process.stdout.write(`${line}\n`) : undefined,
  onDifference: (report) => process.stdout.write(`${report}\n`),
});
for (const [kind, counts] of [...crossings].sort())
  process.stdout.write(
    `${kind}: ${[...counts]
      .sort()
      .map(([what, count]) => `${what} ${count}`)
      .join(', ')}\n`,
  );
const kinds = [...succeeded].sort().map(([kind, count]) => `${kind} ${count}`);
const succeededSteps = [...succeeded.values()].reduce((sum, count) => sum + count, 0);
process.stdout.write(`${kinds.join(', ')}
${seeds} seeds: ${succeededSteps} steps succeeded, ${refusedSteps} refused; ${reads.served} reads served, ${reads.refused} refused; ${differences.length} differences
${seeds - differences.length} passed, ${differences.length} failed\n`);
process.exitCode = differences.length === 0 ? 0 : 1;
