// Behaviour of the HTTP layer that S3, WebDAV, the console and links share, tested on real processes.

import { createHash, randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits, MiB } from '../../src/base/limits.ts';
import { ShellUser } from '../access/shell-user.ts';
import { DavUser } from '../dav/dav-user.ts';
import { addS3Key, S3User, versioning } from '../s3/s3-user.ts';
import { freePorts } from '../support/free-ports.ts';
import { LiveCluster, pause, startOffshore } from './live-cluster.ts';

let cluster: LiveCluster;
let anna: ShellUser;
let dav: DavUser;
let guest: DavUser;
let s3: S3User;
let cookie = '';
let link = '';
const video = randomBytes(5 * MiB);

async function logIn(person: ShellUser, url = guest.url, base = ''): Promise<string> {
  const code = new URL((await person.must(['console'])).stdout.trim()).hash.slice(1);
  return String(
    (await new DavUser(url).expectStatus(200, 'POST', `${base}/api/login`, { origin: url }, code)).headers[
      'set-cookie'
    ],
  );
}

/** Sums the metric samples whose line starts with `name` and contains `label`. */
async function metric(node: string, name: string, label: string): Promise<number> {
  const lines = (await cluster.get(node, '/metrics')).split('\n');
  return lines.reduce(
    (sum, line) => sum + (line.startsWith(name) && line.includes(label) ? Number(line.split(' ').at(-1)) : 0),
    0,
  );
}

async function eventually(condition: () => Promise<boolean> | boolean): Promise<void> {
  for (let tries = 0; !(await condition()); tries += 1) {
    assert.ok(tries < 600, `timed out waiting for: ${condition}`);
    await pause(200);
  }
}

async function withGatewayUrl(url: string, run: () => Promise<void>): Promise<void> {
  await cluster.must(['config', 'set', 'gateway', url]);
  await run().finally(() => cluster.must(['config', 'set', 'gateway', guest.url]));
}

test.before(async () => {
  cluster = await LiveCluster.up({
    trackers: 1,
    seeders: 1,
    gateways: 1,
    s3: 1,
    capacity: '512M',
    shell: 'in-process',
  });
  anna = await ShellUser.add(cluster, 'anna');
  const key = await addS3Key(cluster, '--user', 'anna');
  [dav, guest] = [new DavUser(cluster.url('gateway-1'), key), new DavUser(cluster.url('gateway-1'))];
  s3 = new S3User(cluster.url('s3-1'), key);
  writeFileSync(cluster.path('film'), video);
  link = new URL((await anna.script('put film /home/anna/film; share /home/anna/film')).match(/http:\S+/)?.[0] ?? '')
    .pathname;
  cookie = (await logIn(anna)).split(';')[0] ?? '';
  await s3.must('PUT', '/site');
});

test.after(() => cluster?.down());

test('range requests through WebDAV, the console and links fetch blocks instead of chunks, and are counted in the metrics', async () => {
  const served = (): Promise<number> => metric('seeder-1', 'offshore_body_bytes_total', '"out"');
  const before = await served();
  for (const path of ['/dav/home/anna/film', '/files/home/anna/film', link]) {
    const { bytes } = await dav.expectStatus(206, 'GET', path, { cookie, range: 'bytes=100000-100999' });
    assert.ok(bytes.equals(video.subarray(100_000, 101_000)), path);
  }
  const fetched = (await served()) - before;
  assert.ok(fetched >= 3 * limits.blockBytes && fetched < MiB, `${fetched} bytes`);
  for (const route of ['dav', 'console', 'shared'])
    assert.ok((await metric('gateway-1', 'offshore_request_seconds_count', `"${route}"`)) > 0, route);
  assert.ok((await metric('gateway-1', 'offshore_body_bytes_total', '"out"')) >= 3000);
});

test('every 405 response has an Allow header', async () => {
  const responses = await Promise.all([
    dav.request('PATCH', '/dav/home/anna/film'),
    dav.request('PUT', '/dav/home/anna', {}, 'x'),
    dav.request('MKCOL', '/dav/home/anna'),
    guest.request('DELETE', link),
    s3.request('PATCH', '/site/x'),
  ]);
  for (const { status, headers } of responses)
    assert.equal([status, /GET|PROPFIND/.test(headers.allow ?? '')], [405, true]);
  assert.is((await guest.expectStatus(405, 'GET', '/api/me')).headers.allow, 'POST');
  assert.is((await guest.expectStatus(405, 'PUT', '/files/x')).headers.allow, 'GET, HEAD');
});

