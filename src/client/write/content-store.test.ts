import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { KiB, limits } from '../../base/limits.ts';
import type { FileContent, Operation, Outcome } from '../../model/operation.ts';
import { assertRejects } from '../../../test/contract/file-outcomes.ts';
import { type FakeWorld, fakeWorld, patternBytes, readAll } from '../../../test/support/fake-client.ts';
import type { SmallFileToStore } from '../tree-leases.ts';
import { allShortcuts } from './shortcuts.ts';

const pack = 'POST /v1/chunks/pack';

function store(world: FakeWorld, files: readonly SmallFileToStore[]): Promise<readonly FileContent[]> {
  return world.drive(world.files.contents.storeSmall(files, world.signal));
}

function publish(
  world: FakeWorld,
  files: readonly SmallFileToStore[],
  contents: readonly FileContent[],
): Promise<readonly Outcome[]> {
  const operations = files.map(({ path }, at): Operation => {
    const content = contents[at];
    if (content === undefined) throw new Error(`no content for ${path}`);
    return { kind: 'publish', path, content, attributes: {}, parents: 'make' };
  });
  return world.drive(world.files.run(operations, { signal: world.signal }));
}

function filesOf(sizes: readonly number[], directory = '/t'): readonly SmallFileToStore[] {
  return sizes.map((size, i) => ({ path: `${directory}/f${i}`, bytes: patternBytes(size, i + 1) }));
}

test('content is stored before it is published, and reads back unchanged afterwards', async () => {
  const world = fakeWorld({ chunkBytes: 256 * KiB });
  const files = [
    ...filesOf([0, 10, 5000, 1024, 70_000, 1025, 64_000]),
    { path: '/t/zeros', bytes: new Uint8Array(9000) },
  ];
  const contents = await store(world, files);
  assert.equal(
    contents.map(({ kind }) => kind),
    ['inline', 'inline', 'bundled', 'inline', 'chunked', 'bundled', 'bundled', 'chunked'],
  );
  assert.is(world.cluster.tracker.ran.length, 0);
  const stored = world.cluster.count(pack);
  assert.ok((await publish(world, files, contents)).every(({ ok }) => ok));
  assert.is(world.cluster.count(pack), stored);
  for (const { path, bytes } of files) {
    assert.equal(Buffer.from(await world.drive(readAll(world.files, path))), Buffer.from(bytes), path);
  }
});

test('a single file is not bundled, and no file is bundled at format level 1', async () => {
  const world = fakeWorld();
  assert.is((await store(world, filesOf([2000])))[0]?.kind, 'chunked');
  const older = fakeWorld();
  older.cluster.tracker.level = 1;
  assert.equal(
    (await store(older, filesOf([2000, 1500]))).map(({ kind }) => kind),
    ['chunked', 'chunked'],
  );
});

test('files are bundled by storage class, which they inherit from the nearest existing directory', async () => {
  const world = fakeWorld();
  await world.drive(
    world.files.run(
      [
        { kind: 'make-directory', path: '/two', mode: 0o755, parents: 'must-exist' },
        { kind: 'set-policy', path: '/two', storageClass: 'copies=2' },
        {
          kind: 'publish',
          path: '/two/was-a-file',
          content: { kind: 'inline', bytes: new Uint8Array(1) },
          attributes: {},
          parents: 'must-exist',
        },
      ],
      { signal: world.signal },
    ),
  );
  const before = world.cluster.count('GET /v1/node');
  const directories = ['/two/new/deep/a', '/two/new/deep/b', '/two/new/c', '/two/was-a-file/d', '/three'];
  const files = directories.flatMap((directory) => filesOf([1500, 1600], directory));
  const contents = await store(world, files);
  const classes = contents.map((content) => (content.kind === 'inline' ? 'none' : content.storageClass));
  assert.equal(classes, [...Array.from({ length: 8 }, () => 'copies=2'), 'copies=3', 'copies=3']);
  const bundles = contents.map((each) => (each.kind === 'bundled' ? `${each.storageClass} ${each.bundle.chunk}` : ''));
  assert.is(new Set(bundles).size, 2);
  assert.is(world.cluster.count('GET /v1/node') - before, 5, 'nothing below an unknown directory is queried');
});

test('a directory that was replaced by a file since it was queried does not fail a store below it', async () => {
  const world = fakeWorld();
  const run = (...operations: Operation[]) => world.drive(world.files.run(operations, { signal: world.signal }));
  await run(
    { kind: 'make-directory', path: '/two/a', mode: 0o755, parents: 'make' },
    { kind: 'set-policy', path: '/two', storageClass: 'copies=2' },
  );
  await store(world, filesOf([1500], '/two/a'));
  const content = { kind: 'inline', bytes: new Uint8Array(1) } as const;
  await run(
    { kind: 'remove', path: '/two/a', what: 'tree' },
    { kind: 'publish', path: '/two/a', content, attributes: {}, parents: 'must-exist' },
  );
  const [stored] = await store(world, filesOf([1600], '/two/a/b'));
  assert.is(stored?.kind === 'chunked' && stored.storageClass, 'copies=2');
});

