// A gateway on sockets over files in memory: what people get who have a link and nothing else.

import { hash } from 'node:crypto';
import { request as httpRequest } from 'node:http';
import { connect } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OffshoreError } from '../../base/errors.ts';
import { fileOf } from '../../../test/support/fake-client.ts';
import { bytes, withGateway } from '../../../test/support/gateway-fixture.ts';

const { signal } = new AbortController();

async function statusAndCode(answer: Response): Promise<readonly [number, string]> {
  return [answer.status, ((await answer.json()) as { readonly error: { readonly code: string } }).error.code];
}

test('a file comes whole, in part, as a head alone, or not at all when it is there already', () => withGateway(async ({ link }) => {
  const url = await link({ kind: 'read', path: '/d/a b.png' }, 'a b.png');
  const whole = await fetch(url);
  assert.equal([whole.status, whole.headers.get('content-type'), whole.headers.get('content-disposition'), whole.headers.get('content-length')], [200, 'image/png', 'inline; filename="a b.png"', String(bytes.length)]);
  assert.equal(new Uint8Array(await whole.arrayBuffer()), bytes);
  const tag = whole.headers.get('etag') ?? '';
  const part = await fetch(url, { headers: { range: 'bytes=70000-70009', 'if-range': tag } });
  assert.equal([part.status, part.headers.get('content-range')], [206, `bytes 70000-70009/${bytes.length}`]);
  assert.equal(new Uint8Array(await part.arrayBuffer()), bytes.slice(70_000, 70_010));
  assert.is((await fetch(url, { headers: { range: `bytes=${bytes.length}-` } })).status, 416);
  assert.is((await fetch(url, { headers: { 'if-none-match': tag } })).status, 304);
  const head = await fetch(url, { method: 'HEAD' });
  assert.equal([head.status, head.headers.get('content-length'), head.headers.get('etag'), (await head.arrayBuffer()).byteLength], [200, String(bytes.length), tag, 0]);
}));

test('a download that goes on later gets the rest of the same version, or hears that there is another', () => withGateway(async ({ link, files }) => {
  const url = await link({ kind: 'read', path: '/secret' }, 'secret');
  const first = await fetch(url, { headers: { range: 'bytes=0-9' } });
  const [tag, modified] = [first.headers.get('etag') ?? '', first.headers.get('last-modified') ?? ''];
  const rest = { range: 'bytes=10-' };
  const statuses = async (): Promise<readonly number[]> => Promise.all([
    { ...rest, 'if-match': tag }, { ...rest, 'if-range': tag }, { 'if-none-match': tag }, { 'if-modified-since': modified }, { ...rest, 'if-unmodified-since': modified },
  ].map(async (headers) => (await fetch(url, { headers })).status));
  assert.equal(await statuses(), [206, 206, 304, 304, 206]);
  await files.upload(fileOf(bytes.slice(1)), '/secret', { signal, attributes: { mtimeMs: Date.parse(modified) + 60_000 as never } });
  assert.equal(await statuses(), [412, 200, 200, 200, 412]);
}));

test('several ranges come in one answer; HEAD and an empty file have none', () => withGateway(async ({ link, files }) => {
  const url = await link({ kind: 'read', path: '/secret' }, 'secret');
  const answer = await fetch(url, { headers: { range: 'bytes=0-3,70000-70009' } });
  const body = Buffer.from(await answer.arrayBuffer());
  const boundary = /^multipart\/byteranges; boundary=(\w+)$/.exec(answer.headers.get('content-type') ?? '')?.[1] ?? '';
  assert.equal([answer.status, answer.headers.get('content-length')], [206, String(body.length)]);
  const parts = body.toString('latin1').split(`\r\n--${boundary}`).map((part) => part.split('\r\n\r\n')[1]);
  assert.equal(parts, [undefined, Buffer.from(bytes.slice(0, 4)).toString('latin1'), Buffer.from(bytes.slice(70_000, 70_010)).toString('latin1'), undefined]);
  const head = await fetch(url, { method: 'HEAD', headers: { range: 'bytes=0-3' } });
  assert.equal([head.status, head.headers.get('content-length'), head.headers.get('content-range')], [200, String(bytes.length), null]);
  await files.upload(fileOf(new Uint8Array()), '/empty', { signal });
  const empty = await fetch(await link({ kind: 'read', path: '/empty' }, 'empty'), { headers: { range: 'bytes=0-' } });
  assert.equal([empty.status, empty.headers.get('content-length')], [200, '0']);
}));

