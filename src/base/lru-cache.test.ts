// The LRU cache, compared with a plain list of its entries.

import fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LruCache } from './lru-cache.ts';

test('`get` protects an entry from eviction, and `peek` does not', () => {
  const cache = new LruCache<string, number>(2);
  cache.set('a', 1);
  cache.set('b', 2);
  assert.equal([cache.get('a'), cache.peek('b')], [1, 2]);
  cache.set('c', 3);
  assert.equal([cache.has('a'), cache.has('b'), cache.has('c')], [true, false, true]);
});

test('after any sequence of calls, the cache holds the most recent entries that fit, and has reported the others', () => {
  const step = fc.tuple(fc.constantFrom('set', 'set', 'set', 'get', 'get', 'delete', 'clear'), fc.nat(5), fc.nat(13));
  fc.assert(
    fc.property(fc.array(step, { minLength: 40 }), (steps) => {
      const evicted: number[] = [];
      const cache = new LruCache<number, number>(12, {
        weightOf: (value) => value,
        onEvict: (value) => evicted.push(value),
      });
      let model: (readonly [number, number])[] = [];
      for (const [call, key, value] of steps) {
        cache[call](key, value);
        const used = model.filter(([each]) => each === key);
        model = call === 'clear' ? [] : model.filter(([each]) => each !== key);
        if (call === 'get') model.push(...used);
        if (call === 'set') model.push([key, value]);
        const expected = [];
        while (model.reduce((sum, [, weight]) => sum + weight, 0) > 12) expected.push(model.shift()?.[1]);
        assert.equal([cache.entries(), evicted.splice(0)], [model, expected]);
      }
    }),
  );
});

test.run();
