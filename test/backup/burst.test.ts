import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCluster } from '../cluster/live-cluster.ts';
import { fill } from '../large-state/fill.ts';
import { readShareAfterBurst } from './burst.ts';
import { backUp, saveSecret } from './targets.ts';

test('a round reads only what has changed, after more than a page of changes and a crash of the tracker', () =>
  withCluster({ trackers: 1, seeders: 0, shell: 'in-process' }, async (cluster) => {
    await fill(cluster.trackerUrls, 40_000, () => undefined);
    const stdin = await saveSecret(cluster);
    await cluster.must(['backup', 'add', 'usb', cluster.path('usb')]);
    await backUp(cluster, 'usb');

    const share = await readShareAfterBurst(cluster, { before: 40_000, added: 12_000 });

    assert.ok(share > 0.2 && share < 0.7, `the round has read ${share} of the state`);
    const last = await cluster.must(['--backup', './usb', 'cat', '/large/000051/file-998.txt'], { stdin });
    assert.is(last.stdout, 'file 998 of 51');
  }));

test.run();
