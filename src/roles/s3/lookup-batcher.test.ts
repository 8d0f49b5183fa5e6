import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { InferOutput } from 'valibot';
import { MiB } from '../../base/limits.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import type { s3PlacesRequest } from '../../protocol/s3-api.ts';
import { KeyLookupCache } from './lookup-cache.ts';
import { KeyLookupBatcher } from './lookup-batcher.ts';

const { signal } = new AbortController();

/** A fake tracker that labels each result with its key and state tag, and records the keys that it looks up. */
function setUp(cacheBytes = MiB) {
  const cache = new KeyLookupCache(cacheBytes);
  const tracker = { stateTag: 'one', lookedUp: [] as unknown[], beforeResponse: (): void => undefined };
  const query = async (_route: string, { places, cached }: InferOutput<typeof s3PlacesRequest>) => {
    const { stateTag } = tracker;
    const misses = cached?.stateTag === stateTag ? places.slice(0, cached.from) : places;
    tracker.lookedUp.push(...misses.map(({ key }) => key));
    tracker.beforeResponse();
    const results = misses.map(({ key, open }) => {
      const content = open && { kind: 'inline', base64: '' };
      return { value: { storageClass: `${key} ${stateTag}`, bucket: 0, way: [], content } };
    });
    return { common: {}, stateTag, nodes: [{}], results };
  };
  const newCaller = () => {
    const batcher = new KeyLookupBatcher({ trackers: { query } as never, clock: nodeClock, cache });
    return (keys: string, overrides = {}) =>
      Promise.all(
        [...keys].map(async (key) => (await batcher.find({ bucket: 'b', key, ...overrides }, signal)).storageClass),
      );
  };
  cache.revalidate(tracker.stateTag);
  return { cache, tracker, newCaller, find: newCaller() };
}

test('cached and uncached lookups in one call each get the correct result', async () => {
  const { tracker, find } = setUp();
  await find('ac');
  assert.equal(await find('abcd'), ['a one', 'b one', 'c one', 'd one']);
  assert.is(tracker.lookedUp.join(''), 'acbd');
});

test('cached lookups are not used after the state changes', async () => {
  const { tracker, find } = setUp();
  await find('ac');
  tracker.stateTag = 'two';
  assert.equal([...(await find('ab')), ...(await find('c'))], ['a two', 'b two', 'c two']);
});

test('a lookup is not reused for another caller, bucket or version, or for content that it lacks', async () => {
  const { tracker, find, newCaller } = setUp();
  await find('a');
  await newCaller()('a');
  for (const overrides of [{ bucket: 'other' }, { version: 'null' }, { open: true }]) await find('a', overrides);
  assert.is(tracker.lookedUp.length, 5);
});

test('an entry that is evicted while it is revalidated still serves its request', async () => {
  const { cache, tracker, find } = setUp();
  await find('a');
  tracker.beforeResponse = () => cache.releaseMemory();
  assert.equal([await find('a'), tracker.lookedUp], [['a one'], ['a']]);
});

test('a full cache evicts its entries', async () => {
  const { tracker, find } = setUp(2000);
  for (const keys of ['abcdefgh', 'h', 'a']) await find(keys);
  assert.is(tracker.lookedUp.join(''), 'abcdefgha');
});

test('a cached lookup fails when the tracker cannot revalidate it', async () => {
  const { tracker, find } = setUp();
  await find('a');
  tracker.beforeResponse = () => {
    throw new Error('no quorum');
  };
  assert.is(await find('a').catch(({ message }) => message), 'no quorum');
});

test.run();
