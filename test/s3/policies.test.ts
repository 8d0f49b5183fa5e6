// Bucket policies as enforced by S3, and Deny statements as enforced by the other interfaces.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ShellUser } from '../access/shell-user.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { DavUser } from '../dav/dav-user.ts';
import { MountClient } from '../interfaces/clients/mount.ts';
import { missingForMount } from '../support/mounted-cluster.ts';
import { textEncodings } from '../support/text-encodings.ts';
import { skipIf } from '../support/skip.ts';
import { addS3Key, S3User, elementTexts } from './s3-user.ts';

let cluster: LiveCluster;
let [ann, bob, anonymous] = [] as unknown as [S3User, S3User, S3User];
let bobsShell: ShellUser;

test.before(async () => {
  cluster = await LiveCluster.up({
    trackers: 1,
    seeders: 1,
    s3: 1,
    gateways: 1,
    capacity: '512M',
    shell: 'in-process',
  });
  ann = await S3User.add(cluster, 'ann', '--group', 'staff');
  bobsShell = await ShellUser.add(cluster, 'bob', '--group', 'staff');
  bob = new S3User(ann.url, await addS3Key(cluster, '--user', 'bob'));
  anonymous = new S3User(ann.url);
});

test.after(() => cluster?.down());

function statement(
  Effect: string,
  user: string,
  Action: string | readonly string[],
  resource: string,
  Condition?: object,
): object {
  return { Effect, Principal: { AWS: [user] }, Action, Resource: [`arn:aws:s3:::${resource}`], Condition };
}

async function setPolicy(bucket: string, ...Statement: readonly object[]): Promise<void> {
  await ann.must('PUT', `/${bucket}?policy`, { body: JSON.stringify({ Version: '2012-10-17', Statement }) });
}

async function createBucket(bucket: string, keys: readonly string[], headers = {}): Promise<void> {
  await ann.must('PUT', `/${bucket}`, { headers });
  for (const key of keys) await ann.must('PUT', `/${bucket}/${key}`, { body: key });
}

/** Each line is the expected status, the method and the path. */
async function assertStatuses(user: S3User, ...lines: readonly string[]): Promise<void> {
  const actual: string[] = [];
  for (const [, method = '', path = ''] of lines.map((line) => line.split(' ')))
    actual.push(`${(await user.request(method, path)).status} ${method} ${path}`);
  assert.equal(actual, lines);
}

const lockEnabled = { 'x-amz-bucket-object-lock-enabled': 'true' };
const retention = {
  'x-amz-object-lock-mode': 'GOVERNANCE',
  'x-amz-object-lock-retain-until-date': '2100-01-01T00:00:00Z',
};
const bypass = { 'x-amz-bypass-governance-retention': 'true' };

test('the policy of `mc anonymous set download` grants access only to its prefix', async () => {
  await createBucket('site', ['pub/a', 'secret']);
  await setPolicy(
    'site',
    statement('Allow', '*', 's3:GetBucketLocation', 'site'),
    statement('Allow', '*', 's3:ListBucket', 'site', { StringEquals: { 's3:prefix': ['pub'] } }),
    statement('Allow', '*', 's3:GetObject', 'site/pub*'),
  );
  await assertStatuses(
    anonymous,
    '200 GET /site/pub/a',
    '200 GET /site?location',
    '403 GET /site',
    '403 GET /site?prefix=p',
    '403 GET /site/secret',
    '403 GET /site?prefix=pub&versions',
  );
  assert.equal(await anonymous.list('site', { prefix: 'pub' }), ['pub/a']);
});

test('a policy has the same effect in every text encoding', async () => {
  const text = JSON.stringify({ Statement: statement('Allow', '*', 's3:GetObject', 'site/secre?') }, undefined, 2);
  for (const [name, encode] of Object.entries(textEncodings)) {
    await ann.must('DELETE', '/site?policy');
    await ann.must('PUT', '/site?policy', { body: encode(`${text}\n`) });
    assert.is((await anonymous.request('GET', '/site/secret')).status, 200, name);
    assert.equal(JSON.parse((await ann.must('GET', '/site?policy')).text), JSON.parse(text), name);
  }
});

