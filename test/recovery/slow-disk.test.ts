// A named pipe in place of a file holds a disk in its start, as the rebuilding of a large index does.

import { execFileSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ServedCluster } from '../serve/served-cluster.ts';

test('status advises to wait for a disk that is starting, and to restart only after it has failed', async () => {
  const cluster = await ServedCluster.up([]);
  try {
    await cluster.start('pc1', ['b']);
    await cluster.stop('pc1');
    const pipe = cluster.path('b/seeder-2/disk.key');
    execFileSync('mkfifo', [pipe]);
    const started = cluster.start('pc1', ['b']);
    await cluster.waitForStatus(/pc1-disk2 is (?:still starting|not working)/);
    assert.match((await cluster.run(['status'])).stdout, 'pc1-disk2 is still starting. Wait for it');
    await writeFile(pipe, 'damaged');
    await cluster.waitForStatus(/pc1-disk2 is not working/);
    await started;
  } finally {
    await cluster.down();
  }
});

test.run();
