// What remains to a user who has lost `edit` (docs/sharing.md, "Former editors"), and whose quota their files use. The
// folder can be traversed by everyone, as a bucket can, so the modes alone would let ben reach what he owns in it.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Requester } from '../../../src/model/access.ts';
import { nextCount } from '../../../src/roles/tracker/duties/count-usage.ts';
import { usageOf } from '../../../src/storage/meta/core/accounts/owned-bytes.ts';
import { inlineFile } from '../state-world.ts';
import { AccessWorld, ann, ben, cy, mkdir, mv, put, rm, root, set } from './access-world.ts';

const folder = '/tmp/folder';
const denied = 'permission-denied';
let world: AccessWorld;

const grant = (name: string, level?: 'view' | 'edit', path = folder, by = ann) =>
  world.change(by, { kind: 'set-grant', path, name, ...(level && { level }) });
const file = (path: string, bytes: number) => ({ ...inlineFile(path, 'x'.repeat(bytes)), attributes: { mode: 0o660 } });
const usage = (...users: readonly Requester[]) =>
  users.map((by) => usageOf(world.state.machine.rows, world.actor(by).uid).files);

async function count(): Promise<void> {
  await world.mustChange(root, { kind: 'count-users' });
  for (let next = await world.state.machine.queries.pinned(nextCount); next !== undefined; ) {
    await world.mustChange(undefined, next);
    next = await world.state.machine.queries.pinned(nextCount);
  }
}

async function create(grantee: string, level?: number): Promise<void> {
  world = await AccessWorld.create(level);
  await world.must(ann, mkdir(folder, 0o751));
  await grant(grantee, 'edit');
  await world.must(ben, mkdir(`${folder}/open`, 0o777), file(`${folder}/open/file`, 100));
}

async function assertClosed(): Promise<void> {
  const path = `${folder}/open/file`;
  assert.is(await world.read(ben, path), denied);
  for (const operation of [
    put(path),
    put(`${folder}/open/new`),
    rm(path),
    set(path, { mode: 0o666 }),
    mv(path, '/home/ben/f'),
  ])
    assert.is(await world.code(ben, operation), denied, JSON.stringify(operation));
  assert.is(await grant('ben', 'edit', `${folder}/open`, ben), denied);
}

test('owning files gives no way in after a revocation, whether of the user or of a group, until a new grant', async () => {
  for (const grantee of ['ben', 'staff']) {
    await create(grantee);
    await grant(grantee);
    await assertClosed();
    await grant(grantee, 'edit');
    await world.must(ben, set(`${folder}/open/file`, { mode: 0o600 }));
  }
});

test('a restore of the folder, by its owner or by root, does not bring a former editor back', async () => {
  for (const by of [ann, root]) {
    await create('ben');
    await grant('ben');
    await world.restore(by, folder, world.state.index);
    await assertClosed();
  }
});

test('leaving the group is a revocation', async () => {
  await create('staff');
  await count();
  await world.mustChange(root, { kind: 'change-user', name: 'ben', groups: [] });
  await assertClosed();
  assert.equal(usage(ann, ben), [100, 0]);
});

test('an editor who becomes a viewer reads his files, and cannot change them', async () => {
  await create('ben');
  await grant('ben', 'view');
  assert.equal(
    [await world.read(ben, `${folder}/open/file`), await world.code(ben, put(`${folder}/open/file`))],
    ['ok', denied],
  );
});

test('an editor cannot share his own subfolder, and a grant on it by root lets him back in', async () => {
  await create('ben');
  assert.is(await grant('cy', 'edit', `${folder}/open`, ben), denied);
  await grant('ben');
  await grant('ben', 'edit', `${folder}/open`, root);
  await world.must(ben, put(`${folder}/open/file`));
});

test('a hard link or a grant to himself from before level 6 does not outlast a revocation', async () => {
  await create('ben', 5);
  await world.must(ben, { kind: 'link', from: `${folder}/open/file`, to: '/home/ben/link', replace: 'never' });
  assert.is(await grant('ben', 'edit', `${folder}/open`, ben), 'ok');
  await grant('ben');
  await world.raiseLevel();
  const before = await world.queries(root).stat(`${folder}/open/file`, 'never');

  await grant('ben');

  await assertClosed();
  assert.is(await world.read(ben, '/home/ben/link'), denied);
  await world.must(ben, put('/home/ben/link'));
  assert.is((await world.queries(root).stat(`${folder}/open/file`, 'never')).contentId, before.contentId);
});

