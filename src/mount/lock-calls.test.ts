import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isOffshoreError } from '../base/errors.ts';
import type { Ino, LogIndex, WallMillis } from '../base/ids.ts';
import type { NodeInfo } from '../model/node-info.ts';
import { NodeTable } from './core/node-table.ts';
import type { LockRequest } from './core/range-locks.ts';
import { ManualClock } from '../../test/support/manual-clock.ts';
import { MemoryRemoteFiles } from '../../test/support/memory-remote-files.ts';
import type { FileCalls } from './file-calls.ts';
import { LockCalls } from './lock-calls.ts';
import type { MountContext } from './mount-context.ts';
import { ErrnoError } from './errno-error.ts';

const time = 0 as WallMillis;
const info = (ino: number): NodeInfo => ({
  ino: ino as Ino,
  kind: 'file',
  version: 1 as LogIndex,
  bytes: 0,
  mode: 0o644,
  uid: 0,
  gid: 0,
  links: 1,
  mtimeMs: time,
  ctimeMs: time,
});
const neverAborted = new AbortController().signal;

const closedFiles = { all: [], of: () => undefined } as unknown as FileCalls;

/** Sets up two files, with a stub of the mount context that has only what the lock calls need. */
function newCalls(): {
  readonly calls: LockCalls;
  readonly remote: MemoryRemoteFiles;
  readonly a: number;
  readonly b: number;
} {
  const table = new NodeTable({ ...info(1), kind: 'directory' });
  const [a, b] = [2, 3].map((ino) => table.enter({ parent: table.root, name: `f${ino}` }, info(ino)).id);
  const remote = new MemoryRemoteFiles();
  const device = { processOf: (thread: number) => thread };
  const context = {
    table,
    deps: { remote, clock: new ManualClock(), device, warn: () => undefined },
    forgetPages: async () => undefined,
    waitForWatch: async () => undefined,
    locator: { at: async () => undefined },
  };
  return { calls: new LockCalls(context as unknown as MountContext, closedFiles), remote, a: a ?? 0, b: b ?? 0 };
}

function whole(owner: number, mode: LockRequest['mode'] = 'exclusive'): LockRequest {
  return { family: 'record', handle: owner, owner: BigInt(owner), process: owner, start: 0n, last: 99n, mode };
}

const isErrno =
  (errno: string) =>
  (error: unknown): boolean =>
    error instanceof ErrnoError && error.errno === errno;

async function mustFail(promise: Promise<void>, isExpected: (error: unknown) => boolean): Promise<void> {
  const error = await promise.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  assert.ok(isExpected(error), String(error));
}

test('a released lock is granted to exactly one waiter', async () => {
  const { calls, a } = newCalls();
  await calls.set(a, { lock: whole(1), conflict: 'refuse' }, neverAborted);
  await mustFail(calls.set(a, { lock: whole(2), conflict: 'refuse' }, neverAborted), isErrno('EAGAIN'));
  const got: number[] = [];
  const waits = [2, 3].map((owner) =>
    calls.set(a, { lock: whole(owner), conflict: 'wait' }, neverAborted).then(() => got.push(owner)),
  );
  calls.closed(a, 1n);
  await waits[0];
  assert.equal([got, (await calls.test(a, whole(9), neverAborted))?.owner], [[2], 2n]);
  calls.unlock(a, whole(2));
  await waits[1];
  assert.equal(got, [2, 3]);
});

test('a signal interrupts the wait for a lock without acquiring it', async () => {
  const { calls, a } = newCalls();
  await calls.set(a, { lock: whole(1), conflict: 'refuse' }, neverAborted);
  const signal = new AbortController();
  const waiting = calls.set(a, { lock: whole(2), conflict: 'wait' }, signal.signal);
  signal.abort();
  await mustFail(waiting, (error) => isOffshoreError(error, 'aborted'));
  calls.released(a, 1);
  assert.is(await calls.test(a, whole(9), neverAborted), undefined);
});

test('a request that would deadlock fails with EDEADLK', async () => {
  const { calls, a, b } = newCalls();
  await calls.set(a, { lock: whole(1), conflict: 'wait' }, neverAborted);
  await calls.set(b, { lock: whole(2), conflict: 'wait' }, neverAborted);
  const waiting = calls.set(b, { lock: whole(1), conflict: 'wait' }, neverAborted);
  await mustFail(calls.set(a, { lock: whole(2), conflict: 'wait' }, neverAborted), isErrno('EDEADLK'));
  calls.closed(b, 2n);
  await waiting;
});

test('a process that has lost its lock gets EIO until it unlocks the file', async () => {
  const { calls, remote, a } = newCalls();
  await calls.set(a, { lock: whole(1), conflict: 'refuse' }, neverAborted);
  const written = (process: number): void => {
    const call = { kind: 'sync', handle: 1 } as const;
    calls.mustNotBeLost({ node: a, thread: process, call });
  };
  written(1);
  remote.lostLocks.abort();
  assert.throws(() => written(1), isErrno('EIO'));
  assert.throws(() => written(1), isErrno('EIO'));
  written(2);
  calls.unlock(a, whole(1));
  written(1);
});

test.run();
