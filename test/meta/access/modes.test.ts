// The modes that a key without the `read` right may set, and the modes of new files in a team directory.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Operation } from '../../../src/model/operation.ts';
import { s3Attributes } from '../../../src/model/s3.ts';
import { inlineFile } from '../state-world.ts';
import { AccessWorld, ann, ben, cy, mkdir, mv, put, root, set } from './access-world.ts';

const denied = 'permission-denied';

async function backupWorld(level?: number): Promise<AccessWorld> {
  const world = await AccessWorld.create(level);
  await world.must(
    ann,
    mkdir('/tmp/b', 0o755),
    put('/tmp/b/dump', { mode: 0o640 }),
    mkdir('/tmp/b/closed', 0o700),
    put('/tmp/b/closed/f'),
  );
  return world;
}

test('a key without the read right cannot give other users access to a file or directory', async () => {
  const world = await backupWorld();
  await world.must(ann, mkdir('/tmp/b/sticky', 0o1777));
  const narrowed = await world.must(ann, set('/tmp/b/dump', { mode: 0o600 }));
  const acl = { name: s3Attributes.object, value: btoa('{"acl":"public-read"}') };
  const attempts: readonly Operation[] = [
    set('/tmp/b/dump', { mode: 0o644 }),
    set('/tmp/b/dump', { gid: world.staff }),
    set('/tmp/b/closed', { mode: 0o711 }),
    set('/tmp/b/sticky', { mode: 0o777 }),
    world.undo(narrowed),
    mv('/tmp/b/closed/f', '/tmp/b/f'),
    { kind: 'link', from: '/tmp/b/closed/f', to: '/tmp/b/f', replace: 'never' },
    { kind: 'copy', from: '/tmp/b/closed/f', to: '/tmp/b/f', replace: 'never' },
    { kind: 'set-extended', path: '/tmp/b/dump', ...acl, follow: 'never' },
    { ...inlineFile('/tmp/b/dump', ''), extended: [acl] },
  ];
  for (const user of [ann, root]) {
    const key = await world.key(user, '/tmp/b', ['list', 'write', 'remove']);
    for (const attempt of attempts) assert.is(await world.code(key, attempt), denied, JSON.stringify(attempt));
  }
  assert.is(
    await world.code(await world.key(ann, '/tmp/b', ['read', 'write']), set('/tmp/b/dump', { mode: 0o644 })),
    'ok',
  );
});

test('overwriting a file with a write-only key or an upload link does not widen its permissions', async () => {
  const world = await backupWorld();
  const writers = [
    await world.key(ann, '/tmp/b', ['write']),
    await world.key(root, '/tmp/b', ['write']),
    await world.link(ann, '/tmp/b/dump', 'write'),
  ];
  for (const by of writers) {
    await world.must(by, put('/tmp/b/dump', { mode: 0o666, gid: world.staff }));
    assert.equal([await world.mode('/tmp/b/dump'), await world.read(ben, '/tmp/b/dump')], ['640', denied]);
  }
});

test('a key without the read right can do everything that a backup program needs', async () => {
  const world = await backupWorld();
  const key = await world.key(ann, '/tmp/b', ['list', 'write', 'remove']);
  await world.must(key, mkdir('/tmp/b/new'), put('/tmp/b/part', { mode: 0o644 }), mv('/tmp/b/part', '/tmp/b/new/f'));
  await world.must(
    key,
    set('/tmp/b/new', { mode: 0o555 }),
    set('/tmp/b/new', { mode: 0o755 }),
    mv('/tmp/b/new/f', '/tmp/b/closed/g'),
  );
  await world.must(key, set('/tmp/b/dump', { mode: 0o400, mtimeMs: world.now.wallMs }));
});

test("replacing a colleague's read-only file does not widen its permissions", async () => {
  const world = await AccessWorld.create();
  await world.must(ann, put('/team/plan', { mode: 0o640 }));
  await world.must(ben, put('/team/plan'));
  assert.equal(
    [await world.mode('/team/plan'), await world.read(ann, '/team/plan'), await world.read(cy, '/team/plan')],
    ['640', 'ok', denied],
  );
});

const mkdirWithoutMode = (path: string): Operation => ({
  kind: 'make-directory',
  path,
  mode: 0o755,
  parents: 'make',
  inherit: 'group',
});

test('entries created without a mode in a group-writable set-gid directory are group-writable', async () => {
  const world = await AccessWorld.create();
  await world.must(ann, mkdirWithoutMode('/team/a/b'), put('/team/a/b/f'));
  await world.must(await world.link(ann, '/team', 'add'), put('/team/sent'));
  const modes = await Promise.all(
    ['/team/a', '/team/a/b', '/team/a/b/f', '/team/sent'].map((path) => world.mode(path)),
  );
  assert.equal(modes, ['2775', '2775', '664', '664']);
  await world.must(ben, put('/team/a/b/f'), put('/team/a/b/g'));
});

test('group write permission is not added to explicit modes, or in other directories', async () => {
  const world = await AccessWorld.create();
  await world.must(
    ann,
    mkdir('/team/a'),
    put('/team/f', { mode: 0o644 }),
    mkdirWithoutMode('/team/a/b'),
    mkdirWithoutMode('/tmp/a'),
    put('/tmp/f'),
  );
  const modes = await Promise.all(
    ['/team/a', '/team/f', '/team/a/b', '/tmp/a', '/tmp/f'].map((path) => world.mode(path)),
  );
  assert.equal(modes, ['2755', '644', '2755', '755', '644']);
});

test('at format level 4, modes are applied as on older trackers', async () => {
  const world = await backupWorld(4);
  await world.must(ann, put('/team/f'), mkdir('/team/a/b'));
  await world.must(await world.key(ann, '/tmp/b', ['write']), set('/tmp/b/dump', { mode: 0o644 }));
  assert.equal([await world.mode('/team/f'), await world.mode('/team/a')], ['644', '2755']);
});

test.run();
