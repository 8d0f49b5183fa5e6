// The S3 features that web applications use: presigned URLs, POST forms, CORS and tags.

import { hash } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { S3User, elementTexts, versioning } from './s3-user.ts';

let cluster: LiveCluster;
let [ann, browser] = [] as unknown as [S3User, S3User];

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, s3: 1, capacity: '512M', shell: 'in-process' });
  ann = await S3User.add(cluster, 'ann');
  browser = new S3User(ann.url);
  await ann.must('PUT', '/web');
});

test.after(() => cluster?.down());

const tagging = (...pairs: readonly string[]): string =>
  `<Tagging><TagSet>${pairs.map((pair) => pair.replace(/(.*)=(.*)/, '<Tag><Key>$1</Key><Value>$2</Value></Tag>')).join('')}</TagSet></Tagging>`;

async function tagsAt(path: string): Promise<string[]> {
  const { text } = await ann.must('GET', path);
  return elementTexts(text, 'Key').map((key, at) => `${key}=${elementTexts(text, 'Value')[at]}`);
}

test('a presigned URL authorizes one method on one key until it expires', async () => {
  await browser.must('PUT', ann.presigned('PUT', '/web/k', { 'x-amz-meta-by': 'url' }), { body: 'text' });
  const url = ann.presigned('GET', '/web/k', { 'response-content-disposition': 'attachment' });
  const { text, headers } = await browser.must('GET', url);
  assert.equal([text, headers['x-amz-meta-by'], headers['content-disposition']], ['text', 'url', 'attachment']);
  const refused = await Promise.all([
    browser.request('DELETE', url),
    browser.request('GET', url.replace('/k?', '/other?')),
    browser.request('GET', `${url}&versionId=null`),
    browser.request('GET', ann.presigned('GET', '/web/k', {}, Date.now() - 7_200_000)),
    browser.request('GET', ann.presigned('GET', '/web/k', { 'X-Amz-Expires': '604801' })),
    browser.request('PUT', ann.presigned('PUT', '/web/k'), { headers: { 'x-amz-acl': 'public-read' } }),
  ]);
  assert.equal(
    refused.map(({ statusAndCode }) => statusAndCode),
    [...Array(3).fill('403 SignatureDoesNotMatch'), ...Array(3).fill('403 AccessDenied')],
  );
});

test('a presigned checksum must match the body, unless it is the placeholder that SDKs send', async () => {
  const url = ann.presigned('PUT', '/web/summed', { 'x-amz-checksum-sha256': hash('sha256', 'wanted', 'base64') });
  await browser.must('PUT', url, { body: 'wanted' });
  assert.is((await browser.request('PUT', url, { body: 'other' })).statusAndCode, '400 BadDigest');
  assert.is((await ann.must('GET', '/web/summed')).text, 'wanted');
  const placeholder = { 'x-amz-checksum-crc32': 'AAAAAA==', 'x-amz-sdk-checksum-algorithm': 'CRC32' };
  await browser.must('PUT', ann.presigned('PUT', '/web/summed', placeholder), { body: 'other' });
});

test('a POST form must satisfy its policy, and returns the URL of the stored object', async () => {
  const conditions = [
    { bucket: 'web' },
    ['starts-with', '$key', 'in/'],
    ['starts-with', '$Content-Type', 'image/'],
    ['content-length-range', 2, 10],
    { success_action_status: '201' },
  ];
  const fields = {
    ...ann.formFields(conditions),
    key: `in/\${filename}`,
    'Content-Type': 'image/png',
    success_action_status: '201',
  };
  const { status, text, headers } = await browser.postForm('web', fields, 'picture');
  const url = `${ann.url}/web/in/my%20file.txt`;
  assert.equal([status, headers.location, elementTexts(text, 'Location')], [201, url, [url]]);
  for (const [changed, file, expected] of [
    [{ key: 'out' }, 'other', '403 AccessDenied'],
    [{ 'Content-Type': 'text/html' }, 'other', '403 AccessDenied'],
    [{ 'Content-Type': 'image/png,text/html' }, 'other', '403 AccessDenied'],
    [{ acl: 'public-read' }, 'other', '403 AccessDenied'],
    [ann.formFields(conditions, Date.now() - 60_000), 'other', '403 AccessDenied'],
    [{ policy: ann.formFields([{ bucket: 'web' }])['policy'] ?? '' }, 'other', '403 SignatureDoesNotMatch'],
    [{ 'x-amz-checksum-sha512': hash('sha512', 'picture', 'base64') }, 'other', '400 BadDigest'],
    [{ 'x-amz-checksum-blake3': 'AAAA' }, 'other', '400 InvalidRequest'],
    [{}, 'far too many bytes', '400 EntityTooLarge'],
    [{}, 'x', '400 EntityTooSmall'],
  ] as const)
    assert.is(
      (await browser.postForm('web', { ...fields, ...changed }, file)).statusAndCode,
      expected,
      JSON.stringify(changed),
    );
  const stored = await ann.must('GET', '/web/in/my%20file.txt');
  assert.equal([stored.text, stored.headers['content-type']], ['picture', 'image/png']);
});

test('a POST form can set tags and redirect, and an unsigned form is rejected', async () => {
  const fields = { key: 'tagged', tagging: tagging('a=1'), success_action_redirect: 'https://example.org/done' };
  const { status, headers } = await browser.postForm(
    'web',
    { ...ann.formFields([{ bucket: 'web' }, fields]), ...fields },
    'text',
  );
  assert.equal(
    [status, headers.location],
    [303, `https://example.org/done?bucket=web&key=tagged&etag=%22${hash('md5', 'text')}%22`],
  );
  assert.equal(await tagsAt('/web/tagged?tagging'), ['a=1']);
  assert.is((await browser.postForm('web', { key: 'unsigned' }, 'text')).statusAndCode, '403 AccessDenied');
});

