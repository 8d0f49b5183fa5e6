// A short run of `npm run prove -- s3-proofs`.

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { test } from 'uvu';
import * as assert from 'uvu/assert';

test('each lock has one winner during a leader failover, and S3, WebDAV, the shell and a mount see the same tree', async () => {
  const args = ['scripts/prove.mjs', 's3-proofs', 'locks', 'tree', '--rounds', '40', '--steps', '15'];
  const { stdout } = await promisify(execFile)(process.execPath, [...process.execArgv, ...args], {
    env: { ...process.env, OFFSHORE_BUILT: '1' },
  });
  assert.match(stdout, '2 passed, 0 failed');
});

test.run();
