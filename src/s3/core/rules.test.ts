import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OffshoreError } from '../../base/errors.ts';
import { MiB } from '../../base/limits.ts';
import type { ExtendedAttribute } from '../../model/extended-attribute.ts';
import { chunkBytesOfPart } from '../../model/part-chunks.ts';
import { attributeJson, s3Attributes } from '../../model/s3.ts';
import { objectRecordOf } from '../../protocol/s3-api.ts';
import { recordAttribute } from './changes.ts';
import { toS3Error } from './errors.ts';
import { keyAllows } from './key-rights.ts';
import { toDocument } from './xml.ts';

test('common multipart part sizes are split into equal chunks', () => {
  const parts = [5 * MiB, 8 * MiB, 10 * MiB, 15 * MiB, 500 * MiB, 100e6, 5 * MiB + 1];
  assert.equal(parts.map(chunkBytesOfPart), [2.5 * MiB, 4 * MiB, 2.5 * MiB, 3.75 * MiB, 4 * MiB, 4e6, 4 * MiB]);
});

test('the scope of a key covers the paths below its directory, but not siblings with the same prefix', () => {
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

test('an S3 error includes its hint, but an internal error reveals no details', () => {
  const messageOf = (...args: ConstructorParameters<typeof OffshoreError>): string =>
    toS3Error(new OffshoreError(...args)).message;
  assert.is(
    messageOf('permission-denied', { reason: 'object lock', hint: 'It is locked until 2100.' }),
    'The object is locked. It is locked until 2100.',
  );
  assert.match(messageOf('too-few-copies'), /Too few seeders.*offshore status/);
  assert.match(messageOf('disk-full'), /No space left.*Add a seeder/);
  assert.not.match(messageOf('state-damaged', { hint: 'secret' }), 'secret');
});

test('a record with a newer checksum algorithm has no field that level 4 releases would reject', () => {
  for (const [algorithm, field] of [
    ['SHA256', 'checksum'],
    ['XXHASH3', 'otherChecksum'],
  ] as const) {
    const record = { etag: 'e', checksum: { algorithm, type: 'FULL_OBJECT', value: 'AA==' } } as const;
    const node = { extended: [recordAttribute(record) as ExtendedAttribute] };
    assert.equal(attributeJson(node, s3Attributes.object), { etag: 'e', [field]: record.checksum });
    assert.equal(objectRecordOf(node), record);
  }
});

test('special characters are escaped in XML', () => {
  assert.match(toDocument(['Error', [['Key', '<a>&"\r😀]]>']]]), '<Key>&lt;a&gt;&amp;&quot;&#xd;😀]]&gt;</Key>');
});

test.run();
