// Object lock is enforced for every operation, whether or not it comes from S3.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { day } from '../../src/base/limits.ts';
import type { Operation } from '../../src/model/operation.ts';
import { formatLock, type ObjectLock, s3Attributes, toAttribute } from '../../src/model/s3.ts';
import { setExtendedOperation } from '../../src/s3/core/changes.ts';
import { BucketWorld } from './bucket-world.ts';
import { inlineFile } from './state-world.ts';

const file = '/s3/bucket/d/k';
const relock = (lock: ObjectLock): Operation =>
  setExtendedOperation(file, toAttribute(s3Attributes.lock, formatLock(lock)));

async function withLockedObject(mode: ObjectLock['mode']) {
  const bucket = await BucketWorld.create();
  const { world } = bucket;
  await world.must(setExtendedOperation('/s3/bucket', toAttribute(s3Attributes.lock, '')));
  const lockEnabledIndex = world.index;
  await bucket.set({ versioning: { status: 'Enabled', since: 0 } });
  const lock: ObjectLock = { mode, untilMs: world.wallMs + day, hold: 'NONE' };
  await bucket.put('d/k', 'kept', { lock: formatLock(lock) });
  const writtenIndex = world.index;
  await world.put('/other', 'other');
  await world.mkdir('/s3/bucket/.s3~uploads');
  return { bucket, world, lock, lockEnabledIndex, writtenIndex };
}

test('no operation can remove or modify a locked file, or move it out of its bucket', async () => {
  const { world, lock, lockEnabledIndex, writtenIndex } = await withLockedObject('COMPLIANCE');
  const ancestors = ['/s3/bucket/d', '/s3/bucket', '/s3'];
  const attacks: readonly Operation[] = [
    inlineFile(file, 'other'),
    { kind: 'copy', from: '/other', to: file, replace: 'allowed' },
    { kind: 'link', from: '/other', to: file, replace: 'allowed' },
    { kind: 'rename', from: '/other', to: file, replace: 'allowed' },
    { kind: 'rename', from: '/other', to: file, replace: 'exchange' },
    { kind: 'rename', from: file, to: '/s3/bucket/.s3~uploads/k', replace: 'never' },
    ...[file, ...ancestors].flatMap((path): Operation[] => [
      { kind: 'remove', path, what: 'tree' },
      { kind: 'rename', from: path, to: '/away', replace: 'never' },
    ]),
    ...[file, '/s3/bucket', '/s3'].map((path) => setExtendedOperation(path, { name: s3Attributes.lock })),
    relock({ ...lock, untilMs: lock.untilMs - 1 }),
    relock({ ...lock, mode: 'GOVERNANCE' }),
    { kind: 'take-back', change: { index: writtenIndex, position: 1 }, conflicts: 'overrule' },
    { kind: 'take-back', change: { index: lockEnabledIndex, position: 0 }, conflicts: 'overrule' },
  ];
  for (const attack of attacks) assert.is(await world.code(attack), 'permission-denied', JSON.stringify(attack));
  await world.must({ kind: 'link', from: file, to: '/second', replace: 'never' });
  assert.is(await world.code(inlineFile('/second', 'other')), 'permission-denied');
});

test('a locked object can get new versions and a longer lock, and can be removed once the lock expires', async () => {
  const { bucket, world, lock } = await withLockedObject('COMPLIANCE');
  await world.must(relock({ ...lock, untilMs: lock.untilMs + day }));
  await bucket.put('d/k', 'newer');
  const removal: Operation = { kind: 'remove', path: (await bucket.state('d/k')).older[0]?.path ?? '', what: 'file' };
  world.wallMs += 1.5 * day;
  assert.is(await world.code(removal), 'permission-denied');
  world.wallMs += day;
  assert.is(await world.code(removal), 'ok');
});

test('a governance lock can be lifted, and a copy outside the bucket is not locked', async () => {
  const { world } = await withLockedObject('GOVERNANCE');
  await world.must({ kind: 'copy', from: file, to: '/copy', replace: 'never' });
  await world.must({ kind: 'remove', path: '/copy', what: 'file' });
  await world.must(setExtendedOperation(file, { name: s3Attributes.lock }));
  await world.must({ kind: 'remove', path: file, what: 'file' });
});

test.run();
