import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../test/support/manual-clock.ts';
import { limits } from '../base/limits.ts';
import { Canceller } from './canceller.ts';
import { SharedCalls } from './shared-calls.ts';

const never = new Canceller().signal;
const codeOf = (error: { code: string }) => error.code;

/** Each call stays in flight until the test completes it. */
function setUp(options = {}) {
  const clock = new ManualClock();
  const calls: { items: readonly string[]; signal: AbortSignal; fail(error: unknown): void; end(): void }[] = [];
  const call = (items: readonly string[], signal: AbortSignal) =>
    new Promise<string[]>((resolve, reject) =>
      calls.push({ items, signal, fail: reject, end: () => resolve(items.map((item) => item.toUpperCase())) }),
    );
  const shared = new SharedCalls<string, string>(
    { batching: 'linger', itemsMax: 100, bytesMax: 1000, bytesOf: (item) => item.length, ...options },
    { clock, call },
  );
  const groups = () => calls.map(({ items }) => items.join(' '));
  return { clock, calls, groups, run: (item: string, signal = never) => shared.run(item, signal) };
}

test('a single request is sent without a batching delay', async () => {
  const { clock, calls, groups, run } = setUp();
  for (const item of ['a', 'b', 'c']) {
    const result = run(item);
    await clock.advance(0);
    calls.at(-1)?.end();
    assert.is(await result, item.toUpperCase());
  }
  assert.equal([groups(), clock.monotonicMs(), clock.pending], [['a', 'b', 'c'], 0, 0]);
});

test('requests that arrive during a call are batched into the next call, and each gets its own result', async () => {
  const { clock, calls, groups, run } = setUp();
  const results = [run('a')];
  await clock.advance(0);
  results.push(run('b'), run('c'));
  await clock.advance(1);
  assert.equal(groups(), ['a']);
  calls[0]?.end();
  await clock.advance(limits.sharedLingerMs);
  calls[1]?.end();
  assert.equal(groups(), ['a', 'b c']);
  assert.equal(await Promise.all(results), ['A', 'B', 'C']);
});

test('a call starts as soon as it has as many requests as the previous call', async () => {
  const { clock, calls, groups, run } = setUp();
  const first = Promise.all([run('a'), run('b')]);
  await clock.advance(0);
  calls[0]?.end();
  await first;
  run('c');
  await clock.advance(1);
  run('d');
  await clock.advance(0);
  assert.equal(groups(), ['a b', 'c d']);
});

test('after a single request, the next is sent without waiting for the event loop', async () => {
  const { clock, calls, groups, run } = setUp();
  run('a');
  await clock.advance(0);
  calls[0]?.end();
  await clock.advance(0);
  for (const item of ['b', 'c', 'd']) run(item);
  assert.equal(groups(), ['a', 'b']);
  calls[1]?.end();
  await clock.advance(limits.sharedLingerMs);
  assert.equal(groups(), ['a', 'b', 'c d']);
});

test('a batch stays open while requests keep arriving, until there is a gap or its time limit is reached', async () => {
  const stepMs = limits.sharedLingerMs - 1;
  const sentAfter = async (returning: number, thenMs: number) => {
    const { clock, calls, run } = setUp();
    for (let count = 0; count < 50; count += 1) run('a');
    await clock.advance(0);
    calls[0]?.end();
    for (let count = 0; count < returning; count += 1) {
      await clock.advance(stepMs);
      run('b');
    }
    await clock.advance(thenMs);
    return calls[1]?.items.length;
  };
  assert.is(await sentAfter(3, stepMs), undefined);
  assert.is(await sentAfter(3, limits.sharedLingerMs), 3);
  assert.is(await sentAfter(20, 0), Math.ceil(limits.sharedLingerMsMax / stepMs) - 1);
});

test('a stalled call does not hold up the next one', async () => {
  const { clock, groups, run } = setUp();
  run('a');
  await clock.advance(0);
  run('b');
  await clock.advance(limits.sharedStallMs);
  assert.equal(groups(), ['a', 'b']);
});

test('a call is limited in items and bytes, and an oversized item is sent alone', async () => {
  const { clock, groups, run } = setUp({ itemsMax: 3, bytesMax: 4 });
  for (const item of ['a', 'b', 'c', 'd', 'eeeeee', 'f']) run(item);
  await clock.advance(0);
  assert.equal(groups(), ['a b c', 'd', 'eeeeee', 'f']);
});

test('a cancelled request is not sent, and a call is aborted once all its requests are cancelled', async () => {
  const { clock, calls, groups, run } = setUp();
  const controllers = ['a', 'b', 'c'].map(() => new AbortController());
  const results = ['a', 'b', 'c'].map((item, at) => run(item, controllers[at]?.signal).catch(codeOf));
  controllers[0]?.abort();
  await clock.advance(0);
  controllers[1]?.abort();
  assert.equal([groups(), calls[0]?.signal.aborted], [['b c'], false]);
  controllers[2]?.abort();
  assert.equal([await Promise.all(results), calls[0]?.signal.aborted], [['aborted', 'aborted', 'aborted'], true]);
});

test('a failed call fails only its own requests', async () => {
  const { clock, calls, run } = setUp();
  const first = run('a').catch(codeOf);
  await clock.advance(0);
  const second = run('b');
  calls[0]?.fail({ code: 'unreachable' });
  await clock.advance(limits.sharedLingerMs);
  calls[1]?.end();
  assert.equal([await first, await second], ['unreachable', 'B']);
});

test('a request is rejected when too many are waiting', async () => {
  const { run } = setUp();
  for (let count = 0; count < limits.sharedWaitersMax; count += 1) run('a');
  assert.is(await run('b').catch(codeOf), 'overloaded');
});

test.run();
