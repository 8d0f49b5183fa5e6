// The cluster as a directory, used by ordinary programs through a real kernel. Needs root and /dev/fuse, and says so when it cannot run.

import { execFile } from 'node:child_process';
import { mkdir, open, readFile, stat, writeFile } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../src/base/limits.ts';
import { loadAdjustedClock } from '../support/load-adjusted-clock.ts';
import { bash, MountedCluster, missingForMount } from '../support/mounted-cluster.ts';
import { skipGroupIf } from '../support/skip.ts';
import { type LiveCluster, pause } from './live-cluster.ts';

/** What programs do with files, told by what they print. It runs here and there, and must say the same. */
const usualWork = `
set -e
mkdir a; echo one > a/x; echo two >> a/x; cat a/x
ln a/x a/y; ln -s x a/l; cat a/l; readlink a/l; stat -c '%h %s %a %F' a/y a/l; rm a/l
echo text > new; mv new a/y; cat a/y a/x
chmod 640 a/y; chown 7:8 a/y; touch -d '2001-02-03 04:05:06 UTC' a/y; stat -c '%a %u %g %Y' a/y
seq 200000 > many; dd if=many of=copy bs=77777 2> /dev/null; cmp many copy
printf PATCH | dd of=copy bs=1 seek=700000 conv=notrunc 2> /dev/null; tail -c +699991 copy | head -c 25; md5sum < copy
truncate -s 1000 copy; truncate -s 2000 copy; md5sum < copy; : > copy; wc -c < copy
cp -p many kept; stat -c %Y many kept | uniq | wc -l
tar cf t.tar a; mkdir out; tar xf t.tar -C out; diff -r a out/a
exec 3<> gone; rm gone; echo unseen >&3; cat /proc/self/fd/3; exec 3>&-
rmdir a 2>&1 | grep -o 'not empty'; cat nothing 2>&1 | grep -o 'No such file'; mkdir a 2>&1 | grep -o 'exists'
rm -r a out; ls -A
`;

let mounted: MountedCluster;
let cluster: LiveCluster;

