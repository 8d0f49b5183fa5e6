// `npm run prove -- bad-days` lets things go wrong in homes of one, two and three machines. After each event, an operator
// who only follows printed advice must reach a healthy cluster that has its files. Requires root.

import { resolve } from 'node:path';
import { flag, text, toldOptions, whole } from '../support/told-options.ts';
import { inIsolatedNetwork } from '../three-pcs/isolated-network.ts';
import { events } from './events.ts';
import { runSeed } from './run.ts';

const options = toldOptions(
  { name: 'bad-days', about: 'Follows the printed advice after failures of machines, disks, networks and clocks.' },
  {
    seeds: whole(60, 'number of seeds'),
    first: whole(1, 'the first seed'),
    events: whole(6, 'number of events in each seed'),
    only: text('', `these events instead, separated by commas: ${Object.keys(events).join(', ')}`),
    lanes: whole(4, 'number of seeds that run concurrently', 1, 20),
    patience: whole(150, 'seconds without health or advice that count as a dead end'),
    trace: flag('also print the transcripts of seeds that pass'),
    program: text('dist/offshore', 'the executable'),
  },
);
const print = (line: string): void => void process.stdout.write(`${line}\n`);

await inIsolatedNetwork(async (directory) => {
  const seeds = Array.from({ length: options.seeds }, (_, at) => options.first + at);
  const only = (options.only ?? '').split(',').filter(Boolean);
  const common = {
    ...options,
    directory,
    only,
    program: resolve(options.program ?? ''),
    patienceMs: 1000 * options.patience,
  };
  const remedies = new Map<string, number>();
  let failed = 0;
  const lane = async (): Promise<void> => {
    for (let seed = seeds.shift(); seed !== undefined; seed = seeds.shift()) {
      const { summary, failure, transcript, ...result } = await runSeed(seed, common);
      for (const [name, count] of result.remedies) remedies.set(name, count + (remedies.get(name) ?? 0));
      if (failure !== undefined || options.trace) print(transcript.join('\n').replace(/^/gm, `  ${seed}| `));
      print(failure === undefined ? `ok ${summary}` : `FAILED ${summary}: ${failure}`);
      if (failure !== undefined) failed += 1;
    }
  };
  await Promise.all(Array.from({ length: options.lanes }, lane));
  print(`Remedies followed: ${[...remedies].map(([name, count]) => `${name} ${count}`).join(', ')}`);
  const result = `${options.seeds - failed} passed, ${failed} failed`;
  if (failed > 0) throw new Error(result);
  print(result);
});
