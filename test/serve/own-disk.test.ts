// The roles of one `serve` pass bodies to each other in memory. The kernel counts the bytes that the process writes.

import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MiB } from '../../src/base/limits.ts';
import { DavUser } from '../dav/dav-user.ts';
import { ServedCluster } from './served-cluster.ts';

test('a body is written once on its way to the disk, and once on its way back', async () => {
  const cluster = await ServedCluster.up([]);
  try {
    // Without the `fallocate` command, a seeder that needed it would fill its segments with zeros.
    const { process } = await cluster.start('pc1', [], '', { PATH: '/nonexistent' });
    const key = JSON.parse((await cluster.must(['key', 'add', '--webdav', '--json'])).stdout);
    const user = new DavUser(cluster.gatewayUrl(), key);
    const body = randomBytes(128 * MiB);
    const written = () => Number(/wchar: (\d+)/.exec(readFileSync(`/proc/${process.child.pid}/io`, 'utf8'))?.[1]);

    const before = written();
    await user.expectStatus(201, 'PUT', '/dav/large', {}, body);
    const between = written();
    const { bytes } = await user.expectStatus(200, 'GET', '/dav/large');

    assert.ok(bytes.equals(body));
    assert.equal(
      [between - before, written() - between].map((count) => Math.round(count / body.length)),
      [1, 1],
    );
  } finally {
    await cluster.down();
  }
});

test.run();
