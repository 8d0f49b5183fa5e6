// Concurrent access to one file on a mount must behave as on a local disk. `npm run prove -- mount-files` runs the
// randomized test with many more seeds.

import { open } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { KiB, limits } from '../../src/base/limits.ts';
import { runSeed } from '../mount-files/run-seed.ts';
import { bash, MountedCluster, missingForMount } from '../support/mounted-cluster.ts';
import { processClient } from '../support/process-client.ts';
import { skipGroupIf } from '../support/skip.ts';

let mounted: MountedCluster;

skipGroupIf(missingForMount(), () => {
  test.before(async () => {
    mounted = await MountedCluster.up({ trackers: 1, seeders: 1, shell: 'in-process' });
  });
  test.after(() => mounted.down());

  test('random calls by several programs on one file give the same results and content as on a local disk', async () => {
    const client = processClient(mounted.cluster.trackerUrls);
    try {
      await mounted.whileMounted([], async (mnt) => {
        for (const seed of [1, 2])
          await runSeed(seed, 60, { mounted: mnt, local: mounted.local, remote: client.files });
      });
    } finally {
      await client.close();
    }
  });

  test('a reader immediately sees writes to a new file that was opened write-only', async () => {
    await mounted.whileMounted([], async (mnt) => {
      await using writer = await open(`${mnt}/log`, 'wx');
      await writer.write('first');
      await using reader = await open(`${mnt}/log`, 'r');
      const read = async () => (await reader.read({ position: 0 })).buffer.toString().replace(/\0+$/, '');
      assert.is(await read(), 'first');
      await writer.write(' second');
      assert.is(await read(), 'first second');
      await writer.write('F', 0);
      assert.is(await read(), 'First second');
    });
  });

  test('a sparse 1 TiB file can be created, written and read, and the size limit is 4 TiB', async () => {
    await mounted.whileMounted([], async (mnt) => {
      const script = `
truncate -s 1T disk; echo end | dd of=disk bs=1 seek=1000000000000 conv=notrunc,fsync status=none
dd if=disk bs=1 skip=1000000000000 count=3 status=none; dd if=disk bs=1M skip=500000 count=20 status=none | tr -d '\\0' | wc -c
fallocate -l 100G room; stat -c %s disk room
truncate -s 4E disk; truncate -s 4398046511105 disk; stat -c %s disk; rm disk room`;
      const tooLarge = (bytes: string): string =>
        `truncate: failed to truncate 'disk' at ${bytes} bytes: File too large\n`;
      const { stdout, stderr } = await bash(script, mnt);
      assert.is(stdout, 'end0\n1099511627776\n107374182400\n1099511627776\n');
      assert.is(stderr, `${tooLarge('4611686018427387904')}${tooLarge('4398046511105')}`);
    });
  });

  test('a file modified in place is split into smaller chunks, and still compares equal to an identical file', async () => {
    const { cluster, local } = mounted;
    const client = processClient(cluster.trackerUrls);
    const { signal } = new AbortController();
    try {
      await mounted.whileMounted([], async (mnt) => {
        await bash('head -c 1000000 /dev/urandom > db', mnt);
        assert.is((await client.files.open('/db', signal)).chunkBytes, limits.chunkBytesDefault);
      });
      // Remount first: a mount that still has the content cached may rewrite the whole file.
      await mounted.whileMounted([], async (mnt) => {
        await bash(`printf change | dd of=db bs=1 seek=500000 conv=notrunc status=none; cat db > ${local}/db`, mnt);
      });
      assert.is((await client.files.open('/db', signal)).chunkBytes, 64 * KiB);
    } finally {
      await client.close();
    }
    await cluster.must(['diff', '-q', `local:${local}/db`, '/db']);
    for (const transfer of [
      ['get', '--checksum', '--json', '/db', `${local}/db`],
      ['put', '--checksum', '--json', `${local}/db`, '/db'],
    ]) {
      const { stdout } = await cluster.must(transfer);
      assert.match(stdout, /"type":"unchanged"/);
    }
  });
});

test.run();
