// Access control for users, keys, links and history, tested through the shell on a closed cluster of real processes.

import { randomBytes } from 'node:crypto';
import { chmodSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { keyFromEnvironment } from '../../src/roles/shell/find-key.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { ShellUser, rootOf } from './shell-user.ts';

let cluster: LiveCluster;
let root: ShellUser;
let alice: ShellUser;
let bob: ShellUser;
/** Too large to be stored inline, so it goes to the seeders. */
const large = randomBytes(100_000).toString('hex');

test.before(async () => {
  cluster = await LiveCluster.up({ shell: 'in-process', trackers: 1, seeders: 2, gateways: 1, capacity: '256M' });
  root = rootOf(cluster);
  alice = await ShellUser.add(cluster, 'alice', '--group', 'staff');
  bob = await ShellUser.add(cluster, 'bob');
  await root.script('mkdir /public /staff\nchmod 1777 /public\nchown root:staff /staff\nchmod 2770 /staff');
  await alice.must(['put', '-', '/home/alice/diary'], { stdin: large });
});

test.after(() => cluster?.down());

async function assertDenied(user: ShellUser, args: readonly string[], stdin = ''): Promise<void> {
  const { code, stdout, stderr } = await user.run(args, { stdin });
  assert.is(code, 6, `${args.join(' ')}: ${stdout}${stderr}`);
  assert.is(stdout, '');
}

async function fetchLink(link: string): Promise<string> {
  const response = await fetch(link.trim());
  const text = await response.text();
  return response.ok ? text : String(response.status);
}

test('a client without a key gets instructions for logging in', async () => {
  for (const command of ['ls /', 'user ls', 'user remove bob --files keep --yes']) {
    const { code, stderr } = await new ShellUser(cluster, 'stranger').run(command.split(' '));
    assert.is(code, 6, command);
    assert.match(stderr, 'offshore login');
  }
});

test('an invitation can be used only once', async () => {
  const { stdout: invitation } = await root.must(['invite', 'user', 'bob']);
  await new ShellUser(cluster, 'laptop').must(['login'], { stdin: invitation });
  assert.is((await new ShellUser(cluster, 'laptop').must(['whoami'])).stdout, 'bob\n');
  await assertDenied(new ShellUser(cluster, 'thief'), ['login'], invitation);
});

test('files are owned by their creator, and their mode controls access', async () => {
  const owners = await alice.script(
    "echo plan > offshore:/staff/plan\necho hello > offshore:/public/note\nstat -c '%U %G' /staff/plan /public/note",
  );
  assert.is(owners, 'alice staff\nalice alice\n');
  assert.is(await bob.script('cat /public/note'), 'hello\n');
  assert.is(await alice.script('cat /home/alice/diary'), large);
  for (const command of [
    'cat /home/alice/diary',
    'ls /staff',
    'rm /public/note',
    'chmod 666 /public/note',
    'cp /staff/plan /public/copy',
    'mkdir /new',
  ]) {
    await assertDenied(bob, command.split(' '));
  }
  await assertDenied(alice, ['chown', 'bob', '/public/note']);
});

test('find, log and trash omit files that the user cannot read', async () => {
  await alice.script('echo x > offshore:/home/alice/secret-name\nrm /home/alice/secret-name');
  for (const command of ['find /', 'log', 'log /', 'trash']) {
    const { stdout, stderr } = await bob.run(command.split(' '));
    assert.not.match(stdout + stderr, /diary|secret-name|plan/, command);
  }
  assert.match((await alice.must(['log'])).stdout, 'secret-name');
});

test('reading history requires permission both at that point in time and now', async () => {
  await alice.script('echo draft > offshore:/home/alice/essay\necho open > offshore:/public/later-private');
  await root.must(['snapshot', 'create', 'then']);
  assert.is(await bob.script('cat /public/later-private --at then'), 'open\n');
  await alice.script(
    'echo final > offshore:/home/alice/essay\nmv /home/alice/essay /public/\nchmod 600 /public/later-private',
  );
  assert.is(await bob.script('cat /public/essay'), 'final\n');
  await assertDenied(bob, ['cat', '/home/alice/essay', '--at', 'then']);
  await assertDenied(bob, ['cat', '/public/later-private', '--at', 'then']);
  await assertDenied(alice, ['snapshot', 'rm', 'then']);
});

test("undo reverts the caller's last operation, not another user's", async () => {
  await alice.script('echo a > offshore:/public/of-alice');
  await bob.script('echo b > offshore:/public/of-bob');
  await alice.must(['undo', '-y']);
  assert.is((await root.must(['find', '/public', '-name', 'of-*'])).stdout, '/public/of-bob\n');
});

test('a scoped key is restricted to its directory and rights, and revoking it takes effect immediately', async () => {
  await alice.script('mkdir /home/alice/backups\nln -s ../diary /home/alice/backups/way-out');
  const backup = await alice.withNewKey('backup', '--path', '/home/alice/backups', '--rights', 'list,write');
  await backup.must(['put', '-', '/home/alice/backups/monday'], { stdin: large });
  assert.is(await backup.script('ls /home/alice/backups'), 'monday\nway-out\n');
  for (const command of [
    'cat /home/alice/backups/monday',
    'rm /home/alice/backups/monday',
    'cat /home/alice/backups/way-out',
    'mkdir /home/alice/x',
    'key add',
  ]) {
    await assertDenied(backup, command.split(' '));
  }
  const keys = (await alice.must(['key', 'ls', '--json'])).stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const { id } = keys.find(({ name }) => name === 'backup');
  assert.is.not((await bob.run(['key', 'remove', id])).code, 0);
  await alice.must(['key', 'remove', id]);
  await assertDenied(backup, ['ls', '/home/alice/backups']);
});

test("links can be listed and revoked individually, and follow their creator's current permissions", async () => {
  const [first = '', second = ''] = (await alice.script('share /home/alice/diary\nshare /staff/plan'))
    .trim()
    .split('\n');
  assert.is(await fetchLink(first), large);
  assert.is(await fetchLink(second), 'plan\n');
  await assertDenied(bob, ['share', '/home/alice/diary']);
  assert.is((await bob.must(['share', '--list', '--json'])).stdout, '');
  const links = (await alice.must(['share', '--list', '--json'])).stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  await alice.must(['share', '--revoke', links.find(({ path }) => path === '/home/alice/diary').id]);
  assert.is(await fetchLink(first), '410');
  assert.is(await fetchLink(second), 'plan\n');
  await root.must(['user', 'groups', 'alice']);
  assert.is(await fetchLink(second), '403');
});

test('disabling a user blocks their keys and links immediately, and root can enable the user again', async () => {
  const link = await alice.script('share /public/note');
  await root.must(['user', 'off', 'alice']);
  await assertDenied(alice, ['ls', '/']);
  assert.is(await fetchLink(link), '410');
  await root.must(['user', 'on', 'alice']);
  assert.is(await alice.script('whoami'), 'alice\n');
});

test("operators can manage the cluster, but cannot read private files or run root's commands", async () => {
  const olga = await ShellUser.add(cluster, 'olga', '--group', 'operators');
  await olga.script('seeder ls\nconfig set rest-factor 2');
  for (const command of [
    'cat /home/alice/diary',
    'user add eve',
    'secret show',
    'tracker backup stolen',
    'invite seeder mine',
    'config set history-age 1s',
  ]) {
    await assertDenied(olga, command.split(' '));
  }
  await assertDenied(bob, ['config', 'set', 'rest-factor', '3']);
});

test('the log identifies users and keys, and denied requests are logged as events', async () => {
  assert.match((await root.must(['log', '/public/note'])).stdout, 'alice');
  assert.match((await root.must(['log', '/public/note', '--json'])).stdout, alice.credential.id);
  const { stdout } = await root.must(['log', '--admin']);
  assert.match(stdout, /root.*alice/);
  assert.match(stdout, /olga.*rest-factor/);
  await assertDenied(bob, ['log', '--admin']);
  assert.match(readFileSync(`${cluster.dir}/logs/tracker-1.log`, 'utf8'), '"event":"access.refused"');
});

test('a key file that other users can read is rejected', async () => {
  const directory = `${bob.env['XDG_CONFIG_HOME']}/offshore/clusters`;
  const file = `${directory}/${readdirSync(directory)[0]}`;
  assert.equal([statSync(directory).mode & 0o777, statSync(file).mode & 0o777], [0o700, 0o600]);
  chmodSync(file, 0o644);
  assert.match((await bob.run(['ls', '/'])).stderr, 'chmod');
  chmodSync(file, 0o600);
});

test('OFFSHORE_KEY_FILE may be readable by others only if it is read-only, as in a container', () => {
  const directory = `${bob.env['XDG_CONFIG_HOME']}/offshore/clusters`;
  const env = { OFFSHORE_KEY_FILE: `${directory}/${readdirSync(directory)[0]}` };
  chmodSync(env.OFFSHORE_KEY_FILE, 0o644);
  assert.throws(() => keyFromEnvironment(env), /accessible by other users/);
  chmodSync(env.OFFSHORE_KEY_FILE, 0o444);
  assert.ok(keyFromEnvironment(env));
  chmodSync(env.OFFSHORE_KEY_FILE, 0o600);
});

test('no secret appears in logs, the arguments or environment of nodes, the state or a backup', async () => {
  const secret = (await root.must(['secret', 'show'])).stdout.trim();
  const link = (await alice.script('share /public/note')).trim();
  assert.is(await fetchLink(link), 'hello\n');
  const token = /shared\/([^/]+)/.exec(link)?.[1] ?? '';
  const secrets = [secret.slice(5), token.slice(-24), ...[root, alice, bob].map(({ credential }) => credential.secret)];
  await root.must(['tracker', 'backup', 'state.backup']);
  const files = readdirSync(cluster.dir, { recursive: true, encoding: 'utf8' }).map((name) => `${cluster.dir}/${name}`);
  const procFiles = [...cluster.pids.values()].flatMap((pid) => [`/proc/${pid}/cmdline`, `/proc/${pid}/environ`]);
  for (const path of [...files, ...procFiles, cluster.path('state.backup')]) {
    if (path.includes('/secrets/') || statSync(path, { throwIfNoEntry: false })?.isFile() !== true) continue;
    const bytes = readFileSync(path);
    assert.equal(
      secrets.filter((each) => bytes.includes(each)),
      [],
      path,
    );
    assert.not(bytes.includes(Buffer.from(secret.slice(5), 'base64url').subarray(0, 32)), path);
  }
});

test.run();
