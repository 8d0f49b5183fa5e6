// `npm run prove -- collection`: many small files are removed while the same contents are uploaded to another place, and collection waits for seconds
// instead of days. No reader may miss a chunk, the last tree must be whole, and in the end the space must be back.
// Exit 0: nothing was wrong; 1: something was; 2: wrong use.

import { setMaxListeners } from 'node:events';
import { withSmallDisks } from '../cluster/small-disks.ts';
import { toldOptions, whole } from '../support/told-options.ts';
import { Turnover, type TurnoverFigures } from './turnover.ts';

const options = toldOptions({ name: 'collection', about: 'Removes many small files while the same contents are uploaded elsewhere, and runs garbage collection concurrently.' }, {
  files: whole(100_000, 'files', 100), mebibytes: whole(1024, 'size of each disk, in MiB', 160),
});

async function main(): Promise<number> {
  const problems: string[] = [];
  let figures: TurnoverFigures | undefined;
  await withSmallDisks(options, async (cluster) => {
    figures = await new Turnover(options, {
      cluster,
      say: (line) => void process.stdout.write(`${new Date().toISOString().slice(11, 19)} ${line}\n`),
      wrong: (what) => {
        if (problems.length < 20) process.stdout.write(`WRONG: ${what}\n`);
        problems.push(what);
      },
    }).run();
  }).catch((error: unknown) => problems.push(`the run was aborted: ${error instanceof Error ? error.stack : String(error)}`));
  if (figures === undefined) process.stdout.write(`${problems.at(-1) ?? 'no test ran'}\n`);
  process.stdout.write(`${JSON.stringify(figures ?? {}, undefined, 2)}\n${figures === undefined ? 0 : 1} passed, ${problems.length} failed\n`);
  return problems.length === 0 && figures !== undefined ? 0 : 1;
}

// Hundreds of requests of one client listen to the same signal.
setMaxListeners(0);
process.exit(await main());
