// Temporary keys from AssumeRole: they can do what both their policy and their parent allow, and no more.

import { setTimeout } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { addS3Key, elementTexts, type RequestOptions, S3User } from './s3-user.ts';

let cluster: LiveCluster;
let ann: S3User;

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, s3: 1, capacity: '256M', shell: 'in-process' });
  ann = await S3User.add(cluster, 'ann');
  for (const path of ['/lake', '/other']) await ann.must('PUT', path);
  for (const path of ['/lake/one/a', '/lake/two/a', '/other/one/a', '/other/two/a'])
    await ann.must('PUT', path, { body: 'text', headers: { 'x-amz-tagging': 'secret=yes' } });
});

test.after(() => cluster?.down());

const allow = (Action: unknown, resources: string[], more = {}) => ({
  Effect: 'Allow',
  Action,
  Resource: resources.map((each) => `arn:aws:s3:::${each}`),
  ...more,
});

const policyOf = (...Statement: unknown[]) => ({ Policy: JSON.stringify({ Version: '2012-10-17', Statement }) });

const tablePolicy = policyOf(
  allow(['s3:GetObject', 's3:PutObject', 's3:DeleteObject'], ['lake/one/*', 'other/two/*']),
  allow('s3:ListBucket', ['lake'], { Condition: { StringLike: { 's3:prefix': 'one/*' } } }),
  { Effect: 'Allow', Action: 'kms:Decrypt', Resource: '*', Condition: { StringLike: { 'kms:ViaService': 's3.*' } } },
);

function requestRole(parent: S3User, parameters: Record<string, string> = {}, more: RequestOptions = {}) {
  const body = String(new URLSearchParams({ Action: 'AssumeRole', Version: '2011-06-15', ...parameters }));
  return parent.request('POST', '/', { body, service: 'sts', ...more });
}

async function assume(parent: S3User, parameters?: Record<string, string>) {
  const { text } = await requestRole(parent, parameters);
  const [id = '', secret = '', token = '', expiration = ''] = [
    'AccessKeyId',
    'SecretAccessKey',
    'SessionToken',
    'Expiration',
  ].flatMap((name) => elementTexts(text, name));
  assert.ok(expiration, text);
  const key = { id, secret, token };
  return Object.assign(new S3User(parent.url, key), { key, expiresMs: Date.parse(expiration) });
}

async function assertResults(user: S3User, cases: readonly (readonly [string, string, RequestOptions?])[]) {
  for (const [line, expected, options] of cases) {
    const [method = '', path = ''] = line.split(' ');
    assert.is((await user.request(method, path, options)).statusAndCode, expected, line);
  }
}

const denied = '403 AccessDenied';

test('a session can use its prefixes and nothing else, even where its parent has just written', async () => {
  const session = await assume(ann, tablePolicy);
  for (const name of ['b', 'c']) await ann.must('PUT', `/lake/two/${name}`, { body: 'text' });
  const copyOf = (source: string, more = {}) => ({ headers: { 'x-amz-copy-source': source, ...more } });
  await assertResults(session, [
    ['PUT /lake/two/d', denied],
    ['DELETE /lake/two/b', denied],
    ['GET /lake/one/a', '200'],
    ['GET /other/two/a', '200'],
    ['PUT /lake/one/deep/b', '200'],
    ['DELETE /lake/one/deep/b', '204'],
    ['GET /lake/one/none', '404 NoSuchKey'],
    ['GET /lake?prefix=one%2F', '200'],
    ['GET /lake/two/a', denied],
    ['GET /other/one/a', denied],
    ['GET /lake', denied],
    ['GET /lake?prefix=on', denied],
    ['GET /lake?prefix=one%2F&versions', denied],
    ['GET /lake/one/a?tagging', denied],
    ['PUT /lake/one/b', denied, { headers: { 'x-amz-acl': 'public-read' } }],
    ['PUT /lake/one/b', denied, copyOf('/lake/two/a')],
    ['PUT /lake/one/b', denied, copyOf('/lake/one/a')],
    ['PUT /lake/one/b', '200', copyOf('/lake/one/a', { 'x-amz-tagging-directive': 'REPLACE' })],
    ['GET /', denied],
    ['PUT /third', denied],
    ['DELETE /lake?policy', denied],
    ['DELETE /lake', denied],
    ['GET /missing/a', denied],
  ]);
  assert.not.match((await session.must('GET', '/lake?metadata=true&prefix=one%2F')).text, 'secret');
  const body = '<Delete><Object><Key>one/b</Key></Object><Object><Key>two/b</Key></Object></Delete>';
  const { text } = await session.must('POST', '/lake?delete', { body });
  assert.match(text, '<Deleted><Key>one/b</Key></Deleted><Error><Key>two/b</Key><Code>AccessDenied');
});

test('the policy also binds multipart uploads, presigned URLs and forms', async () => {
  const session = await assume(ann, tablePolicy);
  const { id, body } = await session.uploadParts('/lake/one/large', [Buffer.from('part')]);
  await session.must('POST', `/lake/one/large?uploadId=${id}`, { body });
  const token = { 'x-amz-security-token': session.key.token };
  for (const [folder, ok] of [
    ['one', true],
    ['two', false],
  ] as const) {
    const key = `${folder}/a`;
    const url = session.presigned('GET', `/lake/${key}`, { 'X-Amz-Security-Token': session.key.token });
    const fields = { key: `${key}.txt`, ...token };
    const form = { ...fields, ...session.formFields([{ bucket: 'lake' }, fields]) };
    const responses = [
      await new S3User(ann.url).request('GET', url),
      await session.postForm('lake', form, 'text'),
      await session.request('POST', `/lake/${key}?uploads`),
    ];
    assert.equal(
      responses.map(({ status }) => status),
      ok ? [200, 204, 200] : [403, 403, 403],
    );
  }
});

