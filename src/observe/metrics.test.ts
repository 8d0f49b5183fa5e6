import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../test/support/manual-clock.ts';
import { openMetrics } from './metrics.ts';
import { TimerDelays } from './timer-delays.ts';

const ownLines = (text: string): readonly string[] => text.split('\n').filter((line) => line.startsWith('offshore_'));

test('a node exports only the metrics of its roles, and no free space before it has been measured', async () => {
  const metrics = await openMetrics();
  assert.equal(ownLines(await metrics.text()), []);

  metrics.set('offshore_raft_term', {}, 7);
  const tracker = ownLines(await metrics.text());
  assert.ok(
    tracker.includes('offshore_raft_term 7') && tracker.includes('offshore_raft_elections_total 0'),
    'counts begin at 0',
  );
  assert.ok(
    tracker.every((line) => /^offshore_(raft|apply)_/.test(line) && !line.startsWith('offshore_raft_leader')),
    tracker.join('\n'),
  );

  metrics.count('offshore_chunks_repaired_total', {}, 2);
  const both = ownLines(await metrics.text());
  assert.ok(both.includes('offshore_chunks_repaired_total 2') && both.includes('offshore_chunks_damaged_total 0'));
  assert.not.ok(both.some((line) => line.startsWith('offshore_store_free_bytes')));
});

test('event loop lag is exported under the standard nodejs_eventloop_lag names', async () => {
  const clock = new ManualClock();
  const delays = new TimerDelays(clock);
  delays.clock.schedule(5, () => undefined);
  clock.advanceNow(5);
  const text = await (await openMetrics(delays)).text();
  for (const name of ['', 'min_', 'max_', 'mean_', 'stddev_', 'p50_', 'p90_', 'p99_'])
    assert.match(text, new RegExp(`^nodejs_eventloop_lag_${name}seconds [0-9.e-]+$`, 'm'));
});

test('a role that starts again adds no collectors, which could never be stopped', async () => {
  await openMetrics();
  const observe = PerformanceObserver.prototype.observe;
  let observers = 0;
  PerformanceObserver.prototype.observe = () => {
    observers += 1;
  };
  const metrics = await openMetrics().finally(() => Object.assign(PerformanceObserver.prototype, { observe }));
  assert.is(observers, 0);
  assert.match(await metrics.text(), 'nodejs_gc_duration_seconds');
});

test.run();
