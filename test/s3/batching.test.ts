// Requests that are batched, share a bundle or skip the lookup of their object must behave like individual requests.

import { randomBytes } from 'node:crypto';
import { get, type IncomingMessage } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { onAbort } from '../../src/async/abort.ts';
import { mustExist } from '../../src/base/assert.ts';
import { encodeJson } from '../../src/protocol/json-body.ts';
import { ShellUser } from '../access/shell-user.ts';
import { LiveCluster, pause } from '../cluster/live-cluster.ts';
import { seedersHolding } from '../cluster/segments.ts';
import { DavUser } from '../dav/dav-user.ts';
import { processClient, processSend } from '../support/process-client.ts';
import { type S3Response, addS3Key, S3User, versioning } from './s3-user.ts';

const { signal } = new AbortController();
const times = <T>(count: number, create: (at: number) => T) =>
  Promise.all(Array.from({ length: count }, (_, at) => create(at)));
const nth = <T>(list: readonly T[], at: number) => list[at] as T;
let cluster: LiveCluster;
let shell: ShellUser;
let ann: S3User;
let bob: S3User;

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, s3: 1, gateways: 1, capacity: '600M', shell: 'in-process' });
  shell = await ShellUser.add(cluster, 'ann', '--group', 'staff');
  ann = new S3User(cluster.url('s3-1'), await addS3Key(cluster, '--user', 'ann'));
  bob = await S3User.add(cluster, 'bob', '--group', 'staff');
});

test.after(() => cluster?.down());

/** Creates a bucket and warms the S3 node's cache, so that the user's next simple request skips the lookup. */
async function createCachedBucket(name: string, user = ann) {
  await user.must('PUT', `/${name}`);
  for (const key of ['first', 'second']) await user.must('PUT', `/${name}/${key}`, { body: key });
}

/** Uploads `count` objects concurrently and returns their bodies. */
function putMany(user: S3User, directory: string, count: number) {
  return times(count, async (at) => {
    const body = randomBytes(3000);
    await user.must('PUT', `${directory}/${at}`, { body });
    return body;
  });
}

/** Clears the caches of the S3 node, so that it reads from the seeders. */
async function restartS3() {
  for (const step of ['stop', 'start'] as const) assert.is((await cluster.cluster(step, 's3-1')).code, 0);
}

/** Returns the id of the chunk that contains a small file. The manifest is read as root. */
async function chunkOf(path: string) {
  const { content } = JSON.parse(await cluster.get('tracker-1', `/v1/manifest?path=${path}&bundled=too`));
  return content.bundle?.chunk ?? content.pages[0][0].chunk;
}

test('concurrent PUTs share bundles, but never between users', async () => {
  await Promise.all([createCachedBucket('of-ann'), createCachedBucket('of-bob', bob)]);
  const [bodies] = await Promise.all([putMany(ann, '/of-ann', 48), putMany(bob, '/of-bob', 48)]);
  const [annsChunks, bobsChunks] = [
    await times(48, (at) => chunkOf(`/s3/of-ann/${at}`)),
    await times(48, (at) => chunkOf(`/s3/of-bob/${at}`)),
  ];
  assert.ok(new Set(annsChunks).size < annsChunks.length, 'some objects must share a bundle');
  assert.not.ok(annsChunks.some((chunk) => bobsChunks.includes(chunk)));
  await restartS3();
  await times(48, async (at) => assert.ok((await ann.must('GET', `/of-ann/${at}`)).bytes.equals(nth(bodies, at))));
});

test('batched reads do not reveal bundle ids to an ordinary user', async () => {
  const reads = Array.from({ length: 48 }, (_, at) => ({ route: 'manifest', path: `/s3/of-ann/${at}` }));
  const send = processSend(cluster.trackerUrls, { credential: shell.credential });
  const headers = { 'content-type': 'application/json' };
  const message = { to: cluster.url('tracker-1'), method: 'POST', path: '/v1/reads', headers } as const;
  const { status, body } = await send({ ...message, body: [encodeJson({ reads })] }, signal).finally(send.close);
  assert.is(status, 200);
  assert.not.match(String(Buffer.concat(body)), 'bundle');
});

test('concurrent PUTs are logged separately and can be undone separately', async () => {
  await createCachedBucket('undone');
  await putMany(ann, '/undone', 24);
  const lines = (await shell.must(['log', '--json', '-n', '24', '/s3/undone'])).stdout.trim().split('\n');
  const { index } = JSON.parse((await shell.must(['log', '--json', '-n', '1', '/s3/undone/7'])).stdout);
  await shell.must(['undo', '--yes', String(index)]);
  assert.is(new Set(lines.map((line) => JSON.parse(line).index)).size, 24);
  const keys = await ann.list('undone');
  assert.equal([keys.length, keys.includes('7')], [2 + 23, false]);
});

