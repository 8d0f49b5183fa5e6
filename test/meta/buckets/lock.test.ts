// No interface can change the key, version id or content of a locked version, and the default retention applies however
// a file enters the bucket.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { WallMillis } from '../../../src/base/ids.ts';
import { day } from '../../../src/base/limits.ts';
import { versionAttribute } from '../../../src/model/bucket-settings.ts';
import type { Operation } from '../../../src/model/operation.ts';
import { formatLock, hasAttribute, s3Attributes, toAttribute } from '../../../src/model/s3.ts';
import { deleteKey, deleteVersion, setExtendedOperation, recordAttribute } from '../../../src/s3/core/changes.ts';
import { findVersion } from '../../../src/s3/core/key-state.ts';
import { ann, ben, cy, mkdir, mv, put, rm, root, set } from '../access/access-world.ts';
import { isLeased, leasedWorld, mustBeConsistent } from '../lease-holder.ts';
import { inlineFile } from '../state-world.ts';
import { copy, link, TeamBucket, bucketPath, versioned, viaS3 } from './team-bucket.ts';

const lockFor = ({ world }: TeamBucket, mode: 'COMPLIANCE' | 'GOVERNANCE' = 'COMPLIANCE'): string =>
  formatLock({ mode, untilMs: world.state.wallMs + 90 * day, hold: 'NONE' });
const settings = (record: object): Operation =>
  setExtendedOperation(bucketPath, toAttribute(s3Attributes.bucket, JSON.stringify(record)));

test('not even root can hide a locked version with a rename, an attribute change or chmod', async () => {
  const bucket = await TeamBucket.locked();
  const { world } = bucket;
  const older = await bucket.put(ann, 'd/k', { lock: lockFor(bucket) });
  const current = await bucket.put(ann, 'd/k', { lock: lockFor(bucket) });
  await world.must(ann, put(`${bucketPath}/free`), mkdir(`${bucketPath}/empty`));
  const [file, versionsPath] = [`${bucketPath}/d/k`, `${bucketPath}/.s3~versions/d/k/.s3~self`];
  const attempts: readonly Operation[] = [
    ...[file, `${bucketPath}/d`, `${versionsPath}/${older}`, versionsPath, `${bucketPath}/.s3~versions`].flatMap(
      (from): Operation[] => [
        mv(from, `${bucketPath}/other`),
        mv(from, `${bucketPath}/.s3~aside`),
        { kind: 'rename', from: `${bucketPath}/empty`, to: from, replace: 'exchange' },
      ],
    ),
    mv(`${versionsPath}/${older}`, `${versionsPath}/${'f'.repeat(20)}`),
    mv(bucketPath, '/s3/other'),
    put(`${versionsPath}/${'0'.repeat(20)}`),
    setExtendedOperation(file, { name: s3Attributes.object }),
    setExtendedOperation(file, recordAttribute({ version: older })),
    setExtendedOperation(file, toAttribute(versionAttribute, older)),
    setExtendedOperation(bucketPath, { name: s3Attributes.bucket }),
    settings({ versioning: { status: 'Suspended', since: 0 } }),
    settings({ versioning: { status: 'Enabled', since: 1_000_000 } }),
    set(file, { mode: 0 }),
    set(`${bucketPath}/d`, { mode: 0o600 }),
  ];
  for (const user of [ann, root])
    for (const attempt of attempts)
      assert.is(await world.code(user, attempt), 'permission-denied', JSON.stringify(attempt));
  await world.must(ann, settings({ ...versioned, region: 5 }), set(file, { mode: 0o600, mtimeMs: 0 as WallMillis }));
  for (const id of [older, current]) assert.is(findVersion(await bucket.state('d/k', id), id)?.name, id);
});

test('S3 can still move a locked version when a delete marker is added or removed, or a key is written below it', async () => {
  const bucket = await TeamBucket.locked();
  const id = await bucket.put(ann, 'k', { lock: lockFor(bucket) });
  const marker = (await bucket.change(ben, 'k', deleteKey)).version?.slice(0, 20) ?? '';
  await bucket.change(ben, 'k', (state) => deleteVersion(state, marker), marker);
  await bucket.put(ann, 'k/below');
  const { current } = await bucket.state('k');
  assert.equal([current?.name, current?.path], [id, `${bucketPath}/k/.s3~self`]);
});

