// WebDAV on a live cluster: the litmus suite, locks across gateways, history and authorization. The request sequences
// of Explorer, Finder and Word are reconstructed from bug reports against other servers.

import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { connect } from 'node:net';
import { promisify } from 'node:util';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ShellUser } from '../access/shell-user.ts';
import { LiveCluster, pause } from '../cluster/live-cluster.ts';
import { requireProgram } from '../support/skip.ts';
import { DavUser, type Headers } from './dav-user.ts';

let cluster: LiveCluster;
let anna: ShellUser;
let [ann, bob] = [] as unknown as [DavUser, DavUser];

const home = '/dav/home/anna';

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, gateways: 2, capacity: '512M', shell: 'in-process' });
  [anna] = await Promise.all([
    ShellUser.add(cluster, 'anna'),
    cluster.must(['user', 'add', 'bob']),
    cluster.must(['mkdir', '-m', '777', '/team']),
  ]);
  [ann, bob] = await Promise.all([
    DavUser.withKey(cluster, '--user', 'anna'),
    DavUser.withKey(cluster, '--user', 'bob'),
  ]);
  bob = new DavUser(cluster.url('gateway-2'), bob.key);
});

test.after(() => cluster?.down());

test('litmus passes all 104 tests without a warning', async () => {
  requireProgram('litmus');
  const args = ['-k', `${ann.url}${home}/`, ann.key?.id ?? '', ann.key?.secret ?? ''];
  const { stdout } = await promisify(execFile)('litmus', args, { cwd: cluster.path('.') }).catch(
    (error: { stdout: string }) => error,
  );
  assert.equal(
    stdout.split('\n').filter((line) => /WARNING|FAIL|SKIPPED/.test(line)),
    [],
  );
  assert.is(
    [...stdout.matchAll(/tests run: (\d+) passed, 0 failed/g)].reduce((sum, [, passed]) => sum + Number(passed), 0),
    104,
  );
});

// Sources: mar10/wsgidav#112 for the sequence, swisspol/GCDWebServer#319 for the LOCK without a Depth header.
test('Explorer connects and copies a directory, and a single undo reverts the copy', async () => {
  const clientHeaders = (headers: Headers = {}): Headers => ({
    'user-agent': 'Microsoft-WebDAV-MiniRedir/10.0.22000',
    translate: 'f',
    ...headers,
  });
  const setTimesBody = (time: string): string =>
    `<D:propertyupdate xmlns:D="DAV:" xmlns:Z="urn:schemas-microsoft-com:"><D:set><D:prop><Z:Win32LastModifiedTime>${time}</Z:Win32LastModifiedTime><Z:Win32FileAttributes>00000020</Z:Win32FileAttributes></D:prop></D:set></D:propertyupdate>`;
  const anonymous = new DavUser(ann.url);
  assert.is((await anonymous.expectStatus(200, 'OPTIONS', '/', clientHeaders())).headers['ms-author-via'], 'DAV');
  assert.match(
    String(
      (await anonymous.expectStatus(401, 'PROPFIND', home, clientHeaders({ depth: '0' }))).headers['www-authenticate'],
    ),
    /^Basic /,
  );
  await ann.expectStatus(207, 'PROPFIND', '/', clientHeaders({ depth: '0' }));
  await ann.expectStatus(404, 'PROPFIND', `${home}/desktop.ini`, clientHeaders({ depth: '0' }));
  await ann.expectStatus(201, 'PUT', `${home}/a%EF%80%BAb`, clientHeaders());
  await ann.expectStatus(204, 'DELETE', `${home}/a:b`, clientHeaders());
  await ann.expectStatus(201, 'MKCOL', `${home}/copied`, clientHeaders());
  for (const file of ['one.txt', 'what%EF%80%BF'].map((name) => `${home}/copied/${name}`)) {
    await ann.expectStatus(404, 'PROPFIND', file, clientHeaders({ depth: '0' }));
    await ann.expectStatus(201, 'PUT', file, clientHeaders());
    const token = await ann.lock(200, file, clientHeaders({ timeout: 'Second-3600' }));
    await ann.expectStatus(
      207,
      'PROPPATCH',
      file,
      clientHeaders({ if: `(${token})` }),
      setTimesBody('Fri, 15 Jun 2018 08:00:00 GMT'),
    );
    await ann.expectStatus(200, 'HEAD', file, clientHeaders());
    await ann.expectStatus(204, 'PUT', file, clientHeaders({ if: `(${token})` }), 'bytes');
    await ann.expectStatus(
      207,
      'PROPPATCH',
      file,
      clientHeaders({ if: `(${token})` }),
      setTimesBody('Fri, 15 Jun 2018 08:00:00 GMT'),
    );
    await ann.expectStatus(204, 'UNLOCK', file, clientHeaders({ 'lock-token': token }));
  }
  assert.equal(await ann.list(`${home}/copied`, clientHeaders()), [
    `${home}/copied/`,
    `${home}/copied/one.txt`,
    `${home}/copied/what\uf03f`,
  ]);
  assert.is(await anna.script("stat -c '%s %Y' '/home/anna/copied/what?'"), '5 1529049600\n');
  const [last = ''] = (await anna.must(['log', '--json', '/home/anna'])).stdout.split('\n');
  await anna.must(['undo', '--yes', String(JSON.parse(last).index)]);
  await ann.expectStatus(404, 'PROPFIND', `${home}/copied`, clientHeaders({ depth: '0' }));
});

