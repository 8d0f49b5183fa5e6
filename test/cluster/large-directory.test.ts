// The million of `npm run prove -- large-directory`, with fewer names.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { fillDirectory, nameOf, watch } from '../large-directory/one-directory.ts';
import { withCluster } from './live-cluster.ts';

test('a pattern with thousands of matches is listed, moved and removed; ls | head ends with its reader', () => withCluster({ trackers: 1, seeders: 0 }, async (cluster) => {
  await fillDirectory(cluster, '/large', 2600);

  assert.is((await watch(cluster, 'ls /large | head -2')).stdout, `${nameOf(0)}\n${nameOf(1)}\n`);
  const all = await watch(cluster, 'ls -d /large/n0000* /large/n0001* | wc -l; mkdir /few; mv /large/n000[01]* /few; ls /large | wc -l; rm -r /few/*; ls /few');

  assert.is(all.stdout, '2000\n600\n');
  assert.is(all.stderr, '');
  assert.ok(all.peakMiB < 250, `${all.peakMiB} MiB`);
}));

test.run();
