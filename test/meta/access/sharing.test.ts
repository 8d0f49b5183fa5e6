// The rules of grants that the model in `test/interfaces` does not reach: the trash, the log, undo, hard links, leases,
// limits and the format level.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Ino } from '../../../src/base/ids.ts';
import { limits } from '../../../src/base/limits.ts';
import type { Requester } from '../../../src/model/access.ts';
import { forget } from '../forget.ts';
import { KeyedClient } from '../keyed-world.ts';
import { AccessWorld, ann, ben, cy, mkdir, mv, put, rm, root, set } from './access-world.ts';

const folder = '/home/ann/private/team';
let world: AccessWorld;

const grant = (name: string, level?: 'view' | 'edit', path = folder, by = ann) =>
  world.change(by, { kind: 'set-grant', path, name, ...(level && { level }) });
const namesIn = async (by: Requester, path: string) =>
  (await world.queries(by).list(path, { limit: 100 })).entries.map(({ name }) => name);
const trashOf = async (by: Requester) =>
  (await world.queries(by).removed({ limit: 100 })).nodes.map(({ path }) => path);

test.before.each(async () => {
  world = await AccessWorld.create();
  await world.must(ann, mkdir(folder), put(`${folder}/file`), put('/home/ann/private/diary'));
});

test('closed parents show only the way to the shared directory, and do not reveal which other names exist', async () => {
  await grant('ben', 'view');

  assert.equal(await namesIn(ben, '/home/ann/private'), ['team']);
  assert.is((await world.queries(ben).stat('/home/ann/private', 'never')).mtimeMs, 0);
  for (const name of ['diary', 'missing', 'diary/x'])
    assert.is(await world.read(ben, `/home/ann/private/${name}`), 'permission-denied', name);
  assert.is(await world.read(ben, `${folder}/file`), 'ok');
  assert.equal((await world.queries(cy).grants(undefined)).directories, []);
});

test('the trash, the log and history show a grantee only what existed after the grant, and nothing once it is revoked', async () => {
  const before = await world.must(ann, put(`${folder}/draft`));
  await world.must(ann, rm(`${folder}/draft`));
  await grant('ben', 'view');
  await world.must(ann, rm(`${folder}/file`));
  const logged = async () =>
    JSON.stringify(await world.queries(ben).log({ each: 'change', limit: 100 })).match(/team\/\w+/g);

  assert.equal([await trashOf(ben), await logged()], [[`${folder}/file`], ['team/file']]);
  assert.is(await world.read(ben, `${folder}/file`, before), 'ok');
  assert.is(await world.read(ben, `${folder}/draft`, before), 'permission-denied');
  await grant('ben');
  assert.equal([await trashOf(ben), await logged()], [[], null]);
  assert.is(await world.read(ben, `${folder}/file`, before), 'permission-denied');
});

test('a grant on a directory that could only be searched, such as a bucket, reveals no name that was gone before', async () => {
  const names = ['removed', 'moved', 'later', 'kept'];
  await world.must(ann, mkdir('/team/d'), set('/team/d', { mode: 0o711 }));
  const before = await world.must(ann, ...names.map((name) => put(`/team/d/${name}`)));
  await world.must(ann, rm('/team/d/removed'), mv('/team/d/moved', '/home/ann/private/moved'));

  await grant('cy', 'view', '/team/d');
  await world.must(ann, rm('/team/d/later'));

  const { entries } = await world.queries(cy).list('/team/d', { limit: 10 }, before);
  const log = JSON.stringify(await world.queries(cy).log({ each: 'change', limit: 100 }));
  assert.equal(
    [await trashOf(cy), log.match(/team\/d\/\w+/g), entries.map(({ name }) => name)],
    [['/team/d/later'], ['team/d/later'], ['kept', 'later']],
  );
});

test('a grant on a directory that was already searchable does not open replaced or removed files', async () => {
  const before = await world.must(
    ann,
    mkdir('/team/d'),
    ...['a', 'b', 'c'].map((name) => put(`/team/d/${name}`, { mode: 0o640 })),
  );
  const { ino, version } = await world.queries(ann).stat('/team/d/a', 'never');
  await world.must(ann, put('/team/d/a'), rm('/team/d/b'));

  await grant('cy', 'view', '/team/d');

  const { entries } = await world.queries(cy).list('/team/d', { limit: 10 }, before);
  assert.equal(
    entries.filter(({ node }) => node.contentId !== undefined).map(({ name }) => name),
    ['c'],
  );
  for (const name of ['a', 'b']) {
    assert.is(await world.read(cy, `/team/d/${name}`, before), 'permission-denied');
    assert.is(await world.restore(cy, `/team/d/${name}`, before, '/home/cy/copy').catch(() => 'refused'), 'refused');
  }
  assert.is((await world.queries(cy).versions('/team/d/a', { limit: 10 })).versions.length, 1);
  assert.is(
    await world
      .queries(cy)
      .manifest({ kind: 'ino', ino }, { version, fromPage: 0, pages: 1 })
      .catch(() => 'refused'),
    'refused',
  );
});

