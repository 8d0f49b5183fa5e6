// Sets up a closed cluster without prompting, when all data directories are on one machine: each tracker's directory
// gets the secret, and every other node's gets an invitation for its name. A cluster with data but no secret stays
// open.

import { existsSync } from 'node:fs';
import type { NodeRole } from '../../model/access.ts';
import type { Credential } from '../../model/access-strings.ts';
import { listPrivate } from '../../platform/private-files.ts';
import { ClusterSecret } from '../../security/cluster-secret.ts';
import type { SavedKeys } from '../access/saved-keys.ts';
import { hasNodeKey, saveInvitation } from '../access/node-identity.ts';
import { SecretStore } from '../access/secret-store.ts';
import { readLocalSecret } from '../access/tracker-secret.ts';
import { readClusterFile } from './cluster-file.ts';

export interface NodeDirectory {
  readonly role: NodeRole;
  readonly name: string;
  readonly url: string;
  readonly data: string;
}

/**
 * The newest secret on any tracker. Undefined if the cluster has none, or while its owner is still copying the first
 * secret to the trackers by hand.
 */
export function secretOf(nodes: readonly NodeDirectory[]): ClusterSecret | undefined {
  const isWaiting = ({ role, data }: NodeDirectory): boolean =>
    role === 'tracker' && new SecretStore(data).newest === undefined && hasData(data) && !hasNodeKey(data);
  return nodes.some(isWaiting) ? undefined : newestSecret(nodes);
}

/**
 * For a restore, where every tracker starts empty: the owner needs to write the saved secret into only one directory.
 */
export function newestSecret(nodes: readonly NodeDirectory[]): ClusterSecret | undefined {
  const directories = nodes.filter(({ role }) => role === 'tracker').map(({ data }) => data);
  return directories
    .flatMap((data) => readLocalSecret(data, directories) ?? [])
    .sort((left, right) => left.authority.number - right.authority.number)
    .at(-1);
}

export function generateSecretIfNew(nodes: readonly NodeDirectory[]): ClusterSecret | undefined {
  return nodes.some(({ data }) => hasData(data)) ? undefined : ClusterSecret.generate(1);
}

/**
 * Prepares nodes that are about to start. `all` also invites nodes that have keys, because the backup that the trackers
 * are restored from may not list them.
 */
export function provisionCredentials(
  starting: readonly NodeDirectory[],
  cluster: { readonly nodes: readonly NodeDirectory[]; readonly secret: ClusterSecret },
  invited: 'keyless' | 'all',
): void {
  const { secret } = cluster;
  const trackers = cluster.nodes.filter(({ role }) => role === 'tracker').map(({ name, url }) => ({ name, url }));
  for (const { role, name, data } of starting) {
    // A tracker that has data but has lost its secret must report that itself.
    if (role === 'tracker' && !hasData(data)) new SecretStore(data).commit(secret);
    const needsInvitation = invited === 'all' || !hasNodeKey(data) || existsSync(`${data}/invitation`);
    if (role !== 'tracker' && needsInvitation)
      saveInvitation(data, {
        role,
        name,
        trackers,
        authority: secret.authority,
        token: secret.invite({ role, name }),
      });
  }
}

export function firstKeyOf(secret: ClusterSecret, trackers: readonly string[]): Credential {
  return { ...secret.firstKey(), authority: secret.authority, trackers };
}

/** The shell uses root's key for this cluster, unless its user has logged in with another key. */
export function storeRootKey(
  keys: SavedKeys,
  secret: ClusterSecret,
  trackers: readonly string[],
  otherKeys: 'keep' | 'replace',
): void {
  const stored = keys.all().find(({ credential }) => credential.authority.key === secret.authority.key)?.credential;
  keys.save(stored === undefined || otherKeys === 'replace' ? firstKeyOf(secret, trackers) : { ...stored, trackers });
}

/** Undefined if this directory holds a different cluster, or an open one. */
export function firstKeyOfLocal(dir: string, trackers: readonly string[]): Credential | undefined {
  const file = readClusterFile(dir);
  const secret = file?.trackerUrls.some((url) => trackers.includes(url)) === true ? secretOf(file.nodes) : undefined;
  return file !== undefined && secret !== undefined && isClosed(file.nodes) ? firstKeyOf(secret, trackers) : undefined;
}

/**
 * Also true for a cluster that is about to be created closed. False while an owner adds a secret to an open cluster,
 * because the trackers know no key yet.
 */
export function isClosed(nodes: readonly NodeDirectory[]): boolean {
  const trackers = nodes.filter(({ role }) => role === 'tracker');
  return trackers.some(({ data }) => existsSync(`${data}/closed`)) || !trackers.some(({ data }) => hasData(data));
}

function hasData(directory: string): boolean {
  return listPrivate(directory).some((name) => !['secrets', 'invitation', 'lost+found'].includes(name));
}