test('a Deny overrides an Allow and file permissions, including in batch deletes and copies', async () => {
  await createBucket('mixed', ['a', 'private/b']);
  await setPolicy(
    'mixed',
    statement('Allow', '*', 's3:GetObject', 'mixed/*'),
    statement('Deny', '*', ['s3:GetObject', 's3:DeleteObject'], 'mixed/private/*'),
  );
  for (const user of [anonymous, ann])
    await assertStatuses(
      user,
      '200 GET /mixed/a',
      '403 GET /mixed/private/b',
      '403 HEAD /mixed/private/b?versionId=null',
      '403 DELETE /mixed/private/b?versionId=null',
    );
  assert.is(
    (await ann.request('PUT', '/mixed/copy', { headers: { 'x-amz-copy-source': '/mixed/private%2Fb' } })).status,
    403,
  );
  const body = '<Delete><Object><Key>a</Key></Object><Object><Key>private/b</Key></Object></Delete>';
  assert.equal(elementTexts((await ann.must('POST', '/mixed?delete', { body })).text, 'Message'), [
    'The bucket policy denies s3:DeleteObject',
  ]);
  assert.equal(await ann.list('mixed'), ['private/b']);
});

test('a Deny on plain HTTP rejects all requests, except that the owner can read and delete the policy', async () => {
  await setPolicy('mixed', statement('Deny', '*', 's3:*', 'mixed*', { Bool: { 'aws:SecureTransport': 'false' } }));
  await assertStatuses(
    ann,
    '403 GET /mixed',
    '403 PUT /mixed/k',
    '403 GET /mixed?acl',
    '403 DELETE /mixed?cors',
    '403 DELETE /mixed',
    '403 GET /mixed/private/b?acl',
    '200 GET /mixed?policy',
    '204 DELETE /mixed?policy',
    '200 GET /mixed',
  );
});

test('conditions use the source address and the headers of CreateMultipartUpload, and ignore a Referer form field', async () => {
  await setPolicy(
    'mixed',
    statement('Allow', '*', 's3:GetObject', 'mixed/*', { IpAddress: { 'aws:SourceIp': '127.0.0.0/8' } }),
    statement('Allow', '*', 's3:ListBucket', 'mixed', { IpAddress: { 'aws:SourceIp': '192.0.2.0/24' } }),
    statement('Allow', '*', 's3:PutObject', 'mixed/form', { StringLike: { 'aws:Referer': 'https://example.org/*' } }),
    statement('Allow', 'bob', 's3:PutObject', 'mixed/parts', {
      StringEquals: { 's3:x-amz-acl': 'bucket-owner-full-control' },
    }),
  );
  await assertStatuses(anonymous, '200 GET /mixed/private/b', '403 GET /mixed');
  const referer = { referer: 'https://example.org/page' };
  assert.is((await anonymous.postForm('mixed', { key: 'form', ...referer }, 'text')).status, 403);
  assert.is((await anonymous.postForm('mixed', { key: 'form' }, 'text', referer)).status, 204);
  await assertStatuses(bob, '403 POST /mixed/parts?uploads', '403 PUT /mixed/parts');
  const { id, body } = await bob.uploadParts('/mixed/parts', [Buffer.from('text')], {
    'x-amz-acl': 'bucket-owner-full-control',
  });
  await bob.must('POST', `/mixed/parts?uploadId=${id}`, { body });
});

