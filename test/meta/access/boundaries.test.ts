// Moves, links and undo at the boundaries of homes and shared folders (docs/sharing.md). ann shares
// /home/ann/team with ben.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { LogIndex } from '../../../src/base/ids.ts';
import { s3Attributes, toAttribute } from '../../../src/model/s3.ts';
import { KeyedClient } from '../keyed-world.ts';
import { audit } from '../state-audit.ts';
import { StateRows } from '../state-rows.ts';
import { AccessWorld, ann, ben, mkdir, mv, put, randomHex, rm, root, set } from './access-world.ts';
import {
  activityOf,
  create,
  denied,
  exchange,
  exists,
  grant,
  ln,
  ownerOf,
  stat,
  team,
  trashOf,
  world,
} from './team-folder.ts';

test.before.each(() => create());
test.after.each(async () => {
  assert.equal(audit(await StateRows.of(world.state.machine)), []);
});

test("what an editor moves out is the editor's copy, and the original is in the owner's trash and activity", async () => {
  await world.must(ben, put(`${team}/bens`), mkdir(`${team}/empty`));
  for (const name of ['trip', 'file', 'bens', 'empty']) {
    const [from, to] = [`${team}/${name}`, `/home/ben/${name}`];
    const original = await stat(from);

    await world.must(ben, mv(from, to));

    assert.equal([await ownerOf(to), (await stat(to)).contentId], ['ben', original.contentId]);
    assert.equal(await activityOf(ann, team), [`ben remove ${from}`]);
    const [removed] = await trashOf(ann);
    assert.equal([removed?.path, removed?.ino], [from, original.ino]);
    await world.must(ann, { kind: 'attach', ino: original.ino, path: from, replace: 'never' });
    assert.is((await stat(from)).uid, original.uid);
  }
  assert.is(await ownerOf('/home/ben/trip/day/photo'), 'ben');
  await world.must(ben, rm('/home/ben/trip'));
});

test('below level 6 a move out stays a rename, as older trackers apply it', async () => {
  await create(5);
  await world.must(ben, mv(`${team}/trip`, '/home/ben/trip'));
  assert.is(await ownerOf('/home/ben/trip'), 'ann');
});

test('undo of a move out brings the original back, unless the copy has changed since', async () => {
  const { ino } = await stat(`${team}/trip`);
  await world.must(ben, world.undo(await world.must(ben, mv(`${team}/trip`, '/home/ben/trip'))));
  assert.equal([(await stat(`${team}/trip`)).ino, await exists('/home/ben/trip')], [ino, false]);

  const moved = await world.must(ben, mv(`${team}/file`, '/home/ben/file'));
  await world.must(ben, put('/home/ben/file'));
  assert.is(await world.code(ben, world.undo(moved)), 'precondition-failed');
});

test("a user's own tree moves in as it is, and undoing that leaves it in the owner's trash", async () => {
  await world.must(
    ben,
    mkdir('/home/ben/own/sub'),
    put('/home/ben/own/a'),
    ln('/home/ben/own/a', '/home/ben/own/sub/b'),
  );
  const { ino } = await stat('/home/ben/own');

  const moved = await world.must(ben, mv('/home/ben/own', `${team}/own`));
  assert.is((await stat(`${team}/own`)).ino, ino);
  assert.equal(await activityOf(ann, team), [`ben rename ${team}/own`]);
  await world.must(ann, put(`${team}/own/anns`));
  const plan = await world.queries(ben).planUndo({ kind: 'index', index: moved });
  await world.must(ben, world.undo(moved));

  assert.equal(plan.conflicts, []);
  assert.equal([await ownerOf('/home/ben/own/anns'), (await stat('/home/ben/own/a')).links], ['ben', 2]);
  assert.is((await trashOf(ann))[0]?.ino, ino);
});

