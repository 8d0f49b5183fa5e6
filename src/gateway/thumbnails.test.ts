import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock, settle } from '../../test/support/manual-clock.ts';
import { OffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import type { RemoteFile, RemoteFiles } from '../client/remote-files.ts';
import type { Decoded } from '../model/thumbnail.ts';
import { Thumbnails } from './thumbnails.ts';

const files = { open: () => Promise.reject(new OffshoreError('not-found')) } as unknown as RemoteFiles;

/** A picture is one byte: its inode number. All pictures claim the same content id. */
function setUp() {
  const clock = new ManualClock();
  const started: number[] = [];
  const running: ((decoded: Decoded) => void)[] = [];
  const decode = ([ino = 0]: Uint8Array) =>
    new Promise<Decoded>((resolve) => {
      started.push(ino);
      running.push(resolve);
    });
  const thumbnails = new Thumbnails({ threads: 2 }, { clock, decode });
  const request = async (caller: string, ino: number, { signal } = new AbortController(), more = {}) => {
    const [user = '', credential = ''] = caller.split(' ');
    const file = { node: { ino, uid: 1, contentId: 'id', bytes: 1 }, read: () => [Uint8Array.of(ino)], ...more };
    const picture = { file: file as unknown as RemoteFile, path: 'a.jpg' };
    void thumbnails
      .forCaller({ user, credential })(picture, files, signal)
      .catch(() => undefined);
    await settle();
  };
  const finish = async (kind: 'refused' | 'stopped' = 'refused') => {
    running.shift()?.({ kind });
    await settle();
  };
  return { clock, started, request, finish };
}

test("a link's backlog leaves a thread to other users, and takes turns with its creator", async () => {
  const { started, request, finish } = setUp();
  for (const ino of [1, 2, 3]) await request('anna link', ino);
  await request('anna console', 4);
  await request('bob console', 5);
  await request('carol console', 6);
  assert.equal(started, [1, 5]);
  for (let turn = 0; turn < 6; turn += 1) await finish();
  assert.equal(started, [1, 5, 6, 4, 2, 3]);
});

test('concurrent requests decode a picture once, and a refusal is remembered even if the client has left', async () => {
  const { clock, started, request, finish } = setUp();
  const client = new AbortController();
  await request('anna link', 1, client);
  await request('bob console', 1);
  client.abort();
  await finish();
  await clock.advance(limits.thumbnailCacheMs - 1);
  await request('anna link', 1);
  assert.equal(started, [1]);
  await clock.advance(1);
  await request('anna link', 1);
  assert.equal(started, [1, 1]);
});

test('a picture whose decoder was stopped gets another attempt, but only after an hour', async () => {
  const { clock, started, request, finish } = setUp();
  await request('anna link', 1);
  await finish('stopped');
  await request('anna link', 1);
  assert.equal(started, [1]);
  await clock.advance(limits.thumbnailRetryMs);
  await request('anna link', 1);
  assert.equal(started, [1, 1]);
});

test('a file whose content id the trackers have not checked is not decoded', async () => {
  const { started, request } = setUp();
  await request('anna link', 1, undefined, { node: { ino: 1, uid: 1, contentId: 'id', bytes: 20_000 }, chunkBytes: 1 });
  assert.equal(started, []);
});

test.run();
