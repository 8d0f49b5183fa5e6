// A user cannot remove or evade a quota that root has set.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Operation } from '../../../src/model/operation.ts';
import { ann, mkdir, mv, put, rm, root } from '../access/access-world.ts';
import { mustBeConsistent } from '../lease-holder.ts';
import { TeamBucket, bucketPath, viaS3 } from './team-bucket.ts';

const quota = (path: string, inodes: number): Operation => ({ kind: 'set-quota', path, quota: { inodes } });

test('only root can remove, rename or replace a directory that has a quota', async () => {
  const { world } = await TeamBucket.create();
  await world.must(ann, mkdir('/s3/spare'));
  const createdIndex = await world.must(ann, mkdir('/home/ann/videos'));
  await world.must(root, quota(bucketPath, 1), quota('/home/ann/videos', 1));
  const attempts = [bucketPath, '/home/ann/videos'].flatMap((path): Operation[] => [
    rm(path),
    mv(path, `${path}2`),
    mv('/s3/spare', path),
    { kind: 'rename', from: '/s3/spare', to: path, replace: 'exchange' },
  ]);
  attempts.push({ kind: 'take-back', change: { index: createdIndex, position: 0 }, conflicts: 'overrule' });
  for (const attempt of attempts)
    assert.is(await world.code(ann, attempt), 'permission-denied', JSON.stringify(attempt));
  assert.is(await world.code(viaS3(ann), rm(bucketPath)), 'permission-denied');
  await world.must(root, rm(bucketPath));
});

test('a restored directory keeps its current quota and must fit in it, and a copy has no quota', async () => {
  const bucket = await TeamBucket.create();
  const { world } = bucket;
  const small = await world.must(ann, put(`${bucketPath}/a`));
  const large = await world.must(ann, put(`${bucketPath}/b`), put(`${bucketPath}/c`));
  await world.must(ann, rm(`${bucketPath}/b`), rm(`${bucketPath}/c`));
  const limited = await world.must(root, quota(bucketPath, 2));
  assert.match(await world.restore(ann, bucketPath, large).then(String, String), 'quota-exceeded');
  await world.restore(ann, bucketPath, small);
  assert.equal((await bucket.stat('')).quota, { inodes: 2 });
  await world.restore(ann, bucketPath, limited, '/home/ann/copy');
  await world.must(ann, rm('/home/ann/copy'));
  await mustBeConsistent(world.state);
});

test.run();
