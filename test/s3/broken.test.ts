// Requests that no SDK would send. Each gets a proper error of S3, stores nothing, and leaves the role at work.

import { hash, randomBytes } from 'node:crypto';
import { connect } from 'node:net';
import { crc32 } from 'node:zlib';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MiB } from '../../src/base/limits.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { type Asking, S3User } from './s3-user.ts';

let cluster: LiveCluster;
let ann: S3User;
let pid: number | undefined;

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, s3: 1, capacity: '512M' });
  ann = await S3User.add(cluster, 'ann');
  await ann.must('PUT', '/bucket');
  pid = cluster.pid('s3-1');
});

test.after(() => cluster?.down());

function refuses(told: string, what: string, method: string, path: string, asking: Asking = {}): void {
  test(`${what}: ${told}`, async () => {
    assert.is((await ann.ask(method, path, asking)).told, told);
    assert.equal(await ann.list('bucket'), []);
  });
}

const large = randomBytes(9 * MiB);
const otherMd5 = hash('md5', 'other', 'base64');
for (const [size, body] of [
  ['small', 'text'],
  ['large', large],
] as const) {
  refuses('400 BadDigest', `a ${size} body with another MD5`, 'PUT', '/bucket/k', {
    body,
    headers: { 'content-md5': otherMd5 },
  });
  refuses('400 BadDigest', `a ${size} body with another CRC`, 'PUT', '/bucket/k', {
    body,
    headers: { 'x-amz-checksum-crc64nvme': 'AAAAAAAAAAA=' },
  });
  refuses('400 XAmzContentSHA256Mismatch', `a ${size} body that is not the signed one`, 'PUT', '/bucket/k', {
    body,
    headers: { 'x-amz-content-sha256': hash('sha256', 'other') },
  });
}
refuses('400 InvalidDigest', 'an MD5 that is none', 'PUT', '/bucket/k', { headers: { 'content-md5': 'x' } });
refuses('403 RequestTimeTooSkewed', 'a clock 40 minutes ahead', 'PUT', '/bucket/k', { atMs: Date.now() + 40 * 60_000 });
refuses('403 RequestTimeTooSkewed', 'a clock 20 minutes behind', 'PUT', '/bucket/k', {
  atMs: Date.now() - 20 * 60_000,
});
refuses('403 SignatureDoesNotMatch', 'a header that was changed on the way', 'PUT', '/bucket/k', {
  headers: { 'x-amz-meta-a': '1' },
  unsigned: { 'x-amz-meta-a': '2' },
});
refuses('403 AccessDenied', 'a header that was added on the way', 'PUT', '/bucket/k', {
  unsigned: { 'x-amz-acl': 'public-read' },
});
refuses('400 AuthorizationHeaderMalformed', 'half an authorization', 'PUT', '/bucket/k', {
  unsigned: { authorization: 'AWS4-HMAC-SHA256 Credential=x' },
});
refuses('400 InvalidArgument', 'a key that leads out', 'PUT', '/bucket/../../home/k');
refuses('400 InvalidArgument', 'a key among the versions', 'PUT', '/bucket/.s3~versions/k');
refuses('400 InvalidArgument', 'a key with NUL', 'PUT', '/bucket/a%00b');
refuses('400 InvalidURI', 'a key that is not UTF-8', 'PUT', '/bucket/%FF%FE');
refuses('400 KeyTooLongError', 'a key of 1,025 bytes', 'PUT', `/bucket/${'a/'.repeat(512)}a`);
refuses('400 MetadataTooLarge', '10 KiB of metadata', 'PUT', '/bucket/k', {
  headers: { 'x-amz-meta-a': 'x'.repeat(10_240) },
});
refuses('400 EntityTooLarge', 'a body of 6 GiB', 'PUT', '/bucket/k', {
  headers: {
    'x-amz-content-sha256': 'STREAMING-UNSIGNED-PAYLOAD-TRAILER',
    'x-amz-decoded-content-length': String(6 * 2 ** 30),
  },
});
refuses('501 NotImplemented', 'a wish for encryption', 'PUT', '/bucket/k', {
  headers: { 'x-amz-server-side-encryption': 'AES256' },
});
refuses('501 NotImplemented', 'the deletion of an unknown setting', 'DELETE', '/bucket?unknown');
refuses('404 NoSuchUpload', 'an upload id that leads out', 'PUT', '/bucket/k?partNumber=1&uploadId=..');
refuses('400 InvalidArgument', 'part 10,001', 'PUT', `/bucket/k?partNumber=10001&uploadId=${'0'.repeat(32)}`);

