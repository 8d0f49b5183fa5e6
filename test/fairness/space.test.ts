// Space accounting on small seeders. An ordinary user can store a large file through every interface, an upload that
// cannot fit is rejected before it is sent, and unpublished chunks cannot fill the disks for other users.

import { randomBytes } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { request } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isOffshoreError } from '../../src/base/errors.ts';
import { MiB } from '../../src/base/limits.ts';
import type { RemoteFiles, UploadSource } from '../../src/client/remote-files.ts';
import { inMemory } from '../../src/client/write/joined-source.ts';
import { headerNames } from '../../src/protocol/headers.ts';
import type { Message, Send } from '../../src/protocol/send.ts';
import type { SeederStatus } from '../../src/protocol/status-api.ts';
import { ShellUser } from '../access/shell-user.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { DavUser } from '../dav/dav-user.ts';
import { addS3Key, S3User } from '../s3/s3-user.ts';
import { readAll } from '../support/fake-client.ts';
import { missingForMount } from '../support/mounted-cluster.ts';
import { type ProcessClient, processClient } from '../support/process-client.ts';
import { skipIf } from '../support/skip.ts';

const { signal } = new AbortController();
const clients: ProcessClient[] = [];
let cluster: LiveCluster;
let anna: ShellUser;
let bob: ShellUser;
let root: RemoteFiles;
let dav: DavUser;
let s3: S3User;
let emptyFreeBytes: number;

function clientOf(user: ShellUser | undefined, wrapSend?: (send: Send) => Send): RemoteFiles {
  const client = processClient(cluster.trackerUrls, { credential: user?.credential }, wrapSend);
  clients.push(client);
  return client.files;
}

const freeBytesOf = (seeders: readonly SeederStatus[]): number =>
  Math.min(...seeders.map(({ freeBytes = 0 }) => freeBytes));
const chunksOf = (seeders: readonly SeederStatus[]): number => Math.max(...seeders.map(({ chunks = 0 }) => chunks));

/** Polls the status until `condition` holds, because seeders report their usage only with each heartbeat. */
async function waitForSeeders(
  condition: (seeders: readonly SeederStatus[]) => boolean,
): Promise<readonly SeederStatus[]> {
  for (const deadlineMs = Date.now() + 60_000; ; await pause(200)) {
    const { seeders } = await root.status(signal);
    if (condition(seeders)) return seeders;
    assert.ok(Date.now() < deadlineMs, JSON.stringify(seeders));
  }
}

const waitUntilEmpty = (): Promise<unknown> =>
  waitForSeeders((seeders) => chunksOf(seeders) === 0 && freeBytesOf(seeders) >= emptyFreeBytes - 9 * MiB);

async function removeAll(...paths: readonly string[]): Promise<void> {
  await waitForSeeders((seeders) => chunksOf(seeders) > 0);
  const lines = [...paths.map((path) => `rm ${path}`), 'trash empty --yes', 'gc run --now'];
  await cluster.must(['shell', '--fail-fast'], { stdin: lines.join('\n') });
  await waitUntilEmpty();
}

async function assertStoresLargeFile(path: string, store: (bytes: Buffer) => Promise<unknown>): Promise<void> {
  const bytes = randomBytes(Math.ceil(0.7 * emptyFreeBytes));
  await store(bytes);
  assert.ok(bytes.equals(await readAll(root, path)), `${path} differs`);
  await removeAll(path);
}

function slices(bytes: Buffer, sliceBytes: number): Buffer[] {
  const count = Math.ceil(bytes.length / sliceBytes);
  return Array.from({ length: count }, (_, at) => bytes.subarray(at * sliceBytes, (at + 1) * sliceBytes));
}

async function codeOf(work: Promise<unknown>): Promise<string> {
  return work.then(
    () => 'stored',
    (error: unknown) => (isOffshoreError(error) ? error.code : Promise.reject(error)),
  );
}

/** An endless stream of random bytes that counts how many have been read. */
function endlessSource(declaredBytes?: number): UploadSource & { readonly read: { bytes: number } } {
  const read = { bytes: 0 };
  async function* stream(): AsyncGenerator<Uint8Array> {
    for (;;) {
      read.bytes += MiB;
      yield randomBytes(MiB);
    }
  }
  return { kind: 'stream', stream: stream(), bytes: declaredBytes, read };
}

