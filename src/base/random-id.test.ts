// Ordered ids sort by their second, and are well formed with any clock.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { orderedId } from './random-id.ts';
import { seededRng } from './rng.ts';

const rng = seededRng(1);
const idAt = (wallMs: number) => orderedId(rng, { wallMs: () => wallMs });

test('ids of later seconds sort later', () => {
  const ids = Array.from({ length: 100 }, (_, at) => idAt(Date.UTC(2027, 0, 1) + at * 1000));

  assert.equal(ids.toSorted(), ids);
});

test('a clock that stands still or is far off yields distinct ids of 32 digits', () => {
  const ids = [0, 0, -5000, -5000, Date.UTC(9999, 0), Date.UTC(9999, 0)].map(idAt);

  assert.is(new Set(ids).size, ids.length);
  for (const id of ids) assert.match(id, /^[0-9a-f]{32}$/);
});

test.run();
