// Short-lived connections from `serve` to its cluster: as root, or without a key to redeem an invitation.

import { limits } from '../../base/limits.ts';
import type { KeyPair } from '../../model/access-strings.ts';
import type { Authority } from '../../model/access.ts';
import { httpSend } from '../../platform/http-send.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { nodeRng } from '../../platform/node-rng.ts';
import { headerNames } from '../../protocol/headers.ts';
import { ClusterIdentity } from '../../rpc/cluster-identity.ts';
import { TrackerClient } from '../../rpc/tracker-client.ts';
import { toBearer } from '../../security/key-pair.ts';
import { clientSend } from '../access/client-send.ts';
import { initialTrust, PeerList } from '../access/peer-list.ts';

export async function withTrackers<Result>(
  {
    trackers,
    authority,
    key,
  }: { readonly trackers: readonly string[]; readonly authority: Authority; readonly key?: KeyPair },
  use: (trackers: TrackerClient, signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const deps = { clock: nodeClock, rng: nodeRng() };
  const plain = httpSend({}, deps);
  const credential = key === undefined ? {} : { [headerNames.key]: toBearer(key) };
  const send = clientSend(
    { trackers, credential },
    { ...deps, plain, list: new PeerList(initialTrust(authority, 'closed')) },
  );
  try {
    return await use(
      new TrackerClient(
        { trackers, timeoutMs: limits.requestTimeoutMs },
        { ...deps, send, identity: new ClusterIdentity() },
      ),
      new AbortController().signal,
    );
  } finally {
    send.close();
    plain.close();
  }
}
