import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../src/base/limits.ts';
import { statusBannerOf } from '../../src/console/api/status-banner.ts';
import { headlineOf } from '../../src/shell/reports/health-text.ts';
import { fill } from '../large-state/fill.ts';
import { statusOf } from './cluster-status.ts';
import { withCluster } from './live-cluster.ts';

test('status and the console warn before the stated number of files or changes is reached', () =>
  withCluster({ trackers: 1, seeders: 0, shell: 'in-process' }, async (cluster) => {
    const usual = { ...limits };
    Object.assign(limits, { statedInodes: 1200, statedChangesPerDay: 1200 });
    try {
      assert.not.match((await cluster.run(['status'])).stdout, 'NEAR THE LIMIT');
      await fill(cluster.trackerUrls, 1000, () => undefined);
      assert.match(
        (await cluster.run(['status'])).stdout,
        /NEAR THE LIMIT: This cluster has 1,0\d\d files.*\nNEAR THE LIMIT: .* 1,0\d\d changes a day/,
      );
      const status = await statusOf(cluster);
      assert.match(statusBannerOf(status, headlineOf(status)).text, 'one cluster is for 1,200 files');
    } finally {
      Object.assign(limits, usual);
    }
  }));

test.run();