test('setting an ACL, tags or a lock on a new object requires the matching action, however it is created', async () => {
  await createBucket('inbox', ['source'], lockEnabled);
  const createAll = async (headers: Record<string, string>): Promise<number[]> => {
    const { 'x-amz-acl': acl, ...rest } = headers;
    const fields = { key: 'form', ...rest, ...(acl === undefined ? {} : { acl }) };
    const responses = await Promise.all([
      bob.request('PUT', '/inbox/put', { headers }),
      bob.request('PUT', '/inbox/copy', {
        headers: { ...headers, 'x-amz-copy-source': '/inbox/source', 'x-amz-tagging-directive': 'REPLACE' },
      }),
      bob.request('POST', '/inbox/parts?uploads', { headers }),
      bob.postForm('inbox', { ...bob.formFields([{ bucket: 'inbox' }, fields]), ...fields }, 'text'),
    ]);
    return responses.map(({ status }) => status);
  };
  const allow = (...actions: readonly string[]) =>
    setPolicy('inbox', statement('Allow', 'bob', ['s3:PutObject', 's3:GetObject', ...actions], 'inbox/*'));
  for (const [action, headers] of [
    ['s3:PutObjectAcl', { 'x-amz-acl': 'public-read-write' }],
    ['s3:PutObjectTagging', { 'x-amz-tagging': 'a=1' }],
    ['s3:PutObjectRetention', retention],
    ['s3:PutObjectLegalHold', { 'x-amz-object-lock-legal-hold': 'ON' }],
  ] as const) {
    await allow();
    assert.equal(await createAll(headers), [403, 403, 403, 403], action);
    await allow(action);
    assert.equal(await createAll(headers), [200, 200, 200, 204], action);
  }
  await allow();
  assert.equal(await createAll({ 'x-amz-acl': 'private' }), [200, 200, 200, 204]);
  await ann.must('PUT', '/inbox/tagged', { headers: { 'x-amz-tagging': 'a=1' } });
  await allow('s3:PutObjectTagging');
  assert.is(
    (await bob.request('PUT', '/inbox/copy', { headers: { 'x-amz-copy-source': '/inbox/tagged' } })).status,
    403,
  );
});

test('an Allow does not let another user remove a lock or publish an unreadable object, and a Deny binds the owner', async () => {
  const headers = { ...retention, 'x-amz-object-lock-legal-hold': 'ON' };
  await ann.must('PUT', '/inbox/held', { headers });
  const version = (await ann.must('PUT', '/inbox/kept', { headers: retention })).headers['x-amz-version-id'];
  await setPolicy(
    'inbox',
    statement('Allow', 'bob', ['s3:Put*', 's3:Delete*'], 'inbox/*'),
    statement('Deny', 'ann', 's3:BypassGovernanceRetention', 'inbox/*'),
  );
  const responses = await Promise.all([
    bob.request('PUT', '/inbox/held?legal-hold', { body: '<LegalHold><Status>OFF</Status></LegalHold>' }),
    bob.request('PUT', '/inbox/kept?acl', { headers: { 'x-amz-acl': 'public-read' } }),
    ...[bob, ann].flatMap((user) => [
      user.request('PUT', '/inbox/kept?retention', { headers: bypass, body: '<Retention/>' }),
      user.request('DELETE', `/inbox/kept?versionId=${version}`, { headers: bypass }),
    ]),
  ]);
  assert.equal(
    responses.map(({ status }) => status),
    Array(6).fill(403),
  );
});

test('write access granted by the bucket ACL does not allow locking objects', async () => {
  await createBucket('dropbox', [], { ...lockEnabled, 'x-amz-acl': 'public-read-write' });
  await bob.must('PUT', '/dropbox/k');
  assert.is((await bob.request('PUT', '/dropbox/k', { headers: retention })).status, 403);
});

test('a write-only key can create a public object, but cannot make a private object public', async () => {
  await createBucket('backups', ['dump']);
  const writer = new S3User(ann.url, await addS3Key(cluster, '--user', 'ann', '--rights', 'write'));
  const actual: number[] = [];
  for (const path of ['new', 'new', 'dump', 'dump?acl'])
    actual.push((await writer.request('PUT', `/backups/${path}`, { headers: { 'x-amz-acl': 'public-read' } })).status);
  assert.equal(actual, [200, 200, 403, 403]);
});