test('a revocation closes neither a folder that the modes open, nor the own home', async () => {
  await create('ben');
  for (const path of ['/team', '/']) {
    await grant('staff', 'edit', path, root);
    await grant('staff', undefined, path, root);
  }
  await world.must(ben, put('/team/file'), put('/home/ben/file'), put('/tmp/file'));
});

test("a former editor's files count against the folder's owner, who can delete them, whenever counting began", async () => {
  for (const isCountedFirst of [true, false]) {
    await create('ben');
    await world.must(
      ben,
      mkdir(`${folder}/closed`, 0o700),
      file(`${folder}/closed/file`, 20),
      file('/home/ben/own', 3),
    );
    if (isCountedFirst) await count();
    await grant('ben');
    if (!isCountedFirst) await count();
    assert.equal(usage(ann, ben), [120, 3]);

    const at = await world.must(ann, mv(folder, '/home/ann/folder'), rm('/home/ann/folder/closed'));
    assert.equal(usage(ann, ben), [100, 3]);
    await world.must(ann, file('/home/ann/folder/open/file', 50));
    assert.equal(usage(ann, ben), [50, 3]);
    const restored = await world.restore(ann, '/home/ann/folder', at);
    assert.equal(usage(ann, ben), [100, 3]);
    await grant('ben', 'edit', '/home/ann/folder');
    assert.equal(usage(ann, ben), [0, 103]);
    await world.must(ann, world.undo(restored));
    assert.equal(usage(ann, ben), [0, 53]);
  }
});

test('files in an inner folder that a former editor still edits count against him', async () => {
  await create('ben');
  await world.must(ann, mkdir(`${folder}/inner`));
  await grant('ben', 'edit', `${folder}/inner`);
  await count();
  await grant('ben');

  await world.must(ben, file(`${folder}/inner/file`, 7));

  assert.equal(usage(ann, ben), [100, 7]);
});

test('a former editor who is back by a grant further up pays for his files again when he adds to them', async () => {
  await create('ben');
  await count();
  await grant('ben');
  await grant('ben', 'edit', '/tmp', root);

  await world.must(ben, file(`${folder}/more`, 7));

  assert.equal(usage(ann, ben), [0, 107]);
});

test("an editor's files that were counted below level 6 stay his in a closed home", async () => {
  await create('ben', 5);
  await world.must(ann, mv(folder, '/home/ann/folder'), mkdir('/home/ann/other'));
  await count();
  await world.raiseLevel();

  await grant('cy', 'view', '/home/ann/other');

  assert.equal(usage(ann, ben), [0, 100]);
});

test("older versions count against the bucket's owner unless their owner may write the bucket", async () => {
  await create('ben');
  await world.must(root, mkdir('/s3/b/.s3~versions'), set('/s3/b', { uid: world.actor(ann).uid }));
  await world.must(root, file('/s3/b/.s3~versions/v', 7), set('/s3/b/.s3~versions/v', { uid: world.actor(ben).uid }));
  await count();
  assert.equal(usage(ann, ben), [7, 100]);
  await grant('ben', 'edit', '/s3/b');
  assert.equal(usage(ann, ben), [0, 107]);
});

test("a file that root puts into another user's private directory counts against that user", async () => {
  await create('ben');
  await count();
  await world.must(root, mv(`${folder}/open`, '/home/cy/open'));
  assert.equal(usage(ben, cy), [0, 100]);
  await world.must(cy, set('/home/cy', { mode: 0o755 }));
  assert.equal(usage(ben, cy), [100, 0]);
  await world.must(cy, set('/home/cy', { mode: 0o750 }));
  assert.equal(usage(ben, cy), [0, 100]);
});

test("a user cannot purge his own file from another user's trash", async () => {
  await create('ben');
  await world.mustChange(root, { kind: 'set-profile', name: 'ben', purge: 'allowed' });
  const { ino } = await world.queries(ben).stat(`${folder}/open/file`, 'never');
  await world.must(ben, rm(`${folder}/open/file`));
  assert.is(await world.change(ben, { kind: 'purge', ino }), denied);
});

test.run();
