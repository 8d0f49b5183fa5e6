// Open files of a mount in a simulated cluster, while another client changes their names. This mount has no watch, so
// every call meets the change unprepared.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { sleep } from '../../src/async/sleep.ts';
import { limits, MiB } from '../../src/base/limits.ts';
import type { FileBase } from '../../src/client/edit/file-base.ts';
import { rechunkForChange } from '../../src/client/edit/rechunk.ts';
import type { Operation } from '../../src/model/operation.ts';
import { readAll } from '../support/fake-client.ts';
import { chunkBytes, codeOf, setUpMount } from './mount-fixture.ts';

const { signal } = new AbortController();
const mkdir = (path: string): Operation => ({ kind: 'make-directory', path, mode: 0o755, parents: 'make' });
const move = (from: string, to: string): Operation => ({ kind: 'rename', from, to, replace: 'allowed' });
const remove = (path: string): Operation => ({ kind: 'remove', path, what: 'tree' });
const put = (path: string, text: string): Operation => ({
  kind: 'publish',
  path,
  content: { kind: 'inline', bytes: Buffer.from(text) },
  attributes: {},
  parents: 'make',
});

async function setUp(largeBytes?: number) {
  const fixture = await setUpMount(largeBytes);
  const { script } = fixture;
  const other = script.client();
  return {
    ...fixture,
    other,
    bytesAt: async (path: string) => Buffer.from(await script.play(readAll(other, path))),
    elsewhere: async (...operations: Operation[]) => {
      const outcomes = await script.play(other.run(operations, { signal }));
      assert.ok(outcomes.every(({ ok }) => ok));
    },
  };
}

const changes: Record<string, readonly Operation[]> = {
  'the file is renamed and its name is reused': [
    mkdir('/new'),
    move('/d/large', '/new/large'),
    put('/d/large', 'other'),
  ],
  'its directory is moved and replaced': [move('/d', '/new'), put('/d/large', 'other')],
  'a file takes the name of its directory': [move('/d', '/new'), put('/d', 'other')],
  'it keeps only a hard link that the mount has never seen': [
    mkdir('/new'),
    { kind: 'link', from: '/d/large', to: '/new/large', replace: 'never' },
    remove('/d/large'),
    put('/d/large', 'other'),
  ],
};

for (const [what, operations] of Object.entries(changes)) {
  test(`writes and chmod reach an open file, and no other, after ${what}`, async () => {
    for (const bytes of [100, 3 * chunkBytes]) {
      const { mount, play, content, elsewhere, bytesAt, other } = await setUp(bytes);
      const file = await play(() => mount.open('large', 'appended'));
      await play(() => file.write(bytes, Buffer.from('before')));
      await elsewhere(...operations);
      await play(() => file.fsync());
      await elsewhere(move('/new', '/newer'), put('/new/large', 'other'));
      await play(() => file.chmod(0o600));
      await play(() => file.write(bytes + 6, Buffer.from('after')).then(file.close));
      assert.equal(await bytesAt('/newer/large'), Buffer.concat([content, Buffer.from('beforeafter')]));
      const nodes = await play(() =>
        Promise.all(['/newer/large', '/new/large'].map((path) => other.stat(path, 'never', signal))),
      );
      assert.equal([nodes[0]?.mode, nodes[1]?.mode, nodes[1]?.bytes, mount.warnings], [0o600, 0o644, 5, []]);
    }
  });
}

const outdatedPaths = {
  'outside the leased tree': '/e',
  'of the root of the leased tree': '/d',
  'through a symbolic link': '/d/symlink/large',
  'of a file with a link outside the leased tree': '/d/linked',
};