test('a method that no link has is told which there are (RFC 9110, 15.5.6)', () => withGateway(async ({ link, url: base }) => {
  const patch = await fetch(await link({ kind: 'read', path: '/d' }, 'sub/x.html'), { method: 'PATCH', body: 'x' });
  assert.equal([patch.headers.get('allow'), await statusAndCode(patch)], ['GET, HEAD, PUT, POST', [405, 'method-not-allowed']]);
  assert.is((await fetch(`${base}/version`, { method: 'DELETE' })).headers.get('allow'), 'GET, HEAD');
}));

test('a directory is a list that leads on; symbolic links in it lead nowhere', () => withGateway(async ({ link }) => {
  const url = await link({ kind: 'read', path: '/d' });
  assert.is(await (await fetch(url)).text(), 'a%20b.png\nsub/\n');
  const page = await (await fetch(url, { headers: { accept: 'text/html' } })).text();
  const [, found] = /href="(\.\/a[^"]*)"/.exec(page) ?? [];
  assert.equal(new Uint8Array(await (await fetch(new URL(found ?? '', url))).arrayBuffer()), bytes);
  const below = await fetch(`${url}sub`);
  assert.equal([below.url, await below.text()], [`${url}sub/`, 'x.html\n']);
  assert.match((await fetch(`${url}sub/x.html`)).headers.get('content-disposition') ?? '', /^attachment/);
  assert.is(await (await fetch(url.slice(0, -1))).text(), 'a%20b.png\nsub/\n');
  for (const path of ['out', 'none', 'a%2520b.png', '%2e%2e%2fsecret', 'sub/%00']) assert.equal(await statusAndCode(await fetch(url + path)), [404, 'not-found'], path);
}));

test('links that are altered, over, of the other kind, or of a file that changed say so, in the form that was asked for', () => withGateway(async ({ link, files, url: base, logged }) => {
  const url = await link({ kind: 'read', path: '/secret' }, 'secret');
  const pinned = await link({ kind: 'read', path: '/secret', contentId: (await files.stat('/secret', 'never', signal)).contentId ?? '' as never });
  assert.is((await fetch(pinned)).status, 200);
  assert.equal(await statusAndCode(await fetch(url.replace(/(.{9})\/secret$/, 'AAAAAAAAA/secret'))), [403, 'link-refused']);
  assert.equal(await statusAndCode(await fetch(`${base}/shared/x/`)), [403, 'link-refused']);
  assert.equal(await statusAndCode(await fetch(url, { method: 'PUT', body: 'x' })), [403, 'link-refused']);
  assert.equal(await statusAndCode(await fetch(url.replace(/secret$/, 'other'))), [404, 'not-found']);
  await files.upload(fileOf(bytes.slice(1)), '/secret', { signal });
  assert.equal([(await fetch(url)).status, await statusAndCode(await fetch(pinned))], [200, [410, 'link-over']]);
  await files.shares.revokeAll();
  assert.equal(await statusAndCode(await fetch(url)), [410, 'link-over']);
  const page = await fetch(url, { headers: { accept: 'text/html,*/*' } });
  assert.equal([page.status, /revoked/.test(await page.text())], [410, true]);
  assert.equal([...new Set(logged.map(({ event }) => event))], ['access.refused']);
}));

