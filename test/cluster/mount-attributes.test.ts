// Group inheritance, permission checks and extended attributes on a mount.

import { chmod, writeFile } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { diskAttributes } from '../support/disk-attributes.ts';
import { bash, MountedCluster, missingForMount } from '../support/mounted-cluster.ts';
import { skipGroupIf } from '../support/skip.ts';

let mounted: MountedCluster;

/** Nested directories and copies inherit the group of a setgid directory. Moved files keep their own group. */
const groupInheritanceScript = `
umask 022; mkdir team; chown 0:2000 team; chmod 2775 team
mkdir -p own/sub; echo x > own/sub/f; mkdir -p team/a/b; echo x > team/a/b/f
cp -r own team/copied; mv own team/moved; ln team/a/b/f team/name; mkdir -m 700 team/closed
chgrp 3000 team/a; mkdir team/a/other; chmod g-s team/a; mkdir team/a/plain
find team | sort | xargs stat -c '%n %a %u:%g'; rm -r team`;

skipGroupIf(missingForMount(), () => {
  test.before(async () => {
    mounted = await MountedCluster.up({ trackers: 1, seeders: 1, shell: 'in-process' });
  });
  test.after(() => mounted.down());

  test('the group of a setgid directory is inherited at every depth, including by files that the shell creates', async () => {
    await mounted.whileMounted([], async (mnt) => {
      assert.match(await mounted.sameAsLocal(groupInheritanceScript), 'team/a/b/f 644 0:2000');
      await bash('mkdir shared; chown 0:2000 shared; chmod 2775 shared', mnt);
      await mounted.cluster.must(['mkdir', '-p', '/shared/a/b']);
      await mounted.cluster.must(['shell', '-c', 'echo text > offshore:/shared/a/b/f']);
      const { stdout } = await bash("stat -c '%n %a %g' shared/a shared/a/b shared/a/b/f; rm -r shared", mnt);
      assert.is(stdout, 'shared/a 2775 2000\nshared/a/b 2775 2000\nshared/a/b/f 664 2000\n');
    });
  });

  test('the first access after another client has changed a mode is checked against the new mode', async () => {
    await chmod(mounted.cluster.path('.'), 0o755);
    await mounted.whileMounted(['-o', 'allow_other,cache=0'], async (mnt) => {
      for (const mode of ['700', '755', '700', '755']) {
        await mounted.cluster.must(['chmod', mode, '/']);
        const { stdout } = await bash(`setpriv --reuid=1234 --regid=1234 --clear-groups env -C ${mnt} echo in`, '/');
        assert.is(stdout, mode === '755' ? 'in\n' : '', mode);
      }
    });
  });

  test('the extended attributes of a file are limited to 16 KiB in total', async () => {
    await mounted.whileMounted([], async (mnt) => {
      const calls = await diskAttributes();
      const value = new Uint8Array(8000).fill(7);
      await writeFile(`${mnt}/f`, 'x');
      for (const name of ['user.a', 'user.b']) await calls.setAttribute(`${mnt}/f`, name, value);
      const failure: unknown = await calls.setAttribute(`${mnt}/f`, 'user.c', value).catch((error: unknown) => error);
      assert.match(String(failure), 'No space left on device');
      await writeFile(`${mnt}/f`, 'written again');
      assert.equal(new Uint8Array((await calls.getAttribute(`${mnt}/f`, 'user.b')) ?? []), value);
      await bash('rm f', mnt);
    });
  });
});

test.run();
