// The leader backs off between full scans of history when they find no work.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../base/limits.ts';
import { ScanBackoff } from './scan-backoff.ts';

test('after an empty pass, the pause is ten times the duration of the pass, up to a limit', () => {
  const backoff = new ScanBackoff();
  assert.is(backoff.isDue('a', 0), true);
  backoff.recordPage({ nowMs: 0, found: 'nothing', unfinished: ['versions'] });
  backoff.recordPage({ nowMs: 3000, found: 'nothing', unfinished: [] });
  assert.equal([backoff.isDue('a', 32_999), backoff.isDue('a', 33_000)], [false, true]);
  backoff.recordPage({ nowMs: 33_000 + limits.passRestMsMax, found: 'nothing', unfinished: [] });
  assert.equal(
    [backoff.isDue('a', 33_000 + 2 * limits.passRestMsMax - 1), backoff.isDue('a', 33_000 + 2 * limits.passRestMsMax)],
    [false, true],
  );
});

test('there is no pause after a pass that found work, or after the rules change', () => {
  const backoff = new ScanBackoff();
  backoff.isDue('a', 0);
  backoff.recordPage({ nowMs: 0, found: 'something', unfinished: ['versions'] });
  backoff.recordPage({ nowMs: 1000, found: 'nothing', unfinished: [] });
  assert.is(backoff.isDue('a', 1000), true);
  backoff.recordPage({ nowMs: 2000, found: 'nothing', unfinished: [] });
  assert.equal([backoff.isDue('a', 2001), backoff.isDue('b', 2001)], [false, true]);
});

test('a change of rules during a pass triggers another full pass before the pause', () => {
  const backoff = new ScanBackoff();
  backoff.isDue('a', 0);
  backoff.recordPage({ nowMs: 1000, found: 'nothing', unfinished: ['versions'] });
  backoff.isDue('b', 2000);
  backoff.recordPage({ nowMs: 2000, found: 'nothing', unfinished: [] });
  assert.is(backoff.isDue('b', 2001), true);
  backoff.recordPage({ nowMs: 3000, found: 'nothing', unfinished: [] });
  assert.is(backoff.isDue('b', 3001), false);
});

test('a pass ends when it has reached the end of each table once', () => {
  const backoff = new ScanBackoff();
  backoff.isDue('a', 0);
  for (const unfinished of [['trees', 'versions'], ['versions'], ['trees']])
    backoff.recordPage({ nowMs: 1000, found: 'nothing', unfinished });
  assert.is(backoff.isDue('a', 1001), false);
});

test.run();
