// A tracker that joins after a secret rotation receives the secret before the state, which holds the endorsements.
// Clients with older keys must still be able to use it.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCluster } from '../cluster/live-cluster.ts';
import { ShellUser } from './shell-user.ts';

test('a key created before a rotation works with a tracker that joined after it', async () => {
  await withCluster({ trackers: 1, seeders: 0, shell: 'in-process' }, async (cluster) => {
    const key = (await cluster.must(['key', 'add'])).stdout;
    await cluster.must(['mkdir', '/before']);
    await cluster.must(['secret', 'rotate']);
    assert.is((await cluster.cluster('start', 'tracker-2', '--join')).code, 0);
    const url = cluster.url('tracker-2');
    await cluster.must(['tracker', 'add', 'tracker-2', url, '--yes']);
    await cluster.must(['health', '--url', url, '--timeout', '100s']);
    // This read blocks until the new tracker has applied the log.
    await cluster.must(['ls', '/'], { env: { OFFSHORE_TRACKER: url } });

    const client = new ShellUser(cluster, 'program', { OFFSHORE_KEY: key, OFFSHORE_TRACKER: url });
    const { stdout } = await client.must(['ls', '/']);

    assert.match(stdout, 'before');
  });
});

test.run();
