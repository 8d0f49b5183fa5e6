// A short run of `npm run prove -- bad-days`.

import { execFile } from 'node:child_process';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { missingForMount } from '../support/mounted-cluster.ts';
import { requireProgram, skipIf } from '../support/skip.ts';

test('the printed advice brings one and two machines through a new router and a dead disk', async () => {
  skipIf(missingForMount());
  requireProgram('ip');
  const args = [
    'scripts/prove.mjs',
    'bad-days',
    '--first=3',
    '--seeds=2',
    '--only=new-router,dead-disk',
    '--patience=600',
  ];
  const env = { ...process.env, OFFSHORE_BUILT: '1' };
  const stdout = await new Promise<string>((resolve) =>
    execFile(process.execPath, [...process.execArgv, ...args], { env }, (_, text) => resolve(text)),
  );
  assert.match(stdout, /new-router, dead-disk.*new-router, dead-disk.*\n2 passed, 0 failed/s, stdout);
});

test.run();
