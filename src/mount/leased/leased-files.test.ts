import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  dump,
  mkdir,
  must,
  createLeaseFixture,
  publish,
  flushedGroups,
  flushListeners,
  unlink,
} from '../../../test/mount-files/lease-fixture.ts';
import { readAll } from '../../../test/support/fake-client.ts';
import { settle } from '../../../test/support/manual-clock.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { Ino, LogIndex } from '../../base/ids.ts';
import { limits, MiB, second } from '../../base/limits.ts';
import { encodeUtf8 } from '../../base/utf8.ts';
import type { Outcome } from '../../model/operation.ts';
import type { LeasedFiles } from './leased-files.ts';

const { signal } = new AbortController();

test('create, write and close are flushed as one change, and entries removed before the flush are never sent', async () => {
  const world = await createLeaseFixture();
  const { files, remote, clock } = world;
  await must(files, mkdir('/w/d'));
  const { ino } = await must(files, { ...publish('/w/d/f'), expect: { kind: 'absent' } });
  const draft = await files.draft('/w/d/f', { ino: ino as Ino, from: { kind: 'present' } }, signal);
  await draft.write(0, encodeUtf8('text'));
  await draft.publish('/w/d/f', { signal, attributes: { mode: 0o600 } });
  await must(files, { kind: 'set-attributes', path: '/w/d/f', change: { uid: 7 }, follow: 'never' });
  await must(files, mkdir('/w/gone'), publish('/w/gone/x'));
  await must(files, unlink('/w/gone/x'), { kind: 'remove', path: '/w/gone', what: 'empty-directory' });
  assert.equal(flushedGroups(world), []);

  await clock.advance(limits.mountTellMsMax);

  assert.equal(flushedGroups(world), ['make-directory /w/d, publish /w/d/f']);
  const remoteInfo = await remote.stat('/w/d/f', 'never', signal);
  const localInfo = await files.stat('/w/d/f', 'never', signal);
  assert.equal(
    [remoteInfo.ino, remoteInfo.bytes, remoteInfo.mode, remoteInfo.uid, remoteInfo.contentId, remoteInfo.version],
    [ino, 4, 0o600, 7, localInfo.contentId, localInfo.version],
  );
  assert.is(Buffer.from(await readAll(remote, '/w/d/f')).toString(), 'text');
});

test('cached mtimes match the trackers, even for a directory whose file was written some time after its creation', async () => {
  const { files, remote, clock, paths } = await createLeaseFixture();
  await must(files, mkdir('/w/d'));
  const { ino } = await must(files, publish('/w/d/f'));
  paths.set(ino as Ino, '/w/d/f');
  await clock.advance(300);
  const draft = await files.draft('/w/d/f', { ino: ino as Ino, from: { kind: 'present' } }, signal);
  await draft.write(0, encodeUtf8('text'));
  await draft.publish('/w/d/f', { signal });
  await clock.advance(100);
  await files.run([{ kind: 'rename', from: '/w/d', to: '/w/e', replace: 'allowed' }], { signal, operationId: 'mv' });
  await files.flush();
  for (const each of ['/w/e', '/w/e/f', '/w']) {
    assert.is(
      (await files.stat(each, 'never', signal)).mtimeMs,
      (await remote.stat(each, 'never', signal)).mtimeMs,
      each,
    );
  }
});

test('a directory mtime that a program has read stays the same until the entries change again', async () => {
  const { files, remote, clock } = await createLeaseFixture();
  const timeIn = async (where: Pick<LeasedFiles, 'stat'>) => (await where.stat('/w', 'never', signal)).mtimeMs;
  for (const statAt of [0, 1]) {
    const path = `/w/f${statAt}`;
    await must(files, publish(path));
    let seen = 0;
    for (const uid of [0, 1]) {
      if (uid === statAt) seen = await timeIn(files);
      await clock.advance(100);
      await must(files, { kind: 'set-attributes', path, change: { uid }, follow: 'never' });
    }
    await files.flush();
    assert.equal([await timeIn(files), await timeIn(remote)], [seen, seen]);
  }
  await must(files, publish('/w/brief'));
  const seen = await timeIn(files);
  await clock.advance(100);
  await must(files, unlink('/w/brief'));
  await files.flush();
  assert.equal([await timeIn(files), await timeIn(remote)], [seen + 100, seen + 100]);
});

