// A short run of `npm run prove -- s3-proofs`.

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { test } from 'uvu';
import * as assert from 'uvu/assert';

test('one of two processes gets each lock while the leader dies, and S3, WebDAV, shell and mount see one tree', async () => {
  const args = ['scripts/prove.mjs', 's3-proofs', 'locks', 'tree', '--rounds', '80', '--steps', '15'];
  const { stdout } = await promisify(execFile)(process.execPath, args, {
    env: { ...process.env, OFFSHORE_BUILT: '1' },
  });
  assert.match(stdout, '2 passed, 0 failed');
});

test.run();
