// Counts the requests and bytes that work under a lease sends to the cluster.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { assertRejects } from '../../../test/contract/file-outcomes.ts';
import {
  mkdir,
  must,
  createLeaseFixture,
  publish,
  type LeaseFixture,
} from '../../../test/mount-files/lease-fixture.ts';
import { patternBytes, readAll } from '../../../test/support/fake-client.ts';
import { settle } from '../../../test/support/manual-clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { Ino } from '../../base/ids.ts';
import { KiB, limits } from '../../base/limits.ts';
import type { SmallFileToStore } from '../../client/tree-leases.ts';
import type { MountDraft } from './mount-draft.ts';

const { signal } = new AbortController();

async function draftOf({ files, paths }: LeaseFixture, path: string): Promise<MountDraft> {
  const { ino } = await files.stat(path, 'never', signal);
  paths.set(ino as Ino, path);
  return files.draft(path, { ino, from: { kind: 'present' } }, signal);
}

async function textOf({ files }: LeaseFixture, path: string): Promise<string> {
  const file = await files.open(path, signal);
  let text = '';
  for await (const part of file.read({ start: 0, end: file.node.bytes }, { signal })) text += Buffer.from(part);
  return text;
}

async function miss({ files }: LeaseFixture, path: string): Promise<void> {
  await assertRejects(files.stat(path, 'never', signal), 'not-found');
}

function storedBy({ remote }: LeaseFixture): readonly SmallFileToStore[] {
  const stored: SmallFileToStore[] = [];
  const { storeSmall } = remote.contents;
  remote.contents.storeSmall = (files, inner) => {
    stored.push(...files);
    return storeSmall(files, inner);
  };
  return stored;
}

function openedBy({ remote }: LeaseFixture): string[] {
  const opened: string[] = [];
  const open = remote.open.bind(remote);
  remote.open = (path, inner) => {
    opened.push(path);
    return open(path, inner);
  };
  return opened;
}

for (const how of ['stays open', 'is opened each time']) {
  test(`a log that ${how} is uploaded in full only a few times, however often it is synced`, async () => {
    const world = await createLeaseFixture();
    const stored = storedBy(world);
    const parts = [patternBytes(1024 * KiB), ...Array.from({ length: 20 }, (_, at) => patternBytes(100, at))];
    await must(world.files, publish('/w/log'));
    let draft = await draftOf(world, '/w/log');
    for (const part of parts) {
      await draft.write('end', part);
      await draft.publish('/w/log', { signal });
      await world.files.flush();
      if (how === 'stays open') continue;
      draft.drop();
      draft = await draftOf(world, '/w/log');
    }
    assert.is(stored.length, limits.mountWholeStoresBytesMax / (1024 * KiB));
    assert.ok(Buffer.concat(parts).equals(await readAll(world.remote, '/w/log')));
  });
}

test('a new file takes one operation, even with a stat of its directory before the next file is created', async () => {
  const { files, remote, clock } = await createLeaseFixture();
  const timeIn = async (where: Pick<typeof files, 'stat'>) => (await where.stat('/w', 'never', signal)).mtimeMs;
  const counts: number[] = [];
  const take = remote.trees.take.bind(remote.trees);
  remote.trees.take = async (path, inner) => {
    const lease = await take(path, inner);
    assert.ok(lease);
    const commit = lease.tell.bind(lease);
    lease.tell = (operations, ...rest) => {
      counts.push(operations.length);
      return commit(operations, ...rest);
    };
    return lease;
  };
  let seen = 0;
  for (const path of ['/w/a', '/w/b']) {
    await must(files, publish(path));
    seen = await timeIn(files);
    await clock.advance(100);
  }
  await must(files, publish('/w/a', 'text'));
  await files.flush();
  assert.equal(counts, [2]);
  assert.equal([await timeIn(files), await timeIn(remote)], [seen, seen]);
});

test('reopening a file sends no request until another client has changed it', async () => {
  const world = await createLeaseFixture();
  const { files, remote } = world;
  await remote.run([publish('/w/old', 'first')], { signal });
  await must(files, publish('/w/new'));
  const draft = await draftOf(world, '/w/new');
  await draft.write(0, Buffer.from('mine'));
  await draft.publish('/w/new', { signal });
  await files.flush();
  const opened = openedBy(world);
  const texts = async () => [await textOf(world, '/w/old'), await textOf(world, '/w/new')];
  assert.equal([...(await texts()), ...(await texts())], ['first', 'mine', 'first', 'mine']);
  assert.equal(opened, ['/w/old']);

  await files.close();
  await remote.run([publish('/w/old', 'later'), publish('/w/new', 'ours')], { signal });
  await must(files, publish('/w/takes-a-lease'));
  assert.equal(await texts(), ['later', 'ours']);
});

