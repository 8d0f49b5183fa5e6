// The boundaries of shared folders in a closed cluster of real processes: what the leader adds to the rules that
// `test/meta/access/boundaries.test.ts` checks.

import { randomBytes } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { until } from '../cluster/cluster-status.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { post, withKey } from './raw-requests.ts';
import { rootOf, ShellUser } from './shell-user.ts';

const team = '/home/ann/team';
let cluster: LiveCluster;
let root: ShellUser;
let ann: ShellUser;
let bob: ShellUser;

const owners = async (...paths: readonly string[]) =>
  (await root.script(`stat -c %U ${paths.join(' ')}`)).trim().split('\n');
const statOf = async (path: string) => JSON.parse(await root.script(`stat --json ${path}`));

/** The outcome of one operation, sent without the client library. */
async function send(user: ShellUser, operation: object, headers: Record<string, string> = {}) {
  const request = { operationId: randomBytes(16).toString('hex'), operations: [operation] };
  const { headers: key } = withKey(user.credential);
  const { text } = await post(cluster.trackerUrls[0] ?? '', { headers: { ...key, ...headers } }, '/v1/batch', request);
  const response = JSON.parse(text);
  return response.outcomes?.[0] ?? response.error;
}

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, gateways: 1, capacity: '256M', shell: 'in-process' });
  root = rootOf(cluster);
  [ann, bob] = [await ShellUser.add(cluster, 'ann'), await ShellUser.add(cluster, 'bob')];
  await ann.script(`mkdir -p ${team}\ngrant edit ${team} bob`);
});

test.after(() => cluster?.down());

test("an editor's mv, its undo, and the owner's restore from the trash", async () => {
  await ann.script(`mkdir -p ${team}/trip/day\necho photo > offshore:${team}/trip/day/a`);

  await bob.script(`mv ${team}/trip /home/bob\nundo --yes\nmv ${team}/trip /home/bob`);
  await ann.script(`trash restore ${team}/trip`);

  assert.equal(await owners('/home/bob/trip/day/a', `${team}/trip/day/a`), ['bob', 'ann']);
  assert.is(await bob.script('cat /home/bob/trip/day/a'), 'photo\n');
});

test('a move that is refused names a remedy that works', async () => {
  await ann.script(`mkdir -p ${team}/outer/inner\ngrant view ${team}/outer/inner bob`);

  assert.match((await bob.run(['mv', `${team}/outer`, '/home/bob'])).stderr, 'cp -r and rm -r');
  assert.match((await bob.run(['ln', `${team}/trip/day/a`, '/home/bob/link'])).stderr, /permission denied/i);
  await bob.script(`cp -r ${team}/outer /home/bob\nrm -r ${team}/outer`);
});

test("an editor's restore keeps the owners, also of a private file", async () => {
  await ann.script(
    `mkdir ${team}/plans\ntouch ${team}/plans/open ${team}/plans/closed\nchmod 600 ${team}/plans/closed`,
  );
  const { version } = await statOf(`${team}/plans/closed`);

  await bob.script(`rm ${team}/plans/open\nrestore ${team}/plans --at ${version}`);

  assert.equal(await owners(`${team}/plans`, `${team}/plans/open`, `${team}/plans/closed`), ['ann', 'ann', 'ann']);
});

test('a client cannot ask for a copy that keeps its owner', async () => {
  const { ino, version, uid } = await statOf(`${team}/plans/open`);
  const restored = { uid, gid: uid, mode: 0o644, marks: [] };

  const copy = await send(bob, { kind: 'copy-node', source: { ino, version }, times: 'kept', restored });
  await send(bob, { kind: 'attach', ino: copy.ino, path: '/home/bob/forged', replace: 'never' });

  assert.equal(await owners('/home/bob/forged'), ['bob']);
});

test('a client cannot restore or copy by number what was deleted before its folder was shared', async () => {
  await ann.script('mkdir /home/ann/p\ntouch /home/ann/p/diary');
  const { ino, version } = await statOf('/home/ann/p/diary');
  await ann.script(`rm /home/ann/p/diary\nmv /home/ann/p ${team}`);

  for (const operation of [
    { kind: 'attach', ino, path: `${team}/p/diary`, replace: 'never' },
    { kind: 'copy-node', source: { ino, version }, times: 'kept' },
  ])
    assert.is((await send(bob, operation)).code, 'permission-denied', operation.kind);
  await ann.script(`trash restore ${team}/p/diary`);
});

test('a restore is refused, and leaves out nothing, if a public file of that time is now out of reach', async () => {
  await root.script('mkdir -m 777 /public');
  await ann.script('mkdir -m 777 /public/dir\nmkdir -m 700 /public/closed\ntouch /public/dir/file');
  const { version } = await statOf('/public/dir/file');
  await ann.script('mv /public/dir/file /public/closed\ntouch /public/dir/file');

  const { stderr } = await bob.run(['restore', '/public/dir', '--at', String(version)]);

  assert.match(stderr, /permission denied/i);
  assert.is(await root.script('ls /public/dir'), 'file\n');
});

test('a directory that contains a shared folder is not leased to a user', async () => {
  const holder = { 'offshore-holder': 'cd'.repeat(16) };
  assert.is((await send(ann, { kind: 'take-lease', path: '/home/ann' }, holder)).code, 'locked');
});

test("a user cannot purge a tree with another user's file, even an empty one", async () => {
  await root.script('user set bob --purge allowed\nmkdir -m 777 /open');
  await bob.script('mkdir -m 777 /open/mixed /open/own\ntouch /open/own/a');
  await ann.script('touch /open/mixed/anns');
  await bob.script('rm -r /open/mixed /open/own');

  assert.match((await bob.run(['trash', 'purge', '--yes', '/open/mixed'])).stderr, "other users' files");
  await until(
    'the purge',
    120,
    async () => (await bob.run(['trash', 'purge', '--yes', '/open/own'])).code === 0 || 'refused',
  );
});

test.run();
