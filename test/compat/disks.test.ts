// The present program on the disks of every released version.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type LiveCluster, withCluster } from '../cluster/live-cluster.ts';
import { checkSecrets } from './accounts.ts';
import { fixturesFolder, partsOf, shape, unpack } from './fixture.ts';
import { FixtureLeaseHolder, type StoredLease } from './fixture-lease-holder.ts';
import { readBucket } from './bucket.ts';

for (const version of readdirSync(fixturesFolder)) {
  const parts = partsOf(join(fixturesFolder, version));

  test(`disks of ${version}: everything reads as it did, and new files are taken`, async () => {
    await withCluster({ ...shape, shell: 'in-process', s3: existsSync(parts.s3) ? 1 : 0, gateways: existsSync(parts.link) ? 1 : 0, prepare: (dir) => unpack(parts.disks, dir) }, async (cluster) => {
      const { stdout } = await cluster.must(['shell', '--fail-fast', '-f', parts.commands]);

      assert.is(stdout, readFileSync(parts.printed, 'utf8'));
      const written = await cluster.must(['shell', '--fail-fast', '-q', '-c', `put '${parts.printed}' /tree/new`, '-c', 'cat /tree/new']);
      assert.is(written.stdout, stdout);
      if (existsSync(parts.s3)) {
        const { key, answers } = JSON.parse(readFileSync(parts.s3, 'utf8'));
        assert.equal(await readBucket(cluster, key), answers);
      }
      if (existsSync(parts.link)) await checkSecrets(cluster, readFileSync(parts.link, 'utf8'));
      if (existsSync(parts.leases)) await mustGoOn(cluster, JSON.parse(readFileSync(parts.leases, 'utf8')) as readonly StoredLease[]);
      const journaled = existsSync(parts.journaled) ? JSON.parse(readFileSync(parts.journaled, 'utf8')) : {};
      for (const [path, text] of Object.entries(journaled)) assert.is((await cluster.must(['cat', path])).stdout, text);
    });
  });
}

/** The holder of the first lease comes back: it still has its tree. That of the second does not: others wait only so long. */
async function mustGoOn(cluster: LiveCluster, leases: readonly StoredLease[]): Promise<void> {
  const [held, left] = leases as readonly [StoredLease, StoredLease];
  const holder = new FixtureLeaseHolder(cluster.trackerUrls);
  await holder.renew(held);
  await holder.flushNewFile({ ...held, next: (held.next + 1) as StoredLease['next'] }, 'later', Date.now());
  await holder.release(held);
  holder.close();
  const { stdout } = await cluster.must(['ls', held.path, left.path]);
  assert.is(stdout, `${held.path}:\nbefore\nlater\n\n${left.path}:\nbefore\n`);
}

test.run();
