// What a user of MinIO needs: the import, imported keys, the probes, and bucket notifications.

import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { createInterface } from 'node:readline';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ShellUser } from '../access/shell-user.ts';
import { awsVariables, withServer } from '../backup/targets.ts';
import { until } from '../cluster/cluster-status.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { DavUser } from '../dav/dav-user.ts';
import { ConsoleClient } from '../interfaces/clients/console.ts';
import { LinkClient } from '../interfaces/clients/link.ts';
import { MountClient } from '../interfaces/clients/mount.ts';
import { whyNoMount } from '../support/mounted-cluster.ts';
import { Receiver, subscription, writeDuringKills } from './moving-in/events.ts';
import { importDuringWrites } from './moving-in/import.ts';
import { addS3Key, elementTexts, S3User, versioning } from './s3-user.ts';

let cluster: LiveCluster;
let ann: S3User;

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, s3: 1, gateways: 1, capacity: '1G', shell: 'in-process' });
  ann = await S3User.add(cluster, 'ann');
});

test.after(() => cluster.down());

test('a bucket is imported during writes, and a later run leaves the work of programs alone', () =>
  withServer('offshore', async (source) => {
    assert.equal(elementTexts((await source.must('GET', '/')).text, 'Name'), ['first', 'second']);
    assert.match(await importDuringWrites(cluster, source, { isVersioned: true, objects: 15 }), 'are equal');

    const run = (...words: readonly string[]) =>
      cluster.run(['s3', 'import', `${source.url}/first`, ...words], { env: awsVariables(source) });
    for (const key of ['gone', 'changed']) await source.must('PUT', `/first/${key}`, { body: 'old' });
    await run();
    await source.must('DELETE', '/first/gone');
    for (const key of ['changed', 'new']) await cluster.must(['put', '-', `/s3/first/${key}`], { stdin: 'mine' });
    assert.match((await run('--delete')).stderr, "'first/changed': It is newer in this cluster");
    assert.is((await cluster.must(['shell', '-c', 'cat /s3/first/*'])).stdout, 'minemine');
    assert.is((await run('--check')).code, 1);

    await ann.must('PUT', '/claimed');
    assert.match((await run('claimed')).stderr, 'is not a bucket of root');
  }));

test('only root imports keys and buckets or adds webhooks, and a removed key stops working', async () => {
  const ben = await ShellUser.add(cluster, 'ben');
  const [add, stdin] = [['key', 'add', '--access-key', 'next.cloud', '--json'], 'a long old password'];
  for (const command of [add, ['s3', 'import', `${ann.url}/claimed`], ['webhook', 'add', 'mine', ann.url]])
    assert.is((await ben.run(command, { stdin })).code, 6, command.join(' '));

  const { id } = JSON.parse((await cluster.must([...add, '--user', 'ben'], { stdin })).stdout);
  const as = (secret: string) => new S3User(ann.url, { id: 'next.cloud', secret });
  await as(stdin).must('PUT', '/bens');
  assert.is((await as(stdin).request('GET', '/claimed')).status, 403);
  assert.is((await as('wrong password').request('GET', '/bens')).statusAndCode, '403 SignatureDoesNotMatch');
  await new DavUser(cluster.url('gateway-1'), { id, secret: stdin }).expectStatus(401, 'GET', '/dav/');
  assert.match((await cluster.run(add, { stdin: 'another password' })).stderr, 'already exists');
  await cluster.must(['key', 'remove', id]);
  assert.is((await as(stdin).request('GET', '/bens')).status, 403);
});

