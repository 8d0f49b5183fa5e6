import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MiB } from '../../base/limits.ts';
import { keyAllows } from './key-rights.ts';
import { chunkBytesOfPart } from './parts.ts';
import { toDocument } from './xml.ts';

test('the parts that clients send are cut into equal chunks', () => {
  const parts = [5 * MiB, 8 * MiB, 10 * MiB, 15 * MiB, 500 * MiB, 100e6, 5 * MiB + 1];
  assert.equal(parts.map(chunkBytesOfPart), [2.5 * MiB, 4 * MiB, 2.5 * MiB, 3.75 * MiB, 4 * MiB, 4e6, 4 * MiB]);
});

test('the folder of a key covers what is below it, and no name that begins alike', () => {
  const scopes = [{ path: '/s3/b/in', rights: ['read'] as const }, { rights: ['read', 'write'] as const }];
  assert.equal(
    ['/s3/b/in/x', '/s3/b/in', '/s3/b/inner/x', '/s3/b/'].map((path) => keyAllows(scopes, 'read', path)),
    [true, false, false, false],
  );
  assert.equal(
    [keyAllows(scopes, 'write', '/s3/b/in/x'), keyAllows(scopes, 'any', '/s3/b/'), keyAllows(scopes, 'any', '/s3/c/')],
    [false, true, false],
  );
});

test('text stays text in XML', () => {
  assert.match(toDocument(['Error', [['Key', '<a>&"\r😀]]>']]]), '<Key>&lt;a&gt;&amp;&quot;&#xd;😀]]&gt;</Key>');
});

test.run();
