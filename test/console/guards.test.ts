// Tests the console's API without a browser: authentication, cross-origin requests, isolation between users, privilege
// levels and malformed requests.

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { calls } from '../../src/console/api/dispatch.ts';
import type { FileChangeResult } from '../../src/console/api/file-calls.ts';
import { binaryCalls } from '../../src/console/api/uploads.ts';
import type { Operation } from '../../src/model/operation.ts';
import { ShellUser } from '../access/shell-user.ts';
import { LiveCluster, withCluster } from '../cluster/live-cluster.ts';
import { DavUser, type Headers } from '../dav/dav-user.ts';
import { processClient } from '../support/process-client.ts';

let cluster: LiveCluster;
let gateway: DavUser;
let anna: ShellUser;
let bob: ShellUser;
const cookies = { anna: '', bob: '' };
const id = 'ab'.repeat(16);

/** Calls the API, and returns the items of the response or its error code. */
async function post(cookie: string, name: string, body: unknown, headers: Headers = {}): Promise<unknown> {
  const { text } = await gateway.request(
    'POST',
    `/api/${name}`,
    { cookie, origin: gateway.url, ...headers },
    typeof body === 'string' || body instanceof Uint8Array ? body : JSON.stringify(body),
  );
  const lines = text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  return lines.at(-1).problem?.code ?? lines.slice(0, -1).map(({ item }) => item);
}

const loginCodeOf = async (user: ShellUser): Promise<string> =>
  new URL((await user.must(['console'])).stdout.trim()).hash.slice(1);
const logIn = async (code: string): Promise<string> =>
  String((await gateway.request('POST', '/api/login', { origin: gateway.url }, code)).headers['set-cookie']);

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, gateways: 1, capacity: '512M', shell: 'in-process' });
  gateway = new DavUser(cluster.url('gateway-1'));
  [anna, bob] = await Promise.all([
    ShellUser.add(cluster, 'anna'),
    ShellUser.add(cluster, 'bob', '--group', 'operators'),
  ]);
  [cookies.anna, cookies.bob] = await Promise.all([loginCodeOf(anna).then(logIn), loginCodeOf(bob).then(logIn)]);
  await anna.script('cd /home/anna; echo a picture | put - a.jpg; echo "<script>" | put - a.html');
});

test.after(() => cluster?.down());

test('a login code works only once, its cookie is HttpOnly, and logging out revokes the cookie', async () => {
  const code = await loginCodeOf(anna);
  const cookie = await logIn(code);
  assert.match(cookie, /HttpOnly; SameSite=Strict/);
  assert.is(await post('', 'login', code), 'invitation-refused');
  await post(cookie, 'logout', '');
  assert.is(await post(cookie, 'me', {}), 'key-refused');
});

test('the cookie name derives from the cluster id, and the node-based name of an earlier release still works', async () => {
  const { cluster: id } = JSON.parse((await cluster.must(['status', '--json'])).stdout);
  const { nodes } = JSON.parse(readFileSync(`${cluster.dir}/gateway-1/trust.json`, 'utf8')).trust;
  const legacyCookie = cookies.anna.replace(/^[^=]+/, `offshore-${nodes[0].key.slice(0, 12)}`);
  assert.match(cookies.anna, `offshore-${id.slice(0, 12)}=`);
  assert.equal(await post(legacyCookie, 'me', {}), await post(cookies.anna, 'me', {}));
});

test('every call rejects unauthenticated callers, cross-origin requests and users without the required privilege', async () => {
  for (const [name, { who }] of Object.entries({ ...calls, ...binaryCalls, live: { who: 'user' } })) {
    assert.is(await post('', name, {}), 'key-refused', name);
    assert.is(await post(cookies.anna, name, {}, { origin: 'http://127.0.0.1:1' }), 'permission-denied', name);
    if (who !== 'user')
      assert.is(await post(who === 'root' ? cookies.bob : cookies.anna, name, {}), 'permission-denied', name);
  }
});

