// Local paths as users of Windows type them.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { resolveLocal, toWindowsPattern } from './local-paths.ts';

test('on Windows, drives, UNC paths, backslashes and the home directory resolve to forward slashes', () => {
  const cases = {
    'C:\\work\\a.bin': 'C:/work/a.bin',
    'sub\\x.txt': 'D:/here/sub/x.txt',
    '..\\..': 'D:/',
    '\\top': 'D:/top',
    'D:x': 'D:/here/x',
    '\\\\server\\share\\x': '//server/share/x',
    '/C:/from a url': 'C:/from a url',
    '~\\x': 'C:/Users/ann/x',
    '': 'D:/here',
    NUL: '//./nul',
  };
  for (const [typed, path] of Object.entries(cases))
    assert.is(resolveLocal('D:/here', typed, 'C:/Users/ann', 'windows'), path);
});

test('elsewhere, backslashes and colons are part of a name', () => {
  assert.is(resolveLocal('/here', 'C:\\a', '/home/ann', 'posix'), '/here/C:\\a');
});

test('only * and ? make a pattern of an argument on Windows', () => {
  assert.equal(['a[1].txt', '\\\\?\\C:\\a', 'a[1]\\*.txt'].map(toWindowsPattern), [
    undefined,
    undefined,
    'a\\[1\\]/*.txt',
  ]);
});

test.run();
