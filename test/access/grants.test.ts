// Links, new users and team directories in a closed cluster of real processes. Covers the behaviour that the routes and
// the shell add to the rules tested in `test/meta/access`.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { processClient } from '../support/process-client.ts';
import { ShellUser, rootOf } from './shell-user.ts';

let cluster: LiveCluster;
let root: ShellUser;
let bob: ShellUser;

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, gateways: 1, capacity: '256M', shell: 'in-process' });
  root = rootOf(cluster);
  bob = await ShellUser.add(cluster, 'bob', '--group', 'staff');
});

test.after(() => cluster?.down());

async function status(url: string, init?: RequestInit): Promise<number> {
  const response = await fetch(url, init);
  await response.arrayBuffer();
  return response.status;
}

async function uids(): Promise<ReadonlyMap<string, number>> {
  const lines = (await root.script('user ls --json')).trim().split('\n');
  return new Map(
    lines.map((line) => JSON.parse(line) as { name: string; uid: number }).map(({ name, uid }) => [name, uid]),
  );
}

test('share --list in a closed cluster does not mention open clusters', async () => {
  assert.is((await bob.must(['share', '--list'])).stderr.trim(), 'There are no links');
});

test('links return 404 while their directory is replaced by a symbolic link', async () => {
  await bob.script('mkdir /home/bob/photos');
  await root.script('mkdir -m 700 /secret\necho x > offshore:/secret/f');
  const [read, upload] = (await root.script('share /home/bob/photos\nshare --method PUT /home/bob/photos'))
    .trim()
    .split('\n');
  await bob.script('mv /home/bob/photos /home/bob/old\nln -s /secret /home/bob/photos');
  assert.equal([await status(`${read}f`), await status(`${upload}new`, { method: 'PUT', body: 'x' })], [404, 404]);
  assert.match((await root.run(['share', '/home/bob/photos'])).stderr, "another user's symbolic link");
  await bob.script('rm /home/bob/photos\nmv /home/bob/old /home/bob/photos');
  assert.equal([await status(`${upload}new`, { method: 'PUT', body: 'x' }), await status(`${read}new`)], [201, 200]);
});

test('mkdir and touch inherit the group permissions of a team directory', async () => {
  await root.script('mkdir /team\nchgrp staff /team\nchmod 2775 /team');
  const modes = await bob.script(
    "mkdir /team/a\nmkdir -m 755 /team/b\ntouch /team/f\nstat -c '%a' /team/a /team/b /team/f",
  );
  assert.is(modes, '2775\n2755\n664\n');
});

test('key remove lists the keys that were created with the revoked key', async () => {
  const { id, key } = JSON.parse(await bob.script('key add laptop --json')) as { id: string; key: string };
  await new ShellUser(cluster, 'laptop', { OFFSHORE_KEY: key }).must(['key', 'add', 'planted']);
  assert.match((await bob.must(['key', 'remove', id])).stderr, 'the key "planted" for bob, which is still valid');
});

test('new users and groups skip ids that own restored files, and a user adopts a restored home directory', async () => {
  await root.script(
    'mkdir -m 700 /home/cy /home/dee /old\nchown 20002:20002 /home/cy\nchown 20003:20003 /home/dee\nchown 0:20004 /old',
  );
  assert.match(
    (await root.must(['user', 'add', 'dee', '--group', 'family'])).stderr,
    "was given its owner's uid, 20003",
  );
  await root.must(['user', 'add', 'eve']);
  await root.must(['user', 'add', 'cy']);
  const uidsByName = await uids();
  assert.equal([uidsByName.get('cy'), uidsByName.get('dee'), uidsByName.get('eve')], [20_002, 20_003, 20_006]);
  assert.is(await root.script("stat -c '%G' /old"), '20004\n');
});

test('user add warns about a home that another user created, and changes neither it nor its link target', async () => {
  await root.script('chmod 1777 /home');
  await bob.script('ln -s /secret /home/fay\nmkdir /home/gus');
  for (const name of ['fay', 'gus'])
    assert.match((await root.must(['user', 'add', name])).stderr, `${name} has no home`);
  assert.is(await root.script("stat -c '%U' /secret /home/gus"), 'root\nbob\n');
});

test('other subcommands reject the options of add, and change nothing', async () => {
  for (const command of ['user groups bob --group family', 'key ls --expires 1d'])
    assert.match((await root.run(command.split(' '))).stderr, /appl(?:y|ies) only to/);
  assert.match(await root.script('user ls'), /^bob .* staff$/m);
});

test('user and group names are converted to lower case, in the shell and in the API', async () => {
  assert.is(await (await ShellUser.add(cluster, 'Anna', '--group', 'Staff')).script('whoami'), 'anna\n');
  const client = processClient(cluster.trackerUrls);
  const { signal } = new AbortController();
  await client.files.access.changeUser({ kind: 'add', name: 'Hugo', groups: ['Staff'] }, signal);
  await client.files.access.invite({ role: 'user', name: 'Hugo', lastsMs: 60_000 }, signal);
  const { users } = await client.files.access.users(signal).finally(() => client.close());
  assert.equal(users.find(({ name }) => name === 'hugo')?.groups, ['staff']);
});

test.run();
