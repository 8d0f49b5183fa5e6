// Files share an fsync of their directory, but only if it starts after their directory entries were created.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { settle } from '../../../test/support/manual-clock.ts';
import { FolderSyncs } from './folder-syncs.ts';

function disk() {
  const begun: { folder: string; end: () => void; fail: (error: Error) => void }[] = [];
  const syncs = new FolderSyncs((folder) => new Promise((end, fail) => begun.push({ folder, end, fail })));
  const ended: string[] = [];
  const place = async (folder: string, name: string) => {
    syncs.sync(folder).then(
      () => ended.push(name),
      () => ended.push(`${name} failed`),
    );
    await settle();
  };
  return { begun, ended, place };
}

test('files that arrive during a sync share the next sync', async () => {
  const { begun, ended, place } = disk();
  for (const name of ['a', 'b', 'c']) await place('/d', name);
  assert.is(begun.length, 1);
  begun[0]?.end();
  await settle();
  assert.equal(ended, ['a']);
  begun[1]?.end();
  await settle();
  assert.equal(ended, ['a', 'b', 'c']);
  assert.is(begun.length, 2);
});

test('a failed sync affects neither other directories nor later files', async () => {
  const { begun, ended, place } = disk();
  await place('/d', 'a');
  await place('/other', 'b');
  await place('/d', 'c');
  begun[0]?.fail(new Error('EIO'));
  await settle();
  assert.equal(
    begun.map(({ folder }) => folder),
    ['/d', '/other', '/d'],
  );
  begun[2]?.end();
  await settle();
  assert.equal(ended, ['a failed', 'c']);
});

test.run();
