// Advisory locks as a client holds them: waiting, renewing, and noticing a loss.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OffshoreError } from '../../src/base/errors.ts';
import { limits, minute } from '../../src/base/limits.ts';
import { assertRejects } from '../contract/file-outcomes.ts';
import { fakeWorld } from '../support/fake-client.ts';

const { signal } = new AbortController();
const alone = { mode: 'exclusive', waitMs: 0, signal } as const;

test('a lock is waited for, taken when it is free, and refused when waiting is over', async () => {
  const world = fakeWorld();
  const other = world.another();
  await world.drive((async () => {
    const first = await world.files.locks.take('/l', alone);
    await assertRejects(other.locks.take('/l', alone), 'locked');
    const waiting = other.locks.take('/l', { ...alone, waitMs: minute });
    await first.release();
    const second = await waiting;
    assert.equal((await world.files.locks.list('/l', signal)).map(({ mode }) => mode), ['exclusive']);
    await second.release();
    assert.equal(await world.files.locks.list(undefined, signal), []);
  })());
  await Promise.all([world.files.close(), other.close()]);
});

test('a holder renews its lease, and learns when the lock is somebody else\'s or the trackers are silent for as long as it lasts', async () => {
  const world = fakeWorld();
  const { namespace } = world.cluster.tracker;
  const held = await world.drive(world.files.locks.take('/l', alone));
  const later = async (ms: number): Promise<void> => { for (let passed = 0; passed < ms; passed += 500) await world.drive(world.clock.advance(500)); };
  await later(3 * limits.lockLeaseMs);
  assert.is(held.lost.aborted, false);
  namespace.locks.set('/l', [{ owner: 'somebody else', mode: 'exclusive' }]);
  await later(2 * limits.lockRenewMs);
  assert.is(held.lost.aborted, true);
  const cut = await world.drive(world.files.locks.take('/m', alone));
  for (const name of ['tracker-1', 'tracker-2', 'tracker-3']) world.cluster.hang(name);
  await later(limits.lockLeaseMs - limits.lockRenewMs);
  assert.is(cut.lost.aborted, false);
  await later(limits.lockRenewMs + 1000);
  assert.is(cut.lost.aborted, true);
  await world.drive(world.files.close());
});

test('a lock that ended while its holder slept is lost, though nobody else has it now', async () => {
  const world = fakeWorld();
  const held = await world.drive(world.files.locks.take('/l', alone));
  await world.drive(held.change('shared', signal));
  for (let passed = 0; passed < 2 * limits.lockRenewMs; passed += 500) await world.drive(world.clock.advance(500));
  assert.is(held.lost.aborted, false);
  world.cluster.tracker.namespace.locks.delete('/l');
  for (let passed = 0; passed < 2 * limits.lockRenewMs; passed += 500) await world.drive(world.clock.advance(500));
  assert.is(held.lost.aborted, true);
  await world.drive(world.files.close());
});

test('a holder that gives up renewing soon still learns of the end of its lease when that comes', async () => {
  const world = fakeWorld({ timeoutMs: 2000 });
  const held = await world.drive(world.files.locks.take('/l', alone));
  for (const name of ['tracker-1', 'tracker-2', 'tracker-3']) world.cluster.hang(name);
  for (let passed = 0; passed <= limits.lockLeaseMs; passed += 500) await world.drive(world.clock.advance(500));
  assert.is(held.lost.aborted, true);
});

test('a lock whose lease ended before anybody was told of it is not taken', async () => {
  const world = fakeWorld({ timeoutMs: 2 * limits.lockLeaseMs });
  const { cluster, clock } = world;
  const endMs = clock.monotonicMs() + limits.lockLeaseMs;
  cluster.intercept((message, deliver) => (message.path !== '/v1/batch' || clock.monotonicMs() > endMs ? undefined : deliver().then(() => { throw new OffshoreError('unreachable'); })));
  clock.schedule(limits.lockLeaseMs, () => cluster.tracker.namespace.locks.set('/l', [{ owner: 'somebody else', mode: 'exclusive' }]));
  await world.drive(assertRejects(world.files.locks.take('/l', alone), 'locked'));
});

test.run();
