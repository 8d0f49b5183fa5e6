// How much data a mount fetches when programs read a large file, and what its disk cache retains. The tests are skipped
// without root and /dev/fuse.

import { randomBytes } from 'node:crypto';
import { open, readdir, writeFile } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits, MiB } from '../../src/base/limits.ts';
import { seededRng } from '../../src/base/rng.ts';
import { bash, MountedCluster, missingForMount } from '../support/mounted-cluster.ts';
import { skipGroupIf } from '../support/skip.ts';
import { pause } from './live-cluster.ts';

const bytes = randomBytes(32 * MiB + 1000);
let mounted: MountedCluster;

/** Returns the total number of body bytes that the seeders have sent. */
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

/**
 * Reads 4 KiB at each of `reads` offsets and verifies the data. The seed is fixed, so every call uses the same
 * sequence.
 */
async function readAtRandomOffsets(path: string, reads: number): Promise<void> {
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
    mounted = await MountedCluster.up({ trackers: 1, seeders: 2, shell: 'in-process' });
    await writeFile(mounted.cluster.path('image'), bytes);
    await mounted.cluster.must(['put', '-q', mounted.cluster.path('image'), '/image']);
  });
  test.after(() => mounted.down());

  test('small random reads fetch only the blocks that they touch, and a sequential read fetches the file once', async () => {
    await mounted.whileMounted([], async (mnt) => {
      const before = await sentBytes();
      await readAtRandomOffsets(`${mnt}/image`, 50);
      // The file has only 512 blocks, so a few random reads happen to look sequential.
      const transferred = (await sentBytes()) - before;
      assert.ok(transferred < 3 * 50 * limits.blockBytes, `${transferred} bytes`);
    });
    await mounted.whileMounted([], async (mnt) => {
      const before = await sentBytes();
      assert.is((await bash(`cmp ${mnt}/image ${mounted.cluster.path('image')} && echo equal`, '/')).stdout, 'equal\n');
      const transferred = (await sentBytes()) - before;
      // On a busy machine, up to three slow chunk requests are hedged to the second seeder.
      assert.ok(transferred < 1.5 * bytes.length, `${transferred} bytes`);
    });
  });

  test('du, tar and cp see the holes of a file, and the data that fills one', async () => {
    const write = (mebibyte: number) => `echo x | dd of=sparse bs=1M seek=${mebibyte} conv=notrunc,fsync status=none`;
    const copy = mounted.cluster.path('copy');
    const survey = `du -m sparse | cut -f1; echo $(($(tar -Scf - sparse | wc -c) >> 20)); cp sparse ${copy}; tr -d '\\0\\n' <${copy}`;
    const run = async (script: string, mnt: string) => (await bash(`${script}; ${survey}`, mnt)).stdout.split('\n');
    await mounted.whileMounted([], async (mnt) => {
      assert.equal(await run(`truncate -s 64M sparse; ${write(9)}`, mnt), ['1', '0', 'x']);
      const appended = 'mkdir leased; cd leased; truncate -s 64M sparse; echo x >>sparse; sync sparse';
      assert.equal(await run(appended, mnt), ['1', '0', 'x']);
    });
    await mounted.whileMounted([], async (mnt) => {
      assert.equal(await run('true', mnt), ['1', '0', 'x']);
      assert.is((await run(`exec 3<>sparse; printf y >&3`, mnt)).at(-1), 'yx');
    });
  });

  test('random reads of a large file fetch only pages, and continue while either seeder is down', async () => {
    const { cluster } = mounted;
    await writeFile(cluster.path('large'), [bytes, bytes]);
    await cluster.must(['put', '-q', cluster.path('large'), '/large']);
    await mounted.whileMounted([], async (mnt) => {
      const before = await sentBytes();
      await readAtRandomOffsets(`${mnt}/large`, 20);
      const transferred = (await sentBytes()) - before;
      assert.ok(transferred < 16 * limits.blockBytes, `${transferred} bytes`);
    });
    for (const seeder of ['seeder-1', 'seeder-2']) {
      await mounted.whileMounted([], async (mnt) => {
        await readAtRandomOffsets(`${mnt}/large`, 5);
        await cluster.cluster('kill', seeder);
        await readAtRandomOffsets(`${mnt}/large`, 30);
      });
      await cluster.cluster('start', seeder);
    }
  });

  test('blocks in the disk cache can be read without seeders, even after the mount was killed', async () => {
    const { cluster, mnt } = mounted;
    const cacheDir = cluster.path('kept');
    const options = ['-o', `cache-dir=${cacheDir},cache-size=200M`];
    const killed = await mounted.mount(options);
    await readAtRandomOffsets(`${mnt}/image`, 50);
    // The cache is written in the background, so wait until it stops growing.
    const countCachedFiles = async (): Promise<number> => (await readdir(cacheDir, { recursive: true })).length;
    for (let before = -1, now = 0; before !== now; before = now, now = await countCachedFiles()) await pause(500);
    killed.child.kill('SIGKILL');
    await killed.done;
    await cluster.cluster('stop', 'seeder-1', 'seeder-2');
    await mounted.whileMounted(options, () => readAtRandomOffsets(`${mnt}/image`, 50));
    await cluster.cluster('start', 'seeder-1', 'seeder-2');
  });

  test('an unusable cache directory is rejected before anything is mounted', async () => {
    const { cluster, mnt } = mounted;
    const mountError = async (cacheDir: string, ...extraArgs: readonly string[]): Promise<string> => {
      const { code, stderr } = await cluster.run(['mount', ...extraArgs, '-o', `cache-dir=${cacheDir}`, mnt]);
      assert.is.not(code, 0);
      assert.is((await bash(`grep -c ${mnt} /proc/mounts`, '/')).stdout, '0\n');
      return stderr;
    };
    assert.match(await mountError(cluster.path('image')), /image cannot be used as a cache: not a directory/);
    assert.match(await mountError('/proc/sys', '--detach'), /\/proc\/sys cannot be used as a cache: /);
    assert.match(await mountError(`${mnt}/below`), /the cluster will be mounted over it/);
    assert.equal(await readdir(mnt), []);
  });
});

test.run();
