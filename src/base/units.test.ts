import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { exactMillis, parseBytes, parseMillis, parseStoredMillis } from './units.ts';

test('sizes: K and KiB are 1024, KB is 1000, no unit is bytes', () => {
  const cases: readonly [string, number | undefined][] = [
    ['0', 0], ['17', 17], ['17B', 17], ['1K', 1024], ['1k', 1024], ['1KiB', 1024], ['1KB', 1000], ['1.5G', 1_610_612_736], ['10 MB', 10_000_000],
    ['', undefined], ['K', undefined], ['-1', undefined], ['1iB', undefined], ['1X', undefined], ['1e3', undefined], ['99999999P', undefined],
  ];
  for (const [text, bytes] of cases) assert.is(parseBytes(text), bytes, text);
});

test('durations: a bare number is seconds', () => {
  const cases: readonly [string, number | undefined][] = [
    ['1', 1000], ['250ms', 250], ['1.5s', 1500], ['5m', 300_000], ['2h', 7_200_000], ['7d', 604_800_000], ['', undefined], ['5M', undefined], ['-1s', undefined],
  ];
  for (const [text, ms] of cases) assert.is(parseMillis(text), ms, text);
});

test('durations may have long units and several parts', () => {
  const [hour, day] = [3_600_000, 86_400_000];
  const cases: readonly [string, number | undefined][] = [
    ['1w', 7 * day], ['2 days', 2 * day], ['2D', 2 * day], ['1 Week', 7 * day], ['a day', day], ['1h30m', 1.5 * hour], ['1 day, 2 hours and 30 min', 26.5 * hour],
    ['6 months', 180 * day], ['1y', 365 * day], [' 12h\r', 12 * hour], ['1h30', undefined], ['1,5h', undefined], ['2 dais', undefined], ['days', undefined], ['1h x', undefined],
  ];
  for (const [text, ms] of cases) assert.is(parseMillis(text), ms, text);
});

test('replicated settings keep the grammar that older trackers have', () => {
  assert.equal(['7d', '1.5 h', '90', '1w', '2 days', '1h30m', '2D'].map(parseStoredMillis), [604_800_000, 5_400_000, 90_000, undefined, undefined, undefined, undefined]);
});

test('a duration is written so that it is read as the same again', () => {
  const cases: readonly [number, string][] = [[0, '0s'], [1500, '1500ms'], [90_000, '90s'], [7_200_000, '2h'], [604_800_000, '7d'], [3_153_600_000_000, '36500d']];
  for (const [ms, text] of cases) assert.equal([exactMillis(ms), parseMillis(text)], [text, ms]);
});

test.run();
