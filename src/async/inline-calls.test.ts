import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../base/limits.ts';
import { InlineCalls } from './inline-calls.ts';

/** Where each call ran: `i` inline, `t` on a thread. */
async function placesOf(count: number, msOf: (at: number) => number) {
  let nowMs = 0;
  const calls = new InlineCalls({ monotonicMs: () => nowMs });
  let places = '';
  for (let at = 0; at < count; at += 1) {
    const inline = () => {
      nowMs += msOf(at);
      return 'i';
    };
    places += await calls.run(inline, async () => 't');
  }
  return places;
}

test('quick calls run inline, but let the event loop run now and then', async () => {
  assert.is(await placesOf(limits.inlineCallsMax + 1, () => 0), `${'i'.repeat(limits.inlineCallsMax - 1)}ti`);
});

test('calls go to threads after a slow one, and come back', async () => {
  const threaded = 't'.repeat(limits.threadedCallsAfterSlow);
  assert.is(await placesOf(threaded.length + 4, (at) => (at === 1 ? 10 : 0)), `ii${threaded}ii`);
  assert.is(await placesOf(2 * threaded.length + 2, () => 10), `i${threaded}i${threaded}`);
});

test.run();