test('pages served by S3 are sandboxed, and a request with a second login cookie is rejected', async () => {
  const policyOf = async (type: string): Promise<unknown> => {
    await s3.must('PUT', '/site/page', { body: '<script>1</script>', headers: { 'content-type': type } });
    return (await s3.must('GET', '/site/page')).headers['content-security-policy'];
  };
  for (const type of ['text/html', 'image/svg+xml', 'image/png,text/html'])
    assert.match(String(await policyOf(type)), /^sandbox (?!.*allow-same-origin)/, type);
  assert.is(await policyOf('application/pdf'), undefined);
  const injectedCookie = (await logIn(await ShellUser.add(cluster, 'bob'))).split(';')[0];
  const { text } = await guest.expectStatus(
    403,
    'POST',
    '/api/me',
    { origin: guest.url, cookie: `${injectedCookie}; ${cookie}` },
    '{}',
  );
  assert.match(text, 'two login cookies');
});

test('a gateway with an https address rejects passwords and cookies sent over plain HTTP', async () => {
  const host = `nas.example.org:${new URL(guest.url).port}`;
  await withGatewayUrl(`https://${host}`, async () => {
    // Wait for the gateway to receive the setting. It then accepts requests from a TLS-terminating proxy.
    await eventually(
      async () =>
        (await dav.request('HEAD', '/dav/home/anna/film', { host, 'x-forwarded-proto': 'https' })).status === 200,
    );
    const { headers } = await guest.expectStatus(403, 'PROPFIND', '/dav/', { host, depth: '0' });
    assert.is(headers['www-authenticate'], undefined, 'the gateway must not prompt for a password');
    assert.match((await dav.expectStatus(403, 'GET', '/dav/home/anna/film', { host })).text, 'HTTPS is required');
    await guest.expectStatus(403, 'GET', '/files/home/anna/film', { host, cookie });
  });
});

test('WebDAV, the console and links work under a sub-path of a reverse proxy, and direct access still works', async () => {
  const proxy = createServer((incoming, outgoing) => {
    const { url = '', method, headers } = incoming;
    if (!url.startsWith('/files/')) return void outgoing.writeHead(404).end();
    const upstream = request(guest.url, { method, headers, path: url.slice('/files'.length) }, (response) =>
      response.pipe(outgoing.writeHead(response.statusCode ?? 0, response.headers)),
    );
    incoming.pipe(upstream);
  });
  await new Promise<void>((listening) => proxy.listen(0, '127.0.0.1', listening));
  const url = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const proxied = new DavUser(url, dav.key);
  await withGatewayUrl(`${url}/files`, async () => {
    await eventually(async () => (await proxied.list('/files/dav/'))[0] === '/files/dav/');
    await proxied.expectStatus(201, 'MKCOL', '/files/dav/home/anna/docs');
    await proxied.expectStatus(201, 'PUT', '/files/dav/home/anna/docs/a', {}, 'text');
    await proxied.expectStatus(201, 'MOVE', '/files/dav/home/anna/docs/a', {
      destination: `${url}/files/dav/home/anna/docs/b`,
    });
    assert.equal(await proxied.list('/files/dav/home/anna/docs/'), [
      '/files/dav/home/anna/docs/',
      '/files/dav/home/anna/docs/b',
    ]);
    assert.equal(await dav.list('/dav/home/anna/docs/'), ['/dav/home/anna/docs/', '/dav/home/anna/docs/b']);
    const [, script = ''] =
      /src="([^"]*)"/.exec((await proxied.expectStatus(200, 'GET', '/files/browse/home')).text) ?? [];
    await proxied.expectStatus(200, 'GET', new URL(script, `${url}/files/browse/home`).pathname);
    const proxyCookie = await logIn(anna, url, '/files');
    assert.match(proxyCookie, '; Path=/files;');
    assert.is(
      (await proxied.expectStatus(200, 'GET', '/files/files/home/anna/docs/b', { cookie: proxyCookie })).text,
      'text',
    );
    const shared = (await anna.must(['share', '/home/anna/docs'])).stdout.trim();
    assert.is(await (await fetch(shared.slice(0, -1))).text(), 'b\n');
    assert.is(await (await fetch(`${shared}b`)).text(), 'text');
  }).finally(() => proxy.close().closeAllConnections());
});

