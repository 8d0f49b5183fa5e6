// Implied directories: the parent directories that S3 creates for a key.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { hasAttribute, s3Attributes } from '../../../src/model/s3.ts';
import { createDirectories } from '../../../src/s3/core/changes.ts';
import { ann, ben, cy, mkdir, put } from '../access/access-world.ts';
import { mustBeSound } from '../lease-holder.ts';
import { TeamBucket, together, top, viaS3 } from './team-bucket.ts';

const way = (level: number, ...names: string[]) =>
  createDirectories({ bucket: 'team', place: { level } }, names, []).operations;
const implied = (path: string) =>
  ({ kind: 'make-directory', path, mode: 0o700, parents: 'make', implied: true }) as const;

for (const first of ['a', '.s3~versions'])
  test(`one level 5 operation creates the same directory in ${first} as two level 4 operations`, async () => {
    const made = async (level: number) => {
      const bucket = await TeamBucket.make();
      await bucket.world.must(viaS3(ben), together(...way(level, first, 'b')));
      await mustBeSound(bucket.world.state);
      return Promise.all([first, `${first}/b`].map((name) => bucket.stat(name)));
    };
    assert.equal([way(4, first, 'b').length, way(5, first, 'b').length], [4, 2]);
    assert.equal(await made(5), await made(4));
  });

test('undo removes an implied directory, unless another key has been written to it', async () => {
  const bucket = await TeamBucket.make();
  const write = (name: string) => bucket.world.must(viaS3(ben), together(...way(5, name), put(`${top}/${name}/k`)));
  const [alone, shared] = [await write('alone'), await write('shared')];
  await bucket.put(ben, 'shared/other');
  assert.equal([await bucket.undo(ben, shared), await bucket.undo(ben, alone)], ['ok', 'ok']);
  assert.equal(await bucket.keys(), ['shared/other']);
  assert.is((await bucket.stat('')).children, 1);
});

test('an existing directory is not marked as implied, and creating an implied directory requires write permission', async () => {
  const bucket = await TeamBucket.make();
  await bucket.world.must(ann, mkdir(`${top}/own`));
  await bucket.world.must(viaS3(ben), implied(`${top}/own`));
  assert.not.ok(hasAttribute(await bucket.stat('own'), s3Attributes.implied));
  assert.is(await bucket.world.code(viaS3(cy), implied(`${top}/new`)), 'permission-denied');
});

test('the `implied` flag is rejected below format level 5', async () => {
  const { world } = await TeamBucket.make({}, 4);
  assert.is(await world.code(viaS3(ann), implied(`${top}/new`)), 'version-unsupported');
});

test.run();
