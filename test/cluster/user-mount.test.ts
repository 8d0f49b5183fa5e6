// A mount by an ordinary user, through the real fusermount3 and kernel. The test needs root only to become that user.

import { mkdirSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ShellUser } from '../access/shell-user.ts';
import { skipGroupIf } from '../support/skip.ts';
import { missingForUserMount, UnprivilegedUser } from '../support/unprivileged-user.ts';
import { LiveCluster } from './live-cluster.ts';

let cluster: LiveCluster;
let user: UnprivilegedUser;
const keys = { alice: '', root: '' };

/** `start` mounts `mnt` in the background, as `$pid`. */
const functions = `
  start() { : > log; offshore mount "$@" mnt 2> log & pid=$!; until grep -q 'is mounted' log; do kill -0 $pid || exit 9; sleep 0.05; done; }
  mounts() { findmnt -rn -t fuse.offshore -o TARGET | grep -c -F "$HOME/"; }`;

async function outputOf(script: string, key = keys.alice): Promise<string> {
  return (await user.bash(`exec 2>&1; ${functions}\n${script}`, { OFFSHORE_KEY: key })).stdout;
}

skipGroupIf(missingForUserMount(), () => {
  test.before(async () => {
    cluster = await LiveCluster.up({ trackers: 1, seeders: 1, shell: 'in-process' });
    keys.alice = (await (await ShellUser.add(cluster, 'alice')).must(['key', 'add'])).stdout.trim();
    keys.root = (await cluster.must(['key', 'add'])).stdout.trim();
    user = await UnprivilegedUser.start(cluster.path(''));
    await user.bash('mkdir mnt');
  });
  test.after(async () => {
    await user[Symbol.asyncDispose]();
    await cluster.down();
  });

  test('an ordinary user mounts in the background, owns the files of the key, and unmounts', async () => {
    const output = await outputOf(`
      offshore mount --detach -o root=/home/alice mnt 2> /dev/null
      seq 100000 > numbers; cp numbers mnt/; sync mnt/numbers; cmp numbers mnt/numbers; stat -c %u mnt/numbers
      findmnt -rn -o OPTIONS mnt | grep -o 'nosuid,nodev'
      exec 3< mnt/numbers; offshore umount mnt 2>&1 | grep -o 'fuser -vm'; exec 3<&-
      offshore umount mnt; mounts`);

    assert.is(output, '65534\nnosuid,nodev\nfuser -vm\n0\n');
    assert.match((await cluster.must(['ls', '-l', '/home/alice/numbers'])).stdout, /alice.* 588895 /);
  });

  test('after SIGKILL the user mounts again, and SIGTERM ends a busy mount without losing its writes', async () => {
    const output = await outputOf(`
      start -o root=/home/alice; kill -KILL $pid; wait $pid 2> /dev/null; ls mnt 2>&1 | grep -o 'not connected'
      start -o root=/home/alice; mounts
      exec 3> mnt/open; echo kept >&3; kill -TERM $pid; wait $pid; mounts
      echo late 2>&1 >&3 | grep -o 'not connected'`);

    assert.is(output, 'not connected\n1\n0\nnot connected\n');
    assert.is((await cluster.must(['cat', '/home/alice/open'])).stdout, 'kept\n');
  });

  test("with root's key, the kernel does not refuse what the key allows", async () => {
    const output = await outputOf('start; echo one > mnt/top; cat mnt/top; fusermount3 -u mnt; wait $pid', keys.root);

    assert.is(output, 'one\n');
  });

  test('what only root may do is refused with a remedy', async () => {
    mkdirSync(`${user.home}/of-root`);

    const output = await outputOf(
      `offshore mount -o suid,dev,as=caller mnt; offshore mount of-root
       PATH=/none "${process.execPath}" "$(command -v offshore)" mount mnt; mounts`,
      keys.root,
    );

    assert.match(output, /-o suid,dev,as=caller requires root on this machine\n +Use sudo/);
    assert.match(output, /no write access.*\n +Use a directory that you own/);
    assert.match(output, /install fuse3\n0\n$/);
  });

  test('a closed /dev/fuse and the mount of another user are explained', async () => {
    await user.bashAsRoot('chmod 600 ../dev/fuse; offshore mount --detach mnt', { OFFSHORE_KEY: keys.root });
    const output = await outputOf('offshore umount mnt; mkdir second; offshore mount second');
    const remedies = await user.bashAsRoot('chmod 666 ../dev/fuse && offshore umount mnt');

    assert.match(output, /mounted by another user\n +Use sudo.*chmod 666 \/dev\/fuse/s);
    assert.is(remedies.code, 0, remedies.stderr);
  });

  test('allow_other works once /etc/fuse.conf permits it, as the refusal says', async () => {
    await user.bashAsRoot(': > fuse.conf; mount --bind fuse.conf /etc/fuse.conf');
    assert.match(
      await outputOf('offshore mount -o allow_other mnt'),
      'Add the line user_allow_other to /etc/fuse.conf',
    );

    await user.bashAsRoot('echo user_allow_other >> fuse.conf');

    const script = 'start -o allow_other; findmnt -rn -o OPTIONS mnt; fusermount3 -u mnt; wait $pid';
    assert.match(await outputOf(script), 'default_permissions,allow_other');
  });
});

test.run();