test('small files are prefetched in batches only when they are opened in name order from the start', async () => {
  const world = await createLeaseFixture();
  const names = Array.from({ length: 3 * limits.mountSiblingsMax }, (_, at) => `/w/${1000 + at}`);
  for (const name of names) await world.remote.run([publish(name, `text of ${name}`)], { signal });
  await must(world.files, publish('/w/takes-a-lease'));
  for await (const _ of world.files.list('/w', signal));
  const opened = openedBy(world);
  const mustRead = async (paths: readonly string[]) => {
    for (const path of paths) assert.is(await textOf(world, path), `text of ${path}`);
    return opened.splice(0).length;
  };

  assert.is(await mustRead(names.slice(-10)), 10);
  assert.is(await mustRead(names.slice(0, 2 * limits.mountSiblingsMax)), 2 * (limits.mountSiblingOpensMin - 1));

  await world.files.close();
  await world.remote.run([publish('/w/1010', 'changed by another')], { signal });
  await must(world.files, publish('/w/takes-another'));
  assert.is(await textOf(world, '/w/1010'), 'changed by another');
});

test('a large file is edited without waiting for other changes, unless its quota needs their space', async () => {
  const world = await createLeaseFixture();
  const { files, remote } = world;
  const content = { kind: 'inline', bytes: patternBytes(200 * KiB) } as const;
  await remote.run([{ ...publish('/w/large'), content } as never, publish('/w/old')], { signal });
  const hasOld = () => remote.stat('/w/old', 'never', signal).then(Boolean, () => false);
  const begin = remote.draft.bind(remote);
  remote.draft = async (...args) => {
    const draft = await begin(...args);
    const { write } = draft;
    draft.write = async (...part) => {
      if (await hasOld()) throw new OffshoreError('quota-exceeded');
      await write(...part);
    };
    return draft;
  };
  await must(files, { kind: 'remove', path: '/w/old', what: 'file' });

  const draft = await draftOf(world, '/w/large');
  assert.ok(await hasOld());
  await draft.write('end', Buffer.from('more'));
  assert.is(draft.bytes, 200 * KiB + 4);
});

test('new files inherit the storage class of the leased directory, unless a subdirectory overrides it', async () => {
  const world = await createLeaseFixture();
  const { files, remote } = world;
  await remote.run([mkdir('/w/cold'), { kind: 'set-policy', path: '/w/cold', storageClass: 'copies=2' }], { signal });
  const stored = storedBy(world);
  await must(files, mkdir('/w/d'));
  await must(files, mkdir('/w/cold/e'), publish('/w/d/f', 'x'), publish('/w/cold/e/f', 'y'));
  await files.flush();
  assert.equal(
    stored.map(({ classDirectory }) => classDirectory),
    ['/w', '/w/cold/e'],
  );
});

test('a name is known to be absent only while the lease is held', async () => {
  const { files } = await createLeaseFixture();
  await must(files, mkdir('/w/d'));
  await must(files, publish('/w/d/f'));
  assert.equal(
    ['/w/d/g', '/w/d/f', '/w', '/other'].map((path) => files.isKnownAbsent(path)),
    [true, false, false, false],
  );
  await files.close();
  assert.is(files.isKnownAbsent('/w/d/g'), false);
});

test('sibling directories are prefetched once a program has listed two in a row', async () => {
  const { remote, files } = await createLeaseFixture();
  await remote.run(
    ['a', 'b', 'c', 'd'].map((name) => mkdir(`/w/${name}`)),
    { signal },
  );
  await must(files, publish('/w/f'));
  const listedAfter = async (path: string) => {
    for await (const _ of files.list(path, signal));
    await settle();
    return remote.requests.filter((each) => each.startsWith('list /w/')).join(', ');
  };
  await listedAfter('/w');
  assert.is(await listedAfter('/w/a'), 'list /w/a');
  assert.is(await listedAfter('/w/b'), 'list /w/a, list /w/c, list /w/d, list /w/b');
  assert.is(await listedAfter('/w/c'), 'list /w/a, list /w/c, list /w/d, list /w/b');
});

test('repeated lookups of a missing name acquire a lease and are then served locally', async () => {
  const world = await createLeaseFixture();
  for (let i = 0; i < 100; i += 1) await miss(world, '/w/x');
  assert.is(world.remote.requests.filter((each) => each === 'stat /w/x').length, limits.mountMissesForLease);
});

test('a program that polls slowly, or searches for several names, takes no lease', async () => {
  const world = await createLeaseFixture();
  for (let i = 0; i < 20; i += 1) await miss(world, `/w/${i % 2}`);
  for (let i = 0; i < 20; i += 1) {
    await miss(world, '/w/x');
    await world.clock.advance(limits.mountMissesApartMsMax + 1);
  }
  assert.is(world.remote.trees.leased.size, 0);
});

test.run();
