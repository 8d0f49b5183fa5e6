// A cluster of real processes in quiet mode must still detect failed nodes and replicate new writes.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../src/base/limits.ts';
import { LiveCluster, pause } from './live-cluster.ts';

const trackers = ['tracker-1', 'tracker-2', 'tracker-3'];
let cluster: LiveCluster;

/**
 * Waits until all trackers have stayed in quiet mode long enough for the leader to hold every seeder's heartbeat open.
 */
async function untilQuiet(): Promise<void> {
  for (let quietPolls = 0; quietPolls < 4; await pause(limits.heartbeatMs)) {
    const texts = await Promise.all(trackers.map((name) => cluster.get(name, '/metrics')));
    quietPolls = texts.every((text) => /^offshore_raft_quiet 1$/m.test(text)) ? quietPolls + 1 : 0;
  }
}

async function whileFrozen(pid: number | undefined, work: () => Promise<void>): Promise<void> {
  assert.type(pid, 'number');
  process.kill(pid as number, 'SIGSTOP');
  await work().finally(() => process.kill(pid as number, 'SIGCONT'));
}

test.before(async () => {
  cluster = await LiveCluster.up({ shell: 'in-process' });
});
test.after(() => cluster.down());

test('when the leader freezes in quiet mode, requests are still served and every seeder finds the new leader', async () => {
  await cluster.must(['put', '-', '/before'], { stdin: 'x'.repeat(200_000) });
  await untilQuiet();
  const leader = await cluster.leader();
  await untilQuiet();

  await whileFrozen(cluster.pid(leader), async () => {
    await cluster.must(['put', '-', '/after'], { stdin: 'y'.repeat(200_000) });
    await cluster.comesToSay(['seeder', 'ls'], 0, /(?:seeder-\d +up .* ago .*\n){3}/);
  });
  await cluster.must(['repair', '--wait', '--quiet']);
  assert.is((await cluster.must(['cat', '/after'])).stdout, 'y'.repeat(200_000));
});

test('a seeder that is killed or frozen while its heartbeat is held open becomes suspect', async () => {
  await cluster.must(['put', '-', '/file'], { stdin: 'x'.repeat(200_000) });
  await untilQuiet();

  await cluster.cluster('kill', 'seeder-1');
  await whileFrozen(cluster.pid('seeder-2'), () =>
    cluster.comesToSay(
      ['seeder', 'ls'],
      1,
      /^(?=.*seeder-1 +(?:suspect|down))(?=.*seeder-2 +(?:suspect|down))(?=.*seeder-3 +up)/s,
    ),
  );
});

test.run();
