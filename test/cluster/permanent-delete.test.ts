// A permanently deleted file must be erased from every seeder, even if it shared its chunk with files that are kept.

import { randomBytes } from 'node:crypto';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTempFolder } from '../support/temp-folder.ts';
import { type LiveCluster, pause, withCluster } from './live-cluster.ts';
import { seedersHolding } from './segments.ts';

const files = 200;

test('permanently deleting a small file erases it from every segment, and leaves the rest of its bundle intact', async () => {
  await withTempFolder(async (directory) => {
    const bodies = Array.from({ length: files }, () => randomBytes(3000));
    await mkdir(join(directory, 'tree'));
    for (const [i, body] of bodies.entries()) await writeFile(join(directory, 'tree', String(i)), body);
    await withCluster({ trackers: 1, capacity: '500M', shell: 'in-process' }, async (cluster) => {
      await cluster.must(['put', '-r', join(directory, 'tree'), '/tree']);
      const deleted = bodies[7] ?? Buffer.alloc(0);
      const kept = bodies[8] ?? Buffer.alloc(0);
      // An upload is acknowledged after two copies, so the third may still be in flight.
      await waitForThreeCopies(deleted, cluster);
      await cluster.must(['rm', '/tree/7']);
      await cluster.must(['trash', 'empty', '--yes']);
      await cluster.must(['gc', 'run', '--now']);
      assert.is(await seedersHolding(deleted, cluster), 0);
      await waitForThreeCopies(kept, cluster);
      await cluster.must(['get', '-r', '/tree', join(directory, 'back')]);
      const downloaded = await Promise.all(
        bodies.map((_, i) => readFile(join(directory, 'back', String(i))).catch(() => undefined)),
      );
      assert.ok(downloaded.every((body, i) => (i === 7 ? body === undefined : body?.equals(bodies[i] as Buffer))));
    });
  });
});

async function waitForThreeCopies(body: Buffer, cluster: LiveCluster): Promise<void> {
  for (let polls = 0; (await seedersHolding(body, cluster)) < 3; polls += 1) {
    assert.ok(polls < 600, 'timed out waiting for three copies of the file');
    await pause(200);
  }
}

test.run();
