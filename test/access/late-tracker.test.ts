// A tracker that joins after a rotation gets the secret before it has the state, which holds the endorsements.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCluster } from '../cluster/live-cluster.ts';
import { Person } from './people.ts';

test('a key from before a rotation works at a tracker that joined after it', async () => {
  await withCluster({ trackers: 1, seeders: 0 }, async (cluster) => {
    const key = (await cluster.must(['key', 'add'])).stdout;
    await cluster.must(['mkdir', '/before']);
    await cluster.must(['secret', 'rotate']);
    assert.is((await cluster.cluster('start', 'tracker-2', '--join')).code, 0);
    const url = cluster.url('tracker-2');
    await cluster.must(['tracker', 'add', 'tracker-2', url, '--yes']);
    await cluster.must(['health', '--url', url, '--timeout', '100s']);
    // A read there waits until the tracker has applied the log.
    await cluster.must(['ls', '/'], { env: { OFFSHORE_TRACKER: url } });

    const program = new Person(cluster, 'program', { OFFSHORE_KEY: key, OFFSHORE_TRACKER: url });
    const { stdout } = await program.must(['ls', '/']);

    assert.match(stdout, 'before');
  });
});

test.run();