/** Sends only the headers of a PUT. Returns 100 if the server requests the body, and otherwise the final status. */
function putWithExpectContinue(
  url: string,
  path: string,
  bytes: number,
  headers: Record<string, string>,
): Promise<number> {
  return new Promise((resolve, reject) => {
    const all = { ...headers, 'content-length': String(bytes), expect: '100-continue' };
    const outgoing = request(url, { method: 'PUT', path, headers: all, agent: false });
    const end = (status: number): void => {
      resolve(status);
      outgoing.destroy();
    };
    outgoing.on('continue', () => end(100)).on('response', ({ statusCode = 0 }) => end(statusCode));
    outgoing.on('error', reject).flushHeaders();
  });
}

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 3, gateways: 1, s3: 1, capacity: '96M', shell: 'in-process' });
  [anna, bob] = await Promise.all([ShellUser.add(cluster, 'anna'), ShellUser.add(cluster, 'bob')]);
  root = clientOf(undefined);
  s3 = new S3User(cluster.url('s3-1'), await addS3Key(cluster, '--user', 'anna'));
  dav = await DavUser.withKey(cluster, '--user', 'anna');
  await s3.must('PUT', '/films');
  await anna.must(['mkdir', '/home/anna/small']);
  await cluster.must(['quota', 'set', '/home/anna/small', '--space', '10M']);
  emptyFreeBytes = freeBytesOf(await waitForSeeders((seeders) => freeBytesOf(seeders) > 0));
});

test.after(async () => {
  await Promise.all(clients.map((client) => client.close()));
  await cluster?.down();
});

test('a user can store a file that takes 70% of the free space with the shell', () =>
  assertStoresLargeFile('/home/anna/film', async (bytes) => {
    await writeFile(cluster.path('film'), bytes);
    await anna.must(['put', cluster.path('film'), '/home/anna/film']);
  }));

test('a user can store a file that takes 70% of the free space through a mount', () =>
  assertStoresLargeFile('/home/anna/film', async (bytes) => {
    if (missingForMount() === undefined) {
      await mkdir(cluster.path('mnt'));
      await anna.must(['mount', '--detach', cluster.path('mnt')]);
      try {
        return await writeFile(cluster.path('mnt/home/anna/film'), bytes);
      } finally {
        await cluster.must(['umount', cluster.path('mnt')]);
      }
    }
    // Without FUSE, write a draft as a mount would. An error fails the test, but success still counts as skipped.
    const draft = await draftOf(clientOf(anna), '/home/anna/film');
    for (const part of slices(bytes, MiB)) await draft.write('end', part);
    await draft.publish('/home/anna/film', { signal });
  }).then(() => skipIf(missingForMount())));

async function draftOf(files: RemoteFiles, path: string): ReturnType<RemoteFiles['draft']> {
  await files.upload(inMemory(new Uint8Array(0)), path, { signal });
  return files.draft(path, { ino: (await files.stat(path, 'never', signal)).ino, from: { kind: 'present' } }, signal);
}

test('a user can store a file that takes 70% of the free space with one S3 PUT', () =>
  assertStoresLargeFile('/s3/films/one', (body) => s3.must('PUT', '/films/one', { body })));

test('a user can store a file that takes 70% of the free space with an S3 multipart upload', () =>
  assertStoresLargeFile('/s3/films/parts', async (bytes) => {
    const { id, body } = await s3.uploadParts('/films/parts', slices(bytes, 8 * MiB));
    await s3.must('POST', `/films/parts?uploadId=${id}`, { body });
  }));

test('a user can store a file that takes 70% of the free space through WebDAV', () =>
  assertStoresLargeFile('/home/anna/film', (bytes) => dav.expectStatus(201, 'PUT', '/dav/home/anna/film', {}, bytes)));

test('a user can store a file that takes 70% of the free space through the console', () =>
  assertStoresLargeFile('/home/anna/film', async (bytes) => {
    const page = new DavUser(dav.url);
    const origin = page.url;
    const code = new URL((await anna.must(['console'])).stdout.trim()).hash.slice(1);
    const cookie = String((await page.request('POST', '/api/login', { origin }, code)).headers['set-cookie']);
    const call = async (name: string, body: string | Uint8Array): Promise<void> =>
      assert.not.match((await page.request('POST', `/api/${name}`, { cookie, origin }, body)).text, '"problem"');
    const [upload, path, pieces] = ['ab'.repeat(16), '/home/anna/film', slices(bytes, 16 * MiB)];
    await call('pieces', JSON.stringify({ upload, path, bytes: bytes.length }));
    for (const [number, piece] of pieces.entries()) await call(`piece?upload=${upload}&number=${number}`, piece);
    const file = { path, bytes: bytes.length, mtimeMs: 0 };
    await call('publish', JSON.stringify({ upload, operation: upload, pieces: pieces.length, ...file }));
  }));