test('a restore and its undo keep the current grants, and revive no revoked one', async () => {
  await grant('ben', 'edit');
  await grant('cy', 'view');
  const shared = world.state.index;
  await grant('ben');
  const reads = () => Promise.all([ben, cy].map((by) => world.read(by, `${folder}/file`)));

  const restored = await world.restore(ann, '/home/ann/private', shared);
  assert.equal(await reads(), ['permission-denied', 'ok']);
  await world.must(ann, world.undo(restored));
  assert.equal(await reads(), ['permission-denied', 'ok']);
});

test('an editor can undo a deletion, but not after the grant is reduced to view', async () => {
  await grant('ben', 'edit');
  await world.must(ben, world.undo(await world.must(ben, rm(`${folder}/file`))));
  const removed = await world.must(ben, rm(`${folder}/file`));
  await grant('ben', 'view');

  assert.is(await world.code(ben, world.undo(removed)), 'permission-denied');
});

test('an editor cannot keep access by a hard link, a lease, a mode or a grant of their own', async () => {
  await grant('ben', 'edit');
  await world.must(ben, mkdir(`${folder}/bens`));

  assert.is(
    await world.code(ben, { kind: 'link', from: `${folder}/file`, to: '/home/ben/file', replace: 'never' }),
    'permission-denied',
  );
  assert.is(await world.code(ben, set(`${folder}/file`, { mode: 0o666 })), 'permission-denied');
  assert.is(await grant('ben', 'edit', `${folder}/bens`, ben), 'permission-denied');
  assert.is.not(
    await new KeyedClient(world.state, 'ben', ben).code({ kind: 'take-lease', path: `${folder}/bens` }),
    'ok',
  );
  assert.is(await new KeyedClient(world.state, 'ben', ben).code({ kind: 'take-lease', path: '/home/ben' }), 'ok');
});

test('the owner still edits what a former member left behind', async () => {
  await grant('ben', 'edit');
  await world.must(ben, mkdir(`${folder}/bens`), put(`${folder}/bens/file`));
  await grant('ben');

  assert.is(await world.code(ann, rm(`${folder}/bens/file`)), 'ok');
});

test("moving another user's unreadable file into a shared directory does not make it readable", async () => {
  await world.must(ben, put('/team/salaries', { mode: 0o640, gid: world.actor(ben).uid }));
  await world.must(ann, mkdir('/team/anns'), mv('/team/salaries', '/team/anns/salaries'));

  await grant('cy', 'edit', '/team/anns');

  for (const by of [ann, cy]) assert.is(await world.read(by, '/team/anns/salaries'), 'permission-denied');
  assert.is(await world.code(ann, mv('/team/anns/salaries', `${folder}/salaries`)), 'permission-denied');
});

test("a new user with a removed user's name gets neither the grants nor the files", async () => {
  await grant('ben', 'edit');
  await world.must(ben, put('/home/ben/file'));

  await world.mustChange(root, { kind: 'remove-user', name: 'ben' });
  assert.is(await world.read(ben, '/home/ben/file'), 'key-refused');
  await world.addUser('ben');

  for (const path of [`${folder}/file`, '/home/ben/file']) assert.is(await world.read(ben, path), 'permission-denied');
});

test("one user cannot use up another user's share of grants, and deleted directories stop counting", async () => {
  const paths = Array.from({ length: limits.directoriesPerGranteeAndUserMax }, (_, at) => `/home/ann/many/${at}`);
  await world.run(
    ann,
    paths.map((path) => mkdir(path)),
  );
  for (const path of paths) await grant('cy', 'view', path);

  assert.is(await grant('cy', 'view'), 'too-many');
  assert.is(await grant('cy', 'view', '/home/ben', ben), 'ok');
  await world.must(ann, rm('/home/ann/many'));
  await world.mustChange(root, {
    kind: 'purge',
    ino: (await world.queries(root).removed({ limit: 1 })).nodes[0]?.ino as Ino,
  });
  await forget(world.state);
  assert.is(await grant('cy', 'view'), 'ok');
});

test('a grant requires a directory, a known grantee and format level 5', async () => {
  assert.equal(
    [await grant('ben', 'view', `${folder}/file`), await grant('dan', 'view'), await grant('root', 'view')],
    ['not-a-directory', 'no-such-user', 'permission-denied'],
  );
  world = await AccessWorld.create(4);
  assert.is(await grant('ben', 'view', '/home/ann'), 'version-unsupported');
  await world.raiseLevel();
  assert.is(await grant('ben', 'view', '/home/ann'), 'ok');
});

test.run();
