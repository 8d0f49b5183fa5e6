// WebDAV semantics on a live cluster: permissions of saved files, checksums, names, timestamps and details of RFC 4918.

import { createHash, randomBytes } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import { inMemory } from '../../src/client/write/joined-source.ts';
import { handleDav } from '../../src/dav/handle-dav.ts';
import type { DavError } from '../../src/dav/dav-error.ts';
import type { HttpRequest } from '../../src/http/request.ts';
import type { AttributeChange } from '../../src/model/operation.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { type ProcessClient, processClient } from '../support/process-client.ts';
import { DavUser, type Headers, lockInfo } from './dav-user.ts';

let cluster: LiveCluster;
let client: ProcessClient;
let root: RemoteFiles;
let [ann, ben, guest] = [] as unknown as [DavUser, DavUser, DavUser];

const { signal } = new AbortController();
const home = '/dav/home/anna';
const explorer = { 'user-agent': 'Microsoft-WebDAV-MiniRedir/10.0.22000' };
const propfind = (names: string): string => `<propfind xmlns="DAV:"><prop>${names}</prop></propfind>`;
const proppatch = (names: string, attributes = ''): string =>
  `<propertyupdate xmlns="DAV:" ${attributes}><set><prop>${names}</prop></set></propertyupdate>`;
const store = (path: string, text: string, attributes: AttributeChange = {}): Promise<unknown> =>
  root.upload(inMemory(Buffer.from(text)), path, { signal, attributes, parents: 'make' });
const setAttributes = (path: string, change: AttributeChange): Promise<unknown> =>
  root.run([{ kind: 'set-attributes', path, change, follow: 'never' }], { signal });
const modeOf = async (path: string): Promise<string> => (await root.stat(path, 'never', signal)).mode.toString(8);

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, gateways: 1, capacity: '512M', shell: 'in-process' });
  await cluster.must(['shell', '--fail-fast'], {
    stdin:
      'user add anna --group staff; user add ben --group staff; user add guest; mkdir /team; chgrp staff /team; chmod 2775 /team; mkdir -m 777 /open',
  });
  const keyOf = (user: string): Promise<DavUser> => DavUser.withKey(cluster, '--user', user);
  [ann, ben, guest] = await Promise.all([keyOf('anna'), keyOf('ben'), keyOf('guest')]);
  client = processClient(cluster.trackerUrls);
  root = client.files;
});

test.after(async () => {
  await client?.close();
  await cluster?.down();
});

test('saving preserves the mode and group of a file, however the application replaces it', async () => {
  const { gid } = await root.stat('/team', 'never', signal);
  const [file, temporary] = ['/dav/open/safe', '/dav/open/safe.tmp'];
  const moveIn = (status: number) => ann.expectStatus(status, 'MOVE', temporary, { destination: file });
  const saves = {
    'MOVE over it': () => moveIn(204),
    'COPY over it': () => ann.expectStatus(204, 'COPY', temporary, { destination: file }),
    'DELETE, then MOVE': () => ann.expectStatus(204, 'DELETE', file).then(() => moveIn(201)),
    'MOVE away, then MOVE': () =>
      ann.expectStatus(201, 'MOVE', file, { destination: `${file}.old` }).then(() => moveIn(201)),
  };
  await ann.expectStatus(201, 'PUT', file, {}, 'first');
  await setAttributes('/open/safe', { mode: 0o660, gid });
  for (const [name, save] of Object.entries(saves)) {
    await ann.request('PUT', temporary, {}, name);
    await save();
    assert.is(await modeOf('/open/safe'), '660', name);
    assert.is((await ben.expectStatus(200, 'GET', file)).text, name);
    await guest.expectStatus(403, 'GET', file);
  }
});

test('if a save cannot preserve the group, the new group does not inherit its permissions', async () => {
  await store('/open/foreign', 'x', { mode: 0o664, gid: 4242 });
  await ann.expectStatus(201, 'PUT', '/dav/open/foreign.tmp');
  await setAttributes('/open/foreign.tmp', { mode: 0o600 });
  await ann.expectStatus(204, 'MOVE', '/dav/open/foreign.tmp', { destination: '/dav/open/foreign' });
  assert.is(await modeOf('/open/foreign'), '644');
});

test('undo reverts a save made with a conditional MOVE', async () => {
  const [file, temporary] = [`${home}/draft`, `${home}/draft.tmp`];
  await ann.expectStatus(201, 'PUT', file, {}, 'old');
  await setAttributes('/home/anna/draft', { mode: 0o600 });
  const etag = String((await ann.expectStatus(201, 'PUT', temporary, {}, 'new')).headers.etag);
  await ann.expectStatus(204, 'MOVE', temporary, { destination: file, 'if-match': etag });
  const [last = ''] = (await cluster.must(['log', '--json', '/home/anna'])).stdout.split('\n');
  await cluster.must(['undo', '--yes', String(JSON.parse(last).index)]);
  assert.equal(
    [(await ann.expectStatus(200, 'GET', file)).text, (await ann.expectStatus(200, 'GET', temporary)).text],
    ['old', 'new'],
  );
});