test("restoring from the owner's trash to another user's home gives a copy, and the original stays", async () => {
  for (const name of ['trip', 'file']) {
    const { ino } = await stat(`${team}/${name}`);
    await world.must(ben, rm(`${team}/${name}`), { kind: 'attach', ino, path: `/home/ben/${name}`, replace: 'never' });
    assert.equal([await ownerOf(`/home/ben/${name}`), (await trashOf(ann))[0]?.ino], ['ben', ino]);
  }
});

test("the owner's move takes members' files along as copies, but a shared folder moves with them as it is", async () => {
  await world.must(ben, put(`${team}/trip/bens`), put(`${team}/bens`));

  await world.must(ann, mv(`${team}/trip`, '/home/ann/trip'), mv(team, '/tmp/team'));

  assert.equal([await ownerOf('/home/ann/trip/bens'), await ownerOf('/tmp/team/bens')], ['ann', 'ben']);
  assert.is(await world.code(ben, mv('/tmp/team', '/tmp/taken')), denied, 'an editor cannot take its name');
});

test('a move that needs a copy changes nothing if a file is unreadable or a shared folder is inside', async () => {
  await world.must(ann, put(`${team}/trip/day/diary`, { mode: 0o600 }));
  const [unreadable] = await world.run(ben, [mv(`${team}/trip`, '/home/ben/trip')]);
  assert.equal(unreadable?.ok === false && [unreadable.code, unreadable.details['path']], [
    denied,
    `${team}/trip/day/diary`,
  ]);
  assert.is(await world.code(ben, mv(`${team}/trip/day/diary`, '/home/ben/diary')), denied);

  await world.must(ann, rm(`${team}/trip/day/diary`));
  await grant('cy', 'view', `${team}/trip/day`);
  assert.is(await world.code(ben, mv(`${team}/trip`, '/home/ben/trip')), denied);
  assert.equal([await exists(`${team}/trip/day/photo`), await exists('/home/ben/trip')], [true, false]);
  await grant('cy', undefined, `${team}/trip/day`);
  await world.must(ben, mv(`${team}/trip`, '/home/ben/trip'));
});

test('a write during the copy is in the result, and a folder that keeps changing is not moved', async () => {
  const writeBeforeMove = (times: number) => {
    world.beforeProposal = async (command) => {
      if (command.kind === 'batch' && command.inspections !== undefined && times-- > 0)
        await world.must(ann, put(`${team}/trip/day/photo`));
    };
  };
  writeBeforeMove(Infinity);
  assert.is(await world.code(ben, mv(`${team}/trip`, '/home/ben/trip')), 'busy');

  writeBeforeMove(1);
  const { ino } = await stat(`${team}/trip`);
  await world.must(ben, mv(`${team}/trip`, '/home/ben/trip'));
  await world.must(ann, { kind: 'attach', ino, path: `${team}/trip`, replace: 'never' });
  assert.is((await stat('/home/ben/trip/day/photo')).contentId, (await stat(`${team}/trip/day/photo`)).contentId);
});

test("another user's file cannot be slipped into a tree after it was found to be the mover's own", async () => {
  await world.must(ann, put('/team/anns'));
  await world.must(ben, mkdir('/team/box'), put('/team/box/own'));
  world.beforeProposal = async (command) => {
    if (command.kind === 'batch' && command.inspections !== undefined && (await exists('/team/anns')))
      await world.must(ben, mv('/team/anns', '/team/box/anns'));
  };
  await world.must(ben, mv('/team/box', '/home/ben/box'));
  assert.is(await ownerOf('/home/ben/box/anns'), 'ben');
});

test('the other operations of a batch run once, in order, around moves that need the leader', async () => {
  await world.must(ann, mkdir(`${team}/more`), put(`${team}/more/a`));
  const outcomes = await world.run(ben, [
    { kind: 'make-directory', path: '/home/ben/to', mode: 0o755, parents: 'must-exist' },
    mv(`${team}/trip`, '/home/ben/to/trip'),
    mv(`${team}/more`, '/home/ben/to/more'),
    rm('/home/ben/to/more/a'),
  ]);
  assert.equal(
    outcomes.map(({ ok }) => ok),
    [true, true, true, true],
  );
});