const laughs = Array.from({ length: 9 }, (_, at) => `<!ENTITY e${at + 1} "${`&e${at};`.repeat(10)}">`).join('');
const documents = {
  'entities that grow': `<!DOCTYPE Delete [<!ENTITY e0 "ha">${laughs}]><Delete><Object><Key>&e9;</Key></Object></Delete>`,
  'an entity that names a file':
    '<!DOCTYPE Delete [<!ENTITY e SYSTEM "file:///no-such-file">]><Delete><Object><Key>&e;</Key></Object></Delete>',
  'an unknown entity': '<Delete><Object><Key>&e;</Key></Object></Delete>',
  'elements 100,000 deep': '<Delete>'.repeat(100_000),
  'XML that ends early': '<Delete><Object><Key>k</Key>',
  'no XML': '',
  '1,001 keys': `<Delete>${'<Object><Key>k</Key></Object>'.repeat(1001)}</Delete>`,
};
for (const [what, body] of Object.entries(documents))
  refuses('400 MalformedXML', what, 'POST', '/bucket?delete', { body });
refuses('400 MaxMessageLengthExceeded', '9 MiB of XML', 'POST', '/bucket?delete', { body: large });

test('a wrong secret and an unknown key are told apart', async () => {
  const [id = '', secret = ''] = [ann.key?.id, ann.key?.secret];
  assert.is(
    (await new S3User(ann.url, { id, secret: 'wrong' }).ask('GET', '/bucket')).told,
    '403 SignatureDoesNotMatch',
  );
  assert.is(
    (await new S3User(ann.url, { id: 'A'.repeat(20), secret }).ask('GET', '/bucket')).told,
    '403 InvalidAccessKeyId',
  );
});

test('a completion that names 10,000 parts, or more, is refused for the one that is missing', async () => {
  const { id } = await ann.uploadParts('/bucket/k', [Buffer.from('one')]);
  const naming = (count: number): Asking => ({
    body: `<CompleteMultipartUpload>${Array.from({ length: count }, (_, at) => `<Part><PartNumber>${at + 1}</PartNumber><ETag>x</ETag></Part>`).join('')}</CompleteMultipartUpload>`,
  });
  assert.is((await ann.ask('POST', `/bucket/k?uploadId=${id}`, naming(10_000))).told, '400 InvalidPart');
  assert.is((await ann.ask('POST', `/bucket/k?uploadId=${id}`, naming(10_001))).told, '400 MalformedXML');
});

/** Signed frames and a signed trailer, as `change` leaves them. */
function framed(path: string, change: (body: string) => string): Promise<string> {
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
  return new S3User(ann.url).ask('PUT', path, { headers: signed.headers, body: change(body) }).then(({ told }) => told);
}

test('frames are taken off, and each change to them is noticed', async () => {
  assert.is(await framed('/bucket/k', (body) => body.replace('\nbcd', '\nBCD')), '403 SignatureDoesNotMatch');
  assert.is(await framed('/bucket/k', (body) => body.replace('crc32:', 'crc32:A')), '403 SignatureDoesNotMatch');
  assert.is(await framed('/bucket/k', (body) => body.replace(/x-amz-checksum.*/s, '\r\n')), '400 BadDigest');
  assert.is(await framed('/bucket/k', (body) => body.slice(0, 50_000)), '400 IncompleteBody');
  assert.is(await framed('/bucket/k', (body) => `zz${body}`), '400 IncompleteBody');
  assert.equal(await ann.list('bucket'), []);
  assert.is(await framed('/bucket/k', (body) => body), '200');
  const { bytes, headers } = await ann.must('GET', '/bucket/k');
  assert.equal([bytes.toString(), headers['content-encoding']], [`${'a'.repeat(70_000)}bcd`, undefined]);
  await ann.must('DELETE', '/bucket/k');
});

/** Sends a head and some bytes, closes its side, and answers all that comes. */
function cut(path: string, headers: Record<string, string>, bytes: Uint8Array): Promise<string> {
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

test('a body that breaks off leaves the object as it was', async () => {
  await ann.must('PUT', '/bucket/k', { body: 'before' });
  for (const sent of [10, 8 * MiB])
    assert.not.match(
      await cut('/bucket/k', { 'content-length': String(sent + 1) }, large.subarray(0, sent)),
      'HTTP/1.1 200',
    );
  assert.is((await ann.must('GET', '/bucket/k')).text, 'before');
});

test('a client that asks first is refused before it sends its body', async () => {
  assert.match(
    await cut('/missing/k', { 'content-length': '1000000000', expect: '100-continue' }, new Uint8Array(0)),
    /^HTTP\/1.1 404 /,
  );
});

test('the role is the same process, and has logged no failure', async () => {
  assert.match((await cluster.cluster('status')).stdout, new RegExp(`s3-1 .*ready .*${pid}`));
  assert.not.match(await cluster.get('s3-1', '/metrics'), 'status="500"');
});

test.run();
