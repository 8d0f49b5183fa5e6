import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ManifestEntry } from '../model/manifest.ts';
import { seek } from './seek.ts';

const [hole, data] = [
  { kind: 'hole', bytes: 10 },
  { kind: 'chunk', bytes: 10 },
] as [ManifestEntry, ManifestEntry];

test('the next data and the next hole are found, and unknown parts count as data', async () => {
  for (const [entries, offset, expected] of [
    [[hole, data, hole], 3, [10, 3]],
    [[hole, data, hole], 12, [12, 20]],
    [[hole, data, hole], 20, [undefined, 20]],
    [[hole, data, data], 12, [12, 30]],
    [[hole, data, data], 30, [undefined, undefined]],
    [[], 5, [5, 30]],
  ] as const) {
    const extents = { fileBytes: 30, start: 0, entries };
    assert.equal([await seek(extents, offset, 'data'), await seek(extents, offset, 'hole')], expected);
  }
});

test.run();