test('the filename variable is also substituted in metadata fields', async () => {
  const signed = ann.formFields([{ bucket: 'web' }, { key: 'named' }, ['starts-with', '$x-amz-meta-name', '']]);
  await browser.postForm('web', { ...signed, key: 'named', 'x-amz-meta-name': `\${filename}` }, 'text');
  assert.is((await ann.must('HEAD', '/web/named')).headers['x-amz-meta-name'], 'my file.txt');
});

test('CORS rules apply to preflight requests and to response headers, including on errors', async () => {
  const preflight = (origin: string, method: string, names = 'x-amz-meta-a') =>
    browser.request('OPTIONS', '/web/k', {
      headers: { origin, 'access-control-request-method': method, 'access-control-request-headers': names },
    });
  const origin = 'https://app.example.org';
  assert.is((await preflight(origin, 'PUT')).status, 403);
  await ann.must('PUT', '/web?cors', {
    body: `<CORSConfiguration><CORSRule><AllowedOrigin>https://*.example.org</AllowedOrigin><AllowedMethod>GET</AllowedMethod><AllowedMethod>PUT</AllowedMethod>
      <AllowedHeader>x-amz-*</AllowedHeader><ExposeHeader>ETag</ExposeHeader><MaxAgeSeconds>60</MaxAgeSeconds></CORSRule></CORSConfiguration>`,
  });
  const { status, headers } = await preflight(origin, 'PUT');
  assert.equal(
    [
      status,
      ...['allow-origin', 'allow-methods', 'allow-headers', 'max-age'].map((name) => headers[`access-control-${name}`]),
    ],
    [200, origin, 'GET, PUT', 'x-amz-meta-a', '60'],
  );
  const refused = [
    preflight('https://example.com', 'PUT'),
    preflight(origin, 'DELETE'),
    preflight(origin, 'PUT', 'other'),
  ];
  assert.equal(
    (await Promise.all(refused)).map((each) => each.status),
    [403, 403, 403],
  );
  const corsResponse = async (path: string, from: string): Promise<unknown[]> => {
    const response = await browser.request('GET', path, { headers: { origin: from } });
    return [
      response.status,
      response.headers['access-control-allow-origin'],
      response.headers['access-control-expose-headers'],
    ];
  };
  assert.equal(await corsResponse(ann.presigned('GET', '/web/k'), origin), [200, origin, 'ETag']);
  assert.equal(await corsResponse('/web/k', origin), [403, origin, 'ETag']);
  assert.equal(await corsResponse(ann.presigned('GET', '/web/k'), 'https://example.com'), [200, undefined, undefined]);
  await ann.must('DELETE', '/web?cors');
  assert.equal(
    [(await preflight(origin, 'PUT')).status, (await ann.request('GET', '/web?cors')).statusAndCode],
    [403, '404 NoSuchCORSConfiguration'],
  );
});

test('tags belong to one version, and a copy inherits them unless it replaces them', async () => {
  await ann.must('PUT', '/tags');
  await ann.must('PUT', '/tags?versioning', versioning('Enabled'));
  const first = (await ann.must('PUT', '/tags/k', { headers: { 'x-amz-tagging': 'b=x%20y&a=1' } })).headers[
    'x-amz-version-id'
  ];
  await ann.must('PUT', '/tags/k');
  await ann.must('PUT', '/tags/k?tagging', { body: tagging('c=3') });
  assert.equal(
    [await tagsAt(`/tags/k?tagging&versionId=${first}`), await tagsAt('/tags/k?tagging')],
    [['a=1', 'b=x y'], ['c=3']],
  );
  assert.is((await ann.must('HEAD', '/tags/k')).headers['x-amz-tagging-count'], '1');
  const copy = { 'x-amz-copy-source': '/tags/k', 'x-amz-tagging': 'd=4' };
  await ann.must('PUT', '/tags/kept', { headers: copy });
  await ann.must('PUT', '/tags/replaced', { headers: { ...copy, 'x-amz-tagging-directive': 'REPLACE' } });
  const { id, body } = await ann.uploadParts('/tags/parts', [Buffer.from('text')], { 'x-amz-tagging': 'e=5' });
  await ann.must('POST', `/tags/parts?uploadId=${id}`, { body });
  await ann.must('DELETE', '/tags/k?tagging');
  assert.equal(await Promise.all(['kept', 'replaced', 'parts', 'k'].map((key) => tagsAt(`/tags/${key}?tagging`))), [
    ['c=3'],
    ['d=4'],
    ['e=5'],
    [],
  ]);
  for (const pairs of [['a=1', 'a=2'], [...'abcdefghijk'].map((key) => `${key}=1`)])
    assert.is(
      (await ann.request('PUT', '/tags/k?tagging', { body: tagging(...pairs) })).statusAndCode,
      '400 InvalidTag',
    );
});

test('a bucket keeps its initial tags until they are replaced or deleted', async () => {
  await ann.must('PUT', '/labelled', {
    body: '<CreateBucketConfiguration><Tags><Tag><Key>team</Key><Value>a</Value></Tag></Tags></CreateBucketConfiguration>',
  });
  assert.equal(await tagsAt('/labelled?tagging'), ['team=a']);
  await ann.must('PUT', '/labelled?tagging', { body: tagging('cost=1') });
  assert.equal(await tagsAt('/labelled?tagging'), ['cost=1']);
  await ann.must('DELETE', '/labelled?tagging');
  assert.is((await ann.request('GET', '/labelled?tagging')).statusAndCode, '404 NoSuchTagSet');
});

test.run();
