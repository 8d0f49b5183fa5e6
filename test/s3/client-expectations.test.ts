// Details of AWS's and MinIO's responses that particular clients depend on.

import { hash } from 'node:crypto';
import { createServer, request } from 'node:http';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { awsVariables } from '../backup/targets.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { closeServers, listen } from '../outside/servers.ts';
import { addS3Key, elementTexts, S3User } from './s3-user.ts';

let cluster: LiveCluster;
let ann: S3User;

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, s3: 1, capacity: '256M', shell: 'in-process' });
  ann = await S3User.add(cluster, 'ann');
  await ann.must('PUT', '/data');
  await ann.must('PUT', '/data/empty');
  const headers = { 'x-amz-checksum-crc32': 'y/Q5Jg==', 'x-amz-tagging': 'keep=for%26ever', 'x-amz-meta-by': 'a<b' };
  await ann.must('PUT', '/data/nine', { body: '123456789', headers: { ...headers, 'x-amz-meta-a!': 'x' } });
});

test.after(() => closeServers().then(() => cluster?.down()));

test('a refused range names the size, and a failed condition its header', async () => {
  const copy = { 'x-amz-copy-source': '/data/nine' };
  for (const [method, key, headers, expected] of [
    ['GET', 'empty', { range: 'bytes=0-9' }, '<ActualObjectSize>0<'],
    ['PUT', 'nine', { 'if-none-match': '*' }, '<Condition>If-None-Match<'],
    ['PUT', 'nine', { 'if-match': '"0"' }, '<Condition>If-Match<'],
    ['GET', 'nine', { 'if-match': '"0"' }, 'pre-conditions'],
    ['GET', 'nine', { 'if-unmodified-since': new Date(0).toUTCString() }, '<Condition>If-Unmodified-Since<'],
    ['DELETE', 'nine', { 'if-match': '"0"' }, '<Condition>If-Match<'],
    ['PUT', 'copy', { ...copy, 'x-amz-copy-source-if-match': '"0"' }, '<Condition>x-amz-copy-source-If-Match<'],
  ] as const)
    assert.match((await ann.request(method, `/data/${key}`, { headers })).text, expected);
});

test('part 1 of a plain object has a range, and a listing has checksum algorithms', async () => {
  const { status, headers } = await ann.must('GET', '/data/nine?partNumber=1');
  assert.equal([status, headers['content-range']], [206, 'bytes 0-8/9']);
  assert.is((await ann.must('GET', '/data/empty?partNumber=1')).status, 200);
  assert.equal(elementTexts((await ann.must('GET', '/data?list-type=2')).text, 'ChecksumAlgorithm'), ['CRC32']);
});

test('a copied part has the MD5 of its bytes as ETag', async () => {
  const { id } = await ann.uploadParts('/data/joined', []);
  for (const [range, bytes] of [
    [{}, '123456789'],
    [{ 'x-amz-copy-source-range': 'bytes=2-4' }, '345'],
  ] as const) {
    const headers = { 'x-amz-copy-source': '/data/nine', ...range };
    const { text } = await ann.must('PUT', `/data/joined?partNumber=1&uploadId=${id}`, { headers });
    assert.match(text, hash('md5', bytes));
  }
});

test('a listing has metadata and tags on request, for a caller that may read them', async () => {
  const lister = new S3User(ann.url, await addS3Key(cluster, '--user', 'ann', '--rights', 'list'));
  for (const query of ['list-type=2', 'versions']) {
    const { text } = await ann.must('GET', `/data?${query}&metadata=true`);
    assert.match(text, '<X-Amz-Meta-By>a&lt;b</X-Amz-Meta-By></UserMetadata><UserTags>keep=for%26ever</UserTags>');
    assert.not.match(text, 'A!');
    assert.not.match((await lister.must('GET', `/data?${query}&metadata=true`)).text, /UserTags|Meta-By/);
  }
});

