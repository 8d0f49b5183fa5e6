import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { randomInt, seededRng } from '../base/rng.ts';
import { type Timer, TimerQueue } from './timer-queue.ts';

test('the first timer is always the earliest, after any insertions and repeated removals', () => {
  const rng = seededRng(1);
  const queue = new TimerQueue();
  const pending: Timer[] = [];
  for (let step = 0; step < 5000; step += 1) {
    if (pending.length < randomInt(rng, 1, 100)) {
      const timer = { dueMs: randomInt(rng, 0, 1000), call: undefined, at: -1 };
      pending.push(timer);
      queue.add(timer);
    } else {
      const at = step % 2 === 0 ? pending.indexOf(queue.first as Timer) : randomInt(rng, 0, pending.length - 1);
      const [timer] = pending.splice(at, 1) as [Timer];
      queue.remove(timer);
      queue.remove(timer);
    }
    assert.is(queue.first?.dueMs ?? Infinity, Math.min(...pending.map(({ dueMs }) => dueMs)));
  }
});

test.run();