test("a file that is moved out of another user's folder and over a file keeps its mode in the trash", async () => {
  await ann.expectStatus(201, 'MKCOL', `${home}/shared`);
  await cluster.must(['grant', 'edit', '/home/anna/shared', 'ben']);
  for (const path of [`${home}/shared/note`, '/dav/open/note']) await ben.expectStatus(201, 'PUT', path);
  await setAttributes('/home/anna/shared/note', { mode: 0o600 });
  await ben.expectStatus(204, 'MOVE', `${home}/shared/note`, { destination: '/dav/open/note' });
  await cluster.must(['trash', 'restore', '/home/anna/shared/note']);
  assert.equal([await modeOf('/home/anna/shared/note'), await modeOf('/open/note')], ['600', '644']);
});

test('two existing files keep their modes when they swap names', async () => {
  const { uid } = await root.stat('/home/anna', 'never', signal);
  await store('/home/anna/x', 'x', { uid, mode: 0o600 });
  await store('/home/anna/y', 'y', { uid, mode: 0o644 });
  for (const [from, to] of ['xt', 'yx', 'ty'])
    await ann.expectStatus(201, 'MOVE', `${home}/${from}`, { destination: `${home}/${to}` });
  assert.equal([await modeOf('/home/anna/x'), await modeOf('/home/anna/y')], ['644', '600']);
});

test("group members can add to each other's directories, and lock and save each other's files", async () => {
  await ann.expectStatus(201, 'MKCOL', '/dav/team/plans');
  await ann.expectStatus(201, 'PUT', '/dav/team/plans/a.docx');
  await ben.expectStatus(201, 'PUT', '/dav/team/plans/b.docx');
  const token = await ben.lock(200, '/dav/team/plans/a.docx');
  await ben.expectStatus(204, 'PUT', '/dav/team/plans/a.docx', { if: `(${token})` }, 'saved');
  const time = proppatch('<Win32LastModifiedTime xmlns="z">Fri, 15 Jun 2018 08:00:00 GMT</Win32LastModifiedTime>');
  const { text } = await ben.expectStatus(207, 'PROPPATCH', '/dav/team/plans/a.docx', { if: `(${token})` }, time);
  assert.match(text, '403 Forbidden', 'only the owner can set the modification time');
  await guest.expectStatus(403, 'PUT', '/dav/team/plans/c.docx');
});

test('a PROPFIND cannot amplify its response with long namespaces or repeated properties', async () => {
  const names = Array.from({ length: 200 }, (_, at) => `<z:p${at}/>`).join('');
  for (const length of [100_000, 1000]) {
    const body = `<propfind xmlns="DAV:" xmlns:z="${'u'.repeat(length)}"><prop>${names}</prop></propfind>`;
    await ann.expectStatus(400, 'PROPFIND', home, { depth: '0' }, body);
  }
  await ann.expectStatus(207, 'PROPPATCH', home, {}, proppatch(`<big xmlns="z">${'x'.repeat(10_000)}</big>`));
  const { bytes } = await ann.expectStatus(
    207,
    'PROPFIND',
    home,
    { depth: '0' },
    propfind('<big xmlns="z"/>'.repeat(200)),
  );
  assert.ok(bytes.length > 10_000 && bytes.length < 11_000, `${bytes.length} bytes`);
});

test('checksums are verified on upload, and reported for the current content', async () => {
  const checksum = (algorithm: string, bytes: string | Buffer): string =>
    createHash(algorithm).update(bytes).digest('hex');
  const file = `${home}/summed`;
  const assertChecksums = async (bytes: string | Buffer): Promise<void> => {
    const query = propfind('<checksums xmlns="http://owncloud.org/ns"/>');
    const { text } = await ann.expectStatus(207, 'PROPFIND', home, { depth: '1' }, query);
    assert.equal(text.match(/SHA1:[^<]*/g), [`SHA1:${checksum('sha1', bytes)} MD5:${checksum('md5', bytes)}`]);
  };
  for (const bytes of [Buffer.from('small'), randomBytes(2000), randomBytes(4 * 2 ** 20)]) {
    const headers = { 'oc-checksum': `SHA1:${checksum('sha1', bytes)}` };
    assert.ok((await ann.request('PUT', file, headers, bytes)).status < 300);
    await ann.expectStatus(400, 'PUT', file, headers, Buffer.from(bytes).fill('!', 0, 4));
    await ann.expectStatus(400, 'PUT', file, { 'content-md5': `${'A'.repeat(22)}==` }, bytes);
    assert.ok((await ann.expectStatus(200, 'GET', file)).bytes.equals(bytes));
    await assertChecksums(bytes);
  }
  await ann.expectStatus(204, 'PUT', file, {}, 'without a header');
  await assertChecksums('without a header');
  await store('/home/anna/summed', 'from the shell');
  await assertChecksums('from the shell');
});

