// A mount with a user's key, under a lease: modes allow what they allow on a local disk, although the trackers
// authorize the cache's misses, and do not know the latest changes yet.

import { chmod, mkdir, readFile, rmdir, writeFile } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ShellUser } from '../access/shell-user.ts';
import { MountedCluster, missingForMount, type RunningMount } from '../support/mounted-cluster.ts';
import { skipGroupIf } from '../support/skip.ts';

let mounted: MountedCluster;
let mount: RunningMount;
let bob: ShellUser;

/** Runs `script` in a new directory of the user, which the mount then leases. Returns its path on the mount. */
async function leasedAfter(name: string, script: string): Promise<string> {
  await bob.script(`mkdir /home/bob/${name}; cd /home/bob/${name}; ${script}`);
  const top = `${mounted.mnt}/home/bob/${name}`;
  await mkdir(`${top}/first`);
  return top;
}

skipGroupIf(missingForMount(), () => {
  test.before(async () => {
    mounted = await MountedCluster.up({ trackers: 1, seeders: 1, shell: 'in-process' });
    bob = await ShellUser.add(mounted.cluster, 'bob');
    mount = await mounted.mount([], { env: bob.env });
  });

  test.after(async () => {
    mount.child.kill('SIGTERM');
    await mount.done;
    await mounted.down();
  });

  test('what chmod opens can be read at once', async () => {
    const top = await leasedAfter('opened', 'mkdir d; echo a | put - d/f; echo b | put - f; chmod 000 d f');
    await chmod(`${top}/f`, 0o600);
    assert.is(await readFile(`${top}/f`, 'utf8'), 'b\n');
    await chmod(`${top}/d`, 0o700);
    assert.is(await readFile(`${top}/d/f`, 'utf8'), 'a\n');
  });

  test('a directory that cannot be listed can be searched, and removed if it is empty', async () => {
    const top = await leasedAfter('unlisted', 'mkdir d empty; echo a | put - d/f; chmod 300 d; chmod 000 empty');
    assert.is(await readFile(`${top}/d/f`, 'utf8'), 'a\n');
    await writeFile(`${top}/d/new`, 'b');
    await rmdir(`${top}/empty`);
    assert.is(await bob.script('cat /home/bob/unlisted/d/new; ls /home/bob/unlisted'), 'bd\nfirst\n');
  });
});

test.run();
