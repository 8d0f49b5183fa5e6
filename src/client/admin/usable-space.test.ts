import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parseStorageClass, type StorageClass } from '../../model/storage-class.ts';
import type { ClusterStatus } from '../../protocol/status-api.ts';
import { historyBytes, usableSpace } from './usable-space.ts';

const seeders = ['s1', 's2', 's3'].map((name) => ({
  name,
  totalBytes: 1000,
  freeBytes: 600,
})) as unknown as ClusterStatus['seeders'];

test('usable space accounts for the redundancy of the storage class', () => {
  const usable = (name: string, of = seeders) => usableSpace({ seeders: of }, parseStorageClass(name) as StorageClass);
  assert.equal(usable('copies=3'), { totalBytes: 1000, freeBytes: 600 });
  assert.equal(usable('copies=2'), { totalBytes: 1500, freeBytes: 900 });
  assert.equal(usable('ec=2+1'), { totalBytes: 2000, freeBytes: 1200 });
  assert.equal(usable('copies=3', seeders.slice(1)), { totalBytes: 1000, freeBytes: 600 });
  assert.equal(usable('copies=3', []), { totalBytes: 0, freeBytes: 0 });
});

test('the size of history is the stored bytes minus the bytes of current files', () => {
  const classes = [{ liveBytes: 300 }, { liveBytes: 200 }] as unknown as ClusterStatus['classes'];
  assert.is(historyBytes({ classes, bytes: 100 }), 400);
  assert.is(historyBytes({ classes, bytes: 900 }), 0);
});

test.run();
