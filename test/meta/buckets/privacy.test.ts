// Access to a bucket's files, noncurrent versions and multipart uploads through interfaces other than S3.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { WallMillis } from '../../../src/base/ids.ts';
import type { Operation } from '../../../src/model/operation.ts';
import { s3Attributes } from '../../../src/model/s3.ts';
import {
  deleteKey,
  deleteVersion,
  setExtendedOperation,
  createDirectories,
  recordAttribute,
} from '../../../src/s3/core/changes.ts';
import { ann, ben, cy, mkdir, mv, put, rm, root, set, symlink } from '../access/access-world.ts';
import { mustBeConsistent } from '../lease-holder.ts';
import { copy, link, TeamBucket, together, bucketPath, versioned, viaS3, xml } from './team-bucket.ts';

const versionsOf = (key: string): string => `${bucketPath}/.s3~versions/${key}/.s3~self`;
const upload = `${bucketPath}/.s3~uploads/1`;
const startUpload = together(
  ...createDirectories({ bucket: 'team', place: { level: 5 } }, ['.s3~uploads'], []).operations,
  mkdir(upload, 0o770),
  setExtendedOperation(upload, recordAttribute({ key: 'private/big' })),
  put(`${upload}/00001`, { mode: 0o660 }),
);

test('files that enter a private bucket are readable by the team, but not by other users', async () => {
  const bucket = await TeamBucket.create();
  const { world } = bucket;
  const at = await world.must(
    ann,
    put('/home/ann/a'),
    put('/home/ann/b'),
    mkdir('/home/ann/tree/d'),
    put('/home/ann/tree/d/f'),
  );
  await world.must(
    ann,
    put(`${bucketPath}/put`),
    mkdir(`${bucketPath}/d/e`),
    put(`${bucketPath}/d/e/f`, { mode: 0o644 }),
    put(`${bucketPath}/put`, { mode: 0o644 }),
  );
  await world.must(ann, copy('/home/ann/a', `${bucketPath}/copied`), mv('/home/ann/b', `${bucketPath}/moved`));
  await world.restore(ann, '/home/ann/tree', at, `${bucketPath}/restored`);
  await world.must(ann, mv('/home/ann/tree', `${bucketPath}/tree`));
  await world.must(root, put(`${bucketPath}/by-root`, { gid: 7 }));
  for (const name of ['put', 'd/e/f', 'copied', 'moved', 'restored/d/f', 'tree/d/f', 'by-root'])
    assert.equal(
      [await world.read(ben, `${bucketPath}/${name}`), await world.read(cy, `${bucketPath}/${name}`)],
      ['ok', 'permission-denied'],
      name,
    );
  await mustBeConsistent(world.state);
});

test('undo of a move into a private bucket restores the mode', async () => {
  const { world } = await TeamBucket.create();
  const index = await world.must(
    ann,
    mkdir('/home/ann/tree'),
    put('/home/ann/tree/f'),
    mv('/home/ann/tree', `${bucketPath}/tree`),
  );
  await world.must(ann, world.undo(index));
  assert.is(await world.mode('/home/ann/tree'), '755');
});

test('what came into a private bucket from the trash stays private after an undo and a second restore', async () => {
  const { world } = await TeamBucket.create();
  await world.must(ann, put('/home/ann/f'), mkdir('/home/ann/tree'), put('/home/ann/tree/f'));
  for (const [name, file] of Object.entries({ f: 'f', tree: 'tree/f' })) {
    const { ino } = await world.queries(ann).stat(`/home/ann/${name}`, 'never');
    await world.must(ann, rm(`/home/ann/${name}`));
    const attach: Operation = { kind: 'attach', ino, path: `${bucketPath}/${name}`, replace: 'never' };
    const readers = () => Promise.all([ben, cy].map((user) => world.read(user, `${bucketPath}/${file}`)));
    await world.must(ann, world.undo(await world.must(ann, attach)));
    const restored = await world.must(ann, attach);
    assert.equal(await readers(), ['ok', 'permission-denied'], name);
    await world.must(ann, world.undo(await world.must(ann, world.undo(restored))));
    assert.equal(await readers(), ['ok', 'permission-denied'], name);
  }
  await mustBeConsistent(world.state);
});

test('a file made public by chmod stays public when it is replaced, and a public bucket does not restrict modes', async () => {
  const bucket = await TeamBucket.create();
  const { world } = bucket;
  const file = `${bucketPath}/k`;
  await world.must(
    ann,
    put(file),
    set(file, { mode: 0o644 }),
    put(file),
    put('/home/ann/new'),
    mv('/home/ann/new', file),
  );
  await bucket.configure({ open: true });
  await world.must(ann, put(`${bucketPath}/served`));
  assert.equal([await world.read(cy, file), await world.read(cy, `${bucketPath}/served`)], ['ok', 'ok']);
});