test('hard links and exchanges cross a boundary only for the user who owns everything involved', async () => {
  await world.must(ben, put('/home/ben/own', { mode: 0o666 }), put(`${team}/bens`));
  await world.must(
    ann,
    put('/home/ann/own'),
    ln('/home/ann/own', `${team}/linked`),
    ln('/home/ann/own', '/team/linked'),
  );

  for (const operation of [
    ln('/home/ben/own', `${team}/link`),
    ln(`${team}/bens`, '/home/ben/link'),
    exchange('/home/ben/own', `${team}/bens`),
  ])
    assert.is(await world.code(ben, operation), denied, JSON.stringify(operation));
  await world.must(ben, ln('/home/ben/own', '/home/ben/twin'), mv('/home/ben/twin', `${team}/twin`));
  assert.is((await stat(`${team}/twin`)).links, 1);
  await world.must(ben, mkdir('/home/ben/d'), ln('/home/ben/own', '/home/ben/d/twin'), mv('/home/ben/d', `${team}/d`));
  assert.is((await stat(`${team}/d/twin`)).links, 1);
});

test("moving another user's file into a folder and then sharing that gives no right to write it", async () => {
  await world.must(ann, put('/home/ann/run', { mode: 0o644 }), ln('/home/ann/run', '/team/run'));
  const { contentId } = await stat('/home/ann/run');
  await world.must(ben, mkdir('/team/bens'), mv('/team/run', '/team/bens/run'));
  await grant('cy', 'edit', '/team/bens', ben);

  await world.must(ben, put('/team/bens/run'));

  assert.equal([(await stat('/home/ann/run')).contentId, await ownerOf('/team/bens/run')], [contentId, 'ben']);
});

test("an editor cannot hide the owner's files in a private folder", async () => {
  await world.must(ben, mkdir(`${team}/closed`, 0o700), mv(`${team}/file`, `${team}/closed/file`));
  assert.equal([await ownerOf(`${team}/closed/file`), (await trashOf(ann))[0]?.path], ['ben', `${team}/file`]);

  await world.must(ben, mkdir(`${team}/open`), put(`${team}/open/own`), mv(`${team}/trip`, `${team}/open/trip`));
  assert.is(await world.code(ben, set(`${team}/open`, { mode: 0o700 })), denied);
  await world.must(ben, mv(`${team}/open/trip`, `${team}/trip`), set(`${team}/open`, { mode: 0o700 }));
  await world.must(ann, world.undo(await world.must(ann, rm(`${team}/open`))));
});

test("an editor gets no lease in his own subfolder, and a lease holder cannot rename out of another user's folder", async () => {
  await world.must(ann, mkdir('/team/shared', 0o751), put('/team/shared/anns'));
  await grant('ben', 'edit', '/team/shared');
  await world.must(ben, mkdir('/team/shared/bens'), mkdir('/team/bens'));
  const holder = new KeyedClient(world.state, 'ben', ben);
  assert.is(await holder.code({ kind: 'take-lease', path: '/team/shared/bens' }), 'locked');
  await holder.must({ kind: 'take-lease', path: '/team/bens' }, mv('/team/shared', '/team/bens/shared'));
  const { session } = (await world.state.command({ kind: 'register-session', user: 'ben' })) as unknown as {
    session: never;
  };

  await world.state.command({
    kind: 'batch',
    operation: randomHex(16) as never,
    user: 'ben',
    by: ben,
    holder: holder.holder,
    session: { id: session, firstSequence: 1, firstUnacked: 1 },
    operations: [
      {
        kind: 'together',
        operations: [mv('/team/bens/shared/anns', '/team/bens/anns') as never],
        done: [{ wallMs: 0 as never }],
      },
    ],
  });

  assert.equal([await ownerOf('/team/bens/anns'), (await trashOf(ann))[0]?.path], ['ben', '/team/bens/shared/anns']);
});