test('a stream of known length is rejected before it is read if it lacks quota, space, permission or a parent directory', async () => {
  const files = clientOf(anna);
  for (const [path, bytes, code] of [
    ['/home/anna/small/film', 11 * MiB, 'quota-exceeded'],
    ['/home/anna/film', 200 * MiB, 'disk-full'],
    ['/home/bob/film', 11 * MiB, 'permission-denied'],
    ['/home/anna/missing/film', 11 * MiB, 'not-found'],
  ] as const) {
    const source = endlessSource(bytes);
    assert.equal([await codeOf(files.upload(source, path, { signal })), source.read.bytes], [code, 0], path);
  }
});

test('WebDAV, S3 and links reject an upload that exceeds a quota instead of sending 100 Continue', async () => {
  await cluster.must(['quota', 'set', '/s3/films', '--space', '10M']);
  const authorization = `Basic ${btoa(`${dav.key?.id}:${dav.key?.secret}`)}`;
  const link = new URL((await anna.must(['share', '--method', 'PUT', '/home/anna/small'])).stdout.trim());
  const signed = (path: string): Record<string, string> =>
    s3.signed('PUT', path, { headers: { 'x-amz-content-sha256': 'UNSIGNED-PAYLOAD' } }).headers;
  const part = `/films/film?partNumber=1&uploadId=${(await s3.uploadParts('/films/film', [])).id}`;
  const statuses = async (bytes: number): Promise<readonly number[]> => [
    await putWithExpectContinue(dav.url, '/dav/home/anna/small/film', bytes, { authorization }),
    await putWithExpectContinue(link.origin, `${link.pathname.replace(/\/$/, '')}/film`, bytes, {}),
    await putWithExpectContinue(s3.url, '/films/film', bytes, signed('/films/film')),
    await putWithExpectContinue(s3.url, part, bytes, signed(part)),
  ];
  const refused = await statuses(11 * MiB);
  assert.ok(
    refused.every((status) => status >= 400),
    String(refused),
  );
  assert.equal(await statuses(9 * MiB), [100, 100, 100, 100]);
});

test('an oversized file is rejected before any chunk is sent, unless its holes make it fit; small uploads skip the check', async () => {
  const paths: string[] = [];
  const files = clientOf(anna, (send) => (message, inner) => {
    paths.push(`${message.method} ${message.path}`);
    return send(message, inner);
  });
  const source = (read: (length: number) => Uint8Array): UploadSource => ({
    kind: 'file',
    bytes: 160 * MiB,
    read: async (_offset, length) => read(length),
  });
  assert.is(await codeOf(files.upload(source(randomBytes), '/home/anna/small/film', { signal })), 'quota-exceeded');
  assert.is(await codeOf(files.upload(source(randomBytes), '/home/anna/film', { signal })), 'disk-full');
  assert.equal(
    paths.filter((path) => path.startsWith('PUT')),
    [],
  );
  await files.upload(
    source((length) => new Uint8Array(length)),
    '/home/anna/sparse',
    { signal },
  );
  await files.run([{ kind: 'remove', path: '/home/anna/sparse', what: 'tree' }], { signal });

  paths.length = 0;
  await files.upload(inMemory(randomBytes(4 * MiB)), '/home/anna/small/photo', { signal });
  assert.not.ok(paths.some((path) => path.includes('upload-check')));
  // The file that is being replaced does not count against the quota.
  await files.upload(inMemory(randomBytes(9 * MiB)), '/home/anna/small/photo', { signal });
  await removeAll('/home/anna/small/photo');
});