test('the public access block restricts chmod, and also protects files that were stored at level 4', async () => {
  const bucket = await TeamBucket.create({}, 4);
  const { world } = bucket;
  await world.must(ann, put(`${bucketPath}/old`));
  await world.raiseLevel();
  await bucket.configure({ publicBlock: xml('<BlockPublicAcls>true</BlockPublicAcls>') });
  await world.must(ann, put(`${bucketPath}/new`), set(`${bucketPath}/new`, { mode: 0o666 }));
  assert.equal([await world.mode(`${bucketPath}/new`), await world.read(cy, `${bucketPath}/old`)], ['660', 'ok']);
  await bucket.configure({ publicBlock: xml('<IgnorePublicAcls>true</IgnorePublicAcls>') });
  assert.equal(
    [await world.read(ben, `${bucketPath}/old`), await world.read(cy, `${bucketPath}/old`)],
    ['ok', 'permission-denied'],
  );
});

test('only S3, root and undo can modify the hidden directories', async () => {
  const bucket = await TeamBucket.create(versioned);
  const { world } = bucket;
  const older = `${versionsOf('k')}/${await bucket.put(ann, 'k')}`;
  await world.must(ann, link(`${bucketPath}/k`, '/home/ann/second'), put('/home/ann/f'));
  await bucket.put(ann, 'k');
  await world.must(viaS3(ann), startUpload);
  const attempts: readonly Operation[] = [
    ...[older, `${upload}/00001`].flatMap((path) => [
      put(path),
      rm(path),
      mv(path, `${bucketPath}/out`),
      link(path, '/home/ann/third'),
      copy('/home/ann/f', `${path}-new`),
      setExtendedOperation(path, { name: s3Attributes.object, value: '' }),
      set(path, { mtimeMs: 0 as WallMillis }),
    ]),
    put('/home/ann/second'),
    rm(`${bucketPath}/.s3~versions`),
    mv(`${bucketPath}/.s3~uploads`, `${bucketPath}/uploads`),
    mv(`${bucketPath}/k`, `${bucketPath}/.s3~aside`),
    mkdir(`${bucketPath}/d/.s3~empty`),
    symlink(`${bucketPath}/.s3~link`, '/'),
  ];
  for (const attempt of attempts)
    assert.is(await world.code(ann, attempt), 'permission-denied', JSON.stringify(attempt));
  await world.must(ann, set(older, { gid: world.staff, mode: 0o640 }), copy(older, '/home/ann/copy'));
  await bucket.change(ben, 'k', deleteKey);
  assert.is(await bucket.undo(ben, world.state.index), 'ok');
  assert.equal(await bucket.keys(), ['k', 'k']);
  await world.must(root, rm(older));
  await world.must(ann, rm(bucketPath));
});

test('noncurrent versions are as private as the directory of their key, even in history and after a rename', async () => {
  const bucket = await TeamBucket.create(versioned);
  const { world } = bucket;
  const id = await bucket.put(ann, 'private/pay');
  await bucket.put(ann, 'private/pay');
  const [older, earlierIndex] = [`${versionsOf('private/pay')}/${id}`, world.state.index];
  const probeAccess = async () => [
    await world.read(ben, older),
    await world.read(ben, older, earlierIndex),
    (await bucket.keys(ben)).includes('private/pay'),
    (await bucket.state('private/pay', id, ben)).older.length,
  ];
  const [allowed, denied] = [
    ['ok', 'ok', true, 1],
    ['permission-denied', 'permission-denied', false, 0],
  ];
  const index = await world.must(ann, set(`${bucketPath}/private`, { mode: 0o700 }));
  assert.equal(await probeAccess(), denied);
  await world.must(ann, world.undo(index));
  assert.equal(await probeAccess(), allowed);
  await world.must(
    ann,
    set(`${bucketPath}/private`, { mode: 0o700 }),
    mv(`${bucketPath}/private`, `${bucketPath}/renamed`),
  );
  await world.must(ben, mkdir(`${bucketPath}/private`, 0o700), set(`${bucketPath}/private`, { mode: 0o770 }));
  await bucket.sweepAfter(0);
  assert.equal(await probeAccess(), denied);
  assert.is(await world.read(ann, older), 'ok');
});

test("versions created in a member's private directory stay private until the directory is shared", async () => {
  const bucket = await TeamBucket.create(versioned);
  const { world } = bucket;
  await world.must(ben, mkdir(`${bucketPath}/own`, 0o700));
  const older = `${versionsOf('own/k')}/${await bucket.put(ben, 'own/k')}`;
  await bucket.put(ben, 'own/k');
  assert.equal([await world.read(ben, older), await world.read(ann, older)], ['ok', 'permission-denied']);
  await world.must(ben, set(`${bucketPath}/own`, { mode: 0o2770 }));
  await bucket.put(ann, 'own/k');
  assert.is(await world.read(ann, older), 'ok');
});

