// Whatever goes wrong, a synced folder says what it is, deletes nothing, and continues after the remedy that it names.

import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { KiB, MiB } from '../../src/base/limits.ts';
import { ShellUser } from '../access/shell-user.ts';
import { until } from '../cluster/cluster-status.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { skipIf } from '../support/skip.ts';
import { withTmpfs } from '../support/tmpfs.ts';
import { missingForUserMount, UnprivilegedUser } from '../support/unprivileged-user.ts';
import { SyncMachine } from './sync-machine.ts';

let cluster: LiveCluster;
const files = { 'a.txt': 'a', 'dir/b.txt': 'b' };
const listed = async (path: string): Promise<string> =>
  (await cluster.must(['find', path, '-type', 'f'])).stdout.replaceAll(`${path}/`, '');

/** A new user, whose folder is up to date. */
async function newMachine(user: string, top?: string): Promise<SyncMachine> {
  await cluster.must(['user', 'add', user]);
  const machine = await SyncMachine.logIn(cluster, user, user, top);
  for (const [path, text] of Object.entries(files)) machine.write(path, text);
  await machine.must('add', machine.top, `/home/${user}/docs`);
  await machine.must('sync');
  return machine;
}

async function mustSay(machine: SyncMachine, pattern: RegExp): Promise<void> {
  const { code, stdout, stderr } = await machine.folder('sync');
  assert.match(stdout + stderr, pattern);
  assert.is(code, 1);
}

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, capacity: '1G', shell: 'in-process' });
});

test.after(() => cluster?.down());

test('a folder that is missing or empty, and one that is moved or replaced in the cluster, stop the sync', async () => {
  const machine = await newMachine('anna');

  fs.renameSync(machine.top, `${machine.top}.away`);
  fs.mkdirSync(machine.top);
  await mustSay(
    machine,
    /stopped\n.*is missing, or is not the folder that was added\. Connect its disk, or move it back/,
  );
  assert.equal(fs.readdirSync(machine.top), []);
  fs.renameSync(`${machine.top}.away`, machine.top);
  await machine.shell.script('mv /home/anna/docs /home/anna/old; mkdir /home/anna/docs');
  await mustSay(machine, /stopped\n.*was moved, deleted or replaced in the cluster.*folder remove/);

  assert.equal([machine.tree(), await listed('/home/anna/old')], [files, 'a.txt\ndir/b.txt\n']);
  await machine.must('remove', machine.top);
  await machine.must('add', machine.top, '/home/anna/docs');
  await machine.must('sync');
  assert.is(await listed('/home/anna/docs'), 'a.txt\ndir/b.txt\n');
});

test('a revoked key stops the running sync, which continues after a new login', async () => {
  await using machine = await newMachine('ben');
  await machine.run();

  await cluster.must(['key', 'remove', machine.shell.credential.id]);
  machine.write('later', 'later');

  await mustSay(
    machine,
    /stopped.*\n.*The key of this computer is revoked or has expired\. Log in again: offshore login/,
  );
  await until('the notification', 30, async () => machine.logOf('notify-send').includes('Sync has stopped') || 'none');
  await machine.shell.must(['login'], { stdin: (await cluster.must(['invite', 'user', 'ben'])).stdout });
  await machine.must('sync');
  assert.is(await listed('/home/ben/docs'), 'a.txt\ndir/b.txt\nlater\n');
});

test('a full quota keeps new files on the computer, lets deletions through, and ends with more space', async () => {
  const machine = await newMachine('cleo');
  await cluster.must(['user', 'set', 'cleo', '--quota', '100K']);
  await cluster.must(['user', 'usage']);
  machine.write('small', randomBytes(200 * KiB));
  machine.write('large', randomBytes(9 * MiB));
  fs.rmSync(`${machine.top}/a.txt`);

  await mustSay(machine, /failed large: Your quota in the cluster is full\n.*\n {2}failed small: Your quota/);

  assert.is(await listed('/home/cleo/docs'), 'dir/b.txt\n');
  await cluster.must(['user', 'set', 'cleo', '--quota', 'none']);
  await machine.must('sync');
  assert.is(await listed('/home/cleo/docs'), 'dir/b.txt\nlarge\nsmall\n');
});

