// A grant lets its holder read or edit objects through S3, and gives no other right in the bucket.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ShellUser } from '../access/shell-user.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { elementTexts, type RequestOptions, S3User } from './s3-user.ts';

let cluster: LiveCluster;
/** `inner` edits the folder `inbox`, and `whole` the bucket. */
let [owner, inner, whole] = [] as unknown as [S3User, S3User, S3User];

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, s3: 1, capacity: '512M', shell: 'in-process' });
  owner = await S3User.add(cluster, 'owner');
  inner = await S3User.add(cluster, 'inner');
  whole = await S3User.add(cluster, 'whole');
  await owner.must('PUT', '/records', { headers: { 'x-amz-bucket-object-lock-enabled': 'true' } });
  for (const key of ['inbox/a', 'other/b']) await owner.must('PUT', `/records/${key}`, { body: 'text' });
  await cluster.must(['grant', 'edit', '/s3/records/inbox', 'inner']);
  await cluster.must(['grant', 'edit', '/s3/records', 'whole']);
});

test.after(() => cluster?.down());

async function mustRefuse(user: S3User, method: string, path: string, options?: RequestOptions): Promise<void> {
  assert.is((await user.request(method, `/records${path}`, options)).status, 403, `${method} ${path}`);
}

async function write(user: S3User, method: 'PUT' | 'DELETE', key: string): Promise<string> {
  return String((await user.must(method, `/records/${key}`)).headers['x-amz-version-id']);
}

test('an editor cannot lock an object, but writes under the default retention', async () => {
  const until = '2999-01-01T00:00:00Z';
  const retention = `<Retention><Mode>COMPLIANCE</Mode><RetainUntilDate>${until}</RetainUntilDate></Retention>`;
  for (const editor of [inner, whole]) {
    await mustRefuse(editor, 'PUT', '/inbox/a?retention', { body: retention });
    await mustRefuse(editor, 'PUT', '/inbox/a?legal-hold', { body: '<LegalHold><Status>ON</Status></LegalHold>' });
    for (const headers of [
      { 'x-amz-object-lock-legal-hold': 'ON' },
      { 'x-amz-object-lock-mode': 'COMPLIANCE', 'x-amz-object-lock-retain-until-date': until },
    ] as readonly Record<string, string>[]) {
      await mustRefuse(editor, 'PUT', '/inbox/new', { headers });
      await mustRefuse(editor, 'PUT', '/inbox/new', {
        headers: { ...headers, 'x-amz-copy-source': '/records/inbox/a' },
      });
      await mustRefuse(editor, 'POST', '/inbox/new?uploads', { headers });
    }
  }
  const configure = (rule: string) =>
    owner.must('PUT', '/records?object-lock', {
      body: `<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>${rule}</ObjectLockConfiguration>`,
    });
  await configure('<Rule><DefaultRetention><Mode>GOVERNANCE</Mode><Days>1</Days></DefaultRetention></Rule>');
  await write(inner, 'PUT', 'inbox/default');
  assert.match((await inner.must('GET', '/records/inbox/default?retention')).text, 'GOVERNANCE');
  await configure('');
});

test('an editor changes no setting of the bucket and no ACL of another user', async () => {
  for (const editor of [inner, whole]) {
    for (const setting of 'acl cors lifecycle notification object-lock policy publicAccessBlock tagging versioning'.split(
      ' ',
    )) {
      await mustRefuse(editor, 'PUT', `?${setting}`);
      if (editor === inner) await mustRefuse(editor, 'GET', `?${setting}`);
    }
    await mustRefuse(editor, 'DELETE', '');
    await mustRefuse(editor, 'PUT', '/inbox/a?acl', { headers: { 'x-amz-acl': 'public-read' } });
  }
});

test('a grant on an inner folder does not list, read, delete or bring back older versions', async () => {
  const [first, second] = [await write(owner, 'PUT', 'inbox/k'), await write(owner, 'PUT', 'inbox/k')];
  const listed = await inner.must('GET', '/records?versions&prefix=inbox%2Fk');
  assert.equal(elementTexts(listed.text, 'VersionId'), [second]);
  await mustRefuse(inner, 'GET', `/inbox/k?versionId=${first}`);
  await mustRefuse(inner, 'DELETE', `/inbox/k?tagging&versionId=${first}`);
  for (const id of [first, second]) await mustRefuse(inner, 'DELETE', `/inbox/k?versionId=${id}`);
  const marker = await write(inner, 'DELETE', 'inbox/k');
  await mustRefuse(inner, 'DELETE', `/inbox/k?versionId=${marker}`);
  const body = `<Delete><Object><Key>inbox/k</Key><VersionId>${first}</VersionId></Object></Delete>`;
  assert.match((await inner.request('POST', '/records?delete', { body })).text, 'AccessDenied');

  for (const id of [marker, first]) await whole.must('DELETE', `/records/inbox/k?versionId=${id}`);
  await inner.must('DELETE', `/records/inbox/k?versionId=${second}`);
});

test('a grant on an inner folder reveals no keys or uploads outside it', async () => {
  for (const key of ['other/b', 'other/missing', 'missing']) await mustRefuse(inner, 'GET', `/${key}`);
  assert.is((await inner.request('GET', '/records/inbox/missing/key')).status, 404);
  const { id, body } = await owner.uploadParts('/records/other/upload', [Buffer.from('part')]);
  assert.not.match((await inner.request('GET', '/records?uploads')).text, 'other/upload');
  assert.is((await inner.request('GET', `/records/other/upload?uploadId=${id}`)).status, 404);
  await mustRefuse(inner, 'DELETE', `/other/upload?uploadId=${id}`);
  await mustRefuse(inner, 'POST', `/other/upload?uploadId=${id}`, { body });
  const own = await inner.uploadParts('/records/inbox/upload', [Buffer.from('part')]);
  await inner.must('POST', `/records/inbox/upload?uploadId=${own.id}`, { body: own.body });
});

test('a former editor of an inner folder keeps no hold on the older versions and uploads that they own', async () => {
  const [own, current] = [await write(inner, 'PUT', 'inbox/mine'), await write(owner, 'PUT', 'inbox/mine')];
  const { id, body } = await inner.uploadParts('/records/inbox/late', [Buffer.from('part')]);
  const shell = new ShellUser(cluster, 'inner', {
    OFFSHORE_KEY: (await cluster.must(['key', 'add', '--user', 'inner'])).stdout.trim(),
  });
  await inner.must('GET', `/records/inbox/mine?versionId=${own}`);
  await cluster.must(['grant', 'remove', '/s3/records/inbox', 'inner']);
  const codes = [];
  for (const [method, path] of [
    ['GET', `mine?versionId=${own}`],
    ['GET', `mine?versionId=${current}`],
    ['DELETE', `mine?versionId=${own}`],
    ['DELETE', `mine?tagging&versionId=${own}`],
    ['PUT', `late?partNumber=2&uploadId=${id}`],
  ] as const)
    codes.push((await inner.request(method, `/records/inbox/${path}`)).status);
  codes.push((await inner.request('POST', `/records/inbox/late?uploadId=${id}`, { body })).status);
  const older = `/s3/records/.s3~versions/inbox/mine/.s3~self/${own}`;
  for (const command of [
    ['cat', older],
    ['chmod', '666', older],
  ])
    codes.push((await shell.run(command)).code);
  assert.equal(codes, [403, 403, 403, 403, 403, 403, 6, 6]);
  await whole.must('GET', `/records/inbox/mine?versionId=${own}`);
});

test.run();
