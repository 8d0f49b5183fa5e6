// The small version of `npm run prove -- large-state`: what that prints, as rules.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { fill } from '../large-state/fill.ts';
import { Load } from '../large-state/load.ts';
import { replaceOne } from '../large-state/replacement.ts';
import { withCluster } from './live-cluster.ts';

const inodes = 10_000;

test('an empty tracker gets the state while clients write, and goes on where it was when it is killed in the middle', async () => {
  // A tracker without a state knows no key, so in a closed cluster it would not tell this test how far it is.
  await withCluster({ seeders: 0, access: 'open', shell: 'in-process' }, async (cluster) => {
    await fill(cluster.trackerUrls, inodes, () => undefined);
    const load = new Load(cluster.trackerUrls, 250);
    const done = await replaceOne(cluster, inodes, () => undefined).finally(() => load.end());
    assert.equal([done.state, load.failures], ['equal', []]);
    assert.ok(done.idAfter > done.idBefore, 'it is another member');
    assert.ok(done.resumedAtRows >= done.killedAtRows, `killed with ${done.killedAtRows} rows, went on with ${done.resumedAtRows}`);
    assert.ok(done.memory.every(({ peakMiB }) => peakMiB < 300), JSON.stringify(done.memory));
  });
});

test.run();