test('the removals of a command are flushed separately, under its operation id', async () => {
  const world = await createLeaseFixture();
  const { files, remote } = world;
  await must(files, publish('/w/a'), publish('/w/b'), publish('/w/c'));
  await files.flush();
  await must(files, publish('/w/new'));
  for (const each of ['a', 'b']) await files.run([unlink(`/w/${each}`)], { signal, operationId: 'rm' });
  await must(files, publish('/w/newer'), unlink('/w/newer'));
  await files.flush();
  assert.equal(flushedGroups(world).slice(1), ['publish /w/new', 'remove /w/a, remove /w/b']);
  const commands = remote.trees.leased.get('/w')?.operationIds ?? [];
  assert.equal(
    commands.filter((command) => command !== undefined),
    ['rm'],
  );
});

test('a directory that the mount has created or listed is served from the cache without requests', async () => {
  const world = await createLeaseFixture();
  const { files, remote } = world;
  await remote.run([mkdir('/w/old'), ...['a', 'b', 'c'].map((each) => publish(`/w/old/${each}`))], { signal });
  await must(files, publish('/w/first'));
  await dump(files, '/w');
  remote.requests.length = 0;

  await dump(files, '/w');
  await must(files, mkdir('/w/new'), ...['a', 'b'].map((each) => publish(`/w/new/${each}`)));
  for (const each of ['a', 'b', 'c']) await must(files, unlink(`/w/old/${each}`));
  await must(files, { kind: 'remove', path: '/w/old', what: 'empty-directory' });
  await assert.equal(
    await files.stat('/w/new/none', 'never', signal).catch((error: unknown) => isOffshoreError(error, 'not-found')),
    true,
  );
  assert.equal(remote.requests, []);
});

test('a file that is moved from outside into a newly created directory is visible there', async () => {
  const { files, remote } = await createLeaseFixture();
  await remote.run([mkdir('/w/here'), mkdir('/w/elsewhere'), publish('/w/elsewhere/f', 'text')], { signal });
  await must(files, mkdir('/w/here/new'));
  await must(files, { kind: 'rename', from: '/w/elsewhere/f', to: '/w/here/new/f', replace: 'allowed' });
  assert.is((await files.stat('/w/here/new/f', 'never', signal)).bytes, 4);
  assert.equal(
    (await dump(files, '/w/here')).map((line) => line.split(' ')[0]),
    ['/w/here/new', '/w/here/new/f'],
  );
});

test('a listing reflects a write through a hard link outside the leased tree', async () => {
  const { files, remote } = await createLeaseFixture();
  await remote.run([mkdir('/w/here'), mkdir('/w/elsewhere')], { signal });
  const take = remote.trees.take.bind(remote.trees);
  // Deny the lease on /w, as if other clients were working there.
  remote.trees.take = async (path, ...rest) => (path === '/w' ? undefined : take(path, ...rest));
  await must(files, publish('/w/here/f', 'old'));
  await must(files, { kind: 'link', from: '/w/here/f', to: '/w/elsewhere/f', replace: 'never' });
  assert.match((await dump(files, '/w/here')).join(), / 3$/);
  await must(files, publish('/w/elsewhere/f', 'longer'));
  assert.match((await dump(files, '/w/here')).join(), / 6$/);
});