test('each request in a batch gets its own result', async () => {
  await createCachedBucket('mixed');
  const kinds: [(at: number) => Promise<S3Response>, string][] = [
    [(at) => ann.request('PUT', `/mixed/${at}`, { body: randomBytes(2000) }), '200'],
    [() => ann.request('PUT', '/mixed/first', { headers: { 'if-none-match': '*' } }), '412 PreconditionFailed'],
    [() => ann.request('GET', '/mixed/second'), '200'],
    [() => ann.request('GET', '/mixed/none'), '404 NoSuchKey'],
    [() => ann.request('GET', '/no-bucket/a'), '404 NoSuchBucket'],
    [() => ann.request('GET', '/of-bob/first'), '403 AccessDenied'],
    [() => ann.request('DELETE', '/mixed/none'), '204'],
  ];
  await times(70, async (at) => {
    const [send, expected] = nth(kinds, at % kinds.length);
    assert.is((await send(at)).statusAndCode, expected);
  });
});

test('a request that skips the lookup respects a preceding policy change, chmod or rename', async () => {
  const deny = { Effect: 'Deny', Principal: '*', Action: 's3:*Object', Resource: 'arn:aws:s3:::denied/*' };
  const changes = {
    denied: () => ann.must('PUT', '/denied?policy', { body: JSON.stringify({ Statement: [deny] }) }),
    closed: () => shell.must(['chmod', '500', '/s3/closed']),
    renamed: () => shell.must(['mv', '/s3/renamed', '/s3/elsewhere']),
  };
  const statuses = [];
  for (const [bucket, change] of Object.entries(changes)) {
    for (const method of ['PUT', 'DELETE']) {
      await createCachedBucket(bucket);
      await change();
      statuses.push((await ann.request(method, `/${bucket}/first`)).status);
      await cluster.must(['rm', '-rf', `/s3/${bucket}`, '/s3/elsewhere']);
    }
  }
  assert.equal(statuses, [403, 403, 403, 403, 404, 404]);
});

test('a read with a cached lookup sees changes from the shell immediately', async () => {
  await createCachedBucket('cached');
  await ann.must('PUT', '/cached/third', { body: 'third' });
  const read = async (user: S3User) => {
    const { status, text } = await user.request('GET', '/cached/first');
    return status === 200 ? text : status;
  };
  const changes = [
    ['cp /s3/cached/third /s3/cached/first', 'third'],
    ['chmod 000 /s3/cached/first', 403],
    ['mv -f /s3/cached/second /s3/cached/first', 'second'],
    ['rm /s3/cached/first', 404],
    ['mv /s3/cached/third /s3/cached/first', 'third'],
  ] as const;
  for (const [script, expected] of changes) {
    for (let reads = 0; reads < 3; reads += 1) await read(ann);
    assert.is(await read(bob), 403);
    await shell.script(script);
    assert.is(await read(ann), expected, script);
  }
});

test('a key revoked under load is rejected on the next request', async () => {
  await createCachedBucket('revoked');
  const key = await addS3Key(cluster, '--user', 'ann');
  const user = new S3User(cluster.url('s3-1'), key);
  const requests = [
    ['HEAD', '/revoked/first'],
    ['GET', '/revoked?list-type=2'],
    ['PUT', '/revoked/third'],
  ] as const;
  const statuses = () => Promise.all(requests.map(async ([method, path]) => (await user.request(method, path)).status));
  assert.equal(await statuses(), [200, 200, 200]);
  let isRemoved = false;
  const removal = cluster.must(['key', 'remove', key.id]).finally(() => {
    isRemoved = true;
  });
  while (!isRemoved) await statuses();
  await removal;
  assert.equal(await statuses(), [403, 403, 403]);
});

test('concurrent listings each get their own page or error', async () => {
  await Promise.all([ann.must('PUT', '/listed'), bob.must('PUT', '/unlisted')]);
  await shell.must(['chmod', '700', '/s3/listed']);
  await cluster.must(['chmod', '700', '/s3/unlisted']);
  await times(4, (directory) => putMany(ann, `/listed/${directory}`, 3 + directory));
  await times(60, async (at) => {
    const [directory, count] = [at % 4, nth([2, 100, 1000], at % 3)];
    const bucket = at % 5 === 4 ? 'unlisted' : 'listed';
    const { status, text } = await ann.request(
      'GET',
      `/${bucket}?list-type=2&max-keys=${count}&prefix=${directory}%2F`,
    );
    const keys = [...text.matchAll(/<Key>(.*?)<\/Key>/g)].map(([, key]) => key);
    const expected = Array.from({ length: Math.min(count, 3 + directory) }, (_, name) => `${directory}/${name}`);
    assert.equal([status, keys], bucket === 'listed' ? [200, expected] : [403, []]);
  });
});