// Sources: pydio/pydio-core#581 and owncloud/core#24753 for the sequence, sabre.io/dav/clients/finder for the chunked
// body.
test('Finder copies a file with an NFD name, and a PUT whose body was dropped by a proxy is rejected', async () => {
  const clientHeaders = (headers: Headers = {}): Headers => ({
    'user-agent': 'WebDAVFS/3.0.0 (03008000) Darwin/15.4.0 (x86_64)',
    ...headers,
  });
  const [file, appleDouble] = [`${home}/Mu%CC%88ll.bin`, `${home}/._Mu%CC%88ll.bin`];
  const bytes = randomBytes(5_000_000);
  const quota =
    '<D:propfind xmlns:D="DAV:"><D:prop><D:quota-available-bytes/><D:quota-used-bytes/><D:quota/></D:prop></D:propfind>';
  assert.match(String((await ann.expectStatus(200, 'OPTIONS', `${home}/`, clientHeaders())).headers['dav']), /^1, 2/);
  assert.match(
    (await ann.expectStatus(207, 'PROPFIND', `${home}/`, clientHeaders({ depth: '0' }), quota)).text,
    /quota-available-bytes>[1-9]/,
  );
  for (const [path, body] of [
    [file, bytes],
    [appleDouble, Buffer.alloc(4096)],
  ] as const) {
    await ann.expectStatus(404, 'PROPFIND', path, clientHeaders({ depth: '0' }));
    await ann.expectStatus(201, 'PUT', path, clientHeaders());
    const token = await ann.lock(200, path, clientHeaders({ depth: '0', timeout: 'Second-600' }));
    const chunked = clientHeaders({
      if: `(${token})`,
      'transfer-encoding': 'Chunked',
      'x-expected-entity-length': String(body.length),
    });
    await ann.expectStatus(200, 'GET', path, clientHeaders());
    await ann.expectStatus(204, 'PUT', path, chunked, body);
    await ann.expectStatus(400, 'PUT', path, chunked, '');
    await ann.expectStatus(204, 'UNLOCK', path, clientHeaders({ 'lock-token': token }));
  }
  assert.ok((await ann.expectStatus(200, 'GET', file, clientHeaders())).bytes.equals(bytes));
  assert.is(await anna.script('stat -c %s /home/anna/Müll.bin /home/anna/._Müll.bin'), '5000000\n4096\n');
});

// Sources: mikedeboer/jsDAV#129 for the headers, sabre-io/dav#980 for the Lock-Token header, sabre-io/dav#1672 for the
// expired lock.
test('a lock taken by Word applies on every gateway, and can be reused after expiry unless the file has changed', async () => {
  const clientHeaders = (headers: Headers = {}): Headers => ({
    'user-agent': 'Microsoft Office Word 2014',
    translate: 'f',
    ...headers,
  });
  const file = '/dav/team/plan.docx';
  await ann.expectStatus(201, 'PUT', file, {}, 'first');
  await anna.must(['chmod', '666', '/team/plan.docx']);
  await new DavUser(ann.url).expectStatus(200, 'OPTIONS', '/dav/team/', clientHeaders({ authorization: 'Bearer' }));
  await new DavUser(ann.url).expectStatus(401, 'HEAD', file, clientHeaders({ authorization: 'Bearer' }));
  await ann.expectStatus(200, 'HEAD', file, clientHeaders());
  const token = await ann.lock(200, file, clientHeaders({ timeout: 'Second-3600' }));
  await ann.expectStatus(200, 'GET', file, clientHeaders({ depth: '0' }));
  await cluster.cluster('kill', 'gateway-1');
  for (const method of ['PUT', 'DELETE']) await bob.expectStatus(423, method, file, { 'lock-token': token });
  await bob.expectStatus(423, 'MOVE', '/dav/team', { destination: '/dav/home/bob/team' });
  assert.match((await bob.expectStatus(207, 'PROPFIND', file, { depth: '0' })).text, 'PC\\user');
  await cluster.cluster('start', 'gateway-1');
  await ann.expectStatus(204, 'PUT', file, clientHeaders({ 'lock-token': token }), 'second');
  await ann.expectStatus(200, 'LOCK', file, clientHeaders({ if: `(${token})`, timeout: 'Second-1' }));
  while ((await bob.expectStatus(207, 'PROPFIND', file, { depth: '0' })).text.includes('activelock'))
    await bob.request('PUT', '/dav/team/tick').then(() => pause(300));
  await ann.expectStatus(200, 'LOCK', file, clientHeaders({ if: `(${token})`, timeout: 'Second-1' }));
  while ((await bob.request('PUT', file, {}, 'of bob')).status === 423) await pause(300);
  await ann.expectStatus(412, 'PUT', file, clientHeaders({ if: `(${token})` }), 'too late');
  await ann.expectStatus(204, 'UNLOCK', file, clientHeaders({ 'lock-token': token }));
  assert.is((await ann.expectStatus(200, 'GET', file)).text, 'of bob');
  await bob.lock(200, file);
  await anna.must(['lock', '--break', '/team/plan.docx']);
  await ann.expectStatus(204, 'DELETE', file);
});

