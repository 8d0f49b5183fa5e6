// The leader backs off between full scans of history when they find no work.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../base/limits.ts';
import { PassRest } from './pass-rest.ts';

test('after an empty pass, the pause is ten times the duration of the pass, up to a limit', () => {
  const rest = new PassRest();
  assert.is(rest.isOver('a', 0), true);
  rest.looked({ nowMs: 0, found: 'nothing', unfinished: ['versions'] });
  rest.looked({ nowMs: 3000, found: 'nothing', unfinished: [] });
  assert.equal([rest.isOver('a', 32_999), rest.isOver('a', 33_000)], [false, true]);
  rest.looked({ nowMs: 33_000 + limits.passRestMsMax, found: 'nothing', unfinished: [] });
  assert.equal(
    [rest.isOver('a', 33_000 + 2 * limits.passRestMsMax - 1), rest.isOver('a', 33_000 + 2 * limits.passRestMsMax)],
    [false, true],
  );
});

test('there is no pause after a pass that found work, or after the rules change', () => {
  const rest = new PassRest();
  rest.isOver('a', 0);
  rest.looked({ nowMs: 0, found: 'something', unfinished: ['versions'] });
  rest.looked({ nowMs: 1000, found: 'nothing', unfinished: [] });
  assert.is(rest.isOver('a', 1000), true);
  rest.looked({ nowMs: 2000, found: 'nothing', unfinished: [] });
  assert.equal([rest.isOver('a', 2001), rest.isOver('b', 2001)], [false, true]);
});

test('a change of rules during a pass triggers another full pass before the pause', () => {
  const rest = new PassRest();
  rest.isOver('a', 0);
  rest.looked({ nowMs: 1000, found: 'nothing', unfinished: ['versions'] });
  rest.isOver('b', 2000);
  rest.looked({ nowMs: 2000, found: 'nothing', unfinished: [] });
  assert.is(rest.isOver('b', 2001), true);
  rest.looked({ nowMs: 3000, found: 'nothing', unfinished: [] });
  assert.is(rest.isOver('b', 3001), false);
});

test('a pass ends when it has reached the end of each table once', () => {
  const rest = new PassRest();
  rest.isOver('a', 0);
  for (const unfinished of [['trees', 'versions'], ['versions'], ['trees']])
    rest.looked({ nowMs: 1000, found: 'nothing', unfinished });
  assert.is(rest.isOver('a', 1001), false);
});

test.run();
