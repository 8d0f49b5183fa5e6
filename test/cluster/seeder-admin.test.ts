// An administrator at work on seeders, with real processes: one is drained and removed, one loses its disk and is replaced, and the old disks
// turn up again. Nothing that was deleted meanwhile comes back, and nothing is lost.

import { mkdir, rename } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { untilWhole } from './cluster-status.ts';
import { hashFile, withCluster, writeRandomFile, type LiveCluster } from './live-cluster.ts';

const KiB = 1024;

/** Says in its error what the node answered. */
async function mustRefuse(cluster: LiveCluster, node: string, reason: RegExp): Promise<void> {
  const ran = await cluster.cluster('start', node);
  assert.not.equal(ran.code, 0, `${node} started`);
  assert.match(`${ran.stdout}${ran.stderr}`, reason);
}

test('a seeder leaves, another loses its disk, and neither old disk brings anything back', async () => {
  await withCluster({ trackers: 1, seeders: 4, capacity: '300M', shell: 'in-process' }, async (cluster) => {
    const hashes = new Map<string, string>();
    for (let i = 0; i < 40; i += 1) hashes.set(`f${i}`, await writeRandomFile(cluster.path(`f${i}`), (i + 2) * 4 * KiB));
    await cluster.must(['put', ...[...hashes.keys()].map((name) => cluster.path(name)), '/']);
    const forget = async (name: string): Promise<void> => {
      await cluster.must(['rm', `/${name}`]);
      hashes.delete(name);
    };

    const early = await cluster.run(['seeder', 'remove', 'seeder-4', '--yes']);
    assert.match(early.stderr, /seeder-4 still holds data for \d+ partitions/);
    const drained = await cluster.must(['seeder', 'drain', 'seeder-4']);
    assert.match(drained.stderr, /redundancy is not reduced\n[^]*done, \d+ of \d+ partitions\n/);
    await untilWhole(cluster);
    await cluster.must(['seeder', 'remove', 'seeder-4', '--yes']);
    await forget('f0');
    // It ends when it hears of it; until then there is nothing to start.
    await cluster.cluster('stop', 'seeder-4');
    await mustRefuse(cluster, 'seeder-4', /was removed/);

    await cluster.cluster('kill', 'seeder-2');
    await rename(`${cluster.dir}/seeder-2`, cluster.path('old-disk'));
    await forget('f1');
    // It runs, and waits for the cure that it names.
    assert.match((await cluster.cluster('start', 'seeder-2')).stdout, /seeder replace seeder-2/);
    const replaced = await cluster.must(['seeder', 'replace', 'seeder-2', '--yes']);
    assert.match(replaced.stderr, /seeder-2 is up and has all data for its 64 partitions/);
    await untilWhole(cluster);

    await cluster.cluster('kill', 'seeder-2');
    await rename(`${cluster.dir}/seeder-2`, cluster.path('new-disk'));
    await rename(cluster.path('old-disk'), `${cluster.dir}/seeder-2`);
    await mustRefuse(cluster, 'seeder-2', /was removed/);
    await rename(`${cluster.dir}/seeder-2`, cluster.path('old-disk'));
    await rename(cluster.path('new-disk'), `${cluster.dir}/seeder-2`);
    assert.is((await cluster.cluster('start', 'seeder-2')).code, 0);
    await untilWhole(cluster);

    assert.equal((await cluster.must(['ls', '-1', '/'])).stdout.trim().split('\n').sort(), [...hashes.keys()].sort());
    await mkdir(cluster.path('back'));
    await cluster.must(['get', ...[...hashes.keys()].map((name) => `/${name}`), cluster.path('back')]);
    for (const [name, hash] of hashes) assert.is(await hashFile(`${cluster.path('back')}/${name}`), hash, name);
  });
});

test.run();
