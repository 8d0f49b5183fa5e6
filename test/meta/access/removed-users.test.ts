// What the leader does about removed users, at format level 5 and at the current one.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  followHome,
  formerAccountName,
  mustInheritNothing,
  rememberAccount,
} from '../../../src/roles/tracker/accounts/removed-users.ts';
import { vaultTable } from '../../../src/storage/meta/core/accounts/records.ts';
import { supportedLevel } from '../../../src/storage/meta/core/levels.ts';
import { reclaimableHistory } from '../../../src/storage/meta/query-reclaimable.ts';
import { TrackerWorld } from '../../support/tracker-world.ts';
import { AccessWorld, ann, ben, mkdir, mv, put, root } from './access-world.ts';

const { signal } = new AbortController();

for (const level of [5, supportedLevel]) {
  test(`level ${level}: a removed user's name and account at the provider are remembered`, async () => {
    const world = await AccessWorld.create(level);
    const identity = { issuer: 'https://example.org', subject: '1' };
    await world.mustChange(root, { kind: 'set-identity', name: 'ann', identity, groups: [] });

    await rememberAccount({ user: 'ann', by: root }, new TrackerWorld(world.state), signal);
    await world.mustChange(root, { kind: 'remove-user', name: 'ann' });

    const { rows, queries } = world.state.machine;
    assert.is(rows.get(vaultTable, formerAccountName(identity)), '');
    assert.match(await queries.pinned((view) => mustInheritNothing(view, 'ann')).then(String, String), 'removed user');
  });

  test(`level ${level}: a link into a moved home ${level < 6 ? 'is reported' : 'follows it'}, but never leads to another directory`, async () => {
    const world = await AccessWorld.create(level);
    await world.must(ann, mkdir('/home/ann/kept'), put('/home/ann/kept/file'), mkdir('/home/ann/replaced'));
    await world.mustChange(ann, { kind: 'set-grant', path: '/home/ann', name: 'ben', level: 'view' });
    const [kept, replaced] = [await world.link(ben, '/home/ann/kept'), await world.link(root, '/home/ann/replaced')];
    await world.must(
      ann,
      mv('/home/ann/replaced', '/home/ann/old'),
      mkdir('/home/ann/replaced'),
      put('/home/ann/replaced/file'),
    );
    await world.must(root, mv('/home/ann', '/home/cy/ann'));

    const { warning = '' } = await followHome(
      { name: 'ann', movedTo: '/home/cy/ann' },
      new TrackerWorld(world.state),
      signal,
    );

    assert.match(
      warning,
      level < 6 ? '2 links into /home/ann, created by ben and root,' : '1 link into /home/ann, created by root,',
    );
    assert.is((await world.read(kept, '/home/cy/ann/kept/file')) === 'ok', level >= 6);
    assert.is.not(await world.read(replaced, '/home/cy/ann/replaced/file'), 'ok');
  });
}

test("a mount with as=caller refuses a removed user's uid, until the user returns", async () => {
  const world = await AccessWorld.create();
  const { uid } = world.actor(ann);
  await world.must(ann, put('/home/ann/letter'));
  const read = () => world.read({ kind: 'key', id: 'root', as: uid }, '/home/ann/letter');

  await world.mustChange(root, { kind: 'remove-user', name: 'ann' });
  assert.is(await read(), 'key-refused');
  await world.mustChange(root, { kind: 'add-user', name: 'ann', uid, groups: [] });
  assert.is(await read(), 'ok');
});

test('a new user cannot take back a change of a removed user of the same name', async () => {
  const world = await AccessWorld.create();
  await world.mustChange(root, { kind: 'set-grant', path: '/team', name: 'staff', level: 'edit' });
  await world.must(ben, put('/team/file', { mode: 0o666 }));
  const change = { index: await world.must(ann, mv('/team/file', '/team/renamed')), position: 0 };
  await world.mustChange(root, { kind: 'remove-user', name: 'ann' });
  await world.addUser('ann', ['staff']);

  const undo = { kind: 'take-back', change, conflicts: 'refuse' } as const;
  assert.equal([await world.code(ann, undo), await world.code(root, undo)], ['permission-denied', 'ok']);
});

test("a removed user's history does not count against the share of a new user of the same name", async () => {
  const world = await AccessWorld.create();
  await world.must(ann, put('/tmp/file'));
  await world.mustChange(root, { kind: 'remove-user', name: 'ann' });
  await world.mustChange(root, { kind: 'add-user', name: 'ann', groups: [] });

  const { changes } = await world.state.machine.queries.pinned((view) =>
    reclaimableHistory(view, undefined, { limit: 100 }),
  );

  assert.is(changes.at(-1)?.user, 'ann (removed)');
});

test.run();