test('the default retention locks files that are written, copied, moved or restored into the bucket', async () => {
  const bucket = await TeamBucket.locked(30);
  const { world } = bucket;
  const at = await world.must(ann, put('/home/ann/a'), put('/home/ann/b'), inlineFile(`${bucketPath}/created`, ''));
  assert.is(await bucket.lockedDays('created'), 0);
  await world.must(
    ann,
    put(`${bucketPath}/created`),
    put(`${bucketPath}/put`),
    copy('/home/ann/a', `${bucketPath}/copied`),
    mv('/home/ann/b', `${bucketPath}/moved`),
  );
  await world.must(root, put(`${bucketPath}/by-root`));
  await world.restore(ann, '/home/ann/a', at, `${bucketPath}/restored`);
  for (const name of ['created', 'put', 'copied', 'moved', 'by-root', 'restored']) {
    assert.is(await bucket.lockedDays(name), 30, name);
    assert.is(await world.code(root, rm(`${bucketPath}/${name}`)), 'permission-denied', name);
  }
  await mustBeConsistent(world.state);
});

test('a leap of the clock lifts a lock only after a day', async () => {
  const { world } = await TeamBucket.locked(7);
  await world.must(ann, put(`${bucketPath}/k`));
  const expectedMs = world.state.wallMs;
  world.state.wallMs += 10 * day;
  await world.state.command({
    kind: 'clock',
    review: { verdict: 'believed', expectedMs, clockMs: world.state.wallMs },
  });
  assert.is(await world.code(root, rm(`${bucketPath}/k`)), 'permission-denied');
  world.state.age += day;
  await world.must(root, rm(`${bucketPath}/k`));
});

test('a retention that begins under a doubted clock is long enough if that clock is right, within a year', async () => {
  for (const [aheadDays, lockedDays] of [
    [90, 97],
    [-9000, 37],
    [9000, 373],
  ] as const) {
    const bucket = await TeamBucket.locked(7);
    const { state } = bucket.world;
    const review = { verdict: 'doubted', expectedMs: state.wallMs, clockMs: state.wallMs + aheadDays * day } as const;
    await state.command({ kind: 'clock', review });
    await bucket.world.must(ann, put(`${bucketPath}/k`));
    assert.is(await bucket.lockedDays('k'), lockedDays);
  }
});

test('a file that the default retention locked keeps its version id through chmod and later versions', async () => {
  const bucket = await TeamBucket.locked(30);
  await bucket.world.must(ann, put(`${bucketPath}/k`));
  const id = (await bucket.state('k')).current?.name;
  await bucket.world.must(ann, set(`${bucketPath}/k`, { mode: 0o660 }));
  assert.is((await bucket.state('k')).current?.name, id);
  await bucket.put(ben, 'k');
  assert.equal(
    (await bucket.state('k')).older.map(({ name }) => name),
    [id],
  );
});

test('an incoming file cannot keep its own lock or version id, and trees and hard links are rejected', async () => {
  const bucket = await TeamBucket.locked(30);
  const { world } = bucket;
  const id = await bucket.put(ann, 'source', { lock: lockFor(bucket) });
  const expired = toAttribute(s3Attributes.lock, 'GOVERNANCE 1 OFF');
  await world.must(ann, copy(`${bucketPath}/source`, `${bucketPath}/copy`), {
    ...inlineFile(`${bucketPath}/expired`, 'x'),
    extended: [expired],
  });
  assert.equal([await bucket.lockedDays('copy'), await bucket.lockedDays('expired')], [30, 30]);
  assert.is.not((await bucket.state('copy')).current?.name, id);
  await world.must(ann, mkdir('/home/ann/d'), put('/home/ann/d/f'), link('/home/ann/d/f', '/home/ann/second'));
  for (const attempt of [
    mv('/home/ann/d', `${bucketPath}/d`),
    link('/home/ann/d/f', `${bucketPath}/f`),
    mv('/home/ann/second', `${bucketPath}/f`),
  ])
    assert.is(await world.code(ann, attempt), 'permission-denied', JSON.stringify(attempt));
});

test("a hard link from a user's own locked bucket does not let them lift another bucket's governance lock", async () => {
  // From level 6 on, the link itself is refused.
  const bucket = await TeamBucket.locked(undefined, 5);
  const { world } = bucket;
  await bucket.put(ann, 'k', { lock: lockFor(bucket, 'GOVERNANCE') });
  await world.must(
    ben,
    mkdir('/s3/own'),
    link(`${bucketPath}/k`, '/s3/own/k'),
    setExtendedOperation('/s3/own', toAttribute(s3Attributes.lock, '')),
  );
  await bucket.put(ben, 'k');
  assert.is(
    await world.code(viaS3(ben), setExtendedOperation('/s3/own/k', { name: s3Attributes.lock })),
    'permission-denied',
  );
});