test("an operator cannot access another user's files, thumbnails or upload pieces", async () => {
  const [{ content }] = (await post(cookies.anna, 'stat', { path: '/home/anna/a.jpg' })) as [{ content: string }];
  const jpeg = Buffer.from([0xff, 0xd8, 0xff, 1]);
  await post(cookies.anna, `thumbnail?path=/home/anna/a.jpg&content=${content}`, jpeg);
  assert.equal(
    (await gateway.expectStatus(200, 'GET', '/files/home/anna/a.jpg?thumbnail', { cookie: cookies.anna })).bytes,
    jpeg,
  );
  await post(cookies.anna, 'pieces', { upload: id });
  await post(cookies.anna, `piece?upload=${id}&number=0`, 'secret');
  for (const path of [
    '/home/anna/a.jpg',
    '/home/anna/a.jpg?thumbnail',
    '/home/anna?zip',
    `/.offshore/uploads/~${id}/0`,
  ]) {
    await gateway.expectStatus(403, 'GET', `/files${path}`, { cookie: cookies.bob });
    await gateway.expectStatus(401, 'GET', `/files${path}`);
  }
  assert.is(
    await post(cookies.bob, 'publish', {
      upload: id,
      operation: id,
      pieces: 1,
      path: '/home/bob/x',
      bytes: 6,
      mtimeMs: 0,
    }),
    'permission-denied',
  );
  assert.is(await post(cookies.bob, `piece?upload=${id}&number=0`, 'planted'), 'permission-denied');
  assert.equal(await post(cookies.bob, 'search', { path: '/', words: 'a.', endings: [], bytesMin: 0, sinceMs: 0 }), []);
  assert.not.match(
    JSON.stringify([
      await post(cookies.bob, 'log', { path: '/' }),
      await post(cookies.bob, 'whatIf', { lose: ['seeder-1'] }),
      await post(cookies.bob, 'filesAtRisk', { lose: ['seeder-1'] }),
    ]),
    'a.jpg',
  );
});

const stat = async (cookie: string, path: string) =>
  ((await post(cookie, 'stat', { path })) as [{ content: string; bytes: number }])[0];

test('a thumbnail is readable only by users who can currently read its image', async () => {
  await cluster.must(['mkdir', '-m', '777', '/pub']);
  await anna.script('echo a shared picture | put - /pub/p.jpg');
  const { content } = await stat(cookies.anna, '/pub/p.jpg');
  const jpeg = Buffer.from([0xff, 0xd8, 0xff, 2]);
  await post(cookies.anna, `thumbnail?path=/pub/p.jpg&content=${content}`, jpeg);
  const stored = `/.offshore/thumbnails/${(await anna.script('stat -c %u /pub/p.jpg')).trim()}/${content}`;
  assert.equal(
    (await gateway.expectStatus(200, 'GET', '/files/pub/p.jpg?thumbnail', { cookie: cookies.bob })).bytes,
    jpeg,
  );
  assert.is(await post(cookies.bob, 'copy', { pairs: [[stored, '/home/bob/kept']] }), 'permission-denied');
  await anna.must(['chmod', '600', '/pub/p.jpg']);
  for (const path of ['/pub/p.jpg?thumbnail', stored])
    await gateway.expectStatus(403, 'GET', `/files${path}`, { cookie: cookies.bob });
  await gateway.expectStatus(200, 'GET', `/files${stored}`, { cookie: cookies.anna });
});

test("claiming the content id of a private picture in the owner's shared file does not open its thumbnail", async () => {
  await anna.script('echo private | put - /home/anna/private.jpg; touch /pub/open.jpg; chmod 666 /pub/open.jpg');
  const { content: contentId } = await stat(cookies.anna, '/home/anna/private.jpg');
  await post(
    cookies.anna,
    `thumbnail?path=/home/anna/private.jpg&content=${contentId}`,
    Buffer.from([0xff, 0xd8, 0xff, 4]),
  );
  const stored = `/files/.offshore/thumbnails/${(await anna.script('stat -c %u /pub/open.jpg')).trim()}/${contentId}`;
  await gateway.expectStatus(200, 'GET', stored, { cookie: cookies.anna });
  const text = 'x'.repeat(100_000);
  await bob.must(['put', '-', '/home/bob/bundle'], { stdin: text });
  const { files, close } = processClient(cluster.trackerUrls, { credential: bob.credential });
  const { signal } = new AbortController();
  const { version: stamp, storageClass } = await files.stat('/home/bob/bundle', 'never', signal);
  const bundle = { chunk: createHash('sha256').update(text).digest('hex'), bytes: text.length };
  const content = {
    kind: 'bundled',
    bytes: 5000,
    chunkBytes: 1 << 22,
    storageClass,
    contentId,
    stamp,
    bundle,
    offset: 0,
  };
  const forgery = { kind: 'publish', path: '/pub/open.jpg', parents: 'must-exist', attributes: {}, content };
  const [outcome] = await files.run([forgery as Operation], { signal }).finally(close);
  assert.ok(outcome?.ok, JSON.stringify(outcome));
  assert.is((await anna.script('stat -c %U /pub/open.jpg')).trim(), 'anna');
  await gateway.expectStatus(403, 'GET', stored, { cookie: cookies.bob });
});

