// What `backup refill` reports about chunks that are newer than the backup.

import { randomBytes } from 'node:crypto';
import { readdirSync, rmSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCluster } from '../cluster/live-cluster.ts';
import { backUp, saveSecret } from './targets.ts';

test('a chunk that the backup lacks is missing only if the cluster has no copy', () =>
  withCluster({ trackers: 1, seeders: 3, capacity: '1G', shell: 'in-process' }, async (cluster) => {
    await saveSecret(cluster);
    await cluster.must(['backup', 'add', 'usb', 'usb']);
    await backUp(cluster, 'usb');
    await cluster.must(['put', '-', '/newer'], { stdin: randomBytes(60_000).toString('hex') });
    await cluster.must(['repair', '--wait']);
    await cluster.comesToSay(['fsck'], 0, /all copies present/);
    for (const seeder of ['seeder-2', 'seeder-3']) await cluster.cluster('stop', seeder);
    assert.match((await cluster.must(['backup', 'refill'])).stdout, 'Nothing is missing');

    await cluster.cluster('stop', 'seeder-1');
    const segments = `${cluster.dir}/seeder-1/store/segments`;
    for (const name of readdirSync(segments)) rmSync(`${segments}/${name}`);
    await cluster.cluster('start', 'seeder-1');
    await cluster.comesToSay(['seeder', 'ls'], 0, /seeder-1 .* up /);
    const { code, stdout } = await cluster.run(['backup', 'refill']);
    assert.match(stdout, '120 KB is not in this backup');
    assert.is(code, 9);
  }));

test.run();
