// The limits and ordering of the relay buffer pool. A buffer must never have two borrowers at once.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../base/limits.ts';
import { BufferPool, type BorrowedBuffer } from './buffer-pool.ts';

function borrow(buffers: BufferPool, borrower: string, count: number): BorrowedBuffer[] {
  const leases: BorrowedBuffer[] = [];
  for (let i = 0; i < count; i += 1) buffers.acquire(borrower, (lease) => leases.push(lease));
  return leases;
}

test('a borrower is limited to its share, and gets another buffer when it returns one', () => {
  const buffers = new BufferPool();
  const leases = borrow(buffers, 'a', limits.relayBuffersPerSeederMax + 2);
  assert.is(leases.length, limits.relayBuffersPerSeederMax);
  assert.is(new Set(leases.map((lease) => lease.bytes.buffer)).size, leases.length, 'each buffer is lent once');
  assert.is(borrow(buffers, 'b', 1).length, 1, 'others do not wait behind it');
  leases[0]?.release();
  assert.is(leases.length, limits.relayBuffersPerSeederMax + 1);
});

test('when the pool is exhausted, borrowers wait in order and can cancel', () => {
  const buffers = new BufferPool();
  const all = Array.from({ length: limits.relayBuffersMax / limits.relayBuffersPerSeederMax }, (_, i) =>
    borrow(buffers, `borrower ${i}`, limits.relayBuffersPerSeederMax),
  );
  assert.is(all.flat().length, limits.relayBuffersMax);
  const served: string[] = [];
  const stop = buffers.acquire('first', () => served.push('first'));
  buffers.acquire('second', () => served.push('second'));
  stop();
  all[0]?.[0]?.release();
  assert.equal(served, ['second']);
});

test('moving bytes out of a buffer preserves them, and still counts towards the share of the borrower', () => {
  const buffers = new BufferPool({ onFree: (bytes) => bytes.fill(0) });
  const leases = borrow(buffers, 'a', limits.relayBuffersPerSeederMax);
  const [first] = leases;
  assert.ok(first !== undefined);
  first.bytes.set([1, 2, 3]);
  first.moveOut(3, 5);
  assert.equal([...first.bytes], [1, 2, 3, 0, 0]);
  assert.is(borrow(buffers, 'a', 1).length, 0);
  first.release();
  assert.throws(() => first.release());
});

test('a returned buffer is reused', () => {
  const buffers = new BufferPool();
  const [lease] = borrow(buffers, 'a', 1);
  const memory = lease?.bytes.buffer;
  lease?.release();
  assert.is(borrow(buffers, 'b', 1)[0]?.bytes.buffer, memory);
});

test.run();
