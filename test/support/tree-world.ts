// A file system without seeders or Raft: the client library on the real routes and the real state machine of one tracker. Files are small enough to be
// inline. For tests of what the namespace remembers.

import { seededRng } from '../../src/base/rng.ts';
import { createOffshoreClient } from '../../src/client/offshore-client.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import { silentLog } from '../../src/observe/log.ts';
import { noMetrics } from '../../src/observe/metrics.ts';
import { mountBatchApi } from '../../src/roles/tracker/api/batch.ts';
import { mountFindApi } from '../../src/roles/tracker/api/find.ts';
import { mountHistoryApi } from '../../src/roles/tracker/api/history.ts';
import { mountLayoutApi } from '../../src/roles/tracker/api/layout.ts';
import { mountNamespaceApi } from '../../src/roles/tracker/api/namespace.ts';
import { BundledFileReader } from '../../src/roles/tracker/bundled-file-reader.ts';
import { mountSettingsApi } from '../../src/roles/tracker/api/settings.ts';
import { mountWatchApi } from '../../src/roles/tracker/api/watch.ts';
import { Rebalancer } from '../../src/roles/tracker/duties/rebalance.ts';
import { createApi } from '../../src/roles/http/api.ts';
import { clusterId, sha256 } from '../meta/state-world.ts';
import { immediateHasher } from './immediate-hasher.ts';
import { InProcessNetwork } from './in-process-send.ts';
import { TrackerWorld } from './tracker-world.ts';

export interface TreeWorld {
  readonly world: TrackerWorld;
  /** A client of its own for whoever closes it. */
  connect(): RemoteFiles;
}

export async function treeWorld(): Promise<TreeWorld> {
  const world = await TrackerWorld.ready(1);
  // The first entries are of a November in 2023.
  world.clock.jumpWall(world.state.wallMs);
  const network = new InProcessNetwork();
  const app = createApi({ log: silentLog, clock: world.clock, metrics: noMetrics, cluster: () => clusterId, onBug: (error) => { throw error; } });
  const deps = { ...world, send: network.send, rebalancer: new Rebalancer({ ...world, log: silentLog }), bundled: new BundledFileReader({ ...world, send: network.send, sha256 }) };
  for (const mount of [mountNamespaceApi, mountLayoutApi, mountFindApi, mountHistoryApi, mountWatchApi, mountBatchApi, mountSettingsApi]) mount(app, deps);
  network.connect('http://t1', app);
  let seed = 0;
  const connect = (): RemoteFiles => {
    seed += 1;
    return createOffshoreClient({ trackers: ['http://t1'] }, { send: network.send, clock: world.clock, rng: seededRng(seed), hasher: immediateHasher, sha256 });
  };
  return { world, connect };
}
