// Commands that messages suggest must be quoted so that a shell passes their arguments unchanged.

import { execFileSync } from 'node:child_process';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { shellWord } from '../../src/base/shell-word.ts';

const names = [
  'plain/path-1.txt',
  'two words',
  "it's",
  '$HOME',
  '`id`',
  'a\nb',
  '~',
  '-n',
  '*',
  'a=b',
  'äöü',
  '"',
  '\\',
  '#x',
  '',
];

test('bash parses each quoted word back to the original text', () => {
  const line = `printf '%s\\0' ${names.map(shellWord).join(' ')}`;
  const read = execFileSync('bash', ['-c', line], { encoding: 'utf8' });
  assert.equal(read.split('\0').slice(0, -1), names);
});

test('a word that needs no quoting is left unchanged', () => {
  assert.is(shellWord('/Photos/2026/a-b_c.jpg'), '/Photos/2026/a-b_c.jpg');
});

test.run();