test('an Allow does not reduce access where the bucket owner has fewer permissions than the caller', async () => {
  await createBucket('shared', ['anns/a', 'both']);
  await cluster.must(['shell', '--fail-fast'], { stdin: 'chgrp -R staff /s3/shared\nchmod 700 /s3/shared/anns' });
  await bobsShell.script(
    'mkdir -m 700 /s3/shared/bobs\ntouch /s3/shared/bobs/b /s3/shared/own\nchmod 600 /s3/shared/own',
  );
  await setPolicy('shared', statement('Allow', '*', 's3:*', 'shared*'));
  await assertStatuses(
    bob,
    '200 GET /shared/own',
    '200 GET /shared/bobs/b',
    '200 PUT /shared/bobs/c',
    '200 GET /shared/anns/a',
  );
  await bob.must('PUT', '/shared/copy', { headers: { 'x-amz-copy-source': '/shared/own' } });
  for (const page of [1, 1000])
    assert.equal(await bob.list('shared', { page }), ['anns/a', 'bobs/b', 'bobs/c', 'both', 'copy', 'own']);
  await assertStatuses(anonymous, '403 GET /shared/own', '403 GET /shared/bobs/b');
  assert.equal(await anonymous.list('shared'), ['anns/a', 'both', 'copy', 'own']);
});

test('a Deny is enforced by WebDAV, the shell and links, but only for its user and prefix', async () => {
  await createBucket('team', ['open/a', 'hr/pay/b', 'fixed/c']);
  await cluster.must(['chgrp', '-R', 'staff', '/s3/team']);
  const link = (await bobsShell.must(['share', '/s3/team/hr/pay/b'])).stdout.trim();
  assert.is((await fetch(link)).status, 200);
  await setPolicy(
    'team',
    statement('Deny', 'bob', 's3:GetObject', 'team/hr/pay/*'),
    statement('Deny', 'bob', 's3:ListBucket', 'team', { StringLike: { 's3:prefix': 'hr/*' } }),
    statement('Deny', '*', ['s3:PutObject', 's3:DeleteObject'], 'team/fixed/*'),
  );
  const dav = await DavUser.withKey(cluster, '--user', 'bob');
  for (const [status, method, path, destination] of [
    [403, 'GET', 'hr/pay/b'],
    [403, 'PROPFIND', 'hr/'],
    [403, 'COPY', 'hr/pay/b', 'open/b'],
    [403, 'MOVE', 'hr/pay/b', 'open/b'],
    [403, 'MOVE', 'hr', 'moved'],
    [403, 'PUT', 'fixed/c'],
    [403, 'PUT', 'fixed/new'],
    [403, 'DELETE', 'fixed/c'],
    [403, 'DELETE', 'fixed'],
    [200, 'GET', 'fixed/c'],
    [207, 'PROPFIND', 'open/'],
    [201, 'MOVE', 'open', 'renamed'],
    [201, 'PUT', 'renamed/new'],
  ] as const)
    await dav.expectStatus(status, method, `/dav/s3/team/${path}`, {
      ...(method === 'PROPFIND' ? { depth: '1' } : {}),
      ...(destination === undefined ? {} : { destination: `/dav/s3/team/${destination}` }),
    });
  const nonReader = await DavUser.withKey(
    cluster,
    '--user',
    'bob',
    '--path',
    '/s3/team',
    '--rights',
    'list,write,remove',
  );
  await nonReader.expectStatus(403, 'MOVE', '/dav/s3/team/hr/pay/b', { destination: '/dav/s3/team/renamed/b' });
  await nonReader.expectStatus(201, 'MOVE', '/dav/s3/team/renamed/new', { destination: '/dav/s3/team/new' });
  for (const line of ['cat /s3/team/hr/pay/b', 'ln /s3/team/hr/pay/b /home/bob/b', 'rm -r /s3/team/fixed'])
    assert.match((await bobsShell.run(line.split(' '))).stderr, 'Permission denied', line);
  await bobsShell.run(['cp', '-r', '/s3/team', '/home/bob/copy']);
  assert.is((await bobsShell.run(['cat', '/home/bob/copy/hr/pay/b'])).stdout, '');
  assert.not.ok((await fetch(link)).ok);
  await (await DavUser.withKey(cluster, '--user', 'ann')).expectStatus(200, 'GET', '/dav/s3/team/hr/pay/b');
  await new ShellUser(cluster, 'ann', {
    OFFSHORE_KEY: (await cluster.must(['key', 'add', '--user', 'ann'])).stdout.trim(),
  }).must(['s3', 'etag', 'team', 'fast']);
  await cluster.must(['rm', '/s3/team/fixed/c']);
});

