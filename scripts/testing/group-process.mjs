// The process that runs a group of bundled test files, one after the other. It prints a heading before each file, by
// which run-group.mjs splits the output.

import { pathToFileURL } from 'node:url';

// As under uvu's own command line, `test.run()` only queues a suite.
Object.assign(globalThis, { UVU_DEFER: true, UVU_QUEUE: [] });
const { exec } = await import('uvu');

const configHome = process.env.XDG_CONFIG_HOME;
for (const [at, bundle] of process.argv.splice(2).entries()) {
  process.stdout.write('\nTEST FILE\n');
  globalThis.UVU_QUEUE[0] = [null];
  // Some tests start their own file again as a child process.
  process.argv[1] = bundle;
  // No file may find the keys that an earlier one saved.
  process.env.XDG_CONFIG_HOME = `${configHome}/${at}`;
  await import(pathToFileURL(bundle).href);
  await exec();
  // Failed tests are counted from the output. The exit status only reports a crash.
  process.exitCode = undefined;
}
