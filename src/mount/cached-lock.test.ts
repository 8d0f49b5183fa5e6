// Two mounts contend for one lock in a fake cluster, with a manual clock.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type FakeWorld, fakeWorld } from '../../test/support/fake-client.ts';
import { limits } from '../base/limits.ts';
import type { RemoteFiles } from '../client/remote-files.ts';
import type { LockMode } from '../model/lock.ts';
import { CachedLock } from './cached-lock.ts';
import { ErrnoError } from './errno-error.ts';

const neverAborted = new AbortController().signal;

/** One machine: the lock mode that its programs hold, and the callbacks that its lease has made. */
class Machine {
  readonly events: string[] = [];
  readonly lease: CachedLock;
  needed: LockMode | undefined;

  constructor(remote: RemoteFiles, world: FakeWorld) {
    const record = (text: string) => async () => void this.events.push(text);
    this.lease = new CachedLock(
      '/f',
      {
        neededMode: () => this.needed,
        onAcquired: record('begin'),
        publish: record('publish'),
        onLost: () => this.events.push('lose'),
        onReleased: () => undefined,
      },
      { locks: remote.locks, clock: world.clock, warn: () => undefined },
    );
  }

  /** Acquires the lock as a program would, after waiting for the lease. */
  async lock(mode: LockMode, conflict: 'refuse' | 'wait' = 'wait'): Promise<void> {
    while (!this.lease.covers(mode)) await this.lease.acquire(mode, conflict, neverAborted);
    this.needed = mode;
  }

  unlock(): void {
    this.needed = undefined;
    this.lease.onUnlock('later');
  }
}

function twoMachines(): { readonly world: FakeWorld; readonly a: Machine; readonly b: Machine } {
  const world = fakeWorld();
  return { world, a: new Machine(world.files, world), b: new Machine(world.another(), world) };
}

test('an uncontended lock is requested only once', async () => {
  const { world, a } = twoMachines();
  await world.drive(a.lock('exclusive'));
  for (let times = 0; times < 10; times += 1) {
    a.unlock();
    assert.ok(a.lease.covers('exclusive'));
    await world.drive(a.lock('shared'));
    await world.drive(world.clock.advance(1000));
  }
  assert.equal(a.events, ['begin']);
});

test('an idle lock passes to another machine once the writes made under it are published', async () => {
  const { world, a, b } = twoMachines();
  await world.drive(a.lock('exclusive'));
  a.unlock();
  await world.drive(b.lock('exclusive', 'refuse'));
  assert.equal([a.events, b.events, a.lease.covers('shared')], [['begin', 'publish'], ['begin'], false]);
});

test('a lock held on another machine fails a non-blocking request with EAGAIN, and blocks a waiting request', async () => {
  const { world, a, b } = twoMachines();
  await world.drive(a.lock('exclusive'));
  const refused = await world.drive(
    b.lock('shared', 'refuse').then(
      () => undefined,
      (error: unknown) => error,
    ),
  );
  assert.is(refused instanceof ErrnoError && refused.errno, 'EAGAIN');
  const waiting = b.lock('shared');
  await world.drive(world.clock.advance(10_000));
  assert.is(b.needed, undefined);
  a.unlock();
  await world.drive(waiting);
  assert.is(b.needed, 'shared');
});

test('repeated attempts at a contended lock fail faster than the first', async () => {
  const { world, a, b } = twoMachines();
  await world.drive(a.lock('exclusive'));
  const took: number[] = [];
  for (let times = 0; times < 3; times += 1) {
    const startedMs = world.clock.monotonicMs();
    await world.drive(b.lock('exclusive', 'refuse').catch(() => undefined));
    took.push(world.clock.monotonicMs() - startedMs);
    if (times > 0) await world.drive(world.clock.advance(limits.mountLockRefusedMs));
  }
  assert.ok((took[0] ?? 0) >= limits.mountLockPatienceMs, String(took));
  assert.is(took[1], 0);
  assert.ok((took[2] ?? 0) < limits.mountLockPatienceMs / 2, String(took));
  assert.is(b.needed, undefined);
});

test('two machines that lock and unlock continuously both make progress', async () => {
  const { world, a, b } = twoMachines();
  const order: string[] = [];
  const work = async (name: string, machine: Machine): Promise<void> => {
    for (let times = 0; times < 100; times += 1) {
      await machine.lock('exclusive');
      order.push(name);
      await new Promise<void>((done) => void world.clock.schedule(10, done));
      machine.unlock();
    }
  };
  await world.drive(Promise.all([work('a', a), work('b', b)]));
  const changes = order.filter((name, at) => at > 0 && name !== order[at - 1]).length;
  assert.ok(changes >= 4 && changes <= 60, `the lock changed hands ${changes} times`);
});

test('when two machines upgrade a shared lock, the later request fails immediately', async () => {
  const { world, a, b } = twoMachines();
  await world.drive(Promise.all([a.lock('shared'), b.lock('shared')]));
  const first = a.lock('exclusive');
  await world.drive(world.clock.advance(200));
  const startedMs = world.clock.monotonicMs();
  const second = await world.drive(b.lock('exclusive', 'refuse').catch((error: unknown) => error));
  assert.ok(second instanceof ErrnoError);
  assert.ok(world.clock.monotonicMs() - startedMs < limits.mountLockPatienceMs, 'at once');
  b.unlock();
  await world.drive(first);
});

test('a machine that cannot renew its lock is notified of the loss when the lease expires', async () => {
  const { world, a } = twoMachines();
  await world.drive(a.lock('exclusive'));
  for (const name of ['tracker-1', 'tracker-2', 'tracker-3']) world.cluster.hang(name);
  for (let elapsedMs = 0; elapsedMs <= limits.lockLeaseMs; elapsedMs += 500)
    await world.drive(world.clock.advance(500));
  assert.equal([a.events, a.lease.covers('shared')], [['begin', 'lose'], false]);
});

test.run();
