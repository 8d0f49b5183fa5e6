// Every header, parameter and XML element must either take effect or be rejected with an error that names it. Responses
// must have the format that clients expect.

import { hash, randomBytes } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MiB } from '../../src/base/limits.ts';
import { checksumAlgorithms } from '../../src/model/s3.ts';
import { checksumHeader, digestOf } from '../../src/s3/body/checksums.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { textEncodings } from '../support/text-encodings.ts';
import { type RequestOptions, uriEncode, S3User, elementTexts } from './s3-user.ts';

let cluster: LiveCluster;
let ann: S3User;

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, s3: 1, capacity: '512M', shell: 'in-process' });
  ann = await S3User.add(cluster, 'ann');
  await ann.must('PUT', '/data');
  await ann.must('PUT', '/data/source', { body: 'text' });
});

test.after(() => cluster?.down());

const withChecksum = { headers: { 'x-amz-checksum-mode': 'ENABLED' } };

function withTrailer(declaredTrailer: string, trailer: string): RequestOptions {
  const headers = {
    'x-amz-content-sha256': 'STREAMING-UNSIGNED-PAYLOAD-TRAILER',
    'x-amz-decoded-content-length': '4',
    ...(declaredTrailer === '' ? {} : { 'x-amz-trailer': declaredTrailer }),
  };
  return { headers, body: `4\r\ntext\r\n0\r\n${trailer}\r\n\r\n` };
}

async function assertRefused(
  name: string,
  method: string,
  path: string,
  requestOptions: RequestOptions = {},
): Promise<void> {
  const { status, text } = await ann.request(method, path, requestOptions);
  assert.ok([400, 501].includes(status) && text.includes(name), `${name}: ${status} ${text}`);
}

for (const algorithm of checksumAlgorithms)
  test(`${algorithm} is verified in a header, a trailer, a part and a copy, and is returned`, async () => {
    const name = checksumHeader(algorithm);
    const [right, wrong] = await Promise.all([
      digestOf(algorithm, [Buffer.from('text')]),
      digestOf(algorithm, [Buffer.from('other')]),
    ]);
    const requests: readonly ((value: string) => RequestOptions)[] = [
      (value) => ({ headers: { [name]: value }, body: 'text' }),
      (value) => withTrailer(name, `${name}:${value}`),
      (value) => ({ headers: { [name]: value, 'x-amz-copy-source': '/data/source' } }),
    ];
    for (const [at, request] of requests.entries()) {
      const path = `/data/${algorithm}-${at}`;
      assert.equal(
        [(await ann.request('PUT', path, request(wrong))).statusAndCode, (await ann.request('HEAD', path)).status],
        ['400 BadDigest', 404],
      );
      await ann.must('PUT', path, request(right));
      assert.is((await ann.must('GET', path, withChecksum)).headers[name], right);
    }
    const path = `/data/${algorithm}-parts`;
    const { id, body } = await ann.uploadParts(path, [Buffer.from('text')], { 'x-amz-checksum-algorithm': algorithm });
    const objectChecksum =
      algorithm === 'CRC64NVME' ? right : `${await digestOf(algorithm, [Buffer.from(right, 'base64')])}-1`;
    const bad = { headers: { [name]: wrong } };
    assert.is(
      (await ann.request('PUT', `${path}?partNumber=1&uploadId=${id}`, { ...bad, body: 'text' })).statusAndCode,
      '400 BadDigest',
    );
    assert.is((await ann.request('POST', `${path}?uploadId=${id}`, { ...bad, body })).statusAndCode, '400 BadDigest');
    await ann.must('POST', `${path}?uploadId=${id}`, { headers: { [name]: objectChecksum }, body });
    await ann.must('PUT', `${path}-copy`, { headers: { 'x-amz-copy-source': path } });
    for (const each of [path, `${path}-copy`])
      assert.is((await ann.must('HEAD', each, withChecksum)).headers[name], objectChecksum);
  });

test('a checksum sent only with the completion is verified, and the response contains the object URL', async () => {
  const parts = [randomBytes(5 * MiB), randomBytes(100)];
  const { id, body } = await ann.uploadParts('/data/a%20b', parts);
  const complete = (headers: Record<string, string>, list = body) =>
    ann.request('POST', `/data/a%20b?uploadId=${id}`, { headers, body: list });
  assert.is((await complete({ 'x-amz-checksum-crc32': 'AAAAAQ==' })).statusAndCode, '400 BadDigest');
  const wrongPart = body.replace(
    '</Part>',
    `<ChecksumSHA256>${hash('sha256', 'other', 'base64')}</ChecksumSHA256></Part>`,
  );
  assert.is((await complete({}, wrongPart)).statusAndCode, '400 InvalidPart');
  const { text } = await complete({ 'x-amz-checksum-crc32': await digestOf('CRC32', parts) });
  assert.equal(elementTexts(text, 'Location'), [`${ann.url}/data/a%20b`]);
});

