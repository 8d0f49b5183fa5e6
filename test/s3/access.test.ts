// S3 authorization, and the interaction between S3 and the shell.

import { hash, randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MiB } from '../../src/base/limits.ts';
import { ShellUser } from '../access/shell-user.ts';
import { until } from '../cluster/cluster-status.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { addS3Key, S3User, elementTexts, versioning } from './s3-user.ts';

let cluster: LiveCluster;
let [ann, bob, anonymous] = [] as unknown as [S3User, S3User, S3User];

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, s3: 1, capacity: '512M', shell: 'in-process' });
  [ann, bob] = [
    await S3User.add(cluster, 'ann', '--group', 'staff'),
    await S3User.add(cluster, 'bob', '--group', 'staff'),
  ];
  anonymous = new S3User(ann.url);
});

test.after(() => cluster?.down());

const statusesOf = (user: S3User, ...requests: readonly string[]): Promise<string[]> =>
  Promise.all(
    requests
      .map((each) => each.split(' '))
      .map(async ([method = '', path = '']) => String((await user.request(method, path)).status)),
  );
const annWithNewKey = async (...options: readonly string[]): Promise<S3User> =>
  new S3User(ann.url, await addS3Key(cluster, '--user', 'ann', ...options));
const script = async (lines: string): Promise<string> =>
  (await cluster.must(['shell', '--fail-fast'], { stdin: lines })).stdout;

test('a bucket is private until chgrp shares it with a team', async () => {
  await ann.must('PUT', '/team');
  await ann.must('PUT', '/team/d/k', { body: 'text' });
  for (const user of [bob, anonymous])
    assert.equal(
      await statusesOf(
        user,
        'GET /team',
        'GET /team/d/k',
        'GET /team/missing',
        'PUT /team/d/x',
        'DELETE /team/d/k',
        'GET /team?policy',
        'DELETE /team',
      ),
      Array(7).fill('403'),
    );
  await script('chgrp -R staff /s3/team');
  await bob.must('PUT', '/team/d/e/new', { body: 'of bob' });
  assert.equal(
    [(await bob.must('GET', '/team/d/k')).text, (await ann.must('GET', '/team/d/e/new')).text],
    ['text', 'of bob'],
  );
  assert.is(await script("stat -c '%U %G %a' /s3/team/d/e /s3/team/d/e/new"), 'ann staff 2771\nbob staff 660\n');
  assert.equal(await statusesOf(bob, 'DELETE /team?policy', 'DELETE /team'), ['403', '403']);
});

test('a public-read object is public only if its bucket allows public access', async () => {
  await ann.must('PUT', '/media');
  for (const acl of ['public-read', 'authenticated-read', 'private'])
    await ann.must('PUT', `/media/${acl}`, { headers: { 'x-amz-acl': acl } });
  const all = [
    'GET /media/public-read',
    'GET /media/authenticated-read',
    'GET /media/private',
    'GET /media',
    'PUT /media/x',
  ];
  assert.equal(await statusesOf(anonymous, ...all), ['403', '403', '403', '403', '403']);
  await script('s3 public media read');
  assert.equal(await statusesOf(anonymous, ...all), ['200', '403', '403', '403', '403']);
  assert.equal(await statusesOf(bob, ...all), ['200', '200', '403', '403', '403']);
  assert.equal(await statusesOf(anonymous, 'GET /media/public-read?response-content-type=text%2Fhtml'), ['400']);
});

test('a policy grants access only to its prefix, and deleting it takes effect immediately', async () => {
  await ann.must('PUT', '/site');
  for (const key of ['www/a', 'wwwx', 'secret']) await ann.must('PUT', `/site/${key}`);
  const allow = (Principal: unknown, Action: string, key: string) => ({
    Effect: 'Allow',
    Principal,
    Action,
    Resource: `arn:aws:s3:::site/${key}`,
  });
  await ann.must('PUT', '/site?policy', {
    body: JSON.stringify({ Statement: [allow('*', 's3:GetObject', 'www/*'), allow({ AWS: 'bob' }, 's3:*', 'in/*')] }),
  });
  assert.equal(
    await statusesOf(
      anonymous,
      'GET /site/www/a',
      'GET /site/wwwx',
      'GET /site',
      'PUT /site/www/b',
      'PUT /site/in/b',
      'GET /site/www/a?acl',
    ),
    ['200', '403', '403', '403', '403', '403'],
  );
  assert.equal(await statusesOf(bob, 'PUT /site/in/b', 'PUT /site/www/b', 'GET /site/secret', 'DELETE /site?policy'), [
    '200',
    '403',
    '403',
    '403',
  ]);
  assert.is(
    (await bob.request('PUT', '/site/in/copy', { headers: { 'x-amz-copy-source': '/site/secret' } })).status,
    403,
  );
  assert.equal(
    elementTexts(
      (await bob.must('POST', '/site?delete', { body: '<Delete><Object><Key>secret</Key></Object></Delete>' })).text,
      'Code',
    ),
    ['AccessDenied'],
  );
  await ann.must('DELETE', '/site?policy');
  assert.equal(await statusesOf(anonymous, 'GET /site/www/a'), ['403']);
});

