// S3 requests on buckets that were modified through the shell.

import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { day } from '../../src/base/limits.ts';
import { ShellUser } from '../access/shell-user.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { addS3Key, S3User, objectPath, elementTexts } from './s3-user.ts';

let cluster: LiveCluster;
let shell: ShellUser;
let [ann, bob] = [] as unknown as [S3User, S3User];

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, s3: 1, capacity: '512M', shell: 'in-process' });
  shell = await ShellUser.add(cluster, 'ann', '--group', 'staff');
  ann = new S3User(cluster.url('s3-1'), await addS3Key(cluster, '--user', 'ann'));
  bob = await S3User.add(cluster, 'bob', '--group', 'staff');
});

test.after(() => cluster?.down());

test('a bucket filled from the shell can be deleted once every listed key is deleted', async () => {
  mkdirSync(cluster.path('tree/2026/12'), { recursive: true });
  mkdirSync(cluster.path('tree/empty'));
  writeFileSync(cluster.path('tree/2026/12/a'), 'a');
  symlinkSync('2026', cluster.path('tree/latest'));
  await ann.must('PUT', '/photos');
  await shell.must(['put', '-r', cluster.path('tree'), '/s3/photos/']);
  assert.equal(await ann.list('photos'), ['tree/2026/12/a', 'tree/empty/']);
  for (const key of await ann.list('photos')) await ann.must('DELETE', objectPath('photos', key));
  assert.equal(await ann.list('photos'), []);
  assert.is((await ann.request('DELETE', '/photos')).statusAndCode, '204');
});

test('DeleteBucket reports the quota or unlistable file that blocks it, and removes nothing', async () => {
  await ann.must('PUT', '/kept');
  await ann.must('PUT', '/kept/d/k');
  await ann.must('DELETE', '/kept/d/k');
  await cluster.must(['shell', '--fail-fast'], { stdin: 'touch /s3/kept/.s3~aside' });
  assert.match((await ann.request('DELETE', '/kept')).text, /BucketNotEmpty.*cannot list/s);
  await cluster.must(['shell', '--fail-fast'], { stdin: 'rm /s3/kept/.s3~aside; quota set /s3/kept --space 100' });
  assert.match((await ann.request('DELETE', '/kept')).text, /AccessDenied.*has a quota/s);
  await shell.must(['test', '-d', '/s3/kept/d']);
});

test('CreateBucket is denied for a read-only key', async () => {
  const reader = new S3User(ann.url, await addS3Key(cluster, '--user', 'ann', '--rights', 'read,list'));
  assert.is((await reader.request('PUT', '/by-reader')).statusAndCode, '403 AccessDenied');
});

test('a private directory hides its uploads from the group, and stays private when the bucket ACL changes', async () => {
  await ann.must('PUT', '/team');
  await ann.must('PUT', '/team/private/k');
  await shell.script('chgrp -R staff /s3/team; chmod 700 /s3/team/private');
  for (const key of ['open/big', 'private/big', 'top']) await ann.uploadParts(`/team/${key}`, []);
  const uploads = async (user: S3User) => elementTexts((await user.must('GET', '/team?uploads')).text, 'Key');
  assert.equal(
    [await uploads(ann), await uploads(bob)],
    [
      ['open/big', 'private/big', 'top'],
      ['open/big', 'top'],
    ],
  );
  await ann.must('PUT', '/team?acl', { headers: { 'x-amz-acl': 'authenticated-read' } });
  assert.is((await bob.request('GET', '/team/private/k')).statusAndCode, '403 AccessDenied');
});

test('S3 handles unusual names and timestamps set by the shell, and computes expiry from the upload time', async () => {
  const times = {
    'a\u0001b': '1960-01-01T00:00:00Z',
    'back\\slash ': '1970-01-01T00:00:00Z',
    'mu\u0308ller+%41': '9999-12-31T23:59:59Z',
  };
  await ann.must('PUT', '/odd');
  const rule =
    '<Rule><ID>r</ID><Filter></Filter><Status>Enabled</Status><Expiration><Days>30</Days></Expiration></Rule>';
  await ann.must('PUT', '/odd?lifecycle', { body: `<LifecycleConfiguration>${rule}</LifecycleConfiguration>` });
  mkdirSync(cluster.path('odd'));
  for (const name of Object.keys(times)) writeFileSync(cluster.path(`odd/${name}`), 'x');
  await shell.must(['sync', `local:${cluster.path('odd')}`, '/s3/odd']);
  await shell.script(
    Object.entries(times)
      .map(([name, time]) => `touch -d ${time} /s3/odd/${name[0]}*`)
      .join('\n'),
  );
  assert.equal(await ann.list('odd'), Object.keys(times));
  const listed = elementTexts((await ann.must('GET', '/odd?encoding-type=url')).text, 'LastModified');
  assert.equal(listed.map(Date.parse), Object.values(times).map(Date.parse));
  for (const name of Object.keys(times)) {
    const { headers } = await ann.must('HEAD', objectPath('odd', name));
    const days = (Date.parse(/"([^"]+)"/.exec(String(headers['x-amz-expiration']))?.[1] ?? '') - Date.now()) / day;
    assert.ok(days > 29 && days <= 31, `${name}: ${days}`);
    assert.not.ok(Number.isNaN(Date.parse(headers['last-modified'] ?? '')), name);
  }
});

test('S3 reports a time beyond the year 9999 as the last second of that year', async () => {
  await ann.must('PUT', '/future');
  await shell.script('touch -d @999999999999 /s3/future/k');
  for (const path of ['/future', '/future?list-type=2', '/future?versions'])
    assert.equal(elementTexts((await ann.must('GET', path)).text, 'LastModified'), ['9999-12-31T23:59:59.000Z'], path);
  assert.is((await ann.must('HEAD', '/future/k')).headers['last-modified'], 'Fri, 31 Dec 9999 23:59:59 GMT');
});

test.run();