test('replacing a hard link inside the leased tree updates the link count both inside and outside it', async () => {
  const { files, remote } = await createLeaseFixture();
  await remote.run([mkdir('/w/here'), mkdir('/w/elsewhere')], { signal });
  const take = remote.trees.take.bind(remote.trees);
  remote.trees.take = async (path, ...rest) => (path === '/w' ? undefined : take(path, ...rest));
  const link = (from: string, to: string) => ({ kind: 'link', from, to, replace: 'never' }) as const;
  const { ino } = await must(files, publish('/w/here/f', 'text'));
  await must(files, link('/w/here/f', '/w/elsewhere/f'), link('/w/elsewhere/f', '/w/here/g'));
  await must(files, publish('/w/here/new'));
  const { version } = await files.stat('/w/here/f', 'never', signal);
  // As a mount does, mark the file that loses a link as changed.
  const change = { kind: 'set-attributes', path: '/w/here/f', change: {}, follow: 'never' } as const;
  await must(
    files,
    { kind: 'rename', from: '/w/here/new', to: '/w/here/g', replace: 'allowed' },
    { ...change, expect: { kind: 'version', version, ino: ino as Ino } },
  );
  for (const each of ['/w/elsewhere/f', '/w/here/f'])
    assert.is((await files.stat(each, 'never', signal)).links, 2, each);
});

test('local versions increase with every change, and stay below the version that the trackers assign', async () => {
  const { files } = await createLeaseFixture();
  const versions: number[] = [];
  for (const each of ['a', 'b', 'c']) versions.push((await must(files, publish(`/w/${each}`))).version ?? 0);
  await files.flush();
  versions.push((await files.stat('/w/c', 'never', signal)).version);
  assert.equal(
    [...versions].sort((left, right) => left - right),
    versions,
  );
  assert.is(new Set(versions).size, versions.length);
});

test('a file that changes during a flush stays dirty until the next flush', async () => {
  const { files, remote } = await createLeaseFixture();
  const { ino, version } = await must(files, publish('/w/f'));
  const lease = remote.trees.leased.get('/w');
  assert.ok(lease !== undefined);
  const commit = lease.tell.bind(lease);
  let changed: Extract<Outcome, { ok: true }> | undefined;
  lease.tell = async (...args) => {
    const index = await commit(...args);
    changed ??= await must(files, {
      kind: 'set-attributes',
      path: '/w/f',
      change: {},
      follow: 'never',
      expect: { kind: 'version', version: version as LogIndex, ino: ino as Ino },
    });
    return index;
  };
  const committed: number[] = [];
  flushListeners.set(files, (nodes) => committed.push(...nodes));
  await files.flush();
  assert.equal(committed, []);
  await files.flush();
  assert.equal(committed, [ino], 'only the second change is the last');
  // The local version from before the flush still matches the file.
  await must(files, {
    kind: 'set-attributes',
    path: '/w/f',
    change: {},
    follow: 'never',
    expect: { kind: 'version', version: changed?.version as LogIndex },
  });
});

test('a flush uploads content again after `reupload`, and one rejected change does not block the others', async () => {
  const world = await createLeaseFixture();
  const { files, remote, warnings, lost } = world;
  await must(files, publish('/w/a', 'a'), publish('/w/b', 'b'), publish('/w/c', 'c'));
  remote.trees.leased
    .get('/w')
    ?.failures.push(
      new OffshoreError('reupload', { refused: 1 }),
      new OffshoreError('permission-denied', { refused: 1 }),
    );
  await files.flush();
  await settle();
  assert.equal(
    (await dump(remote as unknown as LeasedFiles, '/w')).map((line) => line.split(' ')[0]),
    ['/w/a', '/w/c'],
  );
  assert.equal(lost, ['/w/b']);
  assert.match(warnings.join(), /^could not save a change to \/w\/b: Permission denied$/);
});

test('a draft that outgrows memory spills to the cluster without losing data', async () => {
  const { files, remote, paths } = await createLeaseFixture();
  const { ino } = await must(files, publish('/w/f'));
  paths.set(ino as Ino, '/w/f');
  const draft = await files.draft('/w/f', { ino: ino as Ino, from: { kind: 'present' } }, signal);
  const part = new Uint8Array(1 * MiB).fill(7);
  for (let at = 0; at < 4 * MiB; at += part.length) await draft.write('end', part);
  assert.equal(
    remote.ran.filter(({ kind }) => kind === 'publish'),
    [],
  );
  await draft.write('end', part.subarray(0, 3));
  await draft.publish('/w/f', { signal });
  const listed: number[] = [];
  for await (const { node } of files.list('/w', signal)) listed.push(node.bytes);
  assert.equal(listed, [4 * MiB + 3]);
  assert.is((await files.stat('/w/f', 'never', signal)).bytes, 4 * MiB + 3);
  assert.equal(new Set(await readAll(remote, '/w/f')), new Set([7]));
});