test("guests and grantees get the owner's thumbnail of a picture in a closed home, and search finds it", async () => {
  const link = await anna.script(
    'mkdir /home/anna/g; cd /home/anna/g; echo granted | put - g.jpg; grant view . bob -q; share .',
  );
  const jpeg = Buffer.from([0xff, 0xd8, 0xff, 3]);
  await post(
    cookies.anna,
    `thumbnail?path=/home/anna/g/g.jpg&content=${(await stat(cookies.anna, '/home/anna/g/g.jpg')).content}`,
    jpeg,
  );
  const search = async () =>
    JSON.stringify(
      await post(cookies.bob, 'search', { path: '/home', words: '.jpg', endings: [], bytesMin: 0, sinceMs: 0 }),
    ).match(/"\w+\.jpg"/g);

  for (const folder of [new URL(link).pathname, '/files/home/anna/g/'])
    assert.equal(
      (await gateway.expectStatus(200, 'GET', `${folder}g.jpg?thumbnail`, { cookie: cookies.bob })).bytes,
      jpeg,
    );
  assert.equal(await search(), ['"g.jpg"']);
  await anna.must(['grant', 'remove', '/home/anna/g', 'bob']);
  await gateway.expectStatus(403, 'GET', '/files/home/anna/g/g.jpg?thumbnail', { cookie: cookies.bob });
  assert.is(await search(), null);
});

test('an upload neither writes to nor publishes from a staging directory that another user created', async () => {
  const upload = 'cd'.repeat(16);
  const folder = `/.offshore/uploads/~${upload}`;
  await bob.script(`mkdir -m 777 '${folder}'; echo planted | put - '${folder}/0'`);
  assert.is(await post(cookies.anna, `piece?upload=${upload}&number=1`, 'secret'), 'permission-denied');
  const file = { path: '/home/anna/planted', bytes: 8, mtimeMs: 0 };
  assert.is(await post(cookies.anna, 'publish', { upload, operation: upload, pieces: 1, ...file }), 'not-found');
});

test('a large upload that cannot be published is rejected before its first piece, or its pieces are removed', async () => {
  await cluster.must(['shell', '--fail-fast'], { stdin: 'mkdir -m 777 /small; quota set --space 1M /small' });
  const begin = (path: string) => post(cookies.anna, 'pieces', { upload: 'ef'.repeat(16), path, bytes: 20e6 });
  assert.is(await begin('/small/film'), 'quota-exceeded');
  assert.is(await begin('/home/bob/film'), 'permission-denied');
  assert.equal(await begin('/home/anna/film'), [[]]);
  const upload = 'ef'.repeat(16);
  await post(cookies.anna, `piece?upload=${upload}&number=0`, Buffer.alloc(5e6, 1));
  const file = { path: '/small/film', bytes: 5e6, mtimeMs: 0 };
  assert.is(await post(cookies.anna, 'publish', { upload, operation: upload, pieces: 1, ...file }), 'quota-exceeded');
  assert.is(await post(cookies.anna, 'stat', { path: `/.offshore/uploads/~${upload}` }), 'not-found');
});

test("a zip from the console or a link skips the user's own unreadable files, and includes the rest", async () => {
  const link = await anna.script(
    'mkdir /home/anna/z; cd /home/anna/z; echo open | put - a; echo closed | put - b; chmod 200 b; mkdir c; cp a c/d; chmod 600 c; echo last | put - e; share .',
  );
  for (const path of ['/files/home/anna/z', new URL(link.trim()).pathname]) {
    const { text } = await gateway.expectStatus(200, 'GET', `${path}?zip`, { cookie: cookies.anna });
    assert.equal(text.match(/open|closed|last/g), ['open', 'last'], path);
  }
});

test('search matches both composed and decomposed Unicode names, and supports glob patterns', async () => {
  const names = ['Mu\u0308ller.pdf', 'müller.pdf.txt', 'what?.txt'];
  await anna.script(`mkdir /home/anna/s; cd /home/anna/s; touch ${names.map((name) => `'${name}'`).join(' ')}`);
  const search = async (words: string): Promise<readonly number[]> => {
    const entries = await post(cookies.anna, 'search', {
      path: '/home/anna/s',
      words,
      endings: [],
      bytesMin: 0,
      sinceMs: 0,
    });
    return (entries as { name: string }[]).map(({ name }) => names.indexOf(name));
  };
  assert.equal(await search('müller'), [0, 1]);
  assert.equal(await search('mu\u0308ller'), [0, 1]);
  assert.equal(await search('*.pdf'), [0]);
  assert.equal(await search('mü*.txt'), [1]);
  assert.equal(await search('at?'), [2]);
});

