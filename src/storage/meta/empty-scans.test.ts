// The cache of empty ranges. An entry is valid until its table changes, and only for views at the indexes that it
// covers.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { EmptyScans } from './empty-scans.ts';
import { keyHeads } from './core/draft.ts';
import type { Key } from './core/records/key.ts';
import { changeTable } from './core/records/records-change.ts';
import { feedTable } from './core/records/records-data.ts';

const heads = keyHeads(1);
const at = (index: number): LogIndex => index as LogIndex;
const keyOf = (table: { readonly number: number }): Key => `${heads[table.number]}row` as Key;

test('a range is cached as empty until its table changes', () => {
  const scans = new EmptyScans(at(5));
  scans.add(feedTable.number, 'a', at(5));
  scans.record([keyOf(changeTable)], at(6));
  assert.is(scans.has(feedTable.number, 'a', at(5)), true);
  assert.is(scans.has(feedTable.number, 'a', at(6)), true);
  assert.is(scans.has(feedTable.number, 'b', at(6)), false);
  assert.is(scans.has(changeTable.number, 'a', at(6)), false);

  scans.record([keyOf(feedTable)], at(7));
  assert.is(scans.has(feedTable.number, 'a', at(7)), false);
  scans.add(feedTable.number, 'a', at(7));
  assert.is(scans.has(feedTable.number, 'a', at(7)), true);
});

test('the cache misses for a view that is newer than the cache or older than the scan', () => {
  const scans = new EmptyScans(at(5));
  scans.add(feedTable.number, 'a', at(5));
  assert.is(scans.has(feedTable.number, 'a', at(6)), false);
  assert.is(scans.has(feedTable.number, 'a', at(4)), false);
});

test('a scan of an older view is ignored if the table has changed since', () => {
  const scans = new EmptyScans(at(5));
  scans.record([keyOf(feedTable)], at(6));
  scans.add(feedTable.number, 'a', at(5));
  assert.is(scans.has(feedTable.number, 'a', at(6)), false);
});

test('the oldest ranges are evicted', () => {
  const scans = new EmptyScans(at(5));
  for (let range = 0; range <= limits.emptyScansMax; range += 1) scans.add(feedTable.number, String(range), at(5));
  assert.is(scans.has(feedTable.number, '0', at(5)), false);
  assert.is(scans.has(feedTable.number, '1', at(5)), true);
});

test.run();
