// The clock port on Node. The only file that reads the time or sets a timer.
// All timers share one of Node's: a request sets several that never fire, and Node's are costly to set and to clear.

import type { CancelTimer, Clock } from '../base/clock.ts';
import { type Timer, TimerQueue } from './timer-queue.ts';

/** Longest delay that setTimeout takes; a longer one would fire at once. */
const timerDelayMsMax = 0x7fff_ffff;

export const nodeClock: Clock = {
  monotonicMs: () => performance.now(),
  wallMs: () => Date.now(),
  // NaN must not get into the queue, where it would hold up all other timers.
  schedule: (delayMs, call) => (delayMs > 0 ? schedule(delayMs, call) : afterTurn(call)),
};

/** setTimeout would wait a whole millisecond. */
function afterTurn(call: () => void): CancelTimer {
  const immediate = setImmediate(call);
  return () => clearImmediate(immediate);
}

const timers = new TimerQueue();
/** Fires no later than the first timer. It keeps the process alive only while there is one. */
let alarm: { readonly dueMs: number; readonly timeout: NodeJS.Timeout } | undefined;

function schedule(delayMs: number, call: () => void): CancelTimer {
  const timer: Timer = { dueMs: performance.now() + delayMs, call, at: -1 };
  timers.add(timer);
  setAlarm();
  return () => {
    timer.call = undefined;
    timers.remove(timer);
    if (timers.first === undefined) alarm?.timeout.unref();
  };
}

function setAlarm(): void {
  const dueMs = timers.first?.dueMs;
  if (dueMs === undefined) return;
  if (alarm !== undefined && alarm.dueMs <= dueMs) return void alarm.timeout.ref();
  clearTimeout(alarm?.timeout);
  // Rounded up: setTimeout may fire up to 1 ms early, and "at least delayMs later" is the promise.
  const restMs = Math.min(Math.max(Math.ceil(dueMs - performance.now()), 0), timerDelayMsMax);
  alarm = { dueMs, timeout: setTimeout(fire, restMs) };
}

/** Each further timer that is due gets a callback of its own, so that the promises of the one before settle first and may cancel it. */
function fire(): void {
  const nowMs = performance.now();
  const due: Timer[] = [];
  for (let timer = timers.first; timer !== undefined && timer.dueMs <= nowMs; timer = timers.first) {
    timers.remove(timer);
    if (due.push(timer) > 1) setImmediate(run, timer);
  }
  alarm = undefined;
  setAlarm();
  run(due[0]);
}

function run(timer: Timer | undefined): void {
  timer?.call?.();
}
