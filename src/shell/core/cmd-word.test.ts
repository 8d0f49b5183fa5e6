// Quoting for cmd.exe. Wine expands variables even after a caret, so its proof cannot cover percent signs.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { cmdWord } from './cmd-word.ts';

test('operators, variables, quotes and a final backslash stay text', () => {
  assert.equal(['C:\\a\\*.txt', '', 'x&y', 'a b\\', '%PATH%', 'a"&b'].map(cmdWord), [
    'C:\\a\\*.txt',
    '""',
    '"x&y"',
    '"a b\\\\"',
    '^"^%PATH^%^"',
    '^"a\\^"^&b^"',
  ]);
});

test.run();