test('on a full disk a file keeps its old version until the new one fits', () =>
  withTmpfs(4 * MiB, async (disk) => {
    const machine = await newMachine('dora', `${disk}/docs`);
    fs.writeFileSync(`${disk}/filler`, Buffer.alloc(3 * MiB));
    fs.writeFileSync(cluster.path('new'), randomBytes(2 * MiB));
    await machine.shell.must(['put', cluster.path('new'), '/home/dora/docs/a.txt']);

    await mustSay(machine, /The disk of this computer is full[\s.]+Free some space/);
    assert.throws(() => fs.appendFileSync(`${disk}/filler`, Buffer.alloc(MiB)));
    await mustSay(machine, /The disk of this computer is full[\s.]+Free some space/);

    assert.equal(machine.tree(), files);
    fs.rmSync(`${disk}/filler`);
    await machine.must('sync');
    assert.ok(fs.readFileSync(`${machine.top}/a.txt`).equals(fs.readFileSync(cluster.path('new'))));
  }));

test('an unreadable file or directory is reported, and is not taken for deleted', async () => {
  skipIf(missingForUserMount());
  fs.chmodSync(cluster.path(''), 0o755);
  fs.mkdirSync(cluster.path('ordinary'));
  await using user = await UnprivilegedUser.start(cluster.path('ordinary'));
  const INVITATION = (await cluster.must(['user', 'add', 'emil'])).stdout;
  const script = `echo "$INVITATION" | offshore login && mkdir -p docs/dir && echo a > docs/a.txt && echo b > docs/dir/b.txt &&
    offshore folder add docs /home/emil/docs && offshore folder sync && chmod 0 docs/a.txt docs/dir && offshore folder sync`;

  const { stdout } = await user.bash(script, { INVITATION });

  assert.match(
    stdout,
    /failed a.txt: It cannot be read.*\n +Check its permissions.*\n {2}failed dir: It cannot be read/,
  );
  assert.is(await listed('/home/emil/docs'), 'a.txt\ndir/b.txt\n');
  assert.is((await user.bash('chmod 700 docs/a.txt docs/dir && offshore folder sync')).code, 0);
});

test('a shared folder syncs; read-only, edits stay local and deletions come back; unshared, it stops', async () => {
  const owner = await ShellUser.add(cluster, 'fay');
  await owner.script('mkdir /home/fay/team; echo a | put - /home/fay/team/a; echo b | put - /home/fay/team/b');
  await cluster.must(['user', 'add', 'gus']);
  const machine = await SyncMachine.logIn(cluster, 'gus', 'gus');
  const share = (level: string) => owner.must(['grant', level, '/home/fay/team', 'gus']);
  await share('edit');
  await machine.must('add', machine.top, '/home/fay/team');
  await machine.must('sync');
  machine.write('a', 'edited');
  machine.write('sub/new', 'new');
  await machine.must('sync');
  assert.is(await owner.script('cat /home/fay/team/a; echo x | put - /home/fay/team/sub/new'), 'edited');

  await share('view');
  machine.write('a', 'mine');
  fs.rmSync(`${machine.top}/b`);
  await mustSay(machine, /failed a: You may not write here in the cluster, so this change stays on this computer/);
  const kept = { a: 'mine', b: 'b\n', 'sub/new': 'x\n' };
  assert.equal(machine.tree(), kept);

  await share('remove');
  await mustSay(machine, /stopped\n.*You have no access to \/home\/fay\/team\. Ask its owner to share it again/);
  assert.equal(machine.tree(), kept);
  await share('edit');
  await machine.must('sync');
  assert.is(await owner.script('cat /home/fay/team/a'), 'mine');
});

test('with damaged state, both sides are merged and nothing is deleted', async () => {
  const machine = await newMachine('hal');
  const state = `${machine.top}/.offshore-sync/state`;
  fs.writeFileSync(`${state}/CURRENT`, 'damaged');
  fs.rmSync(`${machine.top}/a.txt`);

  await machine.must('sync');

  assert.equal(machine.tree(), files);
});

test('it waits quietly while the cluster is down, and what a restore has lost is uploaded again', async () => {
  await using machine = await newMachine('ida');
  await machine.run();
  await cluster.must(['tracker', 'backup', cluster.path('backup')]);
  machine.write('lost', 'after the backup');
  await machine.must('sync');

  await cluster.cluster('stop', 'tracker-1', 'seeder-1');
  await until('offline', 120, async () => (await machine.status()).state === 'offline' || 'not noticed');
  machine.write('offline', 'written offline');
  await mustSay(machine, /offline, last up to date .*\n.*The cluster is not responding/);
  await cluster.must(['cluster', 'up', '--detach', '--dir', cluster.dir, '--restore', cluster.path('backup')]);

  await machine.must('sync');
  assert.equal(machine.tree(), { ...files, lost: 'after the backup', offline: 'written offline' });
  assert.is(await listed('/home/ida/docs'), 'a.txt\ndir/b.txt\nlost\noffline\n');
  assert.is(machine.logOf('notify-send'), '');
});

test.run();
