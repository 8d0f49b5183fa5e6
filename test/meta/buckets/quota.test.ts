// A user cannot remove or evade a quota that root has set.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Operation } from '../../../src/model/operation.ts';
import { ann, mkdir, mv, put, rm, root } from '../access/access-world.ts';
import { mustBeSound } from '../lease-holder.ts';
import { TeamBucket, top, viaS3 } from './team-bucket.ts';

const quota = (path: string, inodes: number): Operation => ({ kind: 'set-quota', path, quota: { inodes } });

test('only root can remove, rename or replace a directory that has a quota', async () => {
  const { world } = await TeamBucket.make();
  await world.must(ann, mkdir('/s3/spare'));
  const made = await world.must(ann, mkdir('/home/ann/videos'));
  await world.must(root, quota(top, 1), quota('/home/ann/videos', 1));
  const attempts = [top, '/home/ann/videos'].flatMap((path): Operation[] => [
    rm(path),
    mv(path, `${path}2`),
    mv('/s3/spare', path),
    { kind: 'rename', from: '/s3/spare', to: path, replace: 'exchange' },
  ]);
  attempts.push({ kind: 'take-back', change: { index: made, position: 0 }, conflicts: 'overrule' });
  for (const attempt of attempts)
    assert.is(await world.code(ann, attempt), 'permission-denied', JSON.stringify(attempt));
  assert.is(await world.code(viaS3(ann), rm(top)), 'permission-denied');
  await world.must(root, rm(top));
});

test('a restored directory keeps its current quota and must fit in it, and a copy has no quota', async () => {
  const bucket = await TeamBucket.make();
  const { world } = bucket;
  const small = await world.must(ann, put(`${top}/a`));
  const large = await world.must(ann, put(`${top}/b`), put(`${top}/c`));
  await world.must(ann, rm(`${top}/b`), rm(`${top}/c`));
  const limited = await world.must(root, quota(top, 2));
  assert.match(await world.restore(ann, top, large).then(String, String), 'quota-exceeded');
  await world.restore(ann, top, small);
  assert.equal((await bucket.stat('')).quota, { inodes: 2 });
  await world.restore(ann, top, limited, '/home/ann/copy');
  await world.must(ann, rm('/home/ann/copy'));
  await mustBeSound(world.state);
});

test.run();
