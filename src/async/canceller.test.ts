import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Canceller } from './canceller.ts';

test('listeners are called once and in order, unless they were removed', () => {
  const canceller = new Canceller();
  const calls: string[] = [];
  const named = (name: string) => () => calls.push(name);
  const [a, b, c] = [named('a'), named('b'), named('c')];
  for (const listener of [a, b]) canceller.signal.addEventListener('abort', listener);
  canceller.signal.removeEventListener('abort', a);
  for (const listener of [c, b]) canceller.signal.addEventListener('abort', listener);
  canceller.abort('stop');
  canceller.abort('again');
  assert.equal(calls, ['b', 'c']);
});

test.run();
