import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { nodeClock } from './node-clock.ts';

test('a call comes no earlier than its delay, a cancelled one never', async () => {
  const startedMs = nodeClock.monotonicMs();
  let cancelledRan = false;
  const cancel = nodeClock.schedule(1, () => {
    cancelledRan = true;
  });
  cancel();
  cancel();
  await new Promise<void>((resolve) => nodeClock.schedule(5, resolve));
  assert.ok(nodeClock.monotonicMs() - startedMs >= 5);
  assert.not.ok(cancelledRan);
});

test('a delay beyond the range of setTimeout does not fire at once', async () => {
  let fired = false;
  const cancel = nodeClock.schedule(2 ** 40, () => {
    fired = true;
  });
  await new Promise<void>((resolve) => nodeClock.schedule(10, resolve));
  cancel();
  assert.not.ok(fired);
});

test('the promises of a timer settle before the next one fires, also when both are overdue', async () => {
  const calls: string[] = [];
  const first = new Promise<void>((resolve) => nodeClock.schedule(1, resolve));
  const cancel = nodeClock.schedule(2, () => calls.push('second'));
  const last = new Promise<void>((resolve) => nodeClock.schedule(3, resolve));
  for (const endMs = nodeClock.monotonicMs() + 5; nodeClock.monotonicMs() < endMs;);
  await first;
  cancel();
  await last;
  assert.equal(calls, []);
});

test('a timer keeps the process alive until it is cancelled, and no longer', () => {
  const timeouts = () => process.getActiveResourcesInfo().filter((name) => name === 'Timeout').length;
  const before = timeouts();
  for (const delayMs of [60_000, 70_000]) {
    const cancel = nodeClock.schedule(delayMs, () => {});
    assert.is(timeouts(), before + 1);
    cancel();
    assert.is(timeouts(), before);
  }
});

test.run();
