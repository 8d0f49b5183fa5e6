import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Clock } from '../base/clock.ts';
import { limits } from '../base/limits.ts';
import { ManualClock } from '../../test/support/manual-clock.ts';
import { Lifecycle } from './lifecycle.ts';

/** Timers fire when told to. */
function handClock(): Clock & { fire(): void } {
  const calls = new Set<() => void>();
  return {
    monotonicMs: () => 0,
    wallMs: () => 0,
    schedule: (_, call) => {
      calls.add(call);
      return () => calls.delete(call);
    },
    fire: () => {
      for (const call of [...calls]) call();
    },
  };
}

test('resources stop in the opposite order, each after the one before', async () => {
  const lifecycle = new Lifecycle({ clock: handClock() });
  const stopped: string[] = [];
  for (const name of ['a', 'b', 'c']) lifecycle.own(name, name, async (it) => void (await Promise.resolve(), stopped.push(it)));

  const failures = await lifecycle.stop();

  assert.equal(stopped, ['c', 'b', 'a']);
  assert.equal(failures, []);
});

test('one that fails or hangs is reported and does not keep the others', async () => {
  const clock = handClock();
  const lifecycle = new Lifecycle({ clock });
  const stopped: string[] = [];
  lifecycle.own('last', 1, () => void stopped.push('last'));
  lifecycle.own('hangs', 1, () => {
    queueMicrotask(() => clock.fire());
    return new Promise<void>(() => {});
  });
  lifecycle.own('fails', 1, () => {
    throw new Error('no');
  });

  const failures = await lifecycle.stop();

  assert.equal(stopped, ['last']);
  assert.equal(failures, [{ resource: 'fails', reason: 'no' }, { resource: 'hangs', reason: `did not stop within ${limits.stopStepMsMax} ms` }]);
});

test('one that hangs leaves the others only what is left of the time for all, and each is still told to stop', async () => {
  const clock = new ManualClock();
  const lifecycle = new Lifecycle({ clock }, 35, 40);
  const told: string[] = [];
  for (const name of ['a', 'b', 'c']) lifecycle.own(name, name, (it) => (told.push(it), new Promise<void>(() => {})));

  const stopping = lifecycle.stop();
  for (let ms = 0; ms < 40; ms += 1) await clock.advance(1);

  assert.equal((await stopping).map(({ reason }) => reason), ['did not stop within 35 ms', 'did not stop within 5 ms', 'did not stop within 0 ms']);
  assert.equal(told, ['c', 'b', 'a']);
});

test('stopping twice stops once', async () => {
  const lifecycle = new Lifecycle({ clock: handClock() });
  let count = 0;
  lifecycle.own('a', 1, () => void (count += 1));

  await Promise.all([lifecycle.stop(), lifecycle.stop()]);

  assert.is(count, 1);
});

test('a stop before a restart waits for a slow resource beyond the usual limits', async () => {
  const clock = new ManualClock();
  const lifecycle = new Lifecycle({ clock }, 7, 10);
  const stopped: string[] = [];
  for (const name of ['a', 'b']) lifecycle.own(name, name, (it) => new Promise<void>((resolve) => clock.schedule(30, () => resolve(void stopped.push(it)))));

  const stopping = lifecycle.stop(35).then((failures) => [failures, [...stopped]]);
  await clock.advance(100);

  assert.equal(await stopping, [[], ['b', 'a']]);
});

test.run();
