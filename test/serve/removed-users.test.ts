// What removing a user leaves to the other users and to a new user of the same name, and what root adds in the console.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { rootOf, ShellUser } from '../access/shell-user.ts';
import { DavUser } from '../dav/dav-user.ts';
import { ConsoleClient } from '../interfaces/clients/console.ts';
import { S3User } from '../s3/s3-user.ts';
import { ServedCluster } from './served-cluster.ts';

let cluster: ServedCluster;
let gateway: DavUser;
let root: ShellUser;
let ben: ShellUser;

const remove = (name: string, ...options: readonly string[]) =>
  root.must(['user', 'remove', name, '--yes', ...options]);
const linkOf = async (user: ShellUser, ...args: readonly string[]) =>
  new URL((await user.must(['share', ...args])).stdout).pathname;

/** Adds a user with the private file `letter`, and the folder `Work/Club`, which ben can edit. */
async function addSharer(name: string, ...options: readonly string[]): Promise<ShellUser> {
  const user = await ShellUser.add(cluster, name, ...options);
  await user.script(`cd /home/${name}; mkdir -p Work/Club; grant edit Work/Club ben
    echo private | put - letter; chmod 600 letter; touch Work/draft; echo minutes | put - Work/Club/note`);
  return user;
}

async function refusalOf(...args: readonly string[]): Promise<string> {
  const { code, stderr } = await root.run(['user', 'add', ...args]);
  assert.is.not(code, 0, 'the user was added');
  return stderr;
}

test.before(async () => {
  cluster = await ServedCluster.up();
  [gateway, root] = [new DavUser(cluster.gatewayUrl()), rootOf(cluster)];
  ben = await ShellUser.add(cluster, 'ben');
});

test.after(() => cluster?.down());

test("a removed user's name is refused until the home is moved, and then gets nothing of that user", async () => {
  const former = await addSharer('alex');
  await ben.script('mkdir /home/ben/Plans; grant edit /home/ben/Plans alex');
  await former.script('mkdir /home/ben/Plans/old; rm /home/alex/Work/draft');
  await remove('alex', '--files', 'keep');
  assert.match(await refusalOf('alex'), /move \/home\/alex elsewhere.*user add alex --returning/);
  assert.match(await refusalOf('alex', '--uid', '1500'), 'removed user');

  await root.must(['mv', '/home/alex', '/home/alex.old']);
  const alex = await ShellUser.add(cluster, 'alex');

  assert.match((await alex.run(['cat', '/home/alex.old/letter'])).stderr, /permission denied/i);
  assert.is(await alex.script('ls /home/alex; grant received --json; trash ls --json'), '');
  await ben.must(['grant', 'edit', '/home/ben/Plans', 'alex']);
  const { user, operation } = JSON.parse(await ben.script('log --json /home/ben/Plans/old'));
  assert.is(user, 'alex (removed)');
  assert.match((await alex.run(['undo', '--yes', operation])).stderr, 'Only root can undo');
  assert.match(await alex.script('touch /home/alex/new; log --json /home/alex/new; undo --yes'), '"user":"alex"');
});

test("a returning user gets the uid back, and another user gets a removed user's uid only on request", async () => {
  const cleo = await ShellUser.add(cluster, 'cleo', '--uid', '21001');
  await cleo.script('echo private | put - /home/cleo/letter');
  await remove('cleo', '--files', 'keep');
  assert.is(await (await ShellUser.add(cluster, 'cleo', '--returning')).script('cat /home/cleo/letter'), 'private\n');

  await remove('cleo', '--files', 'keep');
  await root.must(['mv', '/home/cleo', '/home/chloe']);
  const noteOf = async (...args: readonly string[]) => (await root.must(['user', 'add', ...args])).stderr;
  assert.match(await noteOf('chloe'), 'chloe has no home directory');
  assert.match(await noteOf('cleo', '--returning'), 'cleo now owns all existing files with the uid 21001');

  await remove('cleo', '--files', 'keep');
  assert.match(await noteOf('cleo', '--uid', '21001'), 'cleo now owns all existing files with the uid 21001');
});

test("a removed user's name is refused while a bucket policy could apply to it", async () => {
  const key = JSON.parse((await ben.must(['key', 'add', 'programs', '--s3', '--json'])).stdout);
  const s3 = new S3User(`http://127.0.0.1:${cluster.basePort + 100}`, key);
  const allow = (user: string, keys: string) => {
    const Statement = {
      Effect: 'Allow',
      Principal: { AWS: user },
      Action: 's3:GetObject',
      Resource: `arn:aws:s3:::mail/${keys}`,
    };
    return s3.must('PUT', '/mail?policy', { body: JSON.stringify({ Statement }) });
  };
  await s3.must('PUT', '/mail');
  await root.must(['user', 'add', 'dirk']);
  await remove('dirk', '--files', 'trash');

  for (const [user, keys] of [
    ['arn:aws:iam:::user/dirk', '*'],
    ['*', `\${aws:username}/*`],
  ] as const) {
    await allow(user, keys);
    assert.match(await refusalOf('dirk'), 'change the policy of the bucket mail');
  }
  await allow('arn:aws:iam:::user/dirk2', '*');
  await root.must(['user', 'add', 'dirk']);
});

