// A read that arrives while a heartbeat round is in flight must start the next round as soon as the first completes.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { settle } from '../support/manual-clock.ts';
import { RaftCluster } from '../support/raft-cluster.ts';

const { signal } = new AbortController();

for (const role of ['leader', 'follower'] as const) {
  test(`a queued read on a ${role} does not wait for a tick or for another request`, async () => {
    await using cluster = await RaftCluster.start({ names: ['a', 'b', 'c'] });
    await cluster.append('first');
    await cluster.tick(3);
    const { node } = await cluster[role]();
    // After the first read, the leader contacts only one follower, so no late response can wake it by accident.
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
