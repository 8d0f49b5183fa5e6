// The keys that encryption at rest derives from the lasting key of the cluster secret. Each opens one node's disk, or
// serves one purpose, so a node that receives one learns nothing about the others.

import type { ClusterSecret } from '../../security/cluster-secret.ts';
import { deriveKey, type DiskKey, toDiskKey, unwrap, wrap } from '../../storage/encryption/cipher.ts';
import type { RetiredKey } from '../../storage/meta/core/encryption/records.ts';

/** Also identifies the lasting key, by its `id`. */
export function retiringKeyOf(lastingKey: Uint8Array): DiskKey {
  return derive(lastingKey, 'retired keys');
}

export function seederWrappingKeyOf(lastingKey: Uint8Array, incarnation: string): DiskKey {
  return derive(lastingKey, `seeder ${incarnation}`);
}

/** It depends on the tracker's node key, which the TLS handshake proves, so an impostor cannot obtain it from `unlock`. */
export function recoveryKeyOf(secret: ClusterSecret, nodeKey: string): DiskKey {
  return derive(secret.lastingKey(), `tracker ${nodeKey}`);
}

export function trackerBackupKeyOf(secret: ClusterSecret): DiskKey {
  return derive(secret.lastingKey(), 'tracker backup');
}

export function standbyKeyOf(secret: ClusterSecret): DiskKey {
  return derive(secret.lastingKey(), 'standby');
}

export function retireLastingKey({
  old,
  next,
}: {
  readonly old: ClusterSecret;
  readonly next: ClusterSecret;
}): RetiredKey {
  const key = retiringKeyOf(next.lastingKey());
  return { id: key.id, wrapped: wrap(key, 'lasting key', old.lastingKey()) };
}

/** Follows the chain of retired keys back from the current secret. */
export function retiredLastingKeys(secret: ClusterSecret, retired: readonly RetiredKey[]): readonly Uint8Array[] {
  const found: Uint8Array[] = [];
  for (const { id, wrapped } of retired.toReversed()) {
    const key = retiringKeyOf(found.at(-1) ?? secret.lastingKey());
    const older = key.id === id ? unwrap(key, 'lasting key', wrapped) : undefined;
    if (older !== undefined) found.push(older);
  }
  return found;
}

function derive(lastingKey: Uint8Array, purpose: string): DiskKey {
  return toDiskKey(deriveKey(lastingKey, `offshore/at-rest/1 ${purpose}`));
}
