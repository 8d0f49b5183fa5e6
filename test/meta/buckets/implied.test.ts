// Implied directories: the parent directories that S3 creates for a key.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { hasAttribute, s3Attributes } from '../../../src/model/s3.ts';
import { createDirectories } from '../../../src/s3/core/changes.ts';
import { ann, ben, cy, mkdir, put } from '../access/access-world.ts';
import { mustBeConsistent } from '../lease-holder.ts';
import { TeamBucket, together, bucketPath, viaS3 } from './team-bucket.ts';

const parentOperations = (level: number, ...names: string[]) =>
  createDirectories({ bucket: 'team', place: { level } }, names, []).operations;
const implied = (path: string) =>
  ({ kind: 'make-directory', path, mode: 0o700, parents: 'make', implied: true }) as const;

for (const first of ['a', '.s3~versions'])
  test(`one level 5 operation creates the same directory in ${first} as two level 4 operations`, async () => {
    const createAtLevel = async (level: number) => {
      const bucket = await TeamBucket.create();
      await bucket.world.must(viaS3(ben), together(...parentOperations(level, first, 'b')));
      await mustBeConsistent(bucket.world.state);
      return Promise.all([first, `${first}/b`].map((name) => bucket.stat(name)));
    };
    assert.equal([parentOperations(4, first, 'b').length, parentOperations(5, first, 'b').length], [4, 2]);
    assert.equal(await createAtLevel(5), await createAtLevel(4));
  });

test('undo removes an implied directory, unless another key has been written to it', async () => {
  const bucket = await TeamBucket.create();
  const write = (name: string) =>
    bucket.world.must(viaS3(ben), together(...parentOperations(5, name), put(`${bucketPath}/${name}/k`)));
  const [alone, shared] = [await write('alone'), await write('shared')];
  await bucket.put(ben, 'shared/other');
  assert.equal([await bucket.undo(ben, shared), await bucket.undo(ben, alone)], ['ok', 'ok']);
  assert.equal(await bucket.keys(), ['shared/other']);
  assert.is((await bucket.stat('')).children, 1);
});

test('an existing directory is not marked as implied, and creating an implied directory requires write permission', async () => {
  const bucket = await TeamBucket.create();
  await bucket.world.must(ann, mkdir(`${bucketPath}/own`));
  await bucket.world.must(viaS3(ben), implied(`${bucketPath}/own`));
  assert.not.ok(hasAttribute(await bucket.stat('own'), s3Attributes.implied));
  assert.is(await bucket.world.code(viaS3(cy), implied(`${bucketPath}/new`)), 'permission-denied');
});

test('the `implied` flag is rejected below format level 5', async () => {
  const { world } = await TeamBucket.create({}, 4);
  assert.is(await world.code(viaS3(ann), implied(`${bucketPath}/new`)), 'version-unsupported');
});

test.run();