test('BucketOwnerEnforced turns ACLs off', async () => {
  const enforced = { 'x-amz-object-ownership': 'BucketOwnerEnforced' };
  const open = { 'x-amz-acl': 'authenticated-read' };
  const bob = await S3User.add(cluster, 'bob');
  const result = async (user: S3User, method: string, path: string, options = {}) =>
    (await user.request(method, path, options)).statusAndCode;
  const both = { headers: { ...enforced, ...open } };
  assert.is(await result(ann, 'PUT', '/owned', both), '400 InvalidBucketAclWithObjectOwnership');
  await ann.must('PUT', '/owned', { headers: enforced });
  assert.match((await ann.must('GET', '/owned?ownershipControls')).text, 'BucketOwnerEnforced');
  await ann.must('PUT', '/owned/a', { headers: { 'x-amz-acl': 'bucket-owner-full-control' } });
  for (const path of ['/owned/a', '/owned/a?acl', '/owned?acl'])
    assert.is(await result(ann, 'PUT', path, { headers: open }), '400 AccessControlListNotSupported', path);
  await ann.must('DELETE', '/owned?ownershipControls');
  await ann.must('PUT', '/owned/a', { headers: open });
  await bob.must('GET', '/owned/a');
  const body =
    '<OwnershipControls><Rule><ObjectOwnership>BucketOwnerEnforced</ObjectOwnership></Rule></OwnershipControls>';
  await ann.must('PUT', '/owned?ownershipControls', { body });
  assert.is(await result(bob, 'GET', '/owned/a'), '403 AccessDenied');
});

test('s3-cors admits browsers to buckets that have no rules of their own', async () => {
  const preflight = async (origin: string) => {
    const headers = { origin, 'access-control-request-method': 'PUT', 'access-control-request-headers': 'x-amz-acl' };
    const response = await new S3User(ann.url).request('OPTIONS', '/data/photo', { headers });
    return response.headers['access-control-allow-origin'] ?? response.status;
  };
  const [app, other] = ['https://app.example.test', 'http://localhost:3000'];
  for (const [value, expected] of [
    ['none', [403, 403]],
    [' HTTPS://App.example.test:443/, https://b.test', [app, 403]],
    ['https://*.example.test', [app, 403]],
    ['*', [app, other]],
  ] as const) {
    await cluster.must(['config', 'set', 's3-cors', value]);
    assert.equal([await preflight(app), await preflight(other)], expected, value);
  }
  const { headers } = await ann.must('PUT', '/data/photo', { unsigned: { origin: app } });
  assert.match(headers['access-control-expose-headers'] ?? '', 'ETag');
  const rule = `<AllowedOrigin>${other}</AllowedOrigin><AllowedMethod>PUT</AllowedMethod><AllowedHeader>*</AllowedHeader>`;
  await ann.must('PUT', '/data?cors', { body: `<CORSConfiguration><CORSRule>${rule}</CORSRule></CORSConfiguration>` });
  assert.equal([await preflight(app), await preflight(other)], [403, other]);
  assert.match(
    (await cluster.start(['config', 'set', 's3-cors', 'example.test']).done).stderr,
    'https://app.example.org',
  );
});

test('an import offers s3-cors if the source admits every origin, and the offered command works', async () => {
  const asMinio = createServer(({ method, url: path, headers }, response) => {
    request(ann.url, { method, path, headers }, (answer) => {
      const cors = headers.origin === undefined ? {} : { 'access-control-allow-origin': headers.origin };
      answer.pipe(response.writeHead(answer.statusCode ?? 0, { ...answer.headers, ...cors }));
    }).end();
  });
  const proxy = `http://127.0.0.1:${await listen(asMinio)}`;
  await cluster.must(['config', 'set', 's3-cors', 'none']);
  await ann.must('PUT', '/source');
  const offerFrom = async (origin: string) => {
    const { stderr } = await cluster.must(['s3', 'import', `${origin}/source`, 'imported'], { env: awsVariables(ann) });
    return /offshore (config set .*)/.exec(stderr)?.[1];
  };
  assert.is(await offerFrom(ann.url), undefined);
  await cluster.must(['shell', '-c', (await offerFrom(proxy)) ?? 'false']);
  assert.is(await offerFrom(proxy), undefined);
});

test('mc admin is pointed to the manual, unless the bucket minio has such a key', async () => {
  const path = '/minio/admin/v3/info';
  for (const method of ['GET', 'PUT', 'POST']) assert.match((await ann.request(method, path)).text, 'from-minio.md');
  await ann.must('PUT', '/minio');
  await ann.must('PUT', path, { body: 'mine' });
  assert.is((await ann.must('GET', path)).text, 'mine');
});

test.run();
