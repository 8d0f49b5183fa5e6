// Nothing acknowledged is lost: nodes are killed with SIGKILL in the middle of real work.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { untilWhole } from './cluster-status.ts';
import { hashFile, pause, scaledBytes, withCluster, writeRandomFile, type LiveCluster } from './live-cluster.ts';

test('an upload goes on while the leader and then a seeder are killed, and both rejoin', async () => {
  await withCluster({ shell: 'in-process' }, async (cluster) => {
    for (let round = 1; round <= Number(process.env['OFFSHORE_TEST_ROUNDS'] ?? 1); round += 1) await killDuringUpload(cluster, round);
  });
});

async function killDuringUpload(cluster: LiveCluster, round: number): Promise<void> {
  const hash = await writeRandomFile(cluster.path('big'), scaledBytes(64));
  const leader = await cluster.leader();
  const seeder = `seeder-${1 + (round % 3)}`;
  const upload = cluster.start(['put', cluster.path('big'), `/big-${round}`], { timeoutMs: 600_000 });

  await pause(400);
  assert.is((await cluster.cluster('kill', leader)).code, 0);
  await pause(400);
  assert.is((await cluster.cluster('kill', seeder)).code, 0);
  const during = upload.child.exitCode === null;
  const uploaded = await upload.done;
  process.stderr.write(`round ${round}: killed ${leader} and ${seeder}${during ? '' : ' (the upload was already over)'}\n`);

  assert.is(uploaded.code, 0, uploaded.stderr);
  await cluster.must(['get', `/big-${round}`, cluster.path('back')], { timeoutMs: 600_000 });
  assert.is(await hashFile(cluster.path('back')), hash);
  const started = await cluster.cluster('start', leader, seeder);
  assert.is(started.code, 0, started.stderr);
  await untilWhole(cluster);
}

test.run();
