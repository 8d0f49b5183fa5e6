// Root's key for a closed chaos run. The first key ends with the secret that made it, and each tracker that leaves rotates the secret: so root draws another.

import { ownKeys } from '../../src/roles/shell/find-key.ts';
import type { ClusterSecret } from '../../src/security/cluster-secret.ts';
import { drawKeyPair, hashOfSecret } from '../../src/security/key-pair.ts';
import { processClient } from '../support/process-client.ts';
import type { ChaosCluster } from './cluster.ts';

const foundingMsMax = 120_000;

/** From then on the clients of this process find the key. Answers the addresses that it is kept for: those of the gates, and those behind them. */
export async function keepRootKey(cluster: ChaosCluster, secret: ClusterSecret): Promise<readonly string[]> {
  const trackers = cluster.places.flatMap(({ url, directUrl }) => [url, directUrl]);
  const credential = { ...secret.firstKey(), authority: secret.authority, trackers };
  const client = processClient(cluster.urls, { credential, timeoutMs: foundingMsMax });
  const pair = drawKeyPair();
  const request = {
    key: { id: pair.id, hash: hashOfSecret(pair.secret) },
    name: 'chaos',
    use: 'files',
    scopes: [],
  } as const;
  await client.files.access.addKey(request, AbortSignal.timeout(foundingMsMax)).finally(() => client.close());
  ownKeys(process.env).keep({ ...credential, ...pair });
  return trackers;
}
