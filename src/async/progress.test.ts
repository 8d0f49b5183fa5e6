import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../test/support/manual-clock.ts';
import { KiB } from '../base/limits.ts';
import { withStallTimeout, withTimeout } from './deadline.ts';
import { progressOf } from './progress.ts';

const never = new AbortController().signal;

function move(signal: AbortSignal, clock: ManualClock, { bytes, times }: { bytes: number; times: number }): void {
  for (let time = 0; time < times; time += 1) {
    clock.advanceNow(500);
    progressOf(signal)?.add(bytes, clock.monotonicMs());
  }
}

test('stacked deadlines count from the last byte that moved', () => {
  const clock = new ManualClock();
  const outer = withStallTimeout(never, 2000, clock).signal;
  const inner = withStallTimeout(withTimeout(outer, 60_000, clock).signal, 1000, clock).signal;
  move(inner, clock, { bytes: 16 * KiB, times: 20 });
  const states = [999, 1, 999, 1].map((ms) => {
    clock.advanceNow(ms);
    return [inner.aborted, outer.aborted].join();
  });
  assert.equal(states, ['false,false', 'true,false', 'true,false', 'true,true']);
});

test('an absolute deadline ignores bytes that move', () => {
  const clock = new ManualClock();
  const { signal } = withStallTimeout(withTimeout(never, 2000, clock).signal, 1000, clock);
  move(signal, clock, { bytes: 16 * KiB, times: 4 });
  assert.ok(signal.aborted);
});

test('a peer that sends a byte now and then cannot hold a request', () => {
  const clock = new ManualClock();
  const { signal } = withStallTimeout(never, 1000, clock);
  move(signal, clock, { bytes: 1, times: 5 });
  assert.ok(signal.aborted);
});

test('a deadline that was extended leaves no timer behind', () => {
  const clock = new ManualClock();
  const deadline = withStallTimeout(never, 1000, clock);
  move(deadline.signal, clock, { bytes: 16 * KiB, times: 5 });
  deadline[Symbol.dispose]();
  assert.is(clock.pending, 0);
});

test.run();
