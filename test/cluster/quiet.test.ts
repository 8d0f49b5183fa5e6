// A cluster of real processes in quiet mode: what fails meanwhile is noticed, and what is written meanwhile is followed.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../src/base/limits.ts';
import { type LiveCluster, pause, withCluster } from './live-cluster.ts';

const trackers = ['tracker-1', 'tracker-2', 'tracker-3'];

/** Then the leader holds the heartbeats of all seeders. */
async function untilQuiet(cluster: LiveCluster, over: AbortSignal): Promise<void> {
  for (let quietLooks = 0; quietLooks < 4; await pause(limits.heartbeatMs)) {
    over.throwIfAborted();
    const texts = await Promise.all(trackers.map((name) => cluster.get(name, '/metrics')));
    quietLooks = texts.every((text) => /^offshore_raft_quiet 1$/m.test(text)) ? quietLooks + 1 : 0;
  }
}

async function whileFrozen(pid: number | undefined, work: () => Promise<void>): Promise<void> {
  assert.type(pid, 'number');
  process.kill(pid as number, 'SIGSTOP');
  await work().finally(() => process.kill(pid as number, 'SIGCONT'));
}

test('after a leader has frozen in quiet mode, requests are served and every seeder finds the next one', async () => {
  await withCluster({}, async (cluster, over) => {
    await cluster.must(['put', '-', '/before'], { stdin: 'x'.repeat(200_000) });
    await untilQuiet(cluster, over);
    const leader = await cluster.leader();
    await untilQuiet(cluster, over);

    await whileFrozen(cluster.pid(leader), async () => {
      await cluster.must(['put', '-', '/after'], { stdin: 'y'.repeat(200_000) });
      await cluster.comesToSay(['seeder', 'ls'], 0, /(?:seeder-\d +up .* ago .*\n){3}/);
    });
    await cluster.must(['repair', '--wait', '--quiet']);
    assert.is((await cluster.must(['cat', '/after'])).stdout, 'y'.repeat(200_000));
  });
});

test('a seeder that is killed or frozen while its heartbeat is held becomes suspect', async () => {
  await withCluster({}, async (cluster, over) => {
    await cluster.must(['put', '-', '/file'], { stdin: 'x'.repeat(200_000) });
    await untilQuiet(cluster, over);

    await cluster.cluster('kill', 'seeder-1');
    await whileFrozen(cluster.pid('seeder-2'), () =>
      cluster.comesToSay(
        ['seeder', 'ls'],
        1,
        /^(?=.*seeder-1 +(?:suspect|down))(?=.*seeder-2 +(?:suspect|down))(?=.*seeder-3 +up)/s,
      ),
    );
  });
});

test.run();
