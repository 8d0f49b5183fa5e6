import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Clock } from '../../base/clock.ts';
import { limits } from '../../base/limits.ts';
import { AbandonedChunks } from './abandoned-chunks.ts';

const name = { classCode: 3, chunk: 'ab'.repeat(32) } as Parameters<AbandonedChunks['stateOf']>[0];

test('a rescued chunk survives the report of every seeder, until its mark expires', () => {
  let nowMs = 0;
  const chunks = new AbandonedChunks({ clock: { monotonicMs: () => nowMs } as Clock });
  chunks.abandon(name);
  assert.is(chunks.stateOf(name), 'abandoned');
  chunks.rescue(name);
  assert.equal([chunks.stateOf(name), chunks.stateOf(name)], ['rescued', 'rescued']);
  nowMs = limits.abandonedMsMax;
  assert.is(chunks.stateOf(name), undefined);
});

test.run();
