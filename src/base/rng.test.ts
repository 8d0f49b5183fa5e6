import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { randomId } from './random-id.ts';
import { seededRng } from './rng.ts';

test('every word of a long seed affects the generated ids', () => {
  const words = [[], [1], [0, 1], [0, 0, 1]];
  assert.is(new Set(words.map((more) => randomId(seededRng(7, ...more)))).size, words.length);
});

test.run();
