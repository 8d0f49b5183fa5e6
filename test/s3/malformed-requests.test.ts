// Malformed requests that no SDK would send. Each must return the correct S3 error, store nothing, and leave the S3
// node running.

import { hash, randomBytes } from 'node:crypto';
import { connect } from 'node:net';
import { crc32 } from 'node:zlib';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MiB } from '../../src/base/limits.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { type RequestOptions, S3User } from './s3-user.ts';

let cluster: LiveCluster;
let ann: S3User;
let pid: number | undefined;

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, s3: 1, capacity: '512M', shell: 'in-process' });
  ann = await S3User.add(cluster, 'ann');
  await ann.must('PUT', '/bucket');
  pid = cluster.pid('s3-1');
});

test.after(() => cluster?.down());

function testRejection(
  expected: string,
  description: string,
  method: string,
  path: string,
  requestOptions: RequestOptions = {},
): void {
  test(`${description}: ${expected}`, async () => {
    assert.is((await ann.request(method, path, requestOptions)).statusAndCode, expected);
    assert.equal(await ann.list('bucket'), []);
  });
}

const large = randomBytes(9 * MiB);
const otherMd5 = hash('md5', 'other', 'base64');
for (const [size, body] of [
  ['small', 'text'],
  ['large', large],
] as const) {
  testRejection('400 BadDigest', `a ${size} body with the wrong MD5`, 'PUT', '/bucket/k', {
    body,
    headers: { 'content-md5': otherMd5 },
  });
  testRejection('400 BadDigest', `a ${size} body with the wrong CRC`, 'PUT', '/bucket/k', {
    body,
    headers: { 'x-amz-checksum-crc64nvme': 'AAAAAAAAAAA=' },
  });
  testRejection(
    '400 XAmzContentSHA256Mismatch',
    `a ${size} body that does not match its signed hash`,
    'PUT',
    '/bucket/k',
    {
      body,
      headers: { 'x-amz-content-sha256': hash('sha256', 'other') },
    },
  );
}
testRejection('400 InvalidDigest', 'a malformed MD5', 'PUT', '/bucket/k', { headers: { 'content-md5': 'x' } });
testRejection('403 RequestTimeTooSkewed', 'a clock 40 minutes ahead', 'PUT', '/bucket/k', {
  atMs: Date.now() + 40 * 60_000,
});
testRejection('403 RequestTimeTooSkewed', 'a clock 20 minutes behind', 'PUT', '/bucket/k', {
  atMs: Date.now() - 20 * 60_000,
});
testRejection('403 SignatureDoesNotMatch', 'a header changed after signing', 'PUT', '/bucket/k', {
  headers: { 'x-amz-meta-a': '1' },
  unsigned: { 'x-amz-meta-a': '2' },
});
testRejection('403 AccessDenied', 'a header added after signing', 'PUT', '/bucket/k', {
  unsigned: { 'x-amz-acl': 'public-read' },
});
testRejection('400 AuthorizationHeaderMalformed', 'an incomplete Authorization header', 'PUT', '/bucket/k', {
  unsigned: { authorization: 'AWS4-HMAC-SHA256 Credential=x' },
});
testRejection('400 InvalidArgument', 'a key that escapes the bucket', 'PUT', '/bucket/../../home/k');
testRejection('400 InvalidArgument', 'a key in the reserved versions directory', 'PUT', '/bucket/.s3~versions/k');
testRejection('400 InvalidArgument', 'a key with NUL', 'PUT', '/bucket/a%00b');
testRejection('400 InvalidURI', 'a key that is not UTF-8', 'PUT', '/bucket/%FF%FE');
testRejection('400 KeyTooLongError', 'a key of 1,025 bytes', 'PUT', `/bucket/${'a/'.repeat(512)}a`);
testRejection('400 MetadataTooLarge', '10 KiB of metadata', 'PUT', '/bucket/k', {
  headers: { 'x-amz-meta-a': 'x'.repeat(10_240) },
});
testRejection('400 EntityTooLarge', 'a body of 6 GiB', 'PUT', '/bucket/k', {
  headers: {
    'x-amz-content-sha256': 'STREAMING-UNSIGNED-PAYLOAD-TRAILER',
    'x-amz-decoded-content-length': String(6 * 2 ** 30),
  },
});
testRejection('501 NotImplemented', 'a request for server-side encryption', 'PUT', '/bucket/k', {
  headers: { 'x-amz-server-side-encryption': 'AES256' },
});
testRejection('501 NotImplemented', 'deleting an unknown subresource', 'DELETE', '/bucket?unknown');
testRejection(
  '404 NoSuchUpload',
  'an upload id that escapes its directory',
  'PUT',
  '/bucket/k?partNumber=1&uploadId=..',
);
testRejection('400 InvalidArgument', 'part 10,001', 'PUT', `/bucket/k?partNumber=10001&uploadId=${'0'.repeat(32)}`);

