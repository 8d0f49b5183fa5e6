// All trackers lose their disks, and begin again with a backup; the seeders run on and notice nothing but a pause.

import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { untilWhole } from './cluster-status.ts';
import { hashFile, startOffshore, withCluster, writeRandomFile, type LiveCluster, type Ran } from './live-cluster.ts';

const trackers = ['tracker-1', 'tracker-2', 'tracker-3'] as const;

function up(cluster: LiveCluster, ...words: readonly string[]): Promise<Ran> {
  return startOffshore(['cluster', 'up', '--detach', '--dir', cluster.dir, ...words]).done;
}

test('files are readable after all trackers lost their disks and began with a backup, seeders unchanged', async () => {
  await withCluster({ shell: 'in-process' }, async (cluster) => {
    const file = cluster.path('state.backup');
    const hash = await writeRandomFile(cluster.path('big'), 9 * 1024 * 1024);
    await cluster.must(['put', cluster.path('big'), '/big']);
    await cluster.must(['mkdir', '/before']);

    const saved = await cluster.must(['tracker', 'backup', file]);
    assert.match(saved.stderr, /metadata up to index \d+, from tracker-\d/);
    assert.match((await cluster.must(['tracker', 'restore', file])).stdout, 'is intact');
    // Lost, like all that came after the backup; its chunks stay with seeders that nobody asks any more.
    await cluster.must(['put', cluster.path('big'), '/late', '--json']);
    await writeRandomFile(cluster.path('other'), 3 * 1024 * 1024);
    await cluster.must(['put', cluster.path('other'), '/other']);

    const secret = (await cluster.must(['secret', 'show'])).stdout;
    await cluster.cluster('kill', ...trackers);
    for (const name of trackers) await rm(`${cluster.dir}/${name}`, { recursive: true });

    const bytes = await readFile(file);
    await writeFile(cluster.path('cut'), bytes.subarray(0, bytes.length - 40));
    const flipped = Buffer.from(bytes);
    flipped[Math.floor(bytes.length / 2)] = (flipped[Math.floor(bytes.length / 2)] ?? 0) ^ 4;
    await writeFile(cluster.path('flipped'), flipped);
    for (const bad of ['cut', 'flipped']) {
      assert.is((await cluster.run(['tracker', 'restore', cluster.path(bad)])).code, 9);
      const refused = await up(cluster, '--restore', cluster.path(bad));
      assert.is(refused.code, 9, refused.stderr);
      assert.match(refused.stderr, 'The backup cannot be used');
    }

    assert.match((await up(cluster, '--restore', file)).stderr, 'its secret number 1 is missing');
    await mkdir(`${cluster.dir}/tracker-2/secrets`, { recursive: true });
    await writeFile(`${cluster.dir}/tracker-2/secrets/1`, secret, { mode: 0o600 });
    const restored = await up(cluster, '--restore', file);
    assert.is(restored.code, 0, restored.stderr);
    await cluster.must(['get', '/big', cluster.path('back')]);
    assert.is(await hashFile(cluster.path('back')), hash);
    assert.is((await cluster.must(['ls', '-1', '/'])).stdout, 'before\nbig\n');
    await untilWhole(cluster);

    // It goes on: what was lost is uploaded again, and an ordinary start needs no backup.
    await cluster.must(['put', cluster.path('other'), '/other']);
    await cluster.cluster('stop', ...trackers);
    assert.is((await up(cluster)).code, 0);
    await cluster.must(['get', '/other', cluster.path('other-back')]);
    assert.is(await hashFile(cluster.path('other-back')), await hashFile(cluster.path('other')));
    assert.match((await cluster.must(['tracker', 'ls'])).stdout, / 4 +tracker-1 /);
  });
});

test.run();
