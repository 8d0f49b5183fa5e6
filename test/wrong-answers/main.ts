// `npm run prove -- wrong-answers` runs backups and imports against a server that answers one request wrongly.

import { messageOf } from '../../src/base/errors.ts';
import { flag, toldOptions, whole } from '../support/told-options.ts';
import { runBackupSeed } from './backup.ts';
import { withImportModel } from './import.ts';

const options = toldOptions(
  {
    name: 'wrong-answers',
    about:
      'Answers each request of a backup or an import wrongly in turn. No point may get worse, and no protection be lifted.',
    names: ['backup', 'import'],
  },
  {
    seeds: whole(20, 'number of seeds'),
    seed: whole(1, 'the first seed'),
    'all-ways': flag('backup: try every wrong answer at each request, not one that the seed selects'),
  },
);

let [passed, failed] = [0, 0];

async function runSeeds(name: string, runSeed: (seed: number) => Promise<number>): Promise<void> {
  let tried = 0;
  for (let seed = options.seed; seed < options.seed + options.seeds; seed += 1) {
    try {
      tried += await runSeed(seed);
      passed += 1;
    } catch (error) {
      failed += 1;
      console.log(`${name}, seed ${seed}: ${messageOf(error)}`);
      console.log(
        `  To replay it: npm run prove -- wrong-answers ${name} --seed ${seed} --seeds 1${options['all-ways'] ? ' --all-ways' : ''}`,
      );
    }
  }
  console.log(`${name}: ${tried} wrong answers without a difference`);
}

if (options.names.includes('backup'))
  await runSeeds('backup', (seed) => runBackupSeed(seed, options['all-ways'] ? 'all' : 'one'));
if (options.names.includes('import')) await withImportModel((runSeed) => runSeeds('import', runSeed));
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
