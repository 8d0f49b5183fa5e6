// The checksum over inventory reports must detect any difference between two sets of reports.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { LogIndex } from '../base/ids.ts';
import type { InventoryReport } from './feed.ts';
import { ReportSum } from './report-sum.ts';
import { classCode } from './storage-class.ts';

const report: InventoryReport = {
  classCode: classCode({ kind: 'copies', copies: 3 }),
  partition: 7,
  of: 1024,
  index: 50 as LogIndex,
  count: 3,
  digest: 'a'.repeat(32),
  others: 0,
  deletionsPending: 0,
};

function sumOf(...reports: readonly InventoryReport[]): string {
  const sum = new ReportSum();
  for (const each of reports) sum.toggle(each);
  return sum.text;
}

test('the checksum is independent of the order in which reports are added and removed', () => {
  const other = { ...report, partition: 8 };
  assert.is(sumOf(report, other), sumOf(other, report));
  assert.is(sumOf(report, other, report), sumOf(other));
  assert.is(sumOf(report, report), '0'.repeat(16));
  assert.match(sumOf(report), /^[0-9a-f]{16}$/);
});

test('changing a field of a report changes the checksum', () => {
  const wanted = { chunks: 1, bytes: 10, sum: 'b'.repeat(32) };
  const changes: readonly Partial<InventoryReport>[] = [
    { partition: 8 },
    { of: 512 },
    { index: 51 as LogIndex },
    { count: 4 },
    { digest: 'c'.repeat(32) },
    { others: 1 },
    { deletionsPending: 1 },
    { wanted },
    { wanted: { ...wanted, chunks: 2 } },
  ];
  const sums = new Set([sumOf(report), ...changes.map((change) => sumOf({ ...report, ...change }))]);
  assert.is(sums.size, 1 + changes.length);
});

test('identical changes in two partitions do not cancel out', () => {
  const partitions = Array.from({ length: 64 }, (_, partition) => ({ ...report, partition }));
  const sums = partitions.map((one) => sumOf(one, { ...one, index: 51 as LogIndex }));
  assert.is(new Set(sums).size, 64);
});

test.run();