test('every listed URL resolves to the correct file', async () => {
  const names = ['10:30', '10\uf03a30', 'only\uf03f', 'what?', 'end.', 'ü'.repeat(120), 'u\u0308', 'ü', '#%41 +\\\n'];
  for (const name of names) await store(`/open/names/${name}`, name);
  const contents = async (headers: Headers): Promise<readonly string[]> => {
    const { text } = await ann.expectStatus(207, 'PROPFIND', '/dav/open/names', { depth: '1', ...headers });
    const hrefs = [...text.matchAll(/<D:href>([^<]*[^/])</g)].map(([, href = '']) => href);
    return (
      await Promise.all(hrefs.map(async (href) => (await ann.expectStatus(200, 'GET', href, headers)).text))
    ).sort();
  };
  assert.equal(await contents({}), names.toSorted());
  assert.equal(await contents(explorer), names.slice(1).sort());
  await ann.expectStatus(200, 'GET', encodeURI(`/dav/open/names/${'u\u0308'.repeat(120)}`));
  for (const name of ['a\uf03ab', 'ä'.repeat(120)]) {
    await ann.expectStatus(201, 'PUT', encodeURI(`${home}/${name}`));
    await root.stat(`/home/anna/${name}`, 'never', signal);
  }
});

test('a timestamp before 1970 is stored, and an invalid timestamp is rejected', async () => {
  const file = `${home}/dated`;
  await ann.expectStatus(201, 'PUT', file, { 'x-oc-mtime': '-86400' });
  assert.match((await ann.expectStatus(207, 'PROPFIND', file, { depth: '0' })).text, 'Wed, 31 Dec 1969 00:00:00 GMT');
  await ann.expectStatus(400, 'PUT', file, { 'x-oc-mtime': 'yesterday' });
  const { text } = await ann.expectStatus(
    207,
    'PROPPATCH',
    file,
    {},
    proppatch('<lastmodified>yesterday</lastmodified>'),
  );
  assert.match(text, '409 Conflict');
  assert.is((await root.stat('/home/anna/dated', 'never', signal)).mtimeMs, -86_400_000);
});

test('an inaccessible directory does not truncate a recursive listing', async () => {
  await store('/open/deep/a/hidden', '');
  await store('/open/deep/b', '');
  await setAttributes('/open/deep/a', { mode: 0o744 });
  assert.equal(await ann.list('/dav/open/deep', { depth: 'infinity' }), [
    '/dav/open/deep/',
    '/dav/open/deep/a/',
    '/dav/open/deep/b',
  ]);
});

test('UTF-16 XML is accepted, and a property keeps its inherited xml:lang', async () => {
  const file = `${home}/dated`;
  const body = Buffer.from(`\ufeff${proppatch('<a xmlns="x">Tür</a>', 'xml:lang="de"')}`, 'utf16le');
  await ann.expectStatus(207, 'PROPPATCH', file, {}, body.swap16());
  assert.match(
    (await ann.expectStatus(207, 'PROPFIND', file, { depth: '0' })).text,
    '<a xmlns="x" xml:lang="de">Tür</a>',
  );
});

test('the If header also applies to GET, HEAD and PROPFIND', async () => {
  const etag = String((await ann.expectStatus(201, 'PUT', `${home}/tagged`)).headers.etag);
  for (const [method, status] of Object.entries({ GET: 200, HEAD: 200, PROPFIND: 207 })) {
    await ann.expectStatus(412, method, `${home}/tagged`, { if: '(["other"])' });
    await ann.expectStatus(status, method, `${home}/tagged`, { if: `([${etag}])` });
  }
});

test('405 lists the methods that the resource allows', async () => {
  const allowed = async (method: string, path: string): Promise<readonly boolean[]> => {
    const { allow = '' } = (await ann.expectStatus(405, method, path)).headers;
    return ['PROPFIND', 'PUT', 'MKCOL'].map((each) => allow.includes(each));
  };
  assert.equal(await allowed('MKCOL', `${home}/tagged`), [true, true, false]);
  assert.equal(await allowed('PUT', home), [true, false, false]);
});