test('writes of every interface become events, for the keys that a rule selects', async () => {
  await using receiver = await Receiver.add(cluster, 'primary');
  await ann.must('PUT', '/inbox');
  assert.match((await ann.request('PUT', '/inbox?notification', subscription('other'))).text, 'offshore webhook add');
  assert.match(
    (await ann.request('PUT', '/inbox?notification', subscription('primary', '<Event>s3:ObjectAccessed:*</Event>')))
      .text,
    's3:ObjectAccessed:* is not supported',
  );
  await ann.must(
    'PUT',
    '/inbox?notification',
    subscription(
      'primary',
      '<Filter><S3Key><FilterRule><Name>suffix</Name><Value>.txt</Value></FilterRule></S3Key></Filter>',
    ),
  );

  for (const key of ['a%20b.txt', 'other.png']) await ann.must('PUT', `/inbox/${key}`, { body: 'text' });
  await ann.must('PUT', '/inbox/copy.txt', { headers: { 'x-amz-copy-source': '/inbox/other.png' } });
  await (await DavUser.withKey(cluster)).expectStatus(201, 'PUT', '/dav/s3/inbox/dav.txt', {}, 'text');
  const browser = await ConsoleClient.logIn((await cluster.must(['console'])).stdout);
  const upload = { content: 'text', mode: undefined, mtimeMs: undefined };
  await browser.write('/s3/inbox/console.txt', upload);
  await new LinkClient(await browser.share('/s3/inbox', 'add')).upload('link.txt', 'text');
  const mount = whyNoMount() === undefined ? await MountClient.mount(cluster, 'root', {}) : undefined;
  await mount?.write('/s3/inbox/mount.txt', upload).finally(() => mount.close());
  await cluster.must([
    'shell',
    '--fail-fast',
    '-c',
    'mkdir /d; touch /d/shell.txt; mv /d /s3/inbox; chmod 600 /s3/inbox/d/shell.txt; rm -r /s3/inbox/d',
  ]);
  await ann.must('PUT', '/inbox?versioning', versioning('Enabled'));
  const { headers } = await ann.must('DELETE', '/inbox/copy.txt');

  const expected = [
    'Put a+b.txt',
    'Copy copy.txt',
    'Put dav.txt',
    'Put console.txt',
    'Put link.txt',
    ...(mount ? ['Put mount.txt'] : []),
    'Put d%2Fshell.txt',
    'Delete d%2Fshell.txt',
    `DeleteMarkerCreated copy.txt ${headers['x-amz-version-id']}`,
  ].sort();
  const received = () =>
    [
      ...new Set(
        receiver.records.map(({ eventName, s3: { object } }) =>
          [eventName.split(':')[2], object.key, object.versionId].join(' ').trim(),
        ),
      ),
    ].sort();
  await until('the events arrive', 60, async () => received().length >= expected.length || received().join());
  assert.equal(received(), expected);
  await cluster.must(['webhook', 'remove', 'primary']);
});

test('a listener gets the unencoded keys that it may list, until its key is revoked', async () => {
  const path = '/inbox?events=s3%3AObjectRemoved%3A%2A&events=s3%3AObjectCreated%3A%2A&ping=10&prefix=&suffix=';
  assert.is((await (await S3User.add(cluster, 'cy')).request('GET', path)).status, 403);
  const key = await addS3Key(cluster, '--user', 'ann');
  const [response] = (await once(
    get(ann.url + path, new S3User(ann.url, key).signed('GET', path, { isUnsorted: true })),
    'response',
  )) as [IncomingMessage];
  const closed = new Promise((resolve) => response.on('error', resolve).on('close', resolve));
  const event = new Promise<string>((resolve) =>
    createInterface(response)
      .on('error', resolve)
      .on('line', (line) => line.includes('eventName') && resolve(line)),
  );
  await cluster.must([
    'shell',
    '--fail-fast',
    '-c',
    'mkdir -m 700 /s3/inbox/private; touch /s3/inbox/private/hidden "/s3/inbox/é 1+1%"',
  ]);
  assert.is(JSON.parse(await event).Records[0].s3.object.key, 'é 1+1%');
  await cluster.must(['key', 'remove', key.id]);
  await closed;
});

test('a member of one folder can listen to it, and to nothing beside it', async () => {
  const dee = await S3User.add(cluster, 'dee');
  await ann.must('PUT', '/inbox/team/first');
  await cluster.must(['grant', 'view', '/s3/inbox/team', 'dee']);
  const pathFor = (prefix: string) => `/inbox?events=s3%3AObjectCreated%3A%2A&prefix=${prefix}`;
  for (const prefix of ['', 'team']) assert.is((await dee.request('GET', pathFor(prefix))).status, 403, prefix);
  const path = pathFor('team%2F');
  const [response] = (await once(get(ann.url + path, dee.signed('GET', path, {})), 'response')) as [IncomingMessage];
  await ann.must('PUT', '/inbox/team-secret');
  const { headers } = await ann.must('PUT', '/inbox/team/second');
  let record: Record<string, Record<string, unknown>> | undefined;
  for await (const line of createInterface(response)) {
    record = JSON.parse(line).Records?.[0];
    if (record !== undefined) break;
  }
  response.destroy();
  assert.match(JSON.stringify(record?.['s3']), '"key":"team/second"');
  assert.is(record?.['responseElements']?.['x-amz-request-id'], headers['x-amz-request-id']);
});

test('no event is lost when the receiver, the S3 role and the leader are killed', async () => {
  assert.match(await writeDuringKills(cluster, { writes: 200, kills: 3 }), 'every event arrived');
});

test("without a leader, MinIO's readiness probe fails and its liveness probe succeeds", async () => {
  await cluster.cluster('kill', 'tracker-1');
  const probe = async (name: string) => (await new S3User(ann.url).request('GET', `/minio/health/${name}`)).status;
  assert.equal([await probe('live'), await probe('ready')], [200, 503]);
});

test.run();