test('/s3 cannot be renamed once a locked bucket has been moved into it', async () => {
  const { world } = await TeamBucket.create();
  await world.must(
    ann,
    mkdir('/home/ann/b'),
    put('/home/ann/b/k'),
    setExtendedOperation('/home/ann/b', toAttribute(s3Attributes.lock, '')),
    mv('/home/ann/b', '/s3/moved'),
  );
  assert.is(await world.code(root, mv('/s3', '/away')), 'permission-denied');
});

test('enabling object lock waits for the leases inside the bucket', async () => {
  const { world, ann: holder, bob } = await leasedWorld();
  await world.mkdir(`${bucketPath}/d`);
  await holder.take(`${bucketPath}/d`);
  assert.ok(isLeased(await bob.send([setExtendedOperation(bucketPath, toAttribute(s3Attributes.lock, ''))])));
});

test('root can restore versions and locks from another cluster, and new versions sort before them', async () => {
  const [old, bucket] = [await TeamBucket.create(), await TeamBucket.create()];
  await old.world.must(root, inlineFile('/tmp/x', 'x'));
  const content = (await old.world.queries(root).stat('/tmp/x', 'never')).contentId;
  const [newer, older] = ['ffff00000000aaaaaaaa', 'ffff00000009aaaaaaaa'];
  const restored = (path: string, version: string): Operation => ({
    ...inlineFile(`${bucketPath}/${path}`, 'x'),
    parents: 'make',
    extended: [recordAttribute({ content, version }), toAttribute(s3Attributes.lock, lockFor(bucket))],
  });
  await bucket.world.must(root, restored('k', newer), restored(`.s3~versions/k/.s3~self/${older}`, older));
  await bucket.world.must(
    root,
    settings(versioned),
    setExtendedOperation(bucketPath, toAttribute(s3Attributes.lock, '')),
  );
  const newest = await bucket.put(root, 'k');
  const state = await bucket.state('k');
  assert.equal([state.current?.name, ...state.older.map(({ name }) => name)], [newest, newer, older]);
  assert.is(await bucket.lockedDays(`.s3~versions/k/.s3~self/${newer}`), 90);
});

for (const level of [5, 6])
  test(`at level ${level}, a user outside the bucket's group ${level < 6 ? 'can' : 'cannot'} bring a lock into it`, async () => {
    const bucket = await TeamBucket.locked(undefined, level);
    const { world } = bucket;
    const [inbox, lock] = [`${bucketPath}/inbox`, toAttribute(s3Attributes.lock, lockFor(bucket))];
    await world.must(ann, mkdir('/s3/later', 0o777), mkdir(inbox), set(inbox, { mode: 0o2777 }));
    for (const path of [`${inbox}/a`, `${inbox}/b`, `${inbox}/c`, '/s3/later/a'])
      await world.must(ann, put(path), set(path, { mode: 0o666 }));
    await world.must(cy, mkdir('/home/cy/d'));
    for (const name of ['d/f', 'f']) await world.must(cy, { ...inlineFile(`/home/cy/${name}`, 'x'), extended: [lock] });
    for (const [user, attempt] of [
      [cy, setExtendedOperation(`${inbox}/a`, lock)],
      [viaS3(cy), setExtendedOperation(`${inbox}/b`, toAttribute(s3Attributes.lock, 'NONE 0 ON'))],
      [cy, { ...inlineFile(`${inbox}/new`, 'x'), extended: [lock] }],
      [cy, mv('/home/cy/d', `${inbox}/d`)],
      // The owner may enable object lock later.
      [cy, setExtendedOperation('/s3/later/a', lock)],
    ] as const)
      assert.is(await world.code(user, attempt), level < 6 ? 'ok' : 'permission-denied', JSON.stringify(attempt));
    await world.must(cy, mv('/home/cy/f', '/s3/later/f'), put(`${inbox}/plain`));
    assert.is(hasAttribute(await world.queries(root).stat('/s3/later/f', 'never'), s3Attributes.lock), level < 6);
    await world.must(ben, setExtendedOperation(`${inbox}/c`, lock));
  });

test('below level 5, locked buckets behave as in the previous release', async () => {
  const bucket = await TeamBucket.locked(30, 4);
  await bucket.put(ann, 'k', { lock: lockFor(bucket) });
  await bucket.world.must(ann, put(`${bucketPath}/plain`), mv(`${bucketPath}/k`, `${bucketPath}/.s3~aside`));
  assert.equal(
    [(await bucket.stat('plain')).extended, await bucket.world.mode(`${bucketPath}/plain`)],
    [undefined, '644'],
  );
});

test.run();
