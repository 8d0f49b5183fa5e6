// The probe that makes a rolling upgrade wait for each seeder.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { until } from '../cluster/cluster-status.ts';
import { withCluster, writeRandomFile } from '../cluster/live-cluster.ts';

test('/readyz?copies fails until a restarted seeder has fetched what it missed', async () => {
  await withCluster({ trackers: 1, access: 'open', shell: 'in-process' }, async (cluster) => {
    const probe = async (path: string) => {
      const response = await fetch(cluster.url('seeder-2') + path);
      return `${response.status} ${await response.text()}`;
    };
    const untilPasses = (path: string) =>
      until(path, 180, async () => {
        const result = await probe(path).catch(String);
        return result.startsWith('200') || result;
      });
    await cluster.cluster('kill', 'seeder-2');
    await writeRandomFile(cluster.path('file'), 100_000);
    await cluster.must(['put', 'file', '/file']);
    for (const source of ['seeder-1', 'seeder-3']) await cluster.cluster('kill', source);

    await cluster.cluster('start', 'seeder-2');
    await untilPasses('/readyz');
    assert.match(await probe('/readyz?copies'), /^503 .*missing chunks: 1/s);

    await cluster.cluster('start', 'seeder-1');
    await untilPasses('/readyz?copies');
  });
});

test.run();