test('a session that may create buckets cannot make them public or locked', async () => {
  await assertResults(await assume(ann, policyOf(allow('s3:CreateBucket', ['new-*']))), [
    ['PUT /new-a', denied, { headers: { 'x-amz-acl': 'public-read' } }],
    ['PUT /new-a', denied, { headers: { 'x-amz-bucket-object-lock-enabled': 'true' } }],
    ['PUT /new-a', '200'],
  ]);
});

test('a Deny wins, also against a version id', async () => {
  const deny = { ...allow('s3:GetObject', ['lake/two/*']), Effect: 'Deny' };
  await assertResults(await assume(ann, policyOf(allow('s3:*', ['*']), deny)), [
    ['GET /', '200'],
    ['GET /lake/one/a', '200'],
    ['GET /lake/two/a', denied],
    ['GET /lake/two/a?versionId=null', denied],
  ]);
});

test('a session never exceeds or outlives its parent', async () => {
  const options = '--user ann --path /s3/lake/one --rights read,list --expires 10m'.split(' ');
  const key = await addS3Key(cluster, ...options);
  for (const parameters of [{}, policyOf(allow('*', ['*']))]) {
    const session = await assume(new S3User(ann.url, key), parameters);
    assert.ok(session.expiresMs <= Date.now() + 600_000);
    await assertResults(session, [
      ['GET /lake/one/a', '200'],
      ['GET /lake/two/a', denied],
      ['PUT /lake/one/b', denied],
    ]);
    assert.is((await requestRole(session)).statusAndCode, denied);
  }
  const session = await assume(new S3User(ann.url, key));
  await session.must('GET', '/lake/one/a');
  await cluster.must(['key', 'remove', key.id]);
  await assertResults(session, [['GET /lake/one/a', '403 InvalidAccessKeyId']]);
});

test('a session ends on time, also after it was used', async () => {
  const session = await assume(ann, { DurationSeconds: '3' });
  await session.request('GET', '/lake/one/a');
  await setTimeout(session.expiresMs - Date.now() + 50);
  await assertResults(session, [['GET /lake/one/a', '400 ExpiredToken']]);
});

test('a secret works only with its own token', async () => {
  const [{ key }, { key: wide }] = [await assume(ann, tablePolicy), await assume(ann)];
  await new S3User(ann.url, wide).must('GET', '/lake/two/a');
  for (const [changed, expected] of [
    [{ id: key.id, secret: key.secret }, '403 InvalidAccessKeyId'],
    [{ ...key, token: key.token.replace(/[^.]*$/, '') }, '400 InvalidToken'],
    [{ ...key, token: 'OFST1.x' }, '400 InvalidToken'],
    [{ ...wide, secret: key.secret }, '403 SignatureDoesNotMatch'],
    [{ id: key.token.split('.')[1] ?? '', secret: key.secret }, '403 SignatureDoesNotMatch'],
  ] as const)
    await assertResults(new S3User(ann.url, changed), [['GET /lake/two/a', expected]]);
  await ann.must('GET', '/lake/two/a', { headers: { 'x-amz-security-token': 'left over from AWS' } });
});

test('a request for a key is refused by name if it cannot take effect, or is not authentic', async () => {
  const unknownCondition = { Condition: { Bool: { 'aws:MultiFactorAuthPresent': 'true' } } };
  for (const [parameters, expected] of [
    [{ Action: 'GetCallerIdentity' }, 'only AssumeRole'],
    [{ 'PolicyArns.member.1.arn': 'readonly' }, 'PolicyArns'],
    [{ DurationSeconds: '604801' }, 'DurationSeconds'],
    [{ Policy: '' }, 'not valid JSON'],
    [{ Policy: '['.repeat(20_000) }, 'not valid JSON'],
    [policyOf(allow('s3:*', ['lake'], unknownCondition)), 'MultiFactorAuthPresent'],
    [policyOf(allow('s3:*', ['lake'], { Principal: '*' })), 'Principal'],
    [policyOf({ Effect: 'Deny', Action: 's3:*', Resource: 'lake/*' }), 'arn:aws:s3:::BUCKET'],
    [policyOf(allow('s3:*', ['x'.repeat(5000)])), '4096 bytes'],
  ] as const)
    assert.match((await requestRole(ann, parameters)).text, new RegExp(`<ErrorResponse [^>]*><Error>.*${expected}`));
  const otherBody = { headers: { 'x-amz-content-sha256': 'UNSIGNED-PAYLOAD' } };
  assert.is((await requestRole(ann, {}, otherBody)).statusAndCode, '403 SignatureDoesNotMatch');
  assert.is((await requestRole(new S3User(ann.url))).statusAndCode, denied);
  assert.is((await ann.request('GET', '/lake', { service: 'sts' })).statusAndCode, '400 AuthorizationHeaderMalformed');
});

test.run();
