// The rules for names that reach a local disk. Wine accepts names that Windows does not, so they are tested here.

import { posix, win32 } from 'node:path';
import fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runs } from '../../../test/support/properties.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { fromDiskName, type NameRules, spellDiskPath, toDiskName } from './disk-names.ts';

function stored(name: string, rules: NameRules): string | undefined {
  try {
    return toDiskName(name, rules);
  } catch (error) {
    if (isOffshoreError(error, 'invalid-name')) return undefined;
    throw error;
  }
}

const pieces = [...'./\\: *?"<>|\0\n\uf02e\uf020\uf03a\uf05cé', '..', 'C:', 'con', 'NUL', 'a'];
const names = fc.array(fc.constantFrom(...pieces), { maxLength: 5 }).map((parts) => parts.join(''));

test('a stored name is one entry of its directory, and can be read back', () => {
  fc.assert(
    fc.property(names, (name) => {
      for (const [rules, paths, top] of [
        ['posix', posix, '/top'],
        ['windows', win32, 'C:\\top'],
      ] as const) {
        const onDisk = stored(name, rules);
        if (onDisk === undefined) continue;
        assert.is(paths.resolve(top, onDisk), `${top}${paths.sep}${onDisk}`);
        assert.is(paths.basename(onDisk), onDisk);
        assert.is(fromDiskName(onDisk, rules), name);
        assert.is(spellDiskPath(name, rules), onDisk);
        if (rules === 'windows') assert.not.match(onDisk, /[:*?"<>|\\\n]|[. ]$/);
      }
    }),
    runs(3000),
  );
});

test('a local name is listed only if it leads back to the same file', () => {
  fc.assert(
    fc.property(names, (onDisk) => {
      const name = fromDiskName(onDisk, 'windows');
      if (name !== undefined) assert.is(toDiskName(name, 'windows'), onDisk);
    }),
    runs(3000),
  );
});

test('Windows gets substitutes for separators, drives, streams and a final dot or space', () => {
  assert.equal(
    ['..\\..\\escaped.txt', 'C:x', 'a:b', '.. ', 'end.', 'Grüße.txt'].map((name) => stored(name, 'windows')),
    ['..\uf05c..\uf05cescaped.txt', 'C\uf03ax', 'a\uf03ab', '..\uf020', 'end\uf02e', 'Grüße.txt'],
  );
});

test('Windows refuses device names in any case and with any extension, but not names that begin like one', () => {
  for (const name of [
    'CON',
    'nul',
    'Aux.tar.gz',
    'PRN .txt',
    'COM1',
    'lpt9.log',
    'COM²',
    'CONIN$',
    'conout$.x',
    'a\tb',
  ])
    assert.equal([stored(name, 'windows'), stored(name, 'posix')], [undefined, name]);
  for (const name of ['console', 'COM10', 'null.txt', '.con', 'a.con']) assert.is(stored(name, 'windows'), name);
});

test('no system stores a name that leaves its directory', () => {
  for (const name of ['', '.', '..', 'a/b', '/', 'a\0'])
    assert.equal([stored(name, 'windows'), stored(name, 'posix')], [undefined, undefined]);
});

test.run();
