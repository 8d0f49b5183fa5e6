import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ClusterAge, LogIndex } from '../../../../base/ids.ts';
import { day, hour } from '../../../../base/limits/measures.ts';
import { judgeClock } from './judge-clock.ts';
import { afterReview, noTimeRecord, type TimeRecord } from './time-record.ts';
import { latestMsOf, safeMsOf } from './trusted-time.ts';

const start = Date.UTC(2027, 0, 1);
const at = (age: number, wallMs: number) => ({ age: age as ClusterAge, wallMs });

function review(record: TimeRecord, age: number, expectedMs: number, clockMs: number, peersMs: number[] = []) {
  const verdict = judgeClock({ record, age: age as ClusterAge, expectedMs, clockMs, peersMs });
  const place = { index: (age + 1) as LogIndex, age: age as ClusterAge };
  return { verdict: verdict?.verdict, record: verdict ? afterReview(record, verdict, place) : record };
}

test('a clock is doubted if it is behind, far ahead or outvoted', () => {
  const verdictOn = (clockMs: number, peersMs?: number[]) => review(noTimeRecord, 0, start, clockMs, peersMs).verdict;
  assert.equal(
    [verdictOn(0), verdictOn(start - hour), verdictOn(start + 31 * day), verdictOn(start + day, [start, start])],
    ['doubted', 'doubted', 'doubted', 'doubted'],
  );
  assert.equal([verdictOn(start + 29 * day), verdictOn(start + day, [start + day, start])], ['believed', 'believed']);
});

test('a doubted clock is believed when it has agreed with itself for a day, unless it is before 2020', () => {
  for (const [clockMs, verdict] of [
    [start + 400 * day, 'confirmed'],
    [0, undefined],
  ] as const) {
    const { record } = review(noTimeRecord, 0, start, clockMs);
    assert.is(review(record, day - 1, start + day - 1, clockMs + day - 1).verdict, undefined);
    assert.is(review(record, day, start + day, clockMs + day).verdict, verdict);
  }
});

test('the safe time ignores a leap for a day', () => {
  const { record } = review(noTimeRecord, 0, start, start + 10 * day);
  assert.is(safeMsOf(record, at(day - 1, start + 11 * day - 1)), start + day - 1);
  assert.is(safeMsOf(record, at(day, start + 11 * day)), start + 11 * day);
});

test('a clock that is corrected later does not move changes before a downtime into the past', () => {
  const doubted = review(noTimeRecord, 0, start, 0).record;
  const mended = review(doubted, 1000, start + 1000, start + 1000).record;
  const place = { index: 9000 as LogIndex, age: 9000 as ClusterAge };
  const setBack = afterReview(
    mended,
    { verdict: 'confirmed', expectedMs: start + 9 * day, clockMs: start + 2 * hour },
    place,
  );
  assert.is(latestMsOf(setBack, 5000, at(2000, start + hour)), start + hour);
});

test.run();
