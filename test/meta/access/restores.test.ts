// What users get back by a restore, and what they may see of the past, in shared folders (docs/sharing.md).

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { LogIndex } from '../../../src/base/ids.ts';
import type { Operation } from '../../../src/model/operation.ts';
import { TreeRestorer } from '../../../src/roles/tracker/sharing/tree-restorer.ts';
import { audit } from '../state-audit.ts';
import { StateRows } from '../state-rows.ts';
import { ann, ben, cy, mkdir, mv, put, randomHex, rm, root, set } from './access-world.ts';
import { create, denied, grant, ln, ownerOf, stat, team, trashOf, world } from './team-folder.ts';

test.before.each(() => create());
test.after.each(async () => {
  assert.equal(audit(await StateRows.of(world.state.machine)), []);
});

test('a restore in place gives back all owners and modes, also of files that the user cannot read', async () => {
  await grant('cy', 'edit');
  await world.must(cy, mkdir(`${team}/trip/closed`, 0o700), put(`${team}/trip/closed/notes`));
  const at = await world.must(
    ben,
    put(`${team}/trip/bens`, { mode: 0o640 }),
    ln(`${team}/trip/bens`, `${team}/trip/twin`),
  );
  const paths = ['', '/day', '/day/photo', '/closed', '/closed/notes', '/bens', '/twin'].map(
    (each) => `${team}/trip${each}`,
  );
  const attributes = async () =>
    (await Promise.all(paths.map(stat))).map(({ uid, gid, mode, links, contentId }) => [
      uid,
      gid,
      mode,
      links,
      contentId,
    ]);
  const before = await attributes();

  for (const [by, path] of [
    [ben, `${team}/trip`],
    [ann, team],
  ] as const) {
    await world.must(ben, rm(`${team}/trip/day`));
    await world.restore(by, path, at);
    assert.equal(await attributes(), before);
    assert.is(await world.read(by, `${team}/trip/closed/notes`), denied);
    await world.must(cy, put(`${team}/trip/day/photo`));
    assert.is(await ownerOf(`${team}/trip/day/photo`), 'ann', 'editors still write in place');
  }
});

test('what comes back into a private bucket keeps its mode', async () => {
  await world.must(root, mkdir('/s3', 0o1777));
  await world.must(ann, mkdir('/s3/b', 0o2771), mkdir('/s3/b/site'), put('/s3/b/site/page'), put('/s3/b/logo'));
  const at = await world.must(ann, set('/s3/b/site', { mode: 0o755 }), set('/s3/b/logo', { mode: 0o644 }));
  const { ino } = await stat('/s3/b/logo');

  await world.must(ann, rm('/s3/b/logo'), { kind: 'attach', ino, path: '/s3/b/logo', replace: 'never' });
  for (const by of [ann, root]) {
    await world.must(ann, rm('/s3/b/site'));
    await world.restore(by, '/s3/b/site', at);
    assert.equal([await world.mode('/s3/b/site'), await world.mode('/s3/b/logo')], ['755', '644']);
  }
});

test('a restore does not reopen a file that its owner has closed since, nor give back one that root took away', async () => {
  const at = await world.must(ben, put(`${team}/trip/bens`));
  await world.must(ann, set(`${team}/trip/day/photo`, { mode: 0o600 }));
  await world.must(root, set(`${team}/trip/bens`, { uid: world.actor(cy).uid }));

  await world.restore(ben, `${team}/trip`, at);

  assert.equal([await world.read(ben, `${team}/trip/day/photo`), await ownerOf(`${team}/trip/bens`)], [denied, 'cy']);
});

test('a restored tree can be attached only by its restorer, and only where it was', async () => {
  const [path, at, actor] = [`${team}/trip`, world.state.index as LogIndex, world.actor(ben)];
  const batch = { kind: 'batch', operation: randomHex(16), user: 'ben', by: ben } as never;
  const { ino = 0 as never } = await new TreeRestorer(world.leader).prepare(
    { path, at, actor, batch },
    new AbortController().signal,
  );
  const attach = (to: string): Operation => ({ kind: 'attach', ino, path: to, replace: 'allowed' });

  assert.equal(
    [await world.code(ben, attach('/home/ben/trip')), await world.code(ann, attach(path))],
    [denied, denied],
  );
  await world.must(ben, attach(path));
});

test('an unreadable file that left a folder does not come under its grants by a restore', async () => {
  await world.must(ann, put('/team/anns', { mode: 0o640, gid: world.actor(ann).gid }));
  const at = await world.must(ben, mkdir('/team/bens', 0o777), mv('/team/anns', '/team/bens/anns'));
  await world.must(ann, mv('/team/bens/anns', '/team/anns'));

  await world.restore(ben, '/team/bens', at);
  await grant('cy', 'view', '/team/bens', ben);

  assert.equal([await world.read(ben, '/team/bens/anns'), await world.read(cy, '/team/bens/anns')], [denied, denied]);
});

test('what was deleted in a closed folder stays closed when the folder is moved into a shared one, or opened', async () => {
  await world.must(ann, mkdir('/home/ann/p'), put('/home/ann/p/diary'), mkdir('/tmp/p', 0o700), put('/tmp/p/diary'));
  const diaries = [await stat('/home/ann/p/diary'), await stat('/tmp/p/diary')];
  await world.must(ann, rm('/home/ann/p/diary'), rm('/tmp/p/diary'), rm(`${team}/trip/day`));

  await world.must(
    ann,
    mv('/home/ann/p', `${team}/p`),
    set('/tmp/p', { mode: 0o777 }),
    mv(`${team}/trip`, `${team}/renamed`),
  );

  assert.equal(
    (await trashOf(ben)).map(({ path }) => path),
    [`${team}/renamed/day`],
  );
  assert.is((await trashOf(ann)).length, 3);
  for (const { ino } of diaries) {
    const read = world.queries(ben).manifest({ kind: 'ino', ino }, { fromPage: 0, pages: 1 });
    assert.is(await read.catch((error) => error.code), denied);
  }
});

test("a namesake does not see the paths in a removed user's home", async () => {
  await world.must(
    cy,
    mkdir('/home/cy/p'),
    put('/home/cy/p/secret'),
    rm('/home/cy/p/secret'),
    mv('/home/cy/p', '/tmp/p'),
  );
  await world.mustChange(root, { kind: 'remove-user', name: 'cy' });
  await world.addUser('cy');
  await world.must(root, rm('/home/cy'), mkdir('/home/cy', 0o700), set('/home/cy', { uid: world.actor(cy).uid }));

  assert.not.match(JSON.stringify(await world.queries(cy).log({ each: 'change', limit: 100 })), 'secret');
});

test.run();