test('a small file is edited in memory, and is merged with a concurrent write by another client', async () => {
  const world = await createLeaseFixture();
  const { files, remote, clock } = world;
  await remote.run([publish('/w/f', 'one\n')], { signal });
  const { ino } = await remote.stat('/w/f', 'never', signal);
  world.paths.set(ino, '/w/f');
  const draft = await files.draft('/w/f', { ino, from: { kind: 'present' } }, signal);
  await draft.write('end', encodeUtf8('two\n'));
  await draft.publish('/w/f', { signal });
  await files.close();
  assert.is(Buffer.from(await readAll(remote, '/w/f')).toString(), 'one\ntwo\n');
  await clock.advance(1 * second);
  await remote.upload({ kind: 'file', bytes: 7, read: async () => encodeUtf8('theirs\n') }, '/w/f', { signal });
  await draft.write('end', encodeUtf8('three\n'));
  await draft.publish('/w/f', { signal });
  await files.close();
  assert.is(Buffer.from(await readAll(remote, '/w/f')).toString(), 'theirs\nthree\n');
  assert.is(draft.merges, 1);
});

test('a watch reports changes by other clients, but not changes by the mount itself', async () => {
  const { files, remote } = await createLeaseFixture();
  const reported: string[] = [];
  const controller = new AbortController();
  const watching = (async () => {
    for await (const { changes } of files.watch('/', { scope: 'below', signal: controller.signal }))
      reported.push(...changes.flatMap(({ paths }) => paths));
  })().catch(() => undefined);
  await settle();
  await must(files, publish('/w/own'));
  await files.flush();
  await remote.run([publish('/theirs')], { signal });
  while (!reported.includes('/theirs')) await new Promise((resolve) => setTimeout(resolve, 5));
  controller.abort();
  await watching;
  assert.is(reported.includes('/w/own'), false);
});

test('a rename out of the leased tree runs on the trackers, after earlier changes are flushed', async () => {
  const world = await createLeaseFixture();
  const { files, remote } = world;
  await remote.run([mkdir('/other')], { signal });
  await must(files, publish('/w/f', 'text'));
  await must(files, { kind: 'rename', from: '/w/f', to: '/other/f', replace: 'allowed' });
  assert.is((await remote.stat('/other/f', 'never', signal)).bytes, 4);
  assert.equal(await dump(files, '/w'), []);
  await must(files, publish('/w/f'));
  assert.is((await files.stat('/w/f', 'never', signal)).bytes, 0);
});

test('writers block at the limit of unflushed changes, and receive the error of a failed flush', async () => {
  const { files, remote, clock } = await createLeaseFixture();
  await must(files, mkdir('/w/d'));
  remote.trees.leased.get('/w')?.failures.push(new OffshoreError('no-leader'), new OffshoreError('no-leader'));
  let done = 0;
  const failed: unknown[] = [];
  const writing = Array.from({ length: limits.mountUntoldMax + 50 }, async (_, i) => {
    await must(files, publish(`/w/d/${i}`)).then(
      () => (done += 1),
      (error: unknown) => failed.push(error),
    );
  });
  // Creating the directory counts as one change.
  while (done < limits.mountUntoldMax - 1) await settle();
  await settle();
  assert.is(done, limits.mountUntoldMax - 1);
  await clock.advance(limits.mountTellRestMs);
  await Promise.all(writing);
  assert.ok(failed.length > 0 && failed.every((error) => isOffshoreError(error, 'no-leader')));
});

test.run();
