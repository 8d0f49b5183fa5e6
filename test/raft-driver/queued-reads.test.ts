// A read that arrives while a round of heartbeats is in flight gets the next round as soon as that one ends.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { settle } from '../support/manual-clock.ts';
import { RaftCluster } from '../support/raft-cluster.ts';

const { signal } = new AbortController();

for (const role of ['leader', 'follower'] as const) {
  test(`at a ${role} it waits neither for a tick nor for another request`, async () => {
    await using cluster = await RaftCluster.start({ names: ['a', 'b', 'c'] });
    await cluster.append('first');
    await cluster.tick(3);
    const { node } = await cluster[role]();
    // From the second read on, only one follower is asked, so no later response wakes the leader.
    await cluster.while(node.readBarrier(signal));

    const served: string[] = [];
    void Promise.allSettled(
      ['in flight', 'queued'].map((name) => node.readBarrier(signal, 'now').then(() => served.push(name))),
    );
    for (let turn = 0; turn < 50; turn += 1) await settle();

    assert.equal(served, ['in flight', 'queued']);
  });
}

test.run();