test('a rejected change is never reported as successful, and a partial change reports how much was done', async () => {
  await anna.script('echo gone | put - /home/anna/gone; rm /home/anna/gone');
  const trash = (await post(cookies.anna, 'trash', {})) as { ino: number; path: string }[];
  const ino = trash.find(({ path }) => path === '/home/anna/gone')?.ino;
  await cluster.must(['shell', '--fail-fast'], { stdin: 'mkdir -m 777 /full; quota set --space 1 /full' });
  for (const to of ['/full/gone', '/full/new/gone'])
    assert.is(await post(cookies.anna, 'putBack', { ino, to }), 'quota-exceeded');
  assert.is(await post(cookies.anna, 'stat', { path: '/full/new' }), 'not-found');
  const outcomeOf = async (name: string, body: unknown): Promise<readonly unknown[]> => {
    const [{ done, problem }] = (await post(cookies.anna, name, body)) as [FileChangeResult];
    return [done, problem !== undefined];
  };
  assert.equal(await outcomeOf('undo', { operation: '12'.repeat(16) }), [0, true]);
  const pairs = ['/home/anna/copy.jpg', '/full/copy.jpg'].map((to) => ['/home/anna/a.jpg', to]);
  assert.equal(await outcomeOf('copy', { pairs }), [1, true]);
});

test('directories and files created in a team directory are group-writable', async () => {
  await cluster.must(['shell', '--fail-fast'], { stdin: 'mkdir /ops; chgrp operators /ops; chmod 2775 /ops' });
  const operation = '34'.repeat(16);
  await post(cookies.bob, 'makeFolder', { folder: '/ops', name: 'a' });
  await post(cookies.bob, 'makeFolders', { paths: ['/ops/b'], operation });
  await post(cookies.bob, `files?operation=${operation}`, '{"path":"/ops/c/d","bytes":1,"mtimeMs":0}\nx');
  await post(cookies.bob, 'pieces', { upload: operation });
  await post(cookies.bob, `piece?upload=${operation}&number=0`, 'x');
  await post(cookies.bob, 'publish', { upload: operation, operation, pieces: 1, path: '/ops/e', bytes: 1, mtimeMs: 0 });
  assert.is(await bob.script('cd /ops; stat -c %a a b c c/d e'), '2775\n2775\n2775\n664\n664\n');
});

test("the load history includes the gateway's own requests", async () => {
  const [nodes] = (await post(cookies.bob, 'load', {})) as [{ role: string; minutes: { requests: number }[] }[]];
  assert.ok(nodes.some(({ role, minutes }) => role === 'gateway' && minutes.some(({ requests }) => requests > 0)));
});

test('a stored HTML file is served as an attachment, not rendered', async () => {
  const { headers } = await gateway.expectStatus(200, 'GET', '/files/home/anna/a.html', { cookie: cookies.anna });
  assert.equal(
    [headers['content-disposition'], headers['x-content-type-options']],
    ['attachment; filename="a.html"', 'nosniff'],
  );
});

test('malformed calls are rejected, and the gateway keeps running', async () => {
  for (const name of Object.keys(calls).filter((each) => calls[each as keyof typeof calls].who === 'user'))
    assert.is(await post(cookies.anna, name, '{"path":'), 'bad-request', name);
  for (const path of ['', 'a', '/..', '/a//b', '/\ud800'])
    assert.is(await post(cookies.anna, 'stat', { path }), 'bad-request', path);
  assert.is(await post(cookies.anna, 'constructor', {}), 'no-such-route');
  assert.is(
    await post(cookies.anna, `files?operation=${id}`, '{"path":"/home/anna/cut","bytes":9,"mtimeMs":0}\nabc'),
    'bad-request',
  );
  assert.is(
    await post(cookies.anna, `files?operation=${id}&sha256=00`, '{"path":"/home/anna/cut","bytes":3,"mtimeMs":0}\nabc'),
    'unreachable',
  );
  assert.is(await post(cookies.anna, 'stat', { path: '/home/anna/cut' }), 'not-found');
});

test('the gateway of an open cluster denies access to the console and WebDAV by default', async () => {
  await withCluster(
    { trackers: 1, seeders: 0, gateways: 1, access: 'open', shell: 'in-process' },
    async (openCluster) => {
      const client = new DavUser(openCluster.url('gateway-1'));
      await client.expectStatus(403, 'POST', '/api/me', { origin: client.url }, '{}');
      await client.expectStatus(403, 'PROPFIND', '/dav/', { depth: '0' });
    },
  );
});

test.run();