const nestedEntities = Array.from({ length: 9 }, (_, at) => `<!ENTITY e${at + 1} "${`&e${at};`.repeat(10)}">`).join('');
const documents = {
  'exponential entity expansion': `<!DOCTYPE Delete [<!ENTITY e0 "ha">${nestedEntities}]><Delete><Object><Key>&e9;</Key></Object></Delete>`,
  'an external entity':
    '<!DOCTYPE Delete [<!ENTITY e SYSTEM "file:///no-such-file">]><Delete><Object><Key>&e;</Key></Object></Delete>',
  'an unknown entity': '<Delete><Object><Key>&e;</Key></Object></Delete>',
  '100,000 nested elements': '<Delete>'.repeat(100_000),
  'truncated XML': '<Delete><Object><Key>k</Key>',
  'an empty body': '',
  '1,001 keys': `<Delete>${'<Object><Key>k</Key></Object>'.repeat(1001)}</Delete>`,
};
for (const [description, body] of Object.entries(documents))
  testRejection('400 MalformedXML', description, 'POST', '/bucket?delete', { body });
testRejection('400 MaxMessageLengthExceeded', '9 MiB of XML', 'POST', '/bucket?delete', { body: large });

test('a wrong secret and an unknown access key return different errors', async () => {
  const [id = '', secret = ''] = [ann.key?.id, ann.key?.secret];
  assert.is(
    (await new S3User(ann.url, { id, secret: 'wrong' }).request('GET', '/bucket')).statusAndCode,
    '403 SignatureDoesNotMatch',
  );
  assert.is(
    (await new S3User(ann.url, { id: 'A'.repeat(20), secret }).request('GET', '/bucket')).statusAndCode,
    '403 InvalidAccessKeyId',
  );
});

test('a completion with 10,000 invalid parts returns InvalidPart, and with 10,001 parts MalformedXML', async () => {
  const { id } = await ann.uploadParts('/bucket/k', [Buffer.from('one')]);
  const completionWith = (count: number): RequestOptions => ({
    body: `<CompleteMultipartUpload>${Array.from({ length: count }, (_, at) => `<Part><PartNumber>${at + 1}</PartNumber><ETag>x</ETag></Part>`).join('')}</CompleteMultipartUpload>`,
  });
  assert.is(
    (await ann.request('POST', `/bucket/k?uploadId=${id}`, completionWith(10_000))).statusAndCode,
    '400 InvalidPart',
  );
  assert.is(
    (await ann.request('POST', `/bucket/k?uploadId=${id}`, completionWith(10_001))).statusAndCode,
    '400 MalformedXML',
  );
});