test('a checksum that cannot be verified is rejected with an error that names it', async () => {
  await assertRefused('blake3', 'PUT', '/data/k', { headers: { 'x-amz-checksum-blake3': 'AAAA' } });
  await assertRefused('blake3', 'PUT', '/data/k', withTrailer('x-amz-checksum-blake3', 'x-amz-checksum-blake3:AAAA'));
  await assertRefused('crc32', 'PUT', '/data/k', withTrailer('', 'x-amz-checksum-crc32:AAAAAQ=='));
  await assertRefused('BLAKE3', 'PUT', '/data/k', { headers: { 'x-amz-checksum-algorithm': 'BLAKE3' } });
  await assertRefused('x-amz-checksum-type', 'POST', '/data/k?uploads', {
    headers: { 'x-amz-checksum-type': 'COMPOSITE' },
  });
  await assertRefused('MD5', 'POST', '/data/k?uploads', {
    headers: { 'x-amz-checksum-algorithm': 'MD5', 'x-amz-checksum-type': 'FULL_OBJECT' },
  });
});

test('the preconditions of a multipart upload are checked on creation, completion and abort', async () => {
  const absent = { 'if-none-match': '*' };
  assert.is((await ann.request('POST', '/data/source?uploads', { headers: absent })).status, 412);
  const { id, body } = await ann.uploadParts('/data/once', [Buffer.from('second')], absent);
  await ann.must('PUT', '/data/once', { body: 'first' });
  assert.is((await ann.request('POST', `/data/once?uploadId=${id}`, { body })).status, 412);
  const abort = (time: string) =>
    ann.request('DELETE', `/data/once?uploadId=${id}`, {
      headers: { 'x-amz-if-match-initiated-time': new Date(time).toUTCString() },
    });
  const [initiated = ''] = elementTexts((await ann.must('GET', '/data?uploads&prefix=once')).text, 'Initiated');
  assert.equal([(await abort('2020-01-01')).status, (await abort(initiated)).status], [412, 204]);
});

test('a configuration element that would have no effect is rejected with an error that names it', async () => {
  const rule = (inner: string): string => `<Rule><Status>Enabled</Status>${inner}</Rule>`;
  const expires = '<Expiration><Days>1</Days></Expiration>';
  const tag = '<Tag><Key>a</Key><Value>b</Value></Tag>';
  const lifecycle = (name: string, inner: string) => [name, '/data?lifecycle', 'LifecycleConfiguration', rule(inner)];
  for (const [name = '', path = '', rootElement, inner] of [
    [
      'ExcludedPrefixes',
      '/data?versioning',
      'VersioningConfiguration',
      '<Status>Enabled</Status><ExcludedPrefixes><Prefix>tmp/</Prefix></ExcludedPrefixes>',
    ],
    ['Location', '/zonal', 'CreateBucketConfiguration', '<Location><Type>AvailabilityZone</Type></Location>'],
    [
      'BlockPublicAcls',
      '/data?publicAccessBlock',
      'PublicAccessBlockConfiguration',
      '<BlockPublicAcls>yes</BlockPublicAcls>',
    ],
    [
      'Mode',
      '/data?object-lock',
      'ObjectLockConfiguration',
      '<ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><Mode>COMPLIANCE</Mode></Rule>',
    ],
    ['CorsRule', '/data?cors', 'CORSConfiguration', '<CorsRule/>'],
    ['Tag', '/data/source?tagging', 'Tagging', `<TagSet/>${tag}`],
    lifecycle('Filter', `<Filter>logs/</Filter>${expires}`),
    lifecycle('Prefix', `<Filter><Prefix>a</Prefix><Prefix>b</Prefix></Filter>${expires}`),
    lifecycle('Prefix', `<Prefix>logs/</Prefix><Filter><Prefix/></Filter>${expires}`),
    lifecycle('Date', '<Expiration><Days>1</Days><Date>2100-01-01T00:00:00Z</Date></Expiration>'),
    lifecycle(
      'NoncurrentDays',
      '<NoncurrentVersionExpiration><NewerNoncurrentVersions>3</NewerNoncurrentVersions></NoncurrentVersionExpiration>',
    ),
    lifecycle(
      'tags',
      `<Filter>${tag}</Filter><AbortIncompleteMultipartUpload><DaysAfterInitiation>1</DaysAfterInitiation></AbortIncompleteMultipartUpload>`,
    ),
    lifecycle('Expiration', '<Prefix>logs/</Prefix>'),
  ])
    await assertRefused(name, 'PUT', path, { body: `<${rootElement}>${inner}</${rootElement}>` });
});

test('a configuration has the same effect in every text encoding', async () => {
  const text =
    '<?xml version="1.0"?>\n<Tagging>\n<TagSet>\n<Tag><Key>größe</Key><Value>1</Value></Tag>\n</TagSet>\n</Tagging>\n';
  for (const [name, encode] of Object.entries(textEncodings)) {
    await ann.must('DELETE', '/data?tagging');
    await ann.must('PUT', '/data?tagging', { body: encode(text) });
    assert.equal(elementTexts((await ann.must('GET', '/data?tagging')).text, 'Key'), ['größe'], name);
  }
});