test("an editor's tree carries no object lock into a bucket", async () => {
  await world.must(root, mkdir('/s3', 0o1777));
  await world.must(ann, mkdir('/s3/b', 0o2771));
  await grant('ben', 'edit', '/s3/b');
  const lock = toAttribute(s3Attributes.lock, 'COMPLIANCE 32472144000000 NONE');
  await world.must(ben, mkdir('/home/ben/d'), put('/home/ben/d/f'), {
    kind: 'set-extended',
    path: '/home/ben/d/f',
    follow: 'never',
    ...lock,
  });

  await world.must(ben, mv('/home/ben/d', '/s3/b/d'));

  assert.is((await stat('/s3/b/d/f')).extended, undefined);
});

test("root's move stays a rename, and is in the owner's activity without its target", async () => {
  await world.must(root, mv(`${team}/trip`, '/home/cy/trip'));
  assert.equal([await ownerOf('/home/cy/trip'), await activityOf(ann, team)], ['ann', [`root remove ${team}/trip`]]);
  assert.equal(await activityOf(ann, '/home/ann'), [`root remove ${team}/trip`]);
  const { changes } = await world
    .queries(ann)
    .watched({ path: '/', scope: 'below', after: (world.state.index - 1) as LogIndex });
  assert.equal(
    changes.map(({ what, paths }) => [what, ...paths]),
    [['remove', `${team}/trip`]],
  );
});

test('a name in a removed folder gives members no access to a file that has another name', async () => {
  await world.must(ann, set(`${team}/trip/day/photo`, { mode: 0o640 }), ln(`${team}/trip/day/photo`, '/tmp/photo'));
  const { ino } = await stat(`${team}/trip`);
  await world.must(ann, rm(`${team}/trip`));
  assert.equal([await world.read(ben, '/tmp/photo'), await world.code(ben, put('/tmp/photo'))], [denied, denied]);

  await world.must(ben, { kind: 'attach', ino, path: `${team}/trip`, replace: 'never' });
  assert.is(await world.read(ben, `${team}/trip/day/photo`), 'ok');
});

test('members cannot open a private file by number through its name in a removed folder', async () => {
  const photo = `${team}/trip/day/photo`;
  await world.must(ann, set(photo, { mode: 0o644 }), ln(photo, '/home/ann/photo'));
  const { ino } = await stat(photo);
  const open = (user: typeof ann) => world.queries(user).manifest({ kind: 'ino', ino }, { fromPage: 0, pages: 1 });
  assert.is((await open(ben)).node.ino, ino);

  await world.must(ann, rm(`${team}/trip`));

  assert.is(await open(ben).catch((error) => error.code), denied);
  assert.is((await open(ann)).node.ino, ino);
});

test('a name in a removed folder opens no private file in a cluster without grants either', async () => {
  const plain = await AccessWorld.create();
  await plain.must(ann, put('/home/ann/notes', { mode: 0o644 }), mkdir('/tmp/open'));
  await plain.must(ann, ln('/home/ann/notes', '/tmp/open/notes'));
  const { ino } = await plain.queries(ben).stat('/tmp/open/notes', 'never');

  await plain.must(ann, rm('/tmp/open'));

  const read = plain.queries(ben).manifest({ kind: 'ino', ino }, { fromPage: 0, pages: 1 });
  assert.is(await read.catch((error) => error.code), denied);
});

test('a node that gets another name has a new ctime, and keeps its version', async () => {
  const before = await stat(`${team}/file`);
  world.state.wallMs += 5000;
  await world.must(ann, mv(`${team}/file`, `${team}/renamed`));
  const { version, ctimeMs, movedMs = 0 } = await stat(`${team}/renamed`);
  assert.equal([version, ctimeMs, movedMs >= before.ctimeMs + 5000], [before.version, before.ctimeMs, true]);
});

test.run();