for (const [what, path] of Object.entries(outdatedPaths)) {
  test(`a file with journal records is saved after a late change gives it a path ${what}`, async () => {
    for (const call of ['fsync', 'close'] as const) {
      const { mount, play, content, elsewhere, bytesAt } = await setUp();
      await elsewhere(
        put('/e', 'other'),
        { kind: 'link', from: '/e', to: '/d/linked', replace: 'never' },
        { kind: 'symlink', path: '/d/symlink', target: '/nowhere' },
      );
      const file = await play(() => mount.open('large', 'appended'));
      await play(async () => {
        await file.write(content.length, Buffer.from('before')).then(file.fsync);
        await file.write(content.length + 6, Buffer.from('after'));
        mount.mislocate(file, path);
        await file[call]();
      });
      assert.equal(await bytesAt('/d/large'), Buffer.concat([content, Buffer.from('beforeafter')]));
      assert.equal([String(await bytesAt('/e')), mount.warnings], ['other', []]);
    }
  });
}

const pagesBytes = (limits.pageEntriesMax + 2) * chunkBytes;

test('a file of several manifest pages can be renamed while it is written for the first time', async () => {
  const { mount, play, bytesAt } = await setUp();
  const bytes = Buffer.concat([Buffer.alloc(pagesBytes), Buffer.from('end')]);
  const file = await play(() => mount.create('part'));
  await play(() => file.write(pagesBytes, Buffer.from('end')));
  await play(() => mount.rename('part', 'whole'));
  await play(file.close);
  assert.ok((await bytesAt('/d/whole')).equals(bytes));
});

test('a file that is replaced elsewhere stays usable, and its last close puts the writes into the trash', async () => {
  for (const bytes of [100, pagesBytes]) {
    const { mount, play, content, elsewhere, bytesAt, other } = await setUp(bytes);
    const file = await play(() => mount.open('large'));
    await elsewhere(put('/d/new', 'other'), move('/d/new', '/d/large'));
    assert.equal(await play(() => file.read(bytes - 9, bytes)), content.subarray(-9));
    await play(() => file.write(1, Buffer.from('mine')).then(file.fsync));
    content.write('mine', 1);
    assert.equal([(await play(file.stat)).links, await play(() => file.read(0, 9))], [0, content.subarray(0, 9)]);
    await play(file.close);
    const path = `/d/large.unsaved-${file.ino}`;
    assert.match(mount.warnings.join(), `trash restore ${path}`);
    const [newest] = await play(() => collect(other.history.removed(signal)));
    assert.is(newest?.path, path);
    if (newest !== undefined) await elsewhere({ kind: 'attach', ino: newest.ino, path, replace: 'never' });
    assert.ok((await bytesAt(path)).equals(content));
    assert.is(String(await bytesAt('/d/large')), 'other');
  }
});

test('writes made while the directory is removed are published when it is restored', async () => {
  const { script, mount, play, elsewhere, bytesAt, other } = await setUp();
  const file = await play(() => mount.create('log', 'appended'));
  const { ino } = await play(() => other.stat('/d', 'never', signal));
  await elsewhere(remove('/d'));
  await play(() => file.write(0, Buffer.from('meanwhile')));
  await script.pass(10_000);
  await elsewhere({ kind: 'attach', ino, path: '/back', replace: 'never' });
  await script.pass(5000);
  assert.is(String(await bytesAt('/back/log')), 'meanwhile');
});

test('removing an open file here keeps its writes if another client has just linked it', async () => {
  const { mount, play, elsewhere, bytesAt } = await setUp();
  const file = await play(() => mount.create('f'));
  await elsewhere({ kind: 'link', from: '/d/f', to: '/link', replace: 'never' });
  await play(() => file.write(0, Buffer.from('kept')));
  await play(() => mount.remove('f').then(file.close));
  assert.is(String(await bytesAt('/link')), 'kept');
});

test('extended attributes follow an open file, and outlast its last name', async () => {
  const { mount, play, elsewhere, other } = await setUp();
  const file = await play(() => mount.open('large'));
  await elsewhere(move('/d/large', '/moved'), put('/d/large', 'other'));
  await play(() => file.setExtended('user.a'));
  assert.is((await play(() => other.stat('/moved', 'never', signal))).extended?.[0]?.name, 'user.a');
  await elsewhere(remove('/moved'));
  await play(() => file.setExtended('user.b'));
  assert.is(await play(file.listExtended), 'user.a\0user.b\0');
});