test('a write-only key scoped to one directory can create versions and multipart uploads, and nothing else', async () => {
  await ann.must('PUT', '/backups');
  await ann.must('PUT', '/backups?versioning', versioning('Enabled'));
  for (const key of ['db/k', 'other']) await ann.must('PUT', `/backups/${key}`, { body: 'first' });
  const writer = await annWithNewKey('--path', '/s3/backups/db', '--rights', 'write');
  const { id, body } = await writer.uploadParts('/backups/db/k', [Buffer.from('second')]);
  await writer.must('POST', `/backups/db/k?uploadId=${id}`, { body });
  const versions = elementTexts((await ann.must('GET', '/backups?versions&prefix=db')).text, 'VersionId');
  assert.is((await ann.must('GET', `/backups/db/k?versionId=${versions[1]}`)).text, 'first');
  const refused = [
    'GET /backups/db/k',
    'GET /backups?prefix=db%2F',
    'DELETE /backups/db/k',
    `DELETE /backups/db/k?versionId=${versions[1]}`,
    'PUT /backups/other',
    'PUT /backups/db/k?acl',
    'DELETE /backups?lifecycle',
    'GET /team/d/k',
    'PUT /fresh',
  ];
  assert.equal(
    await statusesOf(writer, ...refused),
    refused.map(() => '403'),
  );
  assert.equal(elementTexts((await writer.must('GET', '/')).text, 'Name'), ['backups']);
});

test('revoked keys and non-S3 keys are rejected, and S3 keys survive a secret rotation', async () => {
  const [revoked, plain] = [await annWithNewKey(), JSON.parse((await cluster.must(['key', 'add', '--json'])).stdout)];
  await revoked.must('GET', '/team');
  await script(`key remove ${revoked.key?.id}\nsecret rotate --yes\ntracker backup state.backup`);
  assert.is((await revoked.request('GET', '/team')).statusAndCode, '403 InvalidAccessKeyId');
  assert.is(
    (await new S3User(ann.url, { id: plain.id, secret: 'any' }).request('GET', '/team')).statusAndCode,
    '403 InvalidAccessKeyId',
  );
  for (const verb of ['kill', 'start'] as const) await cluster.cluster(verb, 's3-1', 'tracker-1');
  await ann.must('GET', '/team/d/k');
  assert.not.ok(readFileSync(cluster.path('state.backup')).includes(ann.key?.secret ?? ''));
});

test('S3 does not follow symbolic links, and object metadata is hidden from users without read access', async () => {
  await ann.must('PUT', '/links');
  await ann.must('PUT', '/links/k', { headers: { 'x-amz-meta-a': 'hidden' } });
  await script('echo text > offshore:/outside\nln -s /outside /s3/links/file\nln -s / /s3/links/root');
  assert.equal(
    await statusesOf(ann, 'GET /links/file', 'GET /links/root/outside', 'PUT /links/file', 'PUT /links/root/x'),
    ['404', '404', '400', '400'],
  );
  assert.not.match(
    (await (await ShellUser.add(cluster, 'eve')).must(['stat', '--json', '/s3/links/k'])).stdout,
    'offshore.s3',
  );
});

test('an object loses its MD5 ETag when the shell changes it, and the shell can undo S3 requests', async () => {
  await ann.must('PUT', '/both');
  assert.is(
    (await ann.must('PUT', '/both/d/k', { body: 'by S3', headers: { 'content-type': 'text/x-kept' } })).headers.etag,
    `"${hash('md5', 'by S3')}"`,
  );
  await script('echo changed > offshore:/s3/both/d/k');
  const { text, headers } = await ann.must('GET', '/both/d/k');
  assert.equal(
    [text, headers['content-type'], /^"[0-9a-f]{32}-1"$/.test(headers.etag ?? '')],
    ['changed\n', 'text/x-kept', true],
  );
  const first = (await ann.must('PUT', '/both/new/first')).headers['x-amz-request-id'];
  await ann.must('PUT', '/both/new/second');
  const deleted = (await ann.must('DELETE', '/both/d/k')).headers['x-amz-request-id'];
  await script(`undo -y ${deleted}\nundo -y ${first}`);
  assert.equal(await ann.list('both'), ['d/k', 'new/second']);
});

