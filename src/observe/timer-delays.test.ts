import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Clock } from '../base/clock.ts';
import { limits } from '../base/limits.ts';
import { TimerDelays } from './timer-delays.ts';

/** `fire` runs one timer `lateMs` milliseconds late. */
function setUp(): { readonly delays: TimerDelays; fire(lateMs: number): void } {
  let nowMs = 0;
  let call: () => void = () => undefined;
  const clock: Clock = {
    monotonicMs: () => nowMs,
    wallMs: () => 0,
    schedule: (_delayMs, callback) => {
      call = callback;
      return () => undefined;
    },
  };
  const delays = new TimerDelays(clock);
  return {
    delays,
    fire: (lateMs) => {
      delays.clock.schedule(100, () => undefined);
      nowMs += 100 + lateMs;
      call();
    },
  };
}

test('the summary reports how late timers fired', () => {
  const { delays, fire } = setUp();
  assert.is(delays.summary().max, 0);
  for (const lateMs of [0, 10, 20, 30]) fire(lateMs);
  const { min, max, mean, p50 } = delays.summary();
  assert.equal([min, max, mean, p50], [0, 0.03, 0.015, 0.02]);
});

test('the summary covers only the most recent timers', () => {
  const { delays, fire } = setUp();
  fire(50);
  for (let i = 1; i < limits.timerDelaysKept; i += 1) fire(0);
  assert.is(delays.summary().max, 0.05);
  fire(0);
  assert.is(delays.summary().max, 0);
});

test.run();