test('a Deny covers the history of its keys, even after a file or directory is moved', async () => {
  await createBucket('past', ['hr/a', 'hr/pay/b', 'open/c']);
  await cluster.must(['chgrp', '-R', 'staff', '/s3/past']);
  await setPolicy(
    'past',
    statement('Deny', 'bob', 's3:GetObject', 'past/hr/*'),
    statement('Deny', 'bob', 's3:ListBucket', 'past', { StringLike: { 's3:prefix': 'hr/*' } }),
  );
  await cluster.must(['shell', '-c', 'snapshot create then; mv /s3/past/hr/a /s3/past/hr/pay /s3/past/open/']);

  await bobsShell.must(['cat', '/s3/past/open/a', '/s3/past/open/pay/b']);
  await bobsShell.must(['cat', '/s3/past/open/c', '--at', 'then']);
  for (const line of ['cat /s3/past/hr/a', 'cat /s3/past/hr/pay/b', 'ls /s3/past/hr/pay'])
    assert.match((await bobsShell.run([...line.split(' '), '--at', 'then'])).stderr, 'Permission denied', line);
});

test('a mount can write a new file that its user is not allowed to read', async () => {
  skipIf(missingForMount());
  await createBucket('inbox', []);
  await cluster.must(['chgrp', 'staff', '/s3/inbox']);
  await setPolicy('inbox', statement('Deny', 'bob', 's3:GetObject', 'inbox/*'));
  const mount = await MountClient.mount(cluster, 'bob', bobsShell.env);
  try {
    await mount.write('/s3/inbox/report', { content: 'from bob', mode: 0o644, mtimeMs: undefined });
    assert.is(await mount.read('/s3/inbox/report').catch((error: Error) => error.message), 'EACCES');
  } finally {
    await mount.close();
  }
  assert.is((await cluster.must(['cat', '/s3/inbox/report'])).stdout, 'from bob');
});

test('the scope of a key follows a renamed directory immediately, and excludes another directory with the old name', async () => {
  await createBucket('scoped', ['mine/k', 'theirs/k']);
  const scoped = new S3User(ann.url, await addS3Key(cluster, '--user', 'ann', '--path', '/s3/scoped/mine'));
  await assertStatuses(scoped, '200 GET /scoped/mine/k', '403 GET /scoped/theirs/k', '403 GET /missing/k');
  await cluster.must(['shell', '--fail-fast'], {
    stdin: 'mv /s3/scoped/mine /s3/scoped/moved\nmv /s3/scoped/theirs /s3/scoped/mine',
  });
  await assertStatuses(scoped, '200 GET /scoped/moved/k', '403 GET /scoped/mine/k', '403 GET /scoped?prefix=mine%2F');
  await scoped.must('POST', '/scoped?delete', { body: '<Delete><Object><Key>mine/k</Key></Object></Delete>' });
  assert.equal(await ann.list('scoped'), ['mine/k', 'moved/k']);
});

test.run();
