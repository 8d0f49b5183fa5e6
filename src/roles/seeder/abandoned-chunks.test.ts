import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Clock } from '../../base/clock.ts';
import { AbandonedChunks } from './abandoned-chunks.ts';

const name = { classCode: 3, chunk: 'ab'.repeat(32) } as Parameters<AbandonedChunks['take']>[0];

test('a chunk that is stored again between two condemnations survives the second, but not a third', () => {
  const chunks = new AbandonedChunks({ clock: { monotonicMs: () => 0 } as Clock });
  chunks.abandon(name);
  assert.is(chunks.take(name), 'abandoned');
  chunks.rescue(name);
  assert.equal([chunks.take(name), chunks.take(name)], ['rescued', undefined]);
});

test.run();
