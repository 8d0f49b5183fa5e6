import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../../test/support/manual-clock.ts';
import { limits } from '../../base/limits.ts';
import { PageReader } from './page-reader.ts';

test('a seeder that rejects page frames, as earlier releases do, is retried later and not marked as failed', async () => {
  const clock = new ManualClock();
  const pages = new Uint8Array(limits.pageBytes);
  const connections = [undefined, { isOpen: true, read: async () => pages }];
  const reader = new PageReader({}, {
    clock,
    layouts: { peek: () => ({}) },
    best: () => ({ id: 1, url: 'http://seeder' }),
    seeders: { openPageLine: async () => connections.shift(), blame: () => assert.unreachable() },
  } as never);
  const read = () => reader.read({} as never, new AbortController().signal);

  assert.is(await read(), undefined);
  assert.is(await read(), undefined);
  assert.is(connections.length, 1);
  await clock.advance(limits.pageConnectionRetryMs);
  assert.is(await read(), pages);
});

test.run();
