// `npm run prove -- interfaces` runs random operations as several users through every interface, and compares the
// results with a model. It exits with 0 if no seed shows a difference.

import { whyNoMount } from '../support/mounted-cluster.ts';
import { flag, toldOptions, whole, wrongUse } from '../support/told-options.ts';
import { runModelTest } from './run.ts';

const name = 'interfaces';
const options = toldOptions(
  { name, about: 'Compares the shell, mounts, S3, WebDAV, the console and links with one model. Requires root.' },
  {
    seeds: whole(200, 'number of seeds'),
    first: whole(1, 'the first seed'),
    steps: whole(30, 'number of steps per seed'),
    trace: flag('print each step before it runs'),
    stop: flag('stop at the first difference'),
  },
);
const noMountReason = whyNoMount();
if (noMountReason !== undefined) wrongUse(name, noMountReason);
const { seeds, differences, succeeded, refusedSteps, reads } = await runModelTest({
  ...options,
  afterDifference: options.stop ? 'stop' : 'continue',
  onStep: options.trace ? (text) => process.stdout.write(`${text}\n`) : undefined,
  onDifference: (report) => process.stdout.write(`${report}\n`),
});
const kinds = [...succeeded].sort().map(([kind, count]) => `${kind} ${count}`);
const succeededSteps = [...succeeded.values()].reduce((sum, count) => sum + count, 0);
process.stdout.write(`${kinds.join(', ')}
${seeds} seeds: ${succeededSteps} steps succeeded, ${refusedSteps} refused; ${reads.served} reads served, ${reads.refused} refused; ${differences.length} differences
${seeds - differences.length} passed, ${differences.length} failed\n`);
process.exitCode = differences.length === 0 ? 0 : 1;
