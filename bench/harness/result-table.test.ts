import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { fullSizes } from './bench.ts';
import type { Better, Result } from './result.ts';
import { tableOf } from './result-table.ts';

const ours = { name: 'offshore', figures: [100, 120, 110], peakMiB: {} };

function comparedWith(name: string, figure: number, better: Better = 'more'): Result {
  const reference = { name, figures: [figure], peakMiB: {} };
  const unit = better === 'more' ? 'MB/s' : 's';
  return { name: `put, beside ${name}`, unit, better, ours, reference, ratio: 110 / figure };
}

function linesOf(...results: Result[]): string[] {
  const report = { row: 'large', about: '', date: '', machine: '', sizes: fullSizes, packages: [], results };
  return tableOf([{ row: 'large', prefix: 'S3', results: /^put/ }], [report])
    .trim()
    .split('\n')
    .slice(2);
}

test('a rate is shown beside the reference with the highest rate', () => {
  assert.equal(linesOf(comparedWith('A', 55), comparedWith('B', 220)), [
    '| S3: put | MB/s | 110 (100–120) | B | 220 | 0.50 |',
  ]);
});

test('a time is shown beside the reference with the shortest time, and twice that time is half the speed', () => {
  const lines = linesOf(comparedWith('A', 55, 'less'), comparedWith('B', 220, 'less'));
  assert.equal(lines, ['| S3: put | s | 110 (100–120) | A | 55.0 | 0.50 |']);
});

test('a run without a selected result is rejected', () => {
  assert.throws(() => linesOf({ ...comparedWith('A', 55), name: 'get' }), /large has no result/);
});

test('a run in which a reference could not take part is rejected', () => {
  const withoutReference: Result = { name: 'put, beside B', unit: 'MB/s', better: 'more', ours };
  assert.throws(() => linesOf(comparedWith('A', 55), withoutReference), /"put, beside B" has no result/);
});

test.run();
