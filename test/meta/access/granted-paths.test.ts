// Links and scoped keys stay bound to the directories that they were created for, and cannot be redirected by another
// user's symbolic links.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Operation } from '../../../src/model/operation.ts';
import { PermissionChecker } from '../../../src/storage/meta/core/access/permission-checker.ts';
import type { Rows } from '../../../src/storage/meta/core/records/tables.ts';
import { forget } from '../forget.ts';
import { AccessWorld, ann, ben, cy, mkdir, mv, put, rm, root, set, symlink } from './access-world.ts';

const denied = 'permission-denied';

/** Sets up private directories of ann next to the directory that she shares. ben can rename all of them. */
async function teamWorld(level?: number): Promise<AccessWorld> {
  const world = await AccessWorld.create(level);
  await world.must(ann, mkdir('/team/a/pub', 0o775), put('/team/a/pub/f'), set('/team/a', { mode: 0o2775 }));
  await world.must(
    ann,
    mkdir('/team/a/own', 0o700),
    put('/team/a/own/f'),
    mkdir('/team/b/pub', 0o700),
    put('/team/b/pub/f'),
  );
  return world;
}

const swaps: Readonly<Record<string, readonly Operation[]>> = {
  'a symbolic link': [mv('/team/a/pub', '/team/a/old'), symlink('/team/a/pub', '/team/a/own')],
  'a symbolic link higher up': [mv('/team/a', '/team/old'), symlink('/team/a', '/team/b')],
  'another directory': [mv('/team/a/pub', '/team/a/old'), mv('/team/a/own', '/team/a/pub')],
  'another directory higher up': [mv('/team/a', '/team/old'), mv('/team/b', '/team/a')],
};

for (const [name, steps] of Object.entries(swaps)) {
  test(`links deny access after part of their path is replaced by ${name}`, async () => {
    const world = await teamWorld();
    const [directory, file] = [await world.link(ann, '/team/a/pub'), await world.link(ann, '/team/a/pub/f')];
    const [add, write] = [await world.link(ann, '/team/a/pub', 'add'), await world.link(ann, '/team/a/pub/w', 'write')];
    const tryLinks = async (): Promise<readonly string[]> => [
      await world.read(directory, '/team/a/pub/f'),
      await world.read(file, '/team/a/pub/f'),
      await world.code(add, put('/team/a/pub/new')),
      await world.code(write, put('/team/a/pub/w')),
    ];
    assert.equal(await tryLinks(), ['ok', 'ok', 'ok', 'ok']);
    await world.must(ben, ...steps);
    assert.equal(await tryLinks(), [denied, denied, denied, denied]);
  });

  test(`a level 4 link is not redirected by ${name}, before or after the level is raised`, async () => {
    const world = await teamWorld(4);
    const link = await world.link(ann, '/team/a/pub');
    await world.must(ben, ...steps);
    assert.is(await world.read(link, '/team/a/pub/f'), denied);
    await world.raiseLevel();
    assert.is(await world.read(link, '/team/a/pub/f'), denied);
    await world.sweepLinks();
    assert.is(await world.read(link, '/team/a/pub/f'), 'link-over');
  });
}

test('a level 4 link survives a restore, and is bound to its directory once the level is raised', async () => {
  const world = await teamWorld(4);
  const link = await world.link(ann, '/team/a/pub');
  await world.restore(ann, '/team/a', world.state.index);
  await world.raiseLevel();
  await world.sweepLinks();
  assert.is(await world.read(link, '/team/a/pub/f'), 'ok');
  await world.must(ann, rm('/team/a/pub'), mkdir('/team/a/pub'), put('/team/a/pub/f'));
  assert.is(await world.read(link, '/team/a/pub/f'), denied);
});

test('a link does not serve a new directory at its path, and works again when the original is moved back', async () => {
  const world = await teamWorld();
  const link = await world.link(ann, '/team/a/pub');
  await world.must(ann, mv('/team/a/pub', '/team/a/old'), mkdir('/team/a/pub'), put('/team/a/pub/f'));
  assert.equal([await world.read(link, '/team/a/pub/f'), await world.read(link, '/team/a/old/f')], [denied, denied]);
  await world.must(ann, rm('/team/a/pub'), mv('/team/a/old', '/team/a/pub'));
  assert.is(await world.read(link, '/team/a/pub/f'), 'ok');
});

test("a link to a file survives a colleague's save-by-rename", async () => {
  const world = await teamWorld();
  const link = await world.link(ann, '/team/a/pub/f');
  await world.must(
    ben,
    put('/team/a/pub/tmp'),
    mv('/team/a/pub/f', '/team/a/pub/f~'),
    mv('/team/a/pub/tmp', '/team/a/pub/f'),
  );
  assert.is(await world.read(link, '/team/a/pub/f'), 'ok');
});

test('a link does not serve a file that was moved there by a user who cannot read it', async () => {
  const world = await teamWorld();
  const links = [await world.link(ann, '/team/a/pub'), await world.link(ann, '/team/a/pub/f')];
  await world.must(ann, put('/team/secret', { mode: 0o600 }));
  await world.must(ben, mv('/team/secret', '/team/a/pub/f'));
  for (const link of links) assert.is(await world.read(link, '/team/a/pub/f'), denied);
  assert.is(await world.read(await world.link(ann, '/team/a/pub/f'), '/team/a/pub/f'), 'ok');
});