test('the sweep restricts access to noncurrent versions that were stored at level 4', async () => {
  const bucket = await TeamBucket.create(versioned, 4);
  const older = `${versionsOf('private/k')}/${await bucket.put(ann, 'private/k')}`;
  await bucket.put(ann, 'private/k');
  await bucket.world.must(ann, set(`${bucketPath}/private`, { mode: 0o700 }));
  await bucket.world.raiseLevel();
  await bucket.sweepAfter(0);
  assert.equal([await bucket.world.read(ann, older), await bucket.world.read(ben, older)], ['ok', 'permission-denied']);
});

test('outside S3, only the owner of a multipart upload can read its parts and its key', async () => {
  const { world } = await TeamBucket.create();
  await world.must(viaS3(ann), startUpload);
  const part = `${upload}/00001`;
  assert.equal(
    [await world.read(ann, part), await world.read(viaS3(ben), part), await world.read(ben, part)],
    ['ok', 'ok', 'permission-denied'],
  );
  assert.is((await world.queries(ben).stat(upload, 'never')).extended, undefined);
});

test('copying attributes, as a repeated sync does, neither widens permissions nor adds a version', async () => {
  const bucket = await TeamBucket.create();
  const { world } = bucket;
  const copied = { uid: 0, gid: 0, mtimeMs: 5000 as WallMillis };
  await world.must(root, put(`${bucketPath}/k`, { ...copied, mode: 0o644 }), mkdir(`${bucketPath}/d`));
  const { version } = await bucket.stat('k');
  await world.must(
    root,
    set(`${bucketPath}/k`, { ...copied, mode: 0o644 }),
    set(`${bucketPath}/d`, { ...copied, mode: 0o755 }),
    set(bucketPath, { ...copied, mode: 0o755 }),
  );
  assert.equal(
    [await world.mode(`${bucketPath}/k`), await world.mode(`${bucketPath}/d`), await world.mode(bucketPath)],
    ['640', '2751', '2751'],
  );
  assert.equal([(await bucket.stat('k')).version, await world.read(ben, `${bucketPath}/k`)], [version, 'ok']);
});

test('a command that creates a bucket together with its files preserves their modes', async () => {
  const { world } = await TeamBucket.create();
  await world.run(root, [mkdir('/s3/restored', 0o2771), put('/s3/restored/k', { mode: 0o644 })]);
  assert.is(await world.mode('/s3/restored/k'), '644');
});

test('a user who can replace a key can also manage its versions and uploads, whatever the mode of the bucket', async () => {
  const bucket = await TeamBucket.create(versioned);
  const { world } = bucket;
  await world.must(
    ann,
    mkdir(`${bucketPath}/drop`),
    set(`${bucketPath}/drop`, { mode: 0o2773 }),
    set(bucketPath, { mode: 0o711 }),
  );
  const first = await bucket.put(cy, 'drop/k');
  await bucket.put(cy, 'drop/k');
  await bucket.change(cy, 'drop/k', deleteKey);
  await bucket.change(cy, 'drop/k', (state) => deleteVersion(state, first), first);
  const noFollow = (operation: Operation): Operation => ({ ...operation, follow: 'none' }) as Operation;
  await world.must(
    viaS3(cy),
    together(...createDirectories({ bucket: 'team', place: { level: 5 } }, ['.s3~uploads'], []).operations),
    noFollow(mkdir(upload, 0o770)),
  );
  await world.must(viaS3(cy), noFollow(rm(upload)));
  const older = `${versionsOf('k')}/${await bucket.put(ann, 'k')}`;
  await bucket.put(ann, 'k');
  assert.is(await world.code(viaS3(cy), noFollow(rm(older))), 'permission-denied');
  assert.equal(await bucket.keys(), ['drop/k', 'drop/k', 'k', 'k']);
});

test('private versions from a removed directory do not block writes to a new directory of the same name', async () => {
  const bucket = await TeamBucket.create(versioned);
  const { world } = bucket;
  const older = `${versionsOf('d/k')}/${await bucket.put(ann, 'd/k')}`;
  await bucket.put(ann, 'd/k');
  await world.must(ann, set(`${bucketPath}/d`, { mode: 0o700 }), rm(`${bucketPath}/d`));
  for (const key of ['d/k', 'd/k', 'd/other', 'd/other']) await bucket.put(ben, key);
  assert.is(await world.read(ben, older), 'permission-denied');
  assert.is(
    await world.code(viaS3(ben), { kind: 'remove', path: older, what: 'file', follow: 'none' }),
    'permission-denied',
  );
});

test.run();