test("other users' links follow a transferred home, and the removed user's links do not", async () => {
  const dora = await addSharer('dora');
  const club = '/home/dora/Work/Club';
  await root.must(['ln', '-s', club, '/club']);
  const [folder, file, viaSymlink] = [
    await linkOf(ben, club),
    await linkOf(ben, `${club}/note`),
    await linkOf(root, '/club'),
  ];
  const [inbox, own] = [await linkOf(ben, '--method=PUT', club), await linkOf(dora, club)];

  assert.not.match((await remove('dora', '--transfer-to', 'ben')).stderr, 'link');

  for (const path of [`${folder}note`, file, `${viaSymlink}note`])
    assert.is((await gateway.request('GET', path)).text, 'minutes\n');
  await gateway.expectStatus(201, 'PUT', `${inbox}reply`, {}, 'text');
  await gateway.expectStatus(410, 'GET', own);
  assert.is(await ben.script('cd /home/ben/dora; stat -c %U:%G . letter Work/Club/reply'), 'ben:ben\n'.repeat(3));
});

test("files in a third user's shared folder open it neither to their heir, nor to their owner after a return", async () => {
  await root.script('mkdir /edited /revoked /both; chown ben /edited /revoked /both');
  const [gil, hana] = [await ShellUser.add(cluster, 'gil', '--group', 'club'), await ShellUser.add(cluster, 'hana')];
  await ben.script(
    'grant edit /edited club; grant view /edited hana; grant edit /revoked gil; grant edit /both gil; grant edit /both hana',
  );
  await gil.script('mkdir /edited/d /revoked/d /both/d');
  await ben.must(['grant', 'remove', '/revoked', 'gil']);
  const writable = async (user: ShellUser) => {
    const folders = ['/edited', '/revoked', '/both'];
    const results = await Promise.all(folders.map((folder) => user.run(['touch', `${folder}/d/new`])));
    return folders.filter((_, at) => results[at]?.code === 0);
  };

  await remove('gil', '--transfer-to', 'hana');
  assert.equal(await writable(hana), ['/both']);
  await remove('hana', '--files', 'keep');
  assert.equal(await writable(await ShellUser.add(cluster, 'hana', '--returning')), []);
});

test('a transfer to a user without a home leaves the home in place', async () => {
  await addSharer('emil');
  await remove('emil', '--transfer-to', 'root');
  assert.is(await root.script('stat -c %U /home/emil /home/emil/letter'), 'root\nroot\n');
});

test('trashing a home spares its shared folders, and reports the links that it breaks', async () => {
  await addSharer('finn');
  const link = await linkOf(ben, '/home/finn/Work/Club/note');
  await linkOf(root, '/home/finn/letter');

  const { stderr } = await remove('finn', '--files', 'trash');

  assert.match(stderr, 'Kept 1 shared folder: /home/finn/Work/Club.');
  assert.match(stderr, '1 link into /home/finn, created by root, stopped working');
  assert.is(await root.script('find /home/finn -type f'), '/home/finn/Work/Club/note\n');
  await ben.script('touch /home/finn/Work/Club/more');
  await gateway.expectStatus(200, 'GET', link);
});

test('what root adds to the first page of the console is private, until it is shared', async () => {
  const page = await ConsoleClient.logIn((await root.must(['console'])).stdout);
  const write = (path: string) => page.write(path, { content: 'text', mode: undefined, mtimeMs: undefined });
  const [upload, operation] = ['a'.repeat(32), 'b'.repeat(32)];
  await root.script('touch /notice; mkdir /public');

  await page.mkdir('/made');
  await page.call('makeFolders', { paths: ['/empty', '/tree/empty'], operation });
  for (const path of ['/taxes', '/dropped/deep/file', '/made/file', '/notice', '/public/file']) await write(path);
  await page.call('pieces', { upload });
  await page.call(`piece?upload=${upload}&number=0`, 'text');
  await page.call('publish', { upload, operation, pieces: 1, path: '/large', bytes: 4, mtimeMs: 0 });

  for (const path of ['/taxes', '/large', '/dropped/deep/file', '/made/file', '/empty/.', '/tree/empty'])
    assert.match((await ben.run([path.includes('empty') ? 'ls' : 'cat', path])).stderr, /permission denied/i, path);
  await page.grant('/made', 'ben', 'view');
  await page.rename('/taxes', '/made/taxes');
  assert.is(await ben.script('cat /notice /public/file /made/file /made/taxes'), 'text'.repeat(4));
});

test.run();
