// The disk I/O that listings cause. Their effects are covered by the chunk store contract suite.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { StoreDisk } from '../../../test/contract/chunk-store-disk.ts';
import { at, copies3 } from '../../../test/contract/chunk-store-kit.ts';
import { settle } from '../../../test/support/manual-clock.ts';

test('empty listings of a new class write nothing', async () => {
  const disk = new StoreDisk();
  const store = await disk.open();
  await settle(); // Let the store create its spare segment first.
  const before = disk.steps;
  const empty = { classCode: copies3, of: 1024, index: at(1), chunks: [] };
  await store.relist(Array.from({ length: empty.of }, (_, partition) => ({ ...empty, partition })));

  assert.is(disk.steps, before);
});

test.run();