test('an upload is published whole, and once: who uses the link again changes nothing', () => withGateway(async ({ link, files }) => {
  const url = await link({ kind: 'write', path: '/d/new' }, 'new');
  const put = await fetch(url, { method: 'PUT', body: bytes });
  assert.equal([put.status, ((await put.json()) as { readonly bytes: number }).bytes], [201, bytes.length]);
  assert.equal(await statusAndCode(await fetch(url, { method: 'PUT', body: 'again' })), [410, 'link-over']);
  const { version } = await files.stat('/d/new', 'never', signal);
  const next = await link({ kind: 'write', path: '/d/new', replaces: version });
  assert.is((await fetch(next, { method: 'PUT', body: 'next' })).status, 201);
  assert.is((await fetch(next, { method: 'PUT', body: 'again' })).status, 410);
  assert.is((await files.stat('/d/new', 'never', signal)).bytes, 4);
  const into = await link({ kind: 'add', path: '/d' });
  assert.is((await fetch(`${into}their%20file`, { method: 'PUT', body: '1' })).status, 201);
  assert.equal(await statusAndCode(await fetch(`${into}their%20file`, { method: 'PUT', body: '2' })), [409, 'exists']);
  for (const name of ['', 'sub/x', 'sub/']) assert.ok((await fetch(into + name, { method: 'PUT', body: '2' })).status >= 400, name);
  assert.is((await fetch(into)).status, 403);
}));

test('an upload is never taken for what its headers say it is not', () => withGateway(async ({ link, files }) => {
  await files.upload(fileOf(bytes), '/d/old', { signal, attributes: { mtimeMs: 1e12 as never } });
  const { version, contentId } = await files.stat('/d/old', 'never', signal);
  const url = await link({ kind: 'write', path: '/d/old', replaces: version }, 'old');
  const put = async (headers: Readonly<Record<string, string>>): Promise<readonly [number, string]> => statusAndCode(await fetch(url, { method: 'PUT', body: 'rest', headers }));
  // What `curl -C 6 -T` says.
  assert.equal(await put({ 'content-range': 'bytes 6-9/10' }), [400, 'bad-request']);
  assert.equal(await put({ 'content-encoding': 'gzip' }), [415, 'coding-unsupported']);
  assert.equal(await put({ 'if-match': '"other"' }), [412, 'precondition-failed']);
  assert.equal(await put({ 'if-none-match': '*' }), [412, 'precondition-failed']);
  assert.equal(await put({ 'if-unmodified-since': 'Thu, 01 Jan 1970 00:00:00 GMT' }), [412, 'precondition-failed']);
  assert.is((await files.stat('/d/old', 'never', signal)).version, version, 'nothing was written');
  assert.is((await fetch(url, { method: 'PUT', body: 'whole', headers: { 'if-match': `"${contentId}"`, 'content-range': 'bytes 0-4/5' } })).status, 201);
  assert.is((await files.stat('/d/old', 'never', signal)).bytes, 5);
}));

test('an upload that breaks off leaves nothing', () => withGateway(async ({ link, files, logged }) => {
  const url = new URL(await link({ kind: 'write', path: '/d/half' }, 'half'));
  const begun = httpRequest(url, { method: 'PUT', headers: { 'content-length': String(bytes.length) } });
  begun.on('error', () => undefined);
  await new Promise((sent) => begun.write(bytes.slice(0, 100_000), sent));
  await new Promise((closed) => begun.once('close', closed).destroy());
  // The link is still good, so nothing of the first try is in its way.
  assert.is((await fetch(url, { method: 'PUT', body: 'whole' })).status, 201);
  assert.is((await files.stat('/d/half', 'never', signal)).bytes, 5);
  assert.equal(logged, []);
}));

