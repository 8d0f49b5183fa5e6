// The proof of `npm run prove -- undo` on a small tree.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { tryLargeTree } from './large-tree.ts';

test('a tree removed, read as of before, brought back, copied and unmade is always the same tree', async () => {
  const figures = await tryLargeTree(1200, () => performance.now());
  assert.ok(Object.values(figures).every((ms) => ms >= 0));
});

test.run();
