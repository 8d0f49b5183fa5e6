import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../base/limits.ts';
import { InlineCalls } from './inline-calls.ts';

/** Returns one letter per call: `i` if it ran inline, `t` if it ran on a thread. */
async function modesOf(count: number, msOf: (at: number) => number) {
  let nowMs = 0;
  const calls = new InlineCalls({ monotonicMs: () => nowMs });
  let modes = '';
  for (let at = 0; at < count; at += 1) {
    const inline = () => {
      nowMs += msOf(at);
      return 'i';
    };
    modes += await calls.run(inline, async () => 't');
  }
  return modes;
}

test('fast calls run inline, but periodically yield to the event loop', async () => {
  assert.is(await modesOf(limits.inlineCallsMax + 1, () => 0), `${'i'.repeat(limits.inlineCallsMax - 1)}ti`);
});

test('after a slow call, calls run on threads for a while and then inline again', async () => {
  const threaded = 't'.repeat(limits.threadedCallsAfterSlow);
  assert.is(await modesOf(threaded.length + 4, (at) => (at === 1 ? 10 : 0)), `ii${threaded}ii`);
  assert.is(await modesOf(2 * threaded.length + 2, () => 10), `i${threaded}i${threaded}`);
});

test.run();
