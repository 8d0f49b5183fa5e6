// Creates a root key for chaos runs on a closed cluster. The initial root key is derived from the cluster secret, which
// is rotated whenever a tracker leaves, so the run needs an independent key.

import { userKeyStore } from '../../src/roles/shell/find-key.ts';
import type { ClusterSecret } from '../../src/security/cluster-secret.ts';
import { generateAccessKey, hashOfSecret } from '../../src/security/key-pair.ts';
import { processClient } from '../support/process-client.ts';
import type { ChaosCluster } from './cluster.ts';

const startupMsMax = 120_000;

/**
 * Saves the new key where the clients of this process look for keys. Returns the tracker URLs for which it is saved,
 * both proxied and direct.
 */
export async function saveRootKey(cluster: ChaosCluster, secret: ClusterSecret): Promise<readonly string[]> {
  const trackers = cluster.places.flatMap(({ url, directUrl }) => [url, directUrl]);
  const credential = { ...secret.firstKey(), authority: secret.authority, trackers };
  const client = processClient(cluster.urls, { credential, timeoutMs: startupMsMax });
  const pair = generateAccessKey();
  const request = {
    key: { id: pair.id, hash: hashOfSecret(pair.secret) },
    name: 'chaos',
    use: 'files',
    scopes: [],
  } as const;
  await client.files.access.addKey(request, AbortSignal.timeout(startupMsMax)).finally(() => client.close());
  userKeyStore(process.env).save({ ...credential, ...pair });
  return trackers;
}
