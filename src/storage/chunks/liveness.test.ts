// What listings cost on disk. What they change is tested by the contract of chunk stores.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { StoreDisk } from '../../../test/contract/chunk-store-disk.ts';
import { at, copies3 } from '../../../test/contract/chunk-store-kit.ts';
import { settle } from '../../../test/support/manual-clock.ts';

test('empty listings of a new class write nothing', async () => {
  const disk = new StoreDisk();
  const store = await disk.open();
  await settle(); // The store makes a spare segment first.
  const before = disk.steps;
  const empty = { classCode: copies3, of: 1024, index: at(1), chunks: [] };
  await store.relist(Array.from({ length: empty.of }, (_, partition) => ({ ...empty, partition })));

  assert.is(disk.steps, before);
});

test.run();
