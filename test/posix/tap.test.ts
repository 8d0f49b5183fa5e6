import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { exceptionsIn } from './exceptions.ts';
import { parseTap } from './tap.ts';

test('a planned check that did not run counts as a failure, and so does a missing plan', () => {
  const { passed, failed } = parseTap('1..4\nok 1\nnot ok 2 - tried x\nnot ok 3 # SKIP not here\n');
  assert.is(passed, 2);
  assert.equal(
    [...failed],
    [
      [2, 'tried x'],
      [4, 'did not run'],
    ],
  );
  assert.is(parseTap('').failed.size, 1);
});

test('known exceptions are parsed from the rows of a Markdown table', () => {
  const page = '| check | why |\n|---|---|\n| `rename/24.t: 4, 15` | because |\n| `other` | no |\n';
  assert.equal([...exceptionsIn(page)], ['rename/24.t:4', 'rename/24.t:15']);
});

test.run();
