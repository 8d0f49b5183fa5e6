import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { durationText, listText, sizeText } from './human-format.ts';

test('a size that rounds to 1000 is shown in the next unit', () => {
  assert.equal([0, 1, 999, 1000, 9949, 9951, 999_600, 4.1e6].map(sizeText), [
    '0 bytes',
    '1 byte',
    '999 bytes',
    '1.0 KB',
    '9.9 KB',
    '10 KB',
    '1.0 MB',
    '4.1 MB',
  ]);
});

test('durations and lists are formatted readably', () => {
  assert.equal([0, 89_000, 90_000, 7_200_000, 7 * 86_400_000].map(durationText), [
    '1 s',
    '89 s',
    '2 min',
    '2 h',
    '7 days',
  ]);
  assert.equal(
    ['a', 'ab', 'abcd', 'abcde'].map((names) => listText([...names])),
    ['a', 'a and b', 'a, b, c and d', 'a, b, c and 2 more'],
  );
});

test.run();
