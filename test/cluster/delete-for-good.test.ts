// A file that is deleted for good is on no disk afterwards, although it shared its chunk with files that stay.

import { randomBytes } from 'node:crypto';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTempFolder } from '../support/temp-folder.ts';
import { type LiveCluster, pause, withCluster } from './live-cluster.ts';
import { seedersHolding } from './segments.ts';

const files = 200;

test('a small file that is deleted for good leaves no byte in any segment, and its neighbours stay whole', async () => {
  await withTempFolder(async (folder) => {
    const bodies = Array.from({ length: files }, () => randomBytes(3000));
    await mkdir(join(folder, 'tree'));
    for (const [i, body] of bodies.entries()) await writeFile(join(folder, 'tree', String(i)), body);
    await withCluster({ capacity: '500M' }, async (cluster) => {
      await cluster.must(['put', '-r', join(folder, 'tree'), '/tree']);
      const gone = bodies[7] ?? Buffer.alloc(0);
      const kept = bodies[8] ?? Buffer.alloc(0);
      // An upload is acknowledged with two copies; the third follows.
      await untilAllHold(gone, cluster);
      await cluster.must(['rm', '/tree/7']);
      await cluster.must(['trash', 'empty', '--yes']);
      await cluster.must(['gc', 'run', '--now']);
      assert.is(await seedersHolding(gone, cluster), 0);
      await untilAllHold(kept, cluster);
      await cluster.must(['get', '-r', '/tree', join(folder, 'back')]);
      const back = await Promise.all(
        bodies.map((_, i) => readFile(join(folder, 'back', String(i))).catch(() => undefined)),
      );
      assert.ok(back.every((body, i) => (i === 7 ? body === undefined : body?.equals(bodies[i] as Buffer))));
    });
  });
});

async function untilAllHold(body: Buffer, cluster: LiveCluster): Promise<void> {
  for (let looks = 0; (await seedersHolding(body, cluster)) < 3; looks += 1) {
    assert.ok(looks < 600, 'every seeder comes to hold the file');
    await pause(200);
  }
}

test.run();
