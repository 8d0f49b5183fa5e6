import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../base/limits.ts';
import { noMetrics } from './metrics.ts';
import { withOnBusy } from './on-busy.ts';

for (const [name, gapMs, count] of [
  ['offshore_request_seconds', 1, limits.busyRequests],
  ['offshore_raft_append_seconds', 25, limits.busySyncs],
  ['offshore_raft_append_seconds', 10, limits.busyBurstSyncs],
] as const) {
  test(`a tracker becomes busy once, at observation ${count} of ${name} every ${gapMs} ms`, () => {
    const busyAt: number[] = [];
    let seen = 0;
    const observe = () => {
      seen += 1;
    };
    const clock = { monotonicMs: () => seen * gapMs };
    const metrics = withOnBusy({ ...noMetrics, observe } as never, clock, () => busyAt.push(seen));
    for (let i = 0; i < 2 * count; i += 1) metrics.observe(name, {} as never, 1);

    assert.equal([busyAt, seen], [[count], 2 * count]);
  });
}

test('a tracker is busy as soon as the entries of many clients share a sync', () => {
  let calls = 0;
  const metrics = withOnBusy(noMetrics as never, { monotonicMs: () => 0 }, () => (calls += 1));
  const callsAfter = (entries: number) => {
    metrics.observe('offshore_raft_append_entries', {}, entries);
    return calls;
  };

  assert.equal([callsAfter(limits.busyGroupEntries - 1), callsAfter(limits.busyGroupEntries)], [0, 1]);
});

test.run();
