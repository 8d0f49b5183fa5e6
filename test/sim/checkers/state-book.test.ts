// The checkers must read a batch as the store does.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { sealValue } from '../../../src/storage/kv/core/seal.ts';
import { keyHead, toBytes } from '../../../src/storage/meta/core/records/key.ts';
import { chunkTable } from '../../../src/storage/meta/core/records/records-content.ts';
import { progressTable } from '../../../src/storage/meta/core/records/records-local.ts';
import type { Table } from '../../../src/storage/meta/core/records/tables.ts';
import { StateBook } from './state-book.ts';

function put(table: Table<never, never>, name: unknown, row: unknown) {
  const key = toBytes((keyHead(1, table.number) + table.key(name as never)) as never);
  return { kind: 'put', key, value: sealValue(key, table.encode(row as never) as Uint8Array) } as const;
}

test('the last write of a row in a batch counts', () => {
  const name = { classCode: 3, chunk: 'ab'.repeat(32) };
  const condemned = { count: 0, bytes: 2048, feed: 'not-live', condemned: 7 };

  const taken = new StateBook().take([
    put(chunkTable as never, name, { count: 1, bytes: 2048, feed: 'live' }),
    put(chunkTable as never, name, condemned),
    put(progressTable as never, 'only', { index: 7, term: 1, confState: new Uint8Array(0) }),
  ]);

  assert.equal(taken, [{ ...name, row: condemned }]);
});

test.run();
