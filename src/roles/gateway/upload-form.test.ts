// Upload links in a browser: the form, the files that it stores, and cross-site protection. The gateway uses real
// sockets and an in-memory file system.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { fileOf } from '../../../test/support/fake-client.ts';
import { withGateway } from '../../../test/support/gateway-fixture.ts';

const { signal } = new AbortController();
const html = { accept: 'text/html,application/xhtml+xml' };

function formOf(files: Readonly<Record<string, string>>): FormData {
  const form = new FormData();
  for (const [name, text] of Object.entries(files)) form.append('file', new File([text], name));
  return form;
}

async function textOf(response: Response): Promise<string> {
  return (await response.text()).replace(/<style>.*?<\/style>/g, '');
}

test('an upload link serves a form that needs no scripts and sends no referrer to other sites', () =>
  withGateway(async ({ link }) => {
    const many = await fetch(await link({ kind: 'add', path: '/d' }), { headers: html });
    assert.is(many.status, 200);
    assert.is(many.headers.get('referrer-policy'), 'same-origin');
    assert.match(many.headers.get('content-security-policy') ?? '', /^default-src 'none'.*frame-ancestors 'none'/);
    assert.match(await textOf(many), /<h1>Upload files.*<form method="post".*type="file".* multiple/s);

    const one = await textOf(
      await fetch(await link({ kind: 'write', path: '/d/<b>.zip' }, '<b>.zip'), { headers: html }),
    );
    assert.match(one, /<h1>Upload a file.*Your file will be saved as <bdi>&#60;b&#62;\.zip<\/bdi>/s);
    assert.not.match(one, 'multiple');
  }));

test('the form stores several files unchanged and reports the result for each', () =>
  withGateway(async ({ link, files }) => {
    const url = await link({ kind: 'add', path: '/d' });
    const names = ['a.txt', '<img src=x>', 'größe "1".txt', 'back\\slash', '-- x'];
    const large = 'x'.repeat(300_000);
    const sent = { ...Object.fromEntries(names.map((name) => [name, `\r\n--${name}\r\n`])), large, empty: '' };

    const stored = await fetch(url, { method: 'POST', body: formOf(sent), headers: html });

    assert.is(stored.status, 201);
    const page = await textOf(stored);
    assert.match(page, '<h1>7 files uploaded');
    assert.not.match(page, '<img');
    for (const [name, text] of Object.entries(sent)) {
      const file = await files.open(`/d/${name}`, signal);
      const pieces: Uint8Array[] = [];
      for await (const piece of file.read({ start: 0, end: file.node.bytes }, { signal })) pieces.push(piece);
      assert.is(Buffer.concat(pieces).toString(), text, name);
    }

    const again = await fetch(url, {
      method: 'POST',
      body: formOf({ 'a.txt': 'other', new: 'n', '..': 'up' }),
      headers: html,
    });
    assert.is(again.status, 400);
    assert.match(
      await textOf(again),
      /2 of 3 files uploaded.*a \(2\)\.txt.*\.\.<\/bdi> could not be uploaded: Invalid file name/s,
    );
    assert.is((await files.stat('/d/a (2).txt', 'never', signal)).bytes, 5);
    const program = await fetch(url, { method: 'POST', body: formOf({ 'a.txt': 'other' }) });
    assert.is(program.status, 409, 'a program is told that the name is taken');
    assert.is((await files.stat('/d/a.txt', 'never', signal)).bytes, 11, 'the existing file is unchanged');
  }));

test('a single-file link accepts one file under its fixed name, and responds to programs with JSON', () =>
  withGateway(async ({ link, files }) => {
    const url = await link({ kind: 'write', path: '/d/report' }, 'report');

    const first = await fetch(url, { method: 'POST', body: formOf({ 'mine.pdf': 'one', 'other.pdf': 'two' }) });
    const { files: results } = (await first.json()) as {
      files: readonly { name: string; bytes?: number; error?: { code: string } }[];
    };
    assert.equal(
      results.map(({ name, bytes, error }) => [name, bytes, error?.code]),
      [
        ['report', 3, undefined],
        ['other.pdf', undefined, 'link-over'],
      ],
    );
    assert.is((await files.stat('/d/report', 'never', signal)).bytes, 3);

    const usedUp = await fetch(url, { headers: html });
    assert.is(usedUp.status, 410);
    assert.match(await textOf(usedUp), 'This link has already been used');
    assert.is((await fetch(url, { method: 'POST', body: formOf({ again: 'x' }) })).status, 410);
    assert.is((await files.stat('/d/report', 'never', signal)).bytes, 3);
  }));

test('cross-site form posts are rejected, as are posts to a download link', () =>
  withGateway(async ({ link, files, url: gateway }) => {
    const url = await link({ kind: 'add', path: '/d' });
    const statusWith = async (headers: Readonly<Record<string, string>>): Promise<number> =>
      (await fetch(url, { method: 'POST', body: formOf({ [`f${Math.random()}`]: 'x' }), headers })).status;

    for (const headers of [
      { origin: 'http://evil.example' },
      { origin: 'null' },
      { 'sec-fetch-site': 'cross-site' },
      { 'sec-fetch-site': 'same-site', origin: gateway },
    ]) {
      assert.is(await statusWith(headers), 403, JSON.stringify(headers));
    }
    const present = [];
    for await (const { name } of files.list('/d', signal)) present.push(name);
    assert.equal(present.sort(), ['a b.png', 'out', 'sub'], 'nothing was stored');
    // Behind a TLS proxy, the browser's Origin differs from the Host that the gateway receives.
    for (const headers of [
      { origin: gateway },
      { 'sec-fetch-site': 'same-origin', origin: 'https://files.example.org' },
    ]) {
      assert.is(await statusWith(headers), 201, JSON.stringify(headers));
    }
    const download = await link({ kind: 'read', path: '/secret' }, 'secret');
    assert.is((await fetch(download, { method: 'POST', body: formOf({ a: 'x' }) })).status, 403);
  }));

test('an empty, truncated or non-multipart form stores nothing and reports why', () =>
  withGateway(async ({ link, files }) => {
    const url = await link({ kind: 'add', path: '/d' });
    const post = async (
      body: string | FormData,
      headers: Readonly<Record<string, string>> = {},
    ): Promise<readonly [number, string]> => {
      const response = await fetch(url, { method: 'POST', body, headers: { ...html, ...headers } });
      return [response.status, /<title>(.*)<\/title>/.exec(await response.text())?.[1] ?? ''];
    };
    const multipart = { 'content-type': 'multipart/form-data; boundary=b' };
    const head = '--b\r\ncontent-disposition: form-data; name="file"; filename="half"\r\n\r\n';

    assert.equal(await post(formOf({ '': '' })), [400, 'No file selected']);
    assert.equal(await post(`${head}abc`, multipart), [
      400,
      'The upload was interrupted before the last file was complete',
    ]);
    assert.equal(await post('', multipart), [400, 'The upload was interrupted before the last file was complete']);
    assert.equal(await post(`--b\r\n${'x'.repeat(20_000)}`, multipart), [400, 'The file name is too long']);
    assert.match(
      (await post('a=b', { 'content-type': 'application/x-www-form-urlencoded' }))[1],
      'The request must be multipart/form-data',
    );
    const present = [];
    for await (const { name } of files.list('/d', signal)) present.push(name);
    assert.equal(present.sort(), ['a b.png', 'out', 'sub']);
  }));

test('a GET of an upload link from a program fails with an explanation', () =>
  withGateway(async ({ link, files }) => {
    const response = await fetch(await link({ kind: 'add', path: '/d' }));
    assert.equal(
      [response.status, ((await response.json()) as { error: { message: string } }).error.message],
      [403, 'This link is for uploads only'],
    );
    // The page of a link that replaces a file says so, and the link becomes invalid once the file has changed.
    const { version } = await files.stat('/secret', 'never', signal);
    const url = await link({ kind: 'write', path: '/secret', replaces: version }, 'secret');
    assert.match(await textOf(await fetch(url, { headers: html })), 'Your file will replace <bdi>secret</bdi>');
    await files.upload(fileOf(new Uint8Array(1)), '/secret', { signal });
    assert.is((await fetch(url, { headers: html })).status, 410);
  }));

test.run();