test('an inode number is not followed once a restore of the cluster may have given it to another file', async () => {
  const { script, mount, play, elsewhere, other } = await setUp();
  const { version: from } = await play(() => other.stat('/d/large', 'never', signal));
  await elsewhere(put('/d/late', 'old'));
  const file = await play(() => mount.open('late'));
  await play(() => file.write(0, Buffer.from('new')));
  await elsewhere(move('/d/late', '/other'));
  await script.decide({ kind: 'restored', from });
  assert.is(await play(() => codeOf(file.fsync())), 'changed');
});

test('a draft that is dropped while it is being published, as with a lost lock, changes nothing', async () => {
  const { script, files, play, content, read, blockRequests } = await setUp(100);
  const { ino } = await play(() => files.stat('/d/large', 'never', signal));
  const draft = await play(() => files.draft('/d/large', { ino, from: { kind: 'present' } }, signal));
  await play(() => draft.write(0, Buffer.from('late')));
  const blocked = blockRequests('/v1/');
  const outcome = codeOf(draft.publish('/d/large', { signal }));
  await script.pass(1000);
  draft.drop();
  await script.pass(1000);
  blocked.release();
  assert.is(await play(() => outcome), 'aborted');
  assert.equal(await read('large'), content);
});

test('a download that is published as it grows keeps its large chunks', () => {
  const context = { chunkBytes: 4 * MiB, rng: () => 0 };
  const base = {
    bytes: 9 * MiB,
    dataBytes: 9 * MiB,
    chunkBytes: 4 * MiB,
    cutAnew: () => 'rechunked',
  } as unknown as FileBase;
  const afterAppending = (bytes: number): unknown =>
    rechunkForChange(
      base,
      { spans: [{ start: base.bytes, end: base.bytes + bytes }], fileBytes: base.bytes + bytes },
      context,
    );
  assert.equal([afterAppending(2 * MiB), afterAppending(100)], [base, 'rechunked']);
});

test('a temporary file that is removed here leaves nothing behind', async () => {
  const { script, mount, play } = await setUp();
  const file = await play(() => mount.create('scratch'));
  await play(() => mount.remove('scratch').then(() => file.write(0, Buffer.from('x'))));
  await script.pass(5000);
  await play(file.close);
  assert.equal(mount.warnings, []);
});

test('a write and a truncation survive the death of the mount 5 s later, without close or fsync', async () => {
  const { script, mount, play, kill, read } = await setUp();
  const [log, large] = await play(() => Promise.all([mount.create('log'), mount.open('large')]));
  await play(() => log.write(0, Buffer.from('line')));
  await play(() => large.truncate(7));
  await script.pass(5000);
  kill();
  assert.equal([String(await read('log')), (await read('large')).length], ['line', 7]);
});

test('a log that gets a line every second for an hour leaves a bounded history', async () => {
  // Lines, write-back and thinning run 60 times faster.
  const [seconds, secondMs, { mountWriteBackMs }] = [3600, 1000 / 60, limits];
  const { script, mount, clock, play, bytesAt, other } = await setUp();
  await script.decide({ kind: 'set-config', setting: { name: 'history-thinning', value: '10s/1s,1m/1m' } });
  Object.assign(limits, { mountWriteBackMs: mountWriteBackMs / 60 });
  await play(async () => {
    const file = await mount.create('log', 'appended');
    for (let second = 0; second < seconds; second += 1) {
      await file.write(2 * second, Buffer.from('x\n'));
      await sleep(secondMs, clock, signal);
    }
  }).finally(() => Object.assign(limits, { mountWriteBackMs }));
  await script.pass(1000);
  assert.is((await bytesAt('/d/log')).length, 2 * seconds);
  const { length } = await play(() => collect(other.history.versions('/d/log', signal)));
  console.log(`a line every second for an hour: ${length} versions`);
  assert.ok(length > 100 && length < 300, `${length} versions`);
});

async function collect<T>(items: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const item of items) all.push(item);
  return all;
}

test.run();
