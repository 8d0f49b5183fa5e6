// What `--recover` does, on a simulated disk.

import { mustExist } from '../../../src/base/assert.ts';
import type { Incarnation, NodeName } from '../../../src/base/ids.ts';
import { sha256Of } from '../../../src/platform/node-crypto.ts';
import { salvageLog } from '../../../src/raft/driver/log/salvage-log.ts';
import { applyLogTail, continueCluster } from '../../../src/roles/tracker/recovery/continue-cluster.ts';
import { MetaFolders } from '../../../src/storage/meta/folders.ts';
import type { SimTracker } from '../tracker.ts';
import type { World } from '../world.ts';

/** `disks`: the incarnations of the seeders on the same machine. */
export async function recoverTracker(tracker: SimTracker, disks: readonly string[], world: World): Promise<void> {
  tracker.kill(world.rng() < 0.5 ? 'process' : 'machine');
  tracker.disk.heal();
  const clock = world.spawn('recovery');
  const old = tracker.disk.portsOf(clock);
  const log = await salvageLog(await old.openKv('/data/raft-log'));
  const machine = await new MetaFolders(
    { parent: '/data/states', group: 1, cacheBytes: 2 ** 20 },
    { open: old.openKv, io: old.files, sha256: sha256Of, clock },
  ).open(mustExist(log.state, 'the log names its state').folder);
  await applyLogTail(machine, log);
  tracker.wipe('refuse');
  const ports = tracker.disk.portsOf(clock);
  await ports.files.makeFolder('/data');
  const from = { machine, founding: mustExist(log.identity, 'the log has its identity').founding, witness: undefined };
  await continueCluster(
    { folder: '/data', name: tracker.name as NodeName, url: tracker.url, from, disks },
    { ...ports, sha256: sha256Of, clock, drawIncarnation: () => 'e'.repeat(32) as Incarnation },
  );
  await tracker.boot();
}
