import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { LogIndex } from '../../src/base/ids.ts';
import { StateWorld } from './state-world.ts';

test('after a restore, new files do not get the inode numbers that the lost history may have used', async () => {
  const world = await StateWorld.ready();
  await world.command({ kind: 'restored', from: (world.index - 1) as LogIndex });

  await world.must({ kind: 'make-directory', path: '/d', mode: 0o755, parents: 'make' });

  assert.ok((await world.machine.queries.stat('/d', 'never')).ino > 2 ** 32);
});

test.run();
