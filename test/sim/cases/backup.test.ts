import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { worlds } from '../worlds.ts';

test('every complete point restores after runners, trackers and the target have failed', async () => {
  const { violation, faults } = await worlds.backup(1);
  assert.is(violation, undefined);
  assert.ok(faults['pack-deleted'], 'the seed must prune');
});

test.run();