skipGroupIf(missingForMount(), () => {
  test.before(async () => {
    mounted = await MountedCluster.up({ trackers: 1, seeders: 1, shell: 'in-process' });
    ({ cluster } = mounted);
  });
  test.after(() => mounted.down());

  test('programs find a disk like any other', async () => {
    await mounted.whileMounted([], async (mnt) => {
      const here = await bash(usualWork, mnt);
      assert.is(here.stderr, '');
      assert.is(here.stdout, (await bash(usualWork, mounted.local)).stdout);
    });
  });

  test('others see a file when it is closed or synced, whole; and what they write is there at the next open', async () => {
    await mounted.whileMounted([], async (mnt) => {
      const path = `${mnt}/f`;
      // A child process closes its copy of the writer's descriptor, which must not publish the file.
      const others = async (): Promise<string> => (await cluster.start(['cat', '/f']).done).stdout;
      await writeFile(path, 'old\n');
      let changedMs = performance.now();
      const mustStay = async (text: string): Promise<void> => {
        const seen = await others();
        // On a busy machine, write-back may come first.
        if (performance.now() - changedMs < limits.mountWriteBackMs) assert.is(seen, text);
      };
      const writing = await open(path, 'w');
      await writing.write('new\n');
      await mustStay('old\n');
      await writing.sync();
      assert.is(await others(), 'new\n');
      changedMs = performance.now();
      await writing.write('end\n');
      await mustStay('new\n');
      await writing.close();
      assert.is(await others(), 'new\nend\n');

      const reading = await open(path);
      await cluster.must(['put', '-', '/f'], { stdin: 'theirs\n' });
      assert.is(await readFile(path, 'utf8'), 'theirs\n');
      assert.is(await reading.readFile('utf8'), 'new\nend\n', 'a reader stays with what it opened');
      await reading.close();
      const following = await open(path);
      assert.is((await following.read(Buffer.alloc(100))).bytesRead, 7);
      await cluster.must(['append', '-', '/f'], { stdin: 'more\n' });
      while ((await following.stat()).size < 12) await pause(20);
      assert.is(await following.readFile('utf8'), 'more\n', 'what only grew is read on');
      await following.close();
    });
  });

  test('a directory shows at once what others made in it, and what they made below that', async () => {
    await mounted.whileMounted([], async (mnt) => {
      const mtimeMs = async (): Promise<number> => (await stat(mnt)).mtimeMs;
      for (const made of ['/beside', '/above/below']) {
        const before = await mtimeMs();
        await cluster.must(['mkdir', '-p', made]);
        const passedMs = loadAdjustedClock();
        while (await mtimeMs() === before) {
          assert.ok(passedMs() < 5_000, `${made} is not seen`);
          await pause(20);
        }
      }
    });
  });

  test('a directory that a program removed comes back with everything that was in it', async () => {
    await mounted.whileMounted([], async (mnt) => {
      await bash('mkdir -p tree/sub; echo a > tree/a; echo b > tree/sub/b; sync tree', mnt);
      const look = async (): Promise<string> => (await bash('find tree -printf "%p %M %s\\n"; find tree -type f -printf "%T@\\n"', mnt)).stdout;
      const before = await look();
      assert.is((await bash('rm -r tree; sync .; ls', mnt)).stdout.includes('tree'), false);
      await cluster.must(['trash', 'restore', '/tree']);
      assert.is(await look(), before);
      await bash('for i in $(seq 600); do echo $i > tree/f$i; done; sync tree', mnt);
      const more = await look();
      await bash('rm -r tree; sync .', mnt);
      await cluster.must(['undo', '--yes']);
      assert.is(await look(), more);
    });
  });

  test('a mount that is told to end is gone, and what was written is there', async () => {
    const serving = await mounted.mount();
    const user = execFile('sh', ['-c', 'exec 3> open; echo kept >&3; exec sleep 60'], { cwd: cluster.path('mnt') });
    while ((await bash('cat open 2> /dev/null', cluster.path('mnt'))).stdout !== 'kept\n') await pause(50);
    assert.match((await cluster.run(['umount', cluster.path('mnt')])).stderr, /busy[^]*--lazy/);

    serving.child.kill('SIGTERM');
    assert.is((await serving.done).code, 143);

    user.kill('SIGKILL');
    assert.is((await bash(`grep -c ${cluster.path('mnt')} /proc/mounts`, '/')).stdout, '0\n');
    assert.is((await cluster.must(['cat', '/open'])).stdout, 'kept\n');
  });

  test('a mount in the background outlives its command, until umount', async () => {
    await cluster.must(['mount', '--detach', cluster.path('mnt')]);
    assert.is((await bash('echo there > h; cat h', cluster.path('mnt'))).stdout, 'there\n');
    await cluster.must(['umount', cluster.path('mnt')]);
    assert.is((await bash(`grep -c ${cluster.path('mnt')} /proc/mounts`, '/')).stdout, '0\n');
  });

  test('a mount in the background uses the profile of --profile and the key of OFFSHORE_DISKS', async () => {
    // No key is stored here, so only OFFSHORE_DISKS leads to one. With the default profile the mount would not start.
    const env = { XDG_CONFIG_HOME: cluster.path('config'), XDG_STATE_HOME: cluster.path('state'), OFFSHORE_DISKS: cluster.dir };
    const profiles = { default: { 'mount.timeout': 'invalid' }, work: {} };
    await mkdir(cluster.path('config/offshore'), { recursive: true });
    await writeFile(cluster.path('config/offshore/config.json'), JSON.stringify({ profiles }));

    await cluster.must(['--profile', 'work', 'mount', '--detach', mounted.mnt], { env });
    try {
      assert.is((await bash('echo work > profile; cat profile', mounted.mnt)).stdout, 'work\n');
    } finally {
      await cluster.must(['umount', '--lazy', mounted.mnt]);
    }
  });

  test('what cannot be mounted on is refused with the cure, and a killed mount does not stand in the way', async () => {
    await writeFile(cluster.path('file'), '');
    const refused = async (path: string): Promise<string> => (await cluster.run(['mount', cluster.path(path)])).stderr;
    assert.match(await refused('missing'), /No such file or directory\n.*mkdir -p/);
    assert.match(await refused('.'), /Directory not empty\n/);
    assert.match(await refused('file'), /Not a directory/);

    const killed = await mounted.mount();
    killed.child.kill('SIGKILL');
    await killed.done;
    await mounted.whileMounted([], async (mnt) => assert.is((await bash('echo well > g; cat g', mnt)).stdout, 'well\n'));
  });

  test('programs get an error in time when the cluster does not answer', async () => {
    await mounted.whileMounted(['--timeout=2s', '-o', 'cache=0'], async (mnt) => {
      await cluster.cluster('kill', 'tracker-1');
      assert.match((await bash(`ls ${mnt}/f; echo x > ${mnt}/g`, '/')).stderr, /Input\/output error[^]*Input\/output error/);
    });
  });
});

test.run();