test('completing and copying an upload add no chunks, completion is idempotent, and quotas count the parts once', async () => {
  await ann.must('PUT', '/parts');
  await script('quota set /s3/parts --space 12M');
  const parts = [randomBytes(5 * MiB), randomBytes(5 * MiB), randomBytes(100_000)];
  const { id, body } = await ann.uploadParts('/parts/k', parts);
  const chunks = async (): Promise<string> => / (\d+) chunks, /.exec((await cluster.run(['status'])).stdout)?.[1] ?? '';
  const before = await chunks();
  const complete = async (): Promise<string[]> =>
    elementTexts((await ann.must('POST', `/parts/k?uploadId=${id}`, { body })).text, 'ETag');
  const etag = `&quot;${hash('md5', Buffer.concat(parts.map((part) => hash('md5', part, 'buffer'))))}-3&quot;`;
  assert.equal([...(await Promise.all([complete(), complete()])), await complete()], [[etag], [etag], [etag]]);
  const copyOptions = { headers: { 'x-amz-copy-source': '/parts/k' } };
  assert.is((await ann.request('PUT', '/parts/copy', copyOptions)).statusAndCode, '403 QuotaExceeded');
  await ann.must('PUT', '/both/copy', copyOptions);
  assert.ok((await ann.must('GET', '/both/copy')).bytes.equals(Buffer.concat(parts)));
  assert.equal([before, await chunks()], ['5', '5']);
});

test('exactly one of a concurrent completion and abort succeeds', async () => {
  for (let round = 0; round < 10; round += 1) {
    const path = `/both/race-${round}`;
    const { id, body } = await ann.uploadParts(path, [Buffer.from('text')]);
    const abort = new Promise((resolve) => setTimeout(resolve, 2 * round)).then(() =>
      ann.request('DELETE', `${path}?uploadId=${id}`),
    );
    const outcome = [
      (await ann.request('POST', `${path}?uploadId=${id}`, { body })).status < 300,
      (await abort).status < 300,
      (await ann.request('HEAD', path)).status,
    ];
    assert.ok(['true,false,200', 'false,true,404'].includes(outcome.join()), outcome.join());
  }
});

test('root cannot remove a locked object in the shell, and a key without the remove right cannot bypass the lock', async () => {
  await ann.must('PUT', '/locked', { headers: { 'x-amz-bucket-object-lock-enabled': 'true' } });
  const lock = {
    'x-amz-object-lock-mode': 'GOVERNANCE',
    'x-amz-object-lock-retain-until-date': '2100-01-01T00:00:00Z',
  };
  const version = (await ann.must('PUT', '/locked/k', { headers: lock })).headers['x-amz-version-id'];
  for (const command of ['rm /s3/locked/k', 'rm -r /s3/locked', 'mv /s3 /away'])
    assert.match((await cluster.run(command.split(' '))).stderr, 'Permission denied', command);
  const bypass = { headers: { 'x-amz-bypass-governance-retention': 'true' } };
  assert.is(
    (
      await (
        await annWithNewKey('--rights', 'read,write,list')
      ).request('PUT', '/locked/k?retention', { ...bypass, body: '<Retention/>' })
    ).status,
    403,
  );
  assert.is((await ann.request('DELETE', `/locked/k?versionId=${version}`)).status, 403);
  await ann.must('DELETE', `/locked/k?versionId=${version}`, bypass);
  await ann.must('DELETE', '/locked');
});

test('the leader deletes objects that have expired under a lifecycle rule', async () => {
  await ann.must('PUT', '/aging');
  for (const key of ['old/a', 'old/b/c', 'stays']) await ann.must('PUT', `/aging/${key}`);
  await ann.must('PUT', '/aging?lifecycle', {
    body: '<LifecycleConfiguration><Rule><Status>Enabled</Status><Prefix>old/</Prefix><Expiration><Date>2020-01-01T00:00:00Z</Date></Expiration></Rule></LifecycleConfiguration>',
  });
  await until(
    'the objects expire',
    120,
    async () => (await ann.list('aging', { delimiter: '/' })).join() === 'stays' || 'the objects still exist',
  );
});

test.run();
