// What travels when programs read a large file on a mount, and what a folder of this machine keeps of it. Needs root and /dev/fuse, and says so when it cannot run.

import { open, readdir, writeFile } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits, MiB } from '../../src/base/limits.ts';
import { seededRng } from '../../src/base/rng.ts';
import { patternBytes } from '../support/fake-client.ts';
import { bash, MountedCluster, missingForMount } from '../support/mounted-cluster.ts';
import { skipGroupIf } from '../support/skip.ts';
import { pause } from './live-cluster.ts';

const bytes = patternBytes(32 * MiB + 1000);
let mounted: MountedCluster;

/** Of all seeders, to anyone. */
async function sentBytes(): Promise<number> {
  let sum = 0;
  for (const seeder of ['seeder-1', 'seeder-2']) {
    const metrics = await mounted.cluster.get(seeder, '/metrics');
    for (const line of metrics.split('\n')) {
      if (/^offshore_body_bytes_total\{.*"out"/.test(line)) sum += Number(line.split(' ').at(-1));
    }
  }
  return sum;
}

/** Reads 4 KiB at places that a seed chooses, and compares them. */
async function readHereAndThere(path: string, reads: number): Promise<void> {
  const rng = seededRng(7);
  const file = await open(path);
  for (let i = 0; i < reads; i += 1) {
    const at = Math.floor(rng() * (bytes.length - 4096));
    const { buffer } = await file.read(Buffer.alloc(4096), 0, 4096, at);
    assert.ok(buffer.equals(bytes.subarray(at, at + 4096)), `at ${at}`);
  }
  await file.close();
}

skipGroupIf(missingForMount(), () => {
  test.before(async () => {
    mounted = await MountedCluster.up();
    await writeFile(mounted.cluster.path('image'), bytes);
    await mounted.cluster.must(['put', '-q', mounted.cluster.path('image'), '/image']);
  });
  test.after(() => mounted.down());

  test('small reads here and there move the blocks that they touch, and a copy moves the file once', async () => {
    await mounted.whileMounted([], async (mnt) => {
      const before = await sentBytes();
      await readHereAndThere(`${mnt}/image`, 50);
      // In a file of 512 blocks a few of the reads happen to go on where others ended.
      const moved = (await sentBytes()) - before;
      assert.ok(moved < 3 * 50 * limits.blockBytes, `${moved} bytes`);
    });
    await mounted.whileMounted([], async (mnt) => {
      const before = await sentBytes();
      assert.is((await bash(`cmp ${mnt}/image ${mounted.cluster.path('image')} && echo equal`, '/')).stdout, 'equal\n');
      const moved = (await sentBytes()) - before;
      // On a busy machine a chunk that is late is asked of the second seeder too, up to three times.
      assert.ok(moved < 1.5 * bytes.length, `${moved} bytes`);
    });
  });

  test('in a large file only pages travel, and reads go on while either seeder is down', async () => {
    const { cluster } = mounted;
    await writeFile(cluster.path('large'), [bytes, bytes]);
    await cluster.must(['put', '-q', cluster.path('large'), '/large']);
    await mounted.whileMounted([], async (mnt) => {
      const before = await sentBytes();
      await readHereAndThere(`${mnt}/large`, 20);
      const moved = (await sentBytes()) - before;
      assert.ok(moved < 16 * limits.blockBytes, `${moved} bytes`);
    });
    for (const seeder of ['seeder-1', 'seeder-2']) {
      await mounted.whileMounted([], async (mnt) => {
        await readHereAndThere(`${mnt}/large`, 5);
        await cluster.cluster('kill', seeder);
        await readHereAndThere(`${mnt}/large`, 30);
      });
      await cluster.cluster('start', seeder);
    }
  });

  test('what a folder keeps is read without seeders, also after the mount was killed', async () => {
    const { cluster, mnt } = mounted;
    const folder = cluster.path('kept');
    const options = ['-o', `cache-dir=${folder},cache-size=200M`];
    const killed = await mounted.mount(options);
    await readHereAndThere(`${mnt}/image`, 50);
    // Blocks are written behind the reads.
    const keptFiles = async (): Promise<number> => (await readdir(folder, { recursive: true })).length;
    for (let before = -1, now = 0; before !== now; before = now, now = await keptFiles()) await pause(500);
    killed.child.kill('SIGKILL');
    await killed.done;
    await cluster.cluster('stop', 'seeder-1', 'seeder-2');
    await mounted.whileMounted(options, () => readHereAndThere(`${mnt}/image`, 50));
    await cluster.cluster('start', 'seeder-1', 'seeder-2');
  });

  test('a folder that cannot keep anything is refused before anything is mounted', async () => {
    const { cluster, mnt } = mounted;
    const refused = async (folder: string, ...more: readonly string[]): Promise<string> => {
      const { code, stderr } = await cluster.run(['mount', ...more, '-o', `cache-dir=${folder}`, mnt]);
      assert.is.not(code, 0);
      assert.is((await bash(`grep -c ${mnt} /proc/mounts`, '/')).stdout, '0\n');
      return stderr;
    };
    assert.match(await refused(cluster.path('image')), /image cannot keep blocks: not a directory/);
    assert.match(await refused('/proc/sys', '--detach'), /\/proc\/sys cannot keep blocks: /);
    assert.match(await refused(`${mnt}/below`), /the cluster will be mounted over it/);
    assert.equal(await readdir(mnt), []);
  });
});

test.run();
