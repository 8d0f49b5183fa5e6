import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { drive } from '../../../test/support/fake-client.ts';
import { ManualClock } from '../../../test/support/manual-clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { SharedRanges } from './shared-ranges.ts';

test('a fast response makes a seeder preferred until it is repeatedly slow, fails or goes unused', async () => {
  const timers = new ManualClock();
  let nowMs = 0;
  const clock = { monotonicMs: () => nowMs, schedule: timers.schedule.bind(timers) };
  let next: number | 'fails' = 0;
  const getRanges = async () => {
    if (next === 'fails') throw new OffshoreError('unreachable');
    nowMs += next;
    return new Uint8Array(1);
  };
  const ranges = new SharedRanges({ clock, seeders: { getRanges } } as never);
  const after = async (id: number, takes: typeof next) => {
    next = takes;
    const range = { chunk: 'a', offset: 0, bytes: 1 };
    await drive(ranges.read({ id } as never, 'copies=3', range as never, new AbortController().signal), timers);
    return ranges.preferred;
  };
  const slowMs = limits.affinityReadMsMax + 1;
  assert.is(await after(1, slowMs), undefined);
  assert.is(await after(2, 1), 2);
  assert.is(await after(3, 1), 2);
  assert.is(await after(3, slowMs), 2);
  assert.is(await after(2, slowMs), 2);
  assert.is(await after(2, slowMs), 2);
  assert.is(await after(2, slowMs), undefined);
  assert.is(await after(3, 1), 3);
  assert.is(await after(3, 'fails'), undefined);
  assert.is(await after(1, 1), 1);
  nowMs += limits.latencyExpiryMs;
  assert.is(await after(2, 1), 2);
});

test.run();
