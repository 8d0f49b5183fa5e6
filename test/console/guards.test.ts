// Who gets what from the console's calls, without a browser: logins, other sites, other users, ranks, and broken requests.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { calls } from '../../src/console/api/answer-call.ts';
import { byteCalls } from '../../src/console/api/uploads.ts';
import { Person } from '../access/people.ts';
import { LiveCluster, withCluster } from '../cluster/live-cluster.ts';
import { DavUser, type Headers } from '../dav/dav-user.ts';

let cluster: LiveCluster;
let gateway: DavUser;
let anna: Person;
const cookies = { anna: '', bob: '' };
const id = 'ab'.repeat(16);

/** The items of the answer, or the code of its problem. */
async function post(cookie: string, name: string, body: unknown, headers: Headers = {}): Promise<unknown> {
  const { text } = await gateway.ask(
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

const codeOf = async (person: Person): Promise<string> =>
  new URL((await person.must(['console'])).stdout.trim()).hash.slice(1);
const logIn = async (code: string): Promise<string> =>
  String((await gateway.ask('POST', '/api/login', { origin: gateway.url }, code)).headers['set-cookie']);

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, gateways: 1, capacity: '512M' });
  gateway = new DavUser(cluster.url('gateway-1'));
  const [first, bob] = await Promise.all([
    Person.add(cluster, 'anna'),
    Person.add(cluster, 'bob', '--group', 'operators'),
  ]);
  anna = first;
  [cookies.anna, cookies.bob] = await Promise.all([codeOf(anna).then(logIn), codeOf(bob).then(logIn)]);
  await anna.script('cd /home/anna; echo a picture | put - a.jpg; echo "<script>" | put - a.html');
});

test.after(() => cluster?.down());

test('a code logs in once, scripts cannot read its cookie, and logging out ends it', async () => {
  const code = await codeOf(anna);
  const cookie = await logIn(code);
  assert.match(cookie, /HttpOnly; SameSite=Strict/);
  assert.is(await post('', 'login', code), 'invitation-refused');
  await post(cookie, 'logout', '');
  assert.is(await post(cookie, 'me', {}), 'key-refused');
});

test('every call refuses a stranger, a page of another site, and a user below its rank', async () => {
  for (const [name, { who }] of Object.entries({ ...calls, ...byteCalls, live: { who: 'user' } })) {
    assert.is(await post('', name, {}), 'key-refused', name);
    assert.is(await post(cookies.anna, name, {}, { origin: 'http://127.0.0.1:1' }), 'permission-denied', name);
    if (who !== 'user')
      assert.is(await post(who === 'root' ? cookies.bob : cookies.anna, name, {}), 'permission-denied', name);
  }
});

test("an operator gets nothing of another user's files, thumbnails and pieces", async () => {
  const [{ content }] = (await post(cookies.anna, 'stat', { path: '/home/anna/a.jpg' })) as [{ content: string }];
  const jpeg = Buffer.from([0xff, 0xd8, 0xff, 1]);
  await post(cookies.anna, `thumbnail?path=/home/anna/a.jpg&content=${content}`, jpeg);
  assert.equal(
    (await gateway.gets(200, 'GET', '/files/home/anna/a.jpg?thumbnail', { cookie: cookies.anna })).bytes,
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
    await gateway.gets(403, 'GET', `/files${path}`, { cookie: cookies.bob });
    await gateway.gets(401, 'GET', `/files${path}`);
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

test('a page among the files is downloaded, and never shown', async () => {
  const { headers } = await gateway.gets(200, 'GET', '/files/home/anna/a.html', { cookie: cookies.anna });
  assert.equal(
    [headers['content-disposition'], headers['x-content-type-options']],
    ['attachment; filename="a.html"', 'nosniff'],
  );
});

test('broken calls are refused, and the gateway goes on', async () => {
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

test('the gateway of an open cluster shows nothing but links unless it is told to', async () => {
  await withCluster({ trackers: 1, seeders: 0, gateways: 1, access: 'open' }, async (open) => {
    const own = new DavUser(open.url('gateway-1'));
    await own.gets(403, 'POST', '/api/me', { origin: own.url }, '{}');
    await own.gets(403, 'PROPFIND', '/dav/', { depth: '0' });
  });
});

test.run();
