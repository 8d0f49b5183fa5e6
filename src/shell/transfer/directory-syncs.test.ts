// Files share an fsync of their directory, but only if it starts after their directory entries were created.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { settle } from '../../../test/support/manual-clock.ts';
import { DirectorySyncs } from './directory-syncs.ts';

function disk() {
  const started: { folder: string; end: () => void; fail: (error: Error) => void }[] = [];
  const syncs = new DirectorySyncs((folder) => new Promise((end, fail) => started.push({ folder, end, fail })));
  const completed: string[] = [];
  const place = async (folder: string, name: string) => {
    syncs.sync(folder).then(
      () => completed.push(name),
      () => completed.push(`${name} failed`),
    );
    await settle();
  };
  return { begun: started, ended: completed, place };
}

test('files that arrive during a sync share the next sync', async () => {
  const { begun: started, ended: completed, place } = disk();
  for (const name of ['a', 'b', 'c']) await place('/d', name);
  assert.is(started.length, 1);
  started[0]?.end();
  await settle();
  assert.equal(completed, ['a']);
  started[1]?.end();
  await settle();
  assert.equal(completed, ['a', 'b', 'c']);
  assert.is(started.length, 2);
});

test('a failed sync affects neither other directories nor later files', async () => {
  const { begun: started, ended: completed, place } = disk();
  await place('/d', 'a');
  await place('/other', 'b');
  await place('/d', 'c');
  started[0]?.fail(new Error('EIO'));
  await settle();
  assert.equal(
    started.map(({ folder }) => folder),
    ['/d', '/other', '/d'],
  );
  started[2]?.end();
  await settle();
  assert.equal(completed, ['a failed', 'c']);
});

test.run();
