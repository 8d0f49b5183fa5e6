// `npm run prove -- soak` and `npm run prove -- survival`: see options.ts. Exit 0: nothing was wrong; 1: something was, and the cluster's disks and logs are kept; 2: wrong use.

import { Diary } from './diary.ts';
import { soakOptions } from './options.ts';
import { soak } from './soak.ts';

async function main(): Promise<number> {
  const options = soakOptions();
  const diary = new Diary();
  await soak(options, diary).catch((error: unknown) => diary.wrong(`the run was aborted: ${error instanceof Error ? error.stack : String(error)}`));
  process.stdout.write(`\n${diary.toText()}\n`);
  process.stdout.write(`${diary.files} passed, ${diary.problems.length} failed\n`);
  return diary.problems.length === 0 ? 0 : 1;
}

process.exit(await main());