test('what fails before the first byte is told without details; what fails later cuts the connection, so that nobody takes a part for the whole', () => withGateway(async ({ link, files, logged }) => {
  const url = await link({ kind: 'read', path: '/secret' }, 'secret');
  const { open } = files;
  const failAfter = (good: number): void => {
    files.open = async (path, inner) => {
      const file = await open.call(files, path, inner);
      const read = async function* read(): AsyncGenerator<Uint8Array, void, undefined> {
        if (good > 0) yield bytes.slice(0, good);
        throw new OffshoreError('chunk-unreachable', { path, node: 'http://10.0.0.1:7000' });
      };
      return { node: file.node, read, entries: file.entries.bind(file), complete: file.complete.bind(file) };
    };
  };
  failAfter(0);
  const refused = await fetch(url);
  assert.equal([refused.status, await refused.json()], [503, { error: { code: 'chunk-unreachable', message: 'These files are not available right now. Try again in a few minutes.', details: {} } }]);
  failAfter(1000);
  assert.is(await fetch(url).then((answer) => answer.arrayBuffer()).then(() => 'whole', () => 'cut'), 'cut');
  assert.equal(logged.map(({ event }) => event), ['share.failed', 'share.failed']);
}));

test('without a quorum a guest is told that the files are not available, not that something may have been done', () => withGateway(async ({ link, files }) => {
  const url = await link({ kind: 'read', path: '/secret' }, 'secret');
  files.shares.open = () => Promise.reject(new OffshoreError('outcome-unknown'));
  const page = await fetch(url, { headers: { accept: 'text/html' } });
  assert.equal([page.status, page.headers.get('retry-after')], [503, '1']);
  assert.match(await page.text(), 'These files are not available right now');
}));

test('an upload that does not match its checksum is refused, and a form cannot have one', () => withGateway(async ({ link }) => {
  const url = await link({ kind: 'add', path: '/d' });
  const digests = { 'content-md5': hash('md5', 'good', 'base64'), 'content-digest': `sha-256=:${hash('sha256', 'good', 'base64')}:`, 'oc-checksum': `SHA1:${hash('sha1', 'good')}` };
  for (const [name, value] of Object.entries(digests)) {
    const put = (body: string): Promise<Response> => fetch(url + name, { method: 'PUT', body, headers: { [name]: value } });
    assert.equal(await statusAndCode(await put('gooD')), [400, 'bad-request'], name);
    assert.is((await put('good')).status, 201, name);
    const form = new FormData();
    form.set('file', new Blob(['good']), 'by-form');
    assert.equal(await statusAndCode(await fetch(url, { method: 'POST', body: form, headers: { [name]: value } })), [400, 'bad-request'], name);
  }
}));

test('paths that no client would send are refused by name', () => withGateway(async ({ link, url }) => {
  const token = new URL(await link({ kind: 'read', path: '/d' })).pathname.split('/')[2] ?? '';
  for (const path of [`/shared/${token}/../../secret`, `/shared/${token}/sub/../../../secret`, `/shared/${token}/%2e%2e/%2e%2e/secret`, '/shared//secret', '/shared', `/shared/${token}/a//b`, `/shared/${token}/%`, `//${token}`, `/shared/${token}\\..\\secret`]) {
    const head = await rawGet(url, path);
    assert.match(head, /^HTTP\/1\.1 4\d\d /, path);
  }
}));

test('links lead to the first gateway unless somebody said where', () => withGateway(async ({ gateway, files, url }) => {
  assert.is((await fetch(`${url}/readyz`)).status, 503);
  await gateway.begin(signal);
  assert.is((await fetch(`${url}/readyz`)).status, 200);
  assert.is(files.settings.now.gateway, 'http://g:1');
  await files.settings.change({ name: 'gateway', value: 'https://files.example.org', mode: 'run' });
  await gateway.begin(signal);
  assert.is(files.settings.now.gateway, 'https://files.example.org');
}));

function rawGet(url: string, path: string): Promise<string> {
  const { hostname, port } = new URL(url);
  return new Promise((resolve, reject) => {
    const socket = connect(Number(port), hostname, () => socket.write(`GET ${path} HTTP/1.1\r\nhost: g\r\nconnection: close\r\n\r\n`));
    let text = '';
    socket.on('data', (part) => { text += part.toString(); }).on('end', () => resolve(text)).on('error', reject);
  });
}

test.run();
