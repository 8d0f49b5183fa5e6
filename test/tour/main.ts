// Runs every example of README.md and docs/shell.md on a real cluster and compares what it prints with the page. With --write the pages get
// what was printed: that is how the recording in the README is made. As root, it then runs the commands of the pages in page-commands.ts.

import { readFile, writeFile } from 'node:fs/promises';
import { withCluster, type LiveCluster } from '../cluster/live-cluster.ts';
import { whyNoMount } from '../support/mounted-cluster.ts';
import { flag, text, toldOptions, wrongUse } from '../support/told-options.ts';
import { inIsolatedNetwork } from '../three-pcs/isolated-network.ts';
import { withOutputs } from './examples.ts';
import { readCommandBlocks } from './page-commands.ts';
import { tourPages, tryPage } from './pages.ts';
import { runCommands, type Counts } from './run-commands.ts';

const { write, verbose, only } = toldOptions({ name: 'tour', about: 'Runs the examples of the documentation and checks their output.' }, {
  write: flag('update the pages with the actual output'),
  verbose: flag('also show the commands that pass, with their output'),
  only: text(undefined, 'run only the plain blocks with a command or page that matches this regular expression'),
});

const blocks = readCommandBlocks().filter((block) => block.some((each) => new RegExp(only ?? '').test(`${each.text} ${each.location}`)));
if (blocks.length === 0) wrongUse('tour', '--only matches no command');
const skipReason = write ? '--write only updates outputs' : whyNoMount();
if (skipReason === undefined) {
  await inIsolatedNetwork(async (folder) => {
    if (only === undefined) await withCluster({ capacity: '2G' }, compareOutputs);
    finish(await runCommands(blocks, { folder, verbose }));
  });
} else {
  await withCluster({ capacity: '2G' }, compareOutputs);
  process.stdout.write(`SKIPPED the other commands: ${skipReason}\n`);
  finish({ passed: 0, failed: 0, skipped: blocks.flat().length });
}

function finish({ passed, failed, skipped }: Counts): never {
  process.stdout.write(`other commands: ${passed} passed, ${failed} failed, ${skipped} skipped\n`);
  process.exit(failed > 0 ? 1 : process.exitCode);
}

async function compareOutputs(cluster: LiveCluster): Promise<void> {
  let wrong = 0;
  for (const page of tourPages) {
    const tried = await tryPage(page, cluster);
    for (const { example, printed, isRight } of tried) {
      if (isRight) continue;
      wrong += 1;
      process.stdout.write(`${page}:${example.line}: $ ${example.command}\n${printed}${write ? '' : `instead of\n${example.output}`}\n`);
    }
    // What is right stays as it is: numbers that differ each time would only make noise.
    if (write) await writeFile(page, withOutputs(await readFile(page, 'utf8'), tried.map(({ example, printed, isRight }) => (isRight ? example.output : printed))));
  }
  process.stdout.write(`${wrong === 0 ? 'all examples match their documented output' : `${wrong} examples ${write ? 'were updated' : 'have different output'}`}\n`);
  process.exitCode = wrong === 0 || write ? 0 : 1;
}