/** Sends an aws-chunked body with signed chunks and a signed trailer. `change` modifies the body after signing. */
function putChunked(path: string, change: (body: string) => string): Promise<string> {
  const parts = ['a'.repeat(70_000), 'bcd', ''];
  const signed = ann.signed('PUT', path, {
    headers: {
      'x-amz-content-sha256': 'STREAMING-AWS4-HMAC-SHA256-PAYLOAD-TRAILER',
      'x-amz-decoded-content-length': '70003',
      'x-amz-trailer': 'x-amz-checksum-crc32',
      'content-encoding': 'aws-chunked',
    },
  });
  const frames = parts.map(
    (part) =>
      `${part.length.toString(16)};chunk-signature=${signed.next('PAYLOAD', `${hash('sha256', '')}\n${hash('sha256', part)}`)}\r\n${part}${part === '' ? '' : '\r\n'}`,
  );
  const trailer = `x-amz-checksum-crc32:${Buffer.from(crc32(parts.join('')).toString(16).padStart(8, '0'), 'hex').toString('base64')}`;
  const body = `${frames.join('')}${trailer}\r\nx-amz-trailer-signature:${signed.next('TRAILER', hash('sha256', `${trailer}\n`))}\r\n\r\n`;
  return new S3User(ann.url)
    .request('PUT', path, { headers: signed.headers, body: change(body) })
    .then(({ statusAndCode }) => statusAndCode);
}

test('an aws-chunked body is decoded, and is rejected if it was modified or truncated', async () => {
  assert.is(await putChunked('/bucket/k', (body) => body.replace('\nbcd', '\nBCD')), '403 SignatureDoesNotMatch');
  assert.is(await putChunked('/bucket/k', (body) => body.replace('crc32:', 'crc32:A')), '403 SignatureDoesNotMatch');
  assert.is(await putChunked('/bucket/k', (body) => body.replace(/x-amz-checksum.*/s, '\r\n')), '400 BadDigest');
  assert.is(await putChunked('/bucket/k', (body) => body.slice(0, 50_000)), '400 IncompleteBody');
  assert.is(await putChunked('/bucket/k', (body) => `zz${body}`), '400 IncompleteBody');
  assert.equal(await ann.list('bucket'), []);
  assert.is(await putChunked('/bucket/k', (body) => body), '200');
  const { bytes, headers } = await ann.must('GET', '/bucket/k');
  assert.equal([bytes.toString(), headers['content-encoding']], [`${'a'.repeat(70_000)}bcd`, undefined]);
  await ann.must('DELETE', '/bucket/k');
});

/** Sends the headers and, unless it is empty, a partial body followed by a half-close. Returns the raw response. */
function putTruncated(path: string, headers: Record<string, string>, bytes: Uint8Array): Promise<string> {
  const all = {
    ...ann.signed('PUT', path, { headers: { 'x-amz-content-sha256': 'UNSIGNED-PAYLOAD' } }).headers,
    ...headers,
  };
  return new Promise((resolve) => {
    let text = '';
    const socket = connect(Number(new URL(ann.url).port), '127.0.0.1');
    socket
      .on('data', (part) => (text += part))
      .on('error', () => undefined)
      .on('close', () => resolve(text));
    socket.write(
      `PUT ${path} HTTP/1.1\r\n${Object.entries(all)
        .map(([name, value]) => `${name}: ${value}\r\n`)
        .join('')}\r\n`,
    );
    if (bytes.length > 0) socket.end(bytes);
  });
}

test('an interrupted upload leaves the object unchanged', async () => {
  await ann.must('PUT', '/bucket/k', { body: 'before' });
  for (const sent of [10, 8 * MiB])
    assert.not.match(
      await putTruncated('/bucket/k', { 'content-length': String(sent + 1) }, large.subarray(0, sent)),
      'HTTP/1.1 200',
    );
  assert.is((await ann.must('GET', '/bucket/k')).text, 'before');
});

test('a request with Expect: 100-continue is rejected before its body is sent', async () => {
  assert.match(
    await putTruncated('/missing/k', { 'content-length': '1000000000', expect: '100-continue' }, new Uint8Array(0)),
    /^HTTP\/1.1 404 /,
  );
});

test('the S3 node has not restarted or returned status 500', async () => {
  assert.match((await cluster.cluster('status')).stdout, new RegExp(`s3-1 .*ready .*${pid}`));
  assert.not.match(await cluster.get('s3-1', '/metrics'), 'status="500"');
});

test.run();
