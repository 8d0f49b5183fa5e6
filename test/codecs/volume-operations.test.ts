import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { fromHex } from '../../src/base/bytes.ts';
import { ByteReader } from '../../src/base/codec.ts';
import { levelOfOperation } from '../../src/model/operation.ts';
import { readOperation } from '../../src/storage/meta/core/codec/operation-codec.ts';

const stored = {
  '23022f76': { kind: 'take-lease', path: '/v', quota: 'enforced' },
  '240709000001050162': {
    kind: 'copy-node',
    source: { ino: 7, version: 9 },
    times: 'kept',
    into: { directory: 5, name: 'b' },
    link: true,
  },
};

test('a lease under a quota and a hard link in a copy keep their encoding, and require level 5', () => {
  for (const [hex, expected] of Object.entries(stored)) {
    const operation = readOperation(new ByteReader(fromHex(hex)));
    assert.equal(operation, expected);
    assert.is(levelOfOperation(operation), 5);
  }
});

test.run();