test("neither a link nor a key can be created through another user's symbolic link", async () => {
  const world = await teamWorld();
  await world.must(ben, symlink('/team/theirs', '/home/ann'));
  await world.must(ann, symlink('/team/mine', '/team/a/pub'));
  assert.is(await world.change(root, world.newLink('/team/theirs')), denied);
  assert.is(await world.change(ann, world.newLink('/team/theirs/x', 'write')), denied);
  assert.match(await world.key(ann, '/team/theirs').then(String, String), 'Permission denied');
  assert.is(await world.read(await world.link(ann, '/team/mine'), '/team/mine/f'), 'ok');
  assert.is(await world.read(await world.key(ann, '/team/mine'), '/team/a/pub/f'), 'ok');
});

for (const level of [4, 5])
  test(`level ${level} keys and links survive two restores of ancestor directories, and an undo`, async () => {
    const world = await teamWorld(level);
    const requesters = [
      await world.key(ann, '/team/a/pub'),
      await world.link(ann, '/team/a/pub'),
      await world.link(ann, '/team/a/pub/f'),
    ];
    if (level === 4) await world.raiseLevel();
    await world.sweepLinks();
    const assertReadable = async (): Promise<void> => {
      for (const by of requesters) assert.is(await world.read(by, '/team/a/pub/f'), 'ok');
    };
    const at = world.state.index;
    await world.restore(ann, '/team/a', at);
    await assertReadable();
    const second = await world.restore(root, '/team', at);
    await assertReadable();
    await world.must(root, world.undo(second));
    await assertReadable();
  });

test('a key follows its restored directory through a rename, and never covers a copy or a new directory', async () => {
  const world = await teamWorld();
  const key = await world.key(ann, '/team/a/pub');
  const at = world.state.index;
  await world.must(ann, rm('/team/a/pub'), mkdir('/team/a/pub'), put('/team/a/pub/f'));
  await world.restore(ann, '/team/a/pub', at, '/team/copy');
  assert.equal([await world.read(key, '/team/a/pub/f'), await world.read(key, '/team/copy/f')], [denied, denied]);
  await world.restore(ann, '/team/a/pub', at);
  await world.must(ann, mv('/team/a/pub', '/team/moved'));
  assert.is(await world.read(key, '/team/moved/f'), 'ok');
});

test('a key that was created after a restore still works when the restore is undone', async () => {
  const world = await teamWorld();
  const restored = await world.restore(ann, '/team/a', world.state.index);
  const key = await world.key(ann, '/team/a/pub');
  await world.must(ann, world.undo(restored));
  assert.is(await world.read(key, '/team/a/pub/f'), 'ok');
});

test('keys and links work again when their directory is restored from a snapshot after the trash was emptied', async () => {
  const world = await teamWorld();
  const requesters = [await world.key(ann, '/team/a/pub'), await world.link(ann, '/team/a/pub')];
  const at = await world.restore(ann, '/team/a', world.state.index);
  await world.must(root, { kind: 'make-snapshot', name: 'kept', at }, rm('/team/a'));
  await world.state.command({ kind: 'collect-now', what: 'history' });
  await forget(world.state);
  await world.restore(root, '/team/a', at);
  for (const by of requesters) assert.is(await world.read(by, '/team/a/pub/f'), 'ok');
});

test("another user's symbolic link in a world-writable sticky directory is not followed, even by root", async () => {
  const world = await AccessWorld.create();
  await world.must(ann, put('/team/f'));
  const at = await world.must(cy, symlink('/tmp/file', '/team/f'), symlink('/tmp/dir', '/team'));
  for (const by of [ann, root]) {
    const writes = [
      put('/tmp/file'),
      put('/tmp/dir/new'),
      mkdir('/tmp/dir/sub'),
      set('/tmp/dir/f', { mode: 0o666 }),
      rm('/tmp/dir/f'),
    ];
    for (const write of writes) assert.is(await world.code(by, write), denied);
    assert.equal([await world.read(by, '/tmp/file'), await world.read(by, '/tmp/dir/f', at)], [denied, denied]);
    assert.is((await world.queries(by).stat('/tmp/file', 'never')).target, '/team/f');
  }
  assert.is(await world.read(cy, '/tmp/file'), 'ok');
});

test("a symbolic link is followed if it belongs to the directory's owner, or if the directory is not sticky", async () => {
  const world = await AccessWorld.create();
  await world.must(root, symlink('/tmp/roots', '/team/f'));
  await world.must(ben, symlink('/team/bens', '/team/f'));
  await world.must(ann, put('/tmp/roots'), put('/team/bens'));
});

test("at format level 4, a write follows another user's symbolic link, as it does on older trackers", async () => {
  const world = await AccessWorld.create(4);
  await world.must(cy, symlink('/tmp/file', '/team/f'));
  assert.is(await world.code(ann, put('/tmp/file')), 'ok');
});

test('path resolution for a key scoped to a deep directory takes a linear number of reads', async () => {
  const world = await AccessWorld.create();
  const deep = `/home/ann${'/d'.repeat(100)}`;
  await world.must(
    ann,
    mkdir(`${deep}${'/e'.repeat(100)}`),
    mkdir('/home/ann/other'),
    symlink(`${deep}/out`, '/home/ann/other/..'),
  );
  const actor = world.actor(await world.key(ann, deep));
  let reads = 0;
  const get: Rows['get'] = (table, name) => {
    reads += 1;
    return world.state.machine.rows.get(table, name);
  };
  assert.is(new PermissionChecker({ get }, actor).resolve(`${deep}${'/e'.repeat(100)}`, 'never').kind, 'entry');
  assert.ok(reads < 2000, `${reads} reads`);
  assert.throws(() => new PermissionChecker({ get }, actor).resolve(`${deep}/out/d`, 'never'), /Permission denied/);
});

test.run();