test('a stream, an append and a draft of unknown length stop at the quota, and their chunks are freed without quarantine', async () => {
  const files = clientOf(anna);
  const path = '/home/anna/small/film';
  const [uploaded, appended] = [endlessSource(), endlessSource()];
  assert.is(await codeOf(files.upload(uploaded, path, { signal })), 'quota-exceeded');
  assert.is(uploaded.read.bytes, 12 * MiB);
  assert.is(
    await codeOf(files.edit(path, { kind: 'write', at: 'end', source: appended }, { signal })),
    'quota-exceeded',
  );
  assert.ok(appended.read.bytes <= 48 * MiB);
  const draft = await draftOf(files, path);
  for (let written = 0; written < 10; written += 1) await draft.write('end', randomBytes(MiB));
  assert.is(await codeOf(draft.write('end', randomBytes(1))), 'quota-exceeded');
  draft.drop();

  // The upload below is too small to be checked in advance, so it fails only when it is published.
  const { index } = await files.edit(path, { kind: 'resize', to: 10 * MiB }, { signal });
  const late = files.upload(inMemory(randomBytes(3 * MiB)), '/home/anna/small/photo', { signal });
  assert.is(await codeOf(late), 'quota-exceeded');
  // About 30 MiB were sent. Only the last copies, whose requests were aborted, can arrive too late to be freed.
  await waitForSeeders((seeders) => seeders.every(({ upkeep }) => (upkeep?.collectedThrough ?? 0) >= index));
  await waitForSeeders((seeders) =>
    seeders.every(({ chunkBytes = 0, upkeep }) => chunkBytes <= 8 * MiB && upkeep?.quarantinedChunks === 0),
  );
  // A late copy appears to belong to another upload, so it survives one round of garbage collection.
  for (let round = 0; round < 3 && chunksOf((await root.status(signal)).seeders) > 0; round += 1)
    await cluster.must(['gc', 'run', '--now']);
  await files.upload(inMemory(randomBytes(5000)), '/home/anna/marker', { signal });
  await removeAll(path, '/home/anna/marker');
});

test('a failed upload does not free chunks that a concurrent upload depends on', async () => {
  const [first, second] = [randomBytes(4 * MiB), randomBytes(4 * MiB)];
  const stored = (count: number) => {
    let reached = (): void => undefined;
    const when = new Promise<void>((resolve) => (reached = resolve));
    return { when, onProgress: ({ chunksDone }: { chunksDone: number }) => void (chunksDone >= count && reached()) };
  };
  const [annasProgress, bobsProgress] = [stored(2), stored(1)];
  async function* failingStream(): AsyncGenerator<Uint8Array> {
    yield* [first, second];
    await bobsProgress.when;
    throw new Error('connection lost');
  }
  const failedUpload = clientOf(anna)
    .upload({ kind: 'stream', stream: failingStream() }, '/home/anna/film', {
      signal,
      onProgress: annasProgress.onProgress,
    })
    .catch((error: Error) => error.message);
  await annasProgress.when;
  // Bob reuses the first chunk before Anna's upload fails, and the second chunk right afterwards.
  async function* overlappingStream(): AsyncGenerator<Uint8Array> {
    yield first;
    assert.is(await failedUpload, 'connection lost');
    yield second;
    await pause(2000);
  }
  const source = { kind: 'stream', stream: overlappingStream() } as const;
  await clientOf(bob).upload(source, '/home/bob/film', { signal, onProgress: bobsProgress.onProgress });
  assert.ok(Buffer.concat([first, second]).equals(await readAll(root, '/home/bob/film')));
  await removeAll('/home/bob/film');
});

test('a stamp in the future, which would pin a chunk forever, is rejected', async () => {
  const withFutureStamp = (message: Message): Message =>
    message.method === 'PUT'
      ? { ...message, headers: { ...message.headers, [headerNames.stamp]: String(2 ** 50) } }
      : message;
  const files = clientOf(bob, (send) => (message, inner) => send(withFutureStamp(message), inner));
  assert.is(await codeOf(files.upload(inMemory(randomBytes(5000)), '/home/bob/pinned', { signal })), 'bad-request');
});

test('a user who uploads chunks and never publishes them cannot fill the disks for other users', async () => {
  const ignoreAbandon =
    (send: Send): Send =>
    (message, inner) =>
      message.path.endsWith('/abandon')
        ? Promise.resolve({ status: 200, headers: {}, body: [] })
        : send(message, inner);
  // The chunks in flight can exceed the share, and a tenth of these disks is only 5 MiB.
  const options = { signal, chunkBytes: MiB / 4 };
  assert.is(await codeOf(clientOf(bob, ignoreAbandon).upload(endlessSource(), '/home/bob/junk', options)), 'disk-full');
  const bytes = randomBytes(2 * MiB);
  await dav.expectStatus(201, 'PUT', '/dav/home/anna/photo', {}, bytes);
  assert.ok(bytes.equals(await readAll(root, '/home/anna/photo')));
});

test.run();