test('the access log includes the bucket of a virtual-hosted-style request', async () => {
  const [port, log] = [await freePorts(1), cluster.path('access.log')];
  const role = startOffshore(
    ['join', '--data', cluster.path('s3-2'), `--listen=127.0.0.1:${port}`, '--domain=s3.test', `--access-log=${log}`],
    {
      stdin: (await cluster.must(['invite', 's3', 's3-2'])).stdout,
      env: new ShellUser(cluster, 's3-2').env,
      timeoutMs: 300_000,
    },
  );
  try {
    const url = `http://127.0.0.1:${port}`;
    await eventually(() =>
      fetch(`${url}/readyz`).then(
        ({ ok }) => ok,
        () => false,
      ),
    );
    await new S3User(url, s3.key).must('PUT', '/a.txt', { body: 'x', headers: { host: `site.s3.test:${port}` } });
    await eventually(() => readFileSync(log, 'utf8') !== '');
    const { method, user, path, status } = JSON.parse(readFileSync(log, 'utf8'));
    assert.equal([method, user, path, status], ['PUT', 'anna', '/site/a.txt', 200]);
  } finally {
    role.child.kill('SIGKILL');
    await role.done;
  }
});

test('early responses to CopyObject and CompleteMultipartUpload include the version id, and a copy overtaken by a newer write fails', async () => {
  await s3.must('PUT', '/versions');
  await s3.must('PUT', '/versions?versioning', versioning('Enabled'));
  await s3.must('PUT', '/versions/source', { body: randomBytes(MiB) });
  const headers = { 'x-amz-copy-source': 'versions/source', 'x-amz-checksum-algorithm': 'SHA256' };
  const copy = (path: string): Promise<Response> => {
    const { host: _, ...signed } = s3.signed('PUT', path, { headers }).headers;
    return fetch(s3.url + path, { method: 'PUT', headers: signed });
  };
  const { id, body } = await s3.uploadParts('/versions/joined', [video]);
  const complete = (): Promise<Response> => {
    const path = `/versions/joined?uploadId=${id}`;
    // The part was uploaded without this checksum, so it must be read from the seeder.
    const checksum = createHash('sha256').update(video).digest('base64');
    const listed = body.replace('</Part>', `<ChecksumSHA256>${checksum}</ChecksumSHA256></Part>`);
    const { host: _, ...signed } = s3.signed('POST', path, { body: listed }).headers;
    return fetch(s3.url + path, { method: 'POST', headers: signed, body: Buffer.from(listed) });
  };
  const seeder = cluster.pid('seeder-1') ?? Number.NaN;
  process.kill(seeder, 'SIGSTOP');
  const [slow, overtaken, completed] = await Promise.all([
    copy('/versions/slow'),
    copy('/versions/overtaken'),
    complete(),
  ])
    .then(async (all) => {
      await s3.must('PUT', '/versions/overtaken', { body: 'newer' });
      return all;
    })
    .finally(() => process.kill(seeder, 'SIGCONT'));
  assert.match(await slow.text(), '<CopyObjectResult');
  assert.ok(slow.headers.has('x-amz-copy-source-version-id'));
  assert.is(
    slow.headers.get('x-amz-version-id'),
    (await s3.must('HEAD', '/versions/slow')).headers['x-amz-version-id'],
  );
  assert.not.ok(completed.headers.has('content-length'), 'the response must be an early one');
  assert.match(await completed.text(), '<CompleteMultipartUploadResult');
  assert.is(
    completed.headers.get('x-amz-version-id'),
    (await s3.must('HEAD', '/versions/joined')).headers['x-amz-version-id'],
  );
  assert.match(await overtaken.text(), '<Error>');
  assert.is((await s3.must('GET', '/versions/overtaken')).text, 'newer');
});

test('responses to pipelined requests are sent in order', async () => {
  const socket = connect(Number(new URL(guest.url).port), '127.0.0.1');
  const head = (range: string): string => `GET ${link} HTTP/1.1\r\nhost: localhost\r\nrange: bytes=${range}\r\n`;
  socket.write(`${head('0-9')}\r\n${head('10-19')}\r\n${head('20-29')}connection: close\r\n\r\n`);
  let text = '';
  for await (const part of socket) text += part;
  assert.equal(text.match(/bytes \d+-\d+/g), ['bytes 0-9', 'bytes 10-19', 'bytes 20-29']);
});

test.run();
