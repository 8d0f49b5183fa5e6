import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { fitTable } from './fit-table.ts';
import { wrapRows, wrapText } from './wrap-text.ts';

test('lines wrap between words, and a long word is not split', () => {
  assert.equal(wrapText('one two three\n  in http://127.0.0.1:7001', 9), [
    'one two',
    'three',
    '  in',
    'http://127.0.0.1:7001',
  ]);
});

test('two-column lines are aligned as a table, and wrap within the second column', () => {
  assert.equal(wrapText('a  first thing is this long\nlong  x\nend', 26), [
    'a     first thing is this',
    '      long',
    'long  x',
    'end',
  ]);
});

test('a name that is too wide for its column gets its own line', () => {
  const name = `--${'x'.repeat(40)}`;
  assert.equal(
    wrapRows(
      [
        ['-a', 'all'],
        [name, 'much'],
      ],
      60,
    ),
    [`  -a${' '.repeat(26)}all`, `  ${name}`, `${' '.repeat(30)}much`],
  );
});

test('a table drops its least important columns until it fits', () => {
  const rows = [
    ['tracker-1', 'term 2', 'lag 0'],
    ['tracker-2', 'term 2', 'lag 0'],
  ];
  assert.equal(fitTable(rows, { width: 24, optionalColumns: [1] }), [
    'tracker-1  term 2  lag 0',
    'tracker-2  term 2  lag 0',
  ]);
  assert.equal(fitTable(rows, { width: 23, optionalColumns: [1, 2] }), ['tracker-1  lag 0', 'tracker-2  lag 0']);
});

test.run();