test('a header or parameter that would have no effect is rejected with an error that names it', async () => {
  for (const [method = '', path = '', name = '', value = ''] of [
    ['PUT', '/data/source', 'content-range', 'bytes 0-0/4'],
    ['PUT', '/data/source', 'if-unmodified-since', 'Wed, 01 Jan 2020 00:00:00 GMT'],
    ['PUT', '/data/source', 'x-amz-object-lock-event-hold', 'ON'],
    ['PUT', '/unlocked', 'x-amz-bucket-object-lock-enabled', 'Enabled'],
    ['DELETE', '/data/source', 'x-amz-mfa', '1 2'],
    ['DELETE', '/data/source', 'x-minio-force-delete', 'true'],
  ])
    await assertRefused(name, method, path, { headers: { [name]: value } });
  await assertRefused('encryption', 'GET', '/data/source', {
    headers: { 'x-amz-server-side-encryption-customer-algorithm': 'AES256' },
  });
  await assertRefused('range', 'PUT', '/data/k', {
    headers: { 'x-amz-copy-source': '/data/source', 'x-amz-copy-source-range': 'bytes=0-1' },
  });
  await assertRefused('versionId', 'PUT', '/data/source?versionId=null');
  await assertRefused('future', 'PUT', '/data/source?future');
  await assertRefused('future', 'GET', '/data?future');
  await assertRefused('list-type', 'GET', '/data?list-type=3');
  assert.is((await ann.must('GET', '/data/source?12345')).text, 'text');
});

test('listening to all buckets, and IAM, return 501 with the name of the feature', async () => {
  const listening = await ann.request('GET', '/?events=a');
  assert.equal([listening.statusAndCode, listening.text.includes('events')], ['501 NotImplemented', true]);
  const { status, text } = await ann.request('POST', '/', { body: 'Action=ListUsers&Version=2010-05-08' });
  assert.is(status, 501);
  assert.match(text, /<ErrorResponse [^>]*><Error>.*IAM/);
});

test('the storage class and redirect location are returned, and a copy does not inherit them', async () => {
  const labels = { 'x-amz-storage-class': 'REDUCED_REDUNDANCY', 'x-amz-website-redirect-location': '/else' };
  const labelsOf = async (path: string): Promise<unknown[]> => {
    const { headers } = await ann.must('HEAD', path);
    return [...Object.keys(labels), 'x-amz-meta-a'].map((name) => headers[name]);
  };
  await ann.must('PUT', '/data/class/a', { headers: { ...labels, 'x-amz-meta-a': '1' } });
  await ann.must('PUT', '/data/class/b', { headers: { 'x-amz-copy-source': '/data/class/a' } });
  await ann.must('PUT', '/data/class/c', { headers: { ...labels, 'x-amz-copy-source': '/data/class/b' } });
  const all = [...Object.values(labels), '1'];
  assert.equal(await Promise.all([...'abc'].map((key) => labelsOf(`/data/class/${key}`))), [
    all,
    [undefined, undefined, '1'],
    all,
  ]);
  assert.equal(elementTexts((await ann.must('GET', '/data?prefix=class%2F')).text, 'StorageClass'), [
    'REDUCED_REDUNDANCY',
    'STANDARD',
    'REDUCED_REDUNDANCY',
  ]);
});

test('a copy checks the expected owner of its source', async () => {
  const copy = async (owner: string): Promise<number> =>
    (
      await ann.request('PUT', '/data/copy', {
        headers: { 'x-amz-copy-source': '/data/source', 'x-amz-source-expected-bucket-owner': owner },
      })
    ).status;
  assert.equal([await copy('bob'), await copy('ann')], [403, 200]);
});

test('ListObjects v1 URL-encodes the prefix only if decoding would otherwise change it', async () => {
  const returnedPrefix = async (prefix: string, encoding = 'encoding-type=url&'): Promise<string> =>
    elementTexts((await ann.must('GET', `/data?${encoding}prefix=${uriEncode(prefix)}`)).text, 'Prefix')[0] ?? '';
  for (const prefix of ['c++/', '100%/', '%41', 'a\x01'])
    assert.is(decodeURIComponent((await returnedPrefix(prefix)).replaceAll('+', ' ')), prefix);
  assert.equal([await returnedPrefix('my föhn/'), await returnedPrefix('c++/', '')], ['my föhn/', 'c++/']);
});

test('an invalid bucket name returns 400, and a missing bucket returns 404', async () => {
  assert.equal(
    await Promise.all(
      ['/no%20such%20name?location', '/UPPER/k', '/missing?location'].map(
        async (path) => (await ann.request('GET', path)).statusAndCode,
      ),
    ),
    ['400 InvalidBucketName', '400 InvalidBucketName', '404 NoSuchBucket'],
  );
});

test.run();
