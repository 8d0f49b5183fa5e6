// Encrypts a test cluster, as its owner would.

import { setTimeout } from 'node:timers/promises';
import { mustExist } from '../../src/base/assert.ts';
import { ignoreOffshoreError } from '../../src/base/errors.ts';
import { keyString } from '../../src/model/access-strings.ts';
import { userKeyStore } from '../../src/roles/shell/find-key.ts';
import { ClusterSecret } from '../../src/security/cluster-secret.ts';
import type { LiveCluster } from '../cluster/live-cluster.ts';
import { processClient } from '../support/process-client.ts';

/** Returns the new secret. Root's saved key must not be its first key, which the new secret revokes. */
export async function finishEncryption(trackers: readonly string[]): Promise<string> {
  const { files, close } = processClient(trackers);
  const signal = AbortSignal.timeout(300_000);
  try {
    for (; ; await setTimeout(200, undefined, { signal })) {
      const { encryption, secret: status } = await files.status(signal);
      if (encryption?.phase === 'done') return (await files.access.secret(signal)).secret;
      if (status?.copy === 'unsaved') {
        const { number, secret } = await files.access.secret(signal);
        await files.access.checkSecret(ClusterSecret.parse(number, secret)?.authority.key ?? '', signal);
      }
      // It is refused until every node has reported.
      if (encryption === undefined)
        await files.access.encrypt({ action: 'on', mode: 'run' }, signal).catch(ignoreOffshoreError);
    }
  } finally {
    await close();
  }
}

export async function encryptCluster(cluster: Pick<LiveCluster, 'must' | 'trackerUrls'>): Promise<string> {
  saveOwnerKey((await cluster.must(['key', 'add', 'owner'])).stdout);
  return finishEncryption(cluster.trackerUrls);
}

export function saveOwnerKey(text: string): void {
  userKeyStore(process.env).save(mustExist(keyString.parse(text), '`key add` prints a key'));
}
