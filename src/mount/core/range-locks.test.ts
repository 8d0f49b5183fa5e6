import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isDeadlock, type LockRequest, RangeLocks } from './range-locks.ts';

/** Parses a lock: `1 2-5 x` is an exclusive lock of owner 1 on bytes 2 to 5. */
function lock(text: string, more: Partial<LockRequest> = {}): LockRequest {
  const [owner = '', range = '', mode] = text.split(' ');
  const [start = '', last = ''] = range.split('-');
  return {
    family: 'record',
    handle: 1,
    owner: BigInt(owner),
    process: 0,
    start: BigInt(start),
    last: BigInt(last),
    mode: mode === 'x' ? 'exclusive' : 'shared',
    ...more,
  };
}

function locksOf(...texts: readonly string[]): RangeLocks {
  const locks = new RangeLocks();
  for (const text of texts) locks.set(lock(text));
  return locks;
}

/** Lists the locks that conflict with an exclusive lock of an unrelated owner. */
function shown(locks: RangeLocks): readonly string[] {
  return locks
    .conflicts(lock('99 0-1000 x'))
    .map(({ owner, start, last, mode }) => `${owner} ${start}-${last} ${mode === 'exclusive' ? 'x' : 's'}`);
}

test('locks of different owners conflict only if they overlap and one is exclusive', () => {
  const locks = locksOf('1 10-19 x', '2 30-39 s');
  assert.is(locks.conflicts(lock('3 0-9 x')).length, 0);
  assert.is(locks.conflicts(lock('3 19-25 s')).length, 1);
  assert.is(locks.conflicts(lock('3 30-39 s')).length, 0);
  assert.is(locks.conflicts(lock('3 39-50 x')).length, 1);
  assert.is(locks.conflicts(lock('1 0-25 x')).length, 0);
});

test('fcntl locks and flock locks do not conflict', () => {
  assert.is(locksOf('1 0-9 x').conflicts(lock('2 0-9 x', { family: 'flock' })).length, 0);
});

test('converting or unlocking the middle of a range splits the lock', () => {
  const locks = locksOf('1 0-99 x', '1 40-49 s');
  assert.equal(shown(locks), ['1 0-39 x', '1 40-49 s', '1 50-99 x']);
  locks.clear(lock('1 45-54'));
  assert.equal(shown(locks), ['1 0-39 x', '1 40-44 s', '1 55-99 x']);
  locks.set(lock('1 0-99 x'));
  assert.equal(shown(locks), ['1 0-99 x']);
});

test('adjacent locks with the same owner and mode are merged', () => {
  assert.equal(shown(locksOf('1 0-4 s', '1 10-14 s', '1 5-9 s', '2 15-19 s')), ['1 0-14 s', '2 15-19 s']);
});

test('the lock mode of a file is the strongest mode of its ranges', () => {
  assert.equal(
    [locksOf().mode, locksOf('1 0-1 s').mode, locksOf('1 0-1 s', '2 5-6 x').mode],
    [undefined, 'shared', 'exclusive'],
  );
});

test('closing a descriptor releases the record locks of its process, and releasing a handle releases its locks', () => {
  const locks = locksOf('1 0-4 s', '2 0-4 s');
  locks.set(lock('1 0-9 s', { family: 'flock', handle: 7 }));
  locks.clearRecords(1n);
  assert.equal(shown(locks), ['2 0-4 s']);
  assert.is(locks.mode, 'shared');
  locks.clearRecords(2n);
  assert.is(locks.mode, 'shared');
  locks.clearHandle(7);
  assert.is(locks.mode, undefined);
});

test('a cycle of waiting owners is a deadlock, but a chain is not', () => {
  const waits = new Map([
    [2n, [3n]],
    [3n, [1n, 4n]],
  ]);
  const blockersOf = (owner: bigint): readonly bigint[] => waits.get(owner) ?? [];
  assert.ok(isDeadlock(1n, [2n], blockersOf));
  assert.not.ok(isDeadlock(5n, [2n], blockersOf));
});

test.run();
