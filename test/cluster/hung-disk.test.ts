// A leader whose disk hangs: the others elect, clients go on, and status says which disk it is (hashicorp/raft#503).

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { FreezableDisk } from '../support/freezable-disk.ts';
import { requireProgram, skip } from '../support/skip.ts';
import { until } from './cluster-status.ts';
import { LiveCluster } from './live-cluster.ts';

interface TrackerLine {
  readonly name: string;
  readonly role: string;
  readonly disk?: string;
}

async function trackers(cluster: LiveCluster): Promise<ReadonlyMap<string, TrackerLine>> {
  const { stdout } = await cluster.run(['tracker', 'ls', '--json']);
  return new Map(stdout.trim().split('\n').filter((line) => line !== '').map((line) => JSON.parse(line) as TrackerLine).map((line) => [line.name, line]));
}

test('a leader whose disk hangs is replaced within seconds, shows as hung, and comes back when the disk does', async () => {
  if (process.getuid?.() === 0) requireProgram('mkfs.ext4');
  const disks: FreezableDisk[] = [];
  const cluster = await LiveCluster.up({ seeders: 0, shell: 'in-process', prepare: async (dir) => {
    const disk = FreezableDisk.mount(`${dir}/tracker-1`);
    if (disk !== undefined) disks.push(disk);
  } });
  const [disk] = disks;
  try {
    if (disk === undefined) skip('privilege', 'mounting a loop device is not permitted');
    await cluster.must(['tracker', 'transfer', 'tracker-1']);
    assert.is((await trackers(cluster)).get('tracker-1')?.role, 'leader');

    disk.freeze();
    const startMs = performance.now();
    await cluster.must(['mkdir', '/while-it-hangs'], { timeoutMs: 20_000 });
    const ms = performance.now() - startMs;
    process.stderr.write(`a write went through ${ms.toFixed(0)} ms after the leader's disk hung\n`);
    let during = await trackers(cluster);
    // A busy machine can miss a probe. Few looks, because the disk thaws by itself.
    for (let looks = 0; looks < 3 && during.get('tracker-1')?.role === 'unreachable'; looks += 1) during = await trackers(cluster);

    disk.thaw();
    assert.not.equal(during.get('tracker-1')?.role, 'leader');
    assert.is(during.get('tracker-1')?.disk, 'hung');
    assert.ok([...during.values()].some((each) => each.role === 'leader' && each.disk === 'ample'));
    await until('the disk is back', 30, async () => (await trackers(cluster)).get('tracker-1')?.disk === 'ample' || 'not yet');
    assert.is((await cluster.must(['ls', '/'])).stdout, 'while-it-hangs\n');
  } finally {
    disk?.thaw();
    await cluster.cluster('kill', 'tracker-1');
    disk?.unmount();
    await cluster.down();
  }
});

test.run();