test('storing files again after a `reupload` outcome resends no packs', async () => {
  const world = fakeWorld();
  const files = filesOf([1500, 1600, 1700]);
  const contents = await store(world, files);
  world.cluster.tracker.move(['seeder-3', 'seeder-1', 'seeder-2']);
  const outcomes = await publish(world, files, contents);
  assert.equal(
    outcomes.map((outcome) => (outcome.ok ? 'ok' : outcome.code)),
    ['reupload', 'reupload', 'reupload'],
  );
  const sent = world.cluster.count(pack);
  assert.ok((await publish(world, files, await store(world, files))).every(({ ok }) => ok));
  assert.is(world.cluster.count(pack), sent);
});

test('a long list of files is stored in groups that fit the upload memory limit', async () => {
  const world = fakeWorld();
  const files = filesOf(Array.from({ length: 2 * limits.treeGroupFilesMax + 1 }, () => 1100));
  const contents = await store(world, files);
  assert.is(contents.length, files.length);
  for (const at of [0, limits.treeGroupFilesMax, files.length - 1]) {
    const [file, content] = [files[at], contents[at]];
    if (file === undefined || content === undefined) throw new Error('every file has a content');
    await publish(world, [file], [content]);
    assert.equal(Buffer.from(await world.drive(readAll(world.files, file.path))), Buffer.from(file.bytes));
  }
});

test('storing fails if a file is too large or too few seeders are up', async () => {
  const world = fakeWorld({ timeoutMs: 2000 });
  await world.drive(assertRejects(world.files.contents.storeSmall(filesOf([2049]), world.signal), 'file-too-large'));
  world.cluster.kill('seeder-1');
  world.cluster.kill('seeder-2');
  const error: unknown = await store(world, filesOf([10, 1500])).catch((failure: unknown) => failure);
  assert.ok(error instanceof Error);
  assert.is((await store(world, filesOf([10])))[0]?.kind, 'inline');
});

test('with shortcuts, a small file takes one request, and a large file is still deduplicated first', async () => {
  const world = fakeWorld({ chunkBytes: 512 * KiB });
  const counts = () => ['GET /v1/layout', 'POST /v1/chunks/touch', pack].map((each) => world.cluster.count(each));
  const requestsFor = async (bytes: number) => {
    const before = counts();
    await world.drive(world.files.contents.storeSmall(filesOf([bytes]), world.signal, allShortcuts));
    return counts().map((count, at) => count - (before[at] ?? 0));
  };
  await requestsFor(4000);
  assert.equal(await requestsFor(5000), [0, 0, 1]);
  await world.clock.advance(limits.stampRecentMs);
  assert.equal(await requestsFor(limits.untouchedBytesMax + 1), [1, 3, 1]);
});

test('a few chunks go to one coordinator, and many chunks are spread over all seeders', async () => {
  const world = fakeWorld({ chunkBytes: 512 * KiB });
  const packsFor = async (count: number, bytes: number) => {
    const before = world.cluster.count(pack);
    await store(world, filesOf(Array.from({ length: count }, () => bytes)));
    return world.cluster.count(pack) - before;
  };
  assert.is(await packsFor(12, 150 * KiB), 1);
  assert.is(await packsFor(24, 151 * KiB), 3);
});

test('a locally computed content id matches the id of the published file', async () => {
  const world = fakeWorld({ chunkBytes: 256 * KiB });
  const zeros = [100, 9000].map((bytes) => ({ path: `/t/zeros-${bytes}`, bytes: new Uint8Array(bytes) }));
  const files = [...filesOf([0, 10, 1024, 1025, 70_000]), ...zeros];
  const outcomes = await publish(world, files, await store(world, files));
  assert.equal(
    await Promise.all(files.map(({ bytes }) => world.files.contents.idOf(bytes))),
    outcomes.map((outcome) => outcome.ok && outcome.contentId),
  );
});

test('the fast path gives small files the id under which they are published, and declines others', async () => {
  const world = fakeWorld({ chunkBytes: 256 * KiB });
  const zeros = [100, 9000].map((bytes) => ({ path: `/t/zeros-${bytes}`, bytes: new Uint8Array(bytes) }));
  const files = [...filesOf([1, 1024, 1025, 5000]), ...zeros];
  const ids = files.map(({ bytes }) => world.files.contents.maybeIdAtOnce(bytes));
  const outcomes = await publish(world, files, await store(world, files));
  assert.equal(
    ids,
    outcomes.map((outcome) => outcome.ok && outcome.contentId),
  );
  for (const length of [0, 70_000]) assert.is(world.files.contents.maybeIdAtOnce(new Uint8Array(length)), undefined);
});

test.run();
