import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { hour } from '../../base/limits/measures.ts';
import type { Clock } from '../../base/clock.ts';
import { sizeWarnings } from '../../model/cluster-size.ts';
import { ChangeRate } from './change-rate.ts';

test('the changes of the last day are counted, also across a new snapshot', () => {
  let nowMs = 0;
  const rate = new ChangeRate({ monotonicMs: () => nowMs } as Clock);
  rate.record(100);
  nowMs = 23 * hour;
  for (const total of [150, 0, 7]) rate.record(total);
  assert.is(rate.lastDay(), 157);
  nowMs = 25 * hour;
  assert.is(rate.lastDay(), 57);
});

test('each stated size is warned of from four fifths', () => {
  const size = (share: number) => ({
    ...{ inodes: share * 1e8, bytes: share * 4e14, changesPerDay: share * 1e8 },
    seeders: Array.from({ length: share * 200 }),
  });
  assert.equal(sizeWarnings(size(0.79)), []);
  assert.equal(sizeWarnings(size(0.8)), [
    'This cluster has 80,000,000 files, and one cluster is for 100,000,000 files. Plan a second one.',
    'This cluster has 320 TB, and one cluster is for 400 TB. Plan a second one.',
    'This cluster has 160 disks, and one cluster is for 200 disks. Plan a second one.',
    'This cluster has 80,000,000 changes a day, and one cluster is for 100,000,000 changes a day. Plan a second one.',
  ]);
});

test.run();
