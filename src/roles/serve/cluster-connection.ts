// Connections from `serve` to its cluster: as root, or without a key to redeem an invitation.

import type { ClusterId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { createOffshoreClient } from '../../client/offshore-client.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import type { KeyPair } from '../../model/access-strings.ts';
import type { Authority } from '../../model/access.ts';
import { httpSend } from '../../platform/http-send.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { sha256Of } from '../../platform/node-crypto.ts';
import { nodeRng } from '../../platform/node-rng.ts';
import { headerNames } from '../../protocol/headers.ts';
import type { Send } from '../../protocol/send.ts';
import { ClusterIdentity } from '../../rpc/cluster-identity.ts';
import { TrackerClient } from '../../rpc/tracker-client.ts';
import { toBearer } from '../../security/key-pair.ts';
import { clientSend } from '../access/client-send.ts';
import { initialTrust, PeerList } from '../access/peer-list.ts';
import { readTrackerSecret } from '../access/tracker-secret.ts';
import { lateHashPool } from '../shell/late-parts.ts';
import type { Machine } from './prepare-machine.ts';

type UseCluster<Result> = (trackers: TrackerClient, signal: AbortSignal, send: Send) => Promise<Result>;

export function trackerUrlsOf({ roles }: Machine): readonly string[] {
  return roles.find((each) => each.role === 'gateway')?.options.trackers ?? [];
}

/** Returns undefined on a machine without a tracker, which does not have the secret. */
export async function asRoot<Result>(machine: Machine, use: UseCluster<Result>): Promise<Result | undefined> {
  const secret = await readTrackerSecret(`${machine.home}/tracker`);
  return (
    secret &&
    withTrackers({ trackers: trackerUrlsOf(machine), authority: secret.authority, key: secret.firstKey() }, use)
  );
}

/** Like `asRoot`, with a whole client. */
export function withRootClient<Result>(
  machine: Machine,
  use: (files: RemoteFiles) => Promise<Result>,
): Promise<Result | undefined> {
  return asRoot(machine, async (_trackers, _signal, send) => {
    const hasher = lateHashPool(() => true);
    const files = createOffshoreClient(
      { trackers: trackerUrlsOf(machine), hasKey: true, retries: 2 },
      { send, hasher, clock: nodeClock, rng: nodeRng(), sha256: sha256Of },
    );
    return use(files).finally(() => Promise.all([files.close(), hasher.close()]));
  });
}

export async function withTrackers<Result>(
  {
    trackers,
    authority,
    key,
    cluster,
  }: {
    readonly trackers: readonly string[];
    readonly authority: Authority;
    readonly key?: KeyPair;
    readonly cluster?: ClusterId | undefined;
  },
  use: UseCluster<Result>,
): Promise<Result> {
  const deps = { clock: nodeClock, rng: nodeRng() };
  const plain = httpSend({}, deps);
  const credential = key === undefined ? {} : { [headerNames.key]: toBearer(key) };
  const send = clientSend(
    { trackers, credential },
    { ...deps, plain, list: new PeerList(initialTrust(authority, 'closed')) },
  );
  const identity = new ClusterIdentity();
  if (cluster !== undefined) identity.learn(cluster, 'this machine');
  try {
    const client = new TrackerClient({ trackers, timeoutMs: limits.requestTimeoutMs }, { ...deps, send, identity });
    return await use(client, new AbortController().signal, send);
  } finally {
    send.close();
    plain.close();
  }
}