test('a 423 response names the locked resource, and a lock refresh returns no Lock-Token', async () => {
  const file = `${home}/locked`;
  const token = await ann.lock(201, file);
  for (const body of ['', randomBytes(300_000)])
    assert.match((await ann.expectStatus(423, 'PUT', file, {}, body)).text, `<D:lock-token-submitted><D:href>${file}<`);
  assert.match(
    (await ann.expectStatus(423, 'LOCK', file, {}, lockInfo)).text,
    `<D:no-conflicting-lock><D:href>${file}<`,
  );
  assert.is((await ann.expectStatus(200, 'LOCK', file, { if: `(${token})` })).headers['lock-token'], undefined);
});

test('a lock type other than write is rejected, and neither locks nor creates the file', async () => {
  const file = `${home}/read-locked`;
  const { text } = await ann.expectStatus(400, 'LOCK', file, {}, lockInfo.replace('<D:write/>', '<D:read/>'));
  assert.match(text, 'Only write locks are supported');
  await ann.expectStatus(201, 'PUT', file);
});

test('an error response includes the hint for the error', async () => {
  await cluster.must(['shell', '--fail-fast'], { stdin: 'mkdir -m 777 /small; quota set --space 1K /small' });
  const { text } = await ann.expectStatus(507, 'PUT', '/dav/small/file', {}, randomBytes(2000));
  assert.match(text, /quota exceeded\. .*see `quota`/i, text);
});

test('an unsupported Depth, Overwrite or resource type is rejected and changes nothing', async () => {
  const [directory, destination] = [`${home}/folder`, `${home}/other`];
  await ann.expectStatus(201, 'MKCOL', directory);
  await ann.expectStatus(400, 'COPY', directory, { destination, depth: '1' });
  await ann.expectStatus(400, 'MOVE', directory, { destination, depth: '0' });
  await ann.expectStatus(400, 'MOVE', directory, { destination, overwrite: 'no' });
  await ann.expectStatus(400, 'DELETE', directory, { depth: '0' });
  const calendar = '<resourcetype><collection/><calendar xmlns="c"/></resourcetype>';
  await ann.expectStatus(
    403,
    'MKCOL',
    destination,
    {},
    `<mkcol xmlns="DAV:"><set><prop>${calendar}</prop></set></mkcol>`,
  );
  await ann.expectStatus(404, 'GET', destination);
  await ann.expectStatus(200, 'GET', directory);
});

/** Runs `concurrentChange` between a request's precondition check and its transaction. Returns the response status. */
async function requestWithRace(
  method: string,
  headers: Headers,
  concurrentChange: () => Promise<unknown>,
): Promise<number> {
  let pending: typeof concurrentChange | undefined = concurrentChange;
  const run: RemoteFiles['run'] = async (operations, options) => {
    if (operations[0]?.kind === 'together') {
      await pending?.();
      pending = undefined;
    }
    return root.run(operations, options);
  };
  const files = new Proxy(root, {
    get: (target, name: keyof RemoteFiles) => {
      const value = name === 'run' ? run : target[name];
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
  const request = { method, path: '/dav/race/from', base: '', signal, header: (name: string) => headers[name] };
  const generateToken = (): string => randomBytes(16).toString('hex');
  const recent = { operationId: generateToken, recordWrite() {}, recordRemoval() {}, replacedBySave: () => undefined };
  const me = { name: 'root', uid: 0, gid: 0, groups: [] };
  return handleDav(request as HttpRequest, { files, me, recent, generateToken }).then(
    ({ status }) => status,
    (error: DavError) => error.status ?? Promise.reject(error),
  );
}

test('the preconditions of MOVE, COPY and DELETE are checked atomically with the change', async () => {
  const destination = '/dav/race/to';
  const reset = async (): Promise<string> => {
    await Promise.all([store('/race/from', 'seen'), store('/race/to', 'seen')]);
    return String((await ann.expectStatus(200, 'HEAD', destination)).headers.etag);
  };
  for (const method of ['MOVE', 'COPY', 'DELETE']) {
    const etag = await reset();
    assert.is(
      await requestWithRace(method, { destination, 'if-match': etag }, () => store('/race/from', 'new')),
      412,
      method,
    );
    await reset();
    assert.is(
      await requestWithRace(method, { destination, if: `<${destination}> ([${etag}])` }, () =>
        store('/race/to', 'new'),
      ),
      412,
      method,
    );
    assert.is((await ann.expectStatus(200, 'GET', destination)).text, 'new');
    await reset();
    const touch = () => setAttributes('/race/from', { mode: 0o644 });
    assert.is(
      await requestWithRace(method, { destination, 'if-match': etag }, touch),
      204,
      `${method} with unchanged content`,
    );
  }
});

test.run();