test('identical objects that are too large for a bundle are deduplicated', async () => {
  await createCachedBucket('medium');
  const body = randomBytes(1 << 20);
  await times(4, (at) => ann.must('PUT', `/medium/${at}`, { body }));
  assert.is(new Set(await times(4, (at) => chunkOf(`/s3/medium/${at}`))).size, 1);
  assert.ok(body.equals((await ann.must('GET', '/medium/3')).bytes));
});

test('a PUT immediately after versioning is enabled keeps the previous version', async () => {
  await createCachedBucket('versioned');
  await ann.must('PUT', '/versioned?versioning', versioning('Enabled'));
  await ann.must('PUT', '/versioned/first', { body: 'newer' });
  assert.is((await ann.must('GET', '/versioned/first?versionId=null')).text, 'first');
});

test('a PUT does not change other hard links to the file', async () => {
  await createCachedBucket('linked');
  await shell.must(['ln', '/s3/linked/first', '/home/ann/other-name']);
  await ann.must('PUT', '/linked/third');
  await ann.must('PUT', '/linked/first', { body: 'newer' });
  assert.is(await shell.script('cat /home/ann/other-name'), 'first');
});

test('concurrent overwrites of one key all succeed, and one of them wins', async () => {
  await createCachedBucket('one-key');
  const bodies = await times(24, async () => {
    const body = randomBytes(2000);
    await ann.must('PUT', '/one-key/first', { body });
    return body;
  });
  const { bytes } = await ann.must('GET', '/one-key/first');
  assert.ok(bodies.some((body) => body.equals(bytes)));
});

test('a request that waits for a lease does not block the rest of its batch', async () => {
  await createCachedBucket('leased');
  await ann.must('PUT', '/leased/held/a', { body: 'a' });
  const holder = processClient(cluster.trackerUrls);
  const tree = mustExist(await holder.files.trees.take('/s3/leased/held', signal), 'the lease must be granted');
  let isServed = false;
  const blockedRead = ann.must('GET', '/leased/held/a').then(() => (isServed = true));
  await Promise.all([putMany(ann, '/leased', 8), times(8, () => ann.must('GET', '/leased/first'))]);
  await new Promise<void>((recalled) => onAbort(tree.recalled, recalled));
  assert.is(isServed, false);
  await tree.release();
  await blockedRead.finally(holder.close);
});

test('concurrent WebDAV uploads share bundles too', async () => {
  const dav = await DavUser.withKey(cluster, '--user', 'ann');
  const bodies = await times(32, () => randomBytes(3000));
  await times(32, (at) => dav.expectStatus(201, 'PUT', `/dav/home/ann/${at}`, {}, nth(bodies, at)));
  await times(32, async (at) =>
    assert.ok((await dav.expectStatus(200, 'GET', `/dav/home/ann/${at}`)).bytes.equals(nth(bodies, at))),
  );
  assert.ok(new Set(await times(32, (at) => chunkOf(`/home/ann/${at}`))).size < 32);
});

test('a slow reader receives the correct data while fast readers reuse buffers', async () => {
  await createCachedBucket('large');
  const bodies = await times(3, () => randomBytes(20_000_000));
  await times(3, (at) => ann.must('PUT', `/large/${at}`, { body: nth(bodies, at) }));
  const slow = await new Promise<IncomingMessage>((respond) =>
    get(ann.url + ann.presigned('GET', '/large/0'), respond),
  );
  await times(6, async (at) =>
    assert.ok((await ann.must('GET', `/large/${at % 3}`)).bytes.equals(nth(bodies, at % 3))),
  );
  assert.ok((await buffer(slow)).equals(nth(bodies, 0)));
});

test('a permanently deleted object is erased from its shared bundle', async () => {
  await createCachedBucket('erased');
  const bodies = await putMany(ann, '/erased', 24);
  while ((await seedersHolding(nth(bodies, 20), cluster)) < 3) await pause(200);
  await ann.must('DELETE', '/erased/20');
  await cluster.must(['shell', '--fail-fast'], { stdin: 'trash empty --yes; gc run --now' });
  assert.is(await seedersHolding(nth(bodies, 20), cluster), 0);
  await times(20, async (at) => assert.ok((await ann.must('GET', `/erased/${at}`)).bytes.equals(nth(bodies, at))));
});

test('with one seeder frozen, small requests are served by the others', async () => {
  await createCachedBucket('frozen');
  const before = await putMany(ann, '/frozen/before', 24);
  await restartS3();
  process.kill(Number(cluster.pid('seeder-2')), 'SIGSTOP');
  try {
    await putMany(ann, '/frozen/during', 24);
    await times(24, async (at) =>
      assert.ok((await ann.must('GET', `/frozen/before/${at}`)).bytes.equals(nth(before, at))),
    );
  } finally {
    process.kill(Number(cluster.pid('seeder-2')), 'SIGCONT');
  }
});

test.run();