test('snapshots are served read-only under /past', async () => {
  await ann.expectStatus(201, 'PUT', `${home}/diary`, {}, 'then');
  await cluster.must(['snapshot', 'create', 'monday']);
  await ann.expectStatus(204, 'PUT', `${home}/diary`, {}, 'now');
  assert.equal(await ann.list('/past/'), ['/past/', '/past/monday/']);
  assert.is((await ann.expectStatus(200, 'GET', '/past/monday/home/anna/diary')).text, 'then');
  await ann.expectStatus(403, 'PUT', '/past/monday/home/anna/diary');
  await bob.expectStatus(403, 'GET', '/past/monday/home/anna/diary');
  await ann.expectStatus(404, 'GET', '/past/never/home/anna/diary');
});

test("a key is limited by its user's permissions and its scope, and is rejected once revoked", async () => {
  await ann.expectStatus(201, 'MKCOL', `${home}/open`);
  const scoped = await DavUser.withKey(cluster, '--user', 'anna', '--path', '/home/anna/open', '--rights', 'read,list');
  await scoped.list(`${home}/open`);
  for (const user of [bob, scoped]) {
    for (const method of ['GET', 'PROPFIND', 'PUT', 'DELETE']) await user.expectStatus(403, method, `${home}/diary`);
    await user.expectStatus(403, 'COPY', `${home}/diary`, { destination: '/dav/team/stolen' });
    await user.expectStatus(403, 'PUT', `${home}/open/new`);
    await user.lock(403, `${home}/open`);
  }
  await new DavUser(ann.url, { id: ann.key?.id ?? '', secret: 'x'.repeat(40) }).expectStatus(
    401,
    'GET',
    `${home}/diary`,
  );
  await ann.expectStatus(403, 'GET', `${home}/diary`, { host: 'nas.example' });
  await anna.must(['key', 'remove', scoped.key?.id ?? '']);
  await scoped.expectStatus(401, 'PROPFIND', `${home}/open`, { depth: '0' });
});

test('malformed requests are rejected and store nothing', async () => {
  const before = await ann.list(home);
  await ann.expectStatus(
    400,
    'PROPFIND',
    home,
    { depth: '0' },
    '<!DOCTYPE a [<!ENTITY b "c">]><propfind xmlns="DAV:"><allprop/></propfind>',
  );
  await ann.expectStatus(400, 'PROPPATCH', home, {}, `<propertyupdate xmlns="DAV:">${'<a>'.repeat(50_000)}`);
  await ann.expectStatus(400, 'PUT', `${home}/part`, { 'content-range': 'bytes 0-0/9' }, 'x');
  for (const name of ['%2e%2e/x', 'a%00b', 'a%2Fb', '%ff']) await ann.expectStatus(400, 'PUT', `${home}/${name}`);
  const { port, hostname } = new URL(ann.url);
  const head = `PUT ${home}/cut HTTP/1.1\r\nhost: ${hostname}\r\nauthorization: Basic ${btoa(`${ann.key?.id}:${ann.key?.secret}`)}\r\ncontent-length: 9000000\r\n\r\n`;
  await new Promise((closed) =>
    connect(Number(port), hostname)
      .on('error', closed)
      .on('close', closed)
      .resume()
      .end(head + 'x'.repeat(5_000_000)),
  );
  assert.equal(await ann.list(home), before);
});

test.run();
