// What closes a cluster whose folders lie side by side, without a question: the secret goes into the trackers' folders, and an invitation for its one name into
// each other node's. Folders that have data and no secret stay open.

import { existsSync } from 'node:fs';
import type { NodeRole } from '../../model/access.ts';
import type { Credential } from '../../model/access-strings.ts';
import { listPrivate } from '../../platform/private-files.ts';
import { ClusterSecret } from '../../security/cluster-secret.ts';
import type { KeptKeys } from '../access/kept-keys.ts';
import { hasNodeKey, leaveInvitation } from '../access/node-identity.ts';
import { SecretFolder } from '../access/secret-folder.ts';
import { readClusterFile } from './cluster-file.ts';

export interface NodeFolder {
  readonly role: NodeRole;
  readonly name: string;
  readonly url: string;
  readonly data: string;
}

/** The newest secret that a tracker has; undefined for a cluster without one, and while its owner is giving the trackers their first one by hand. */
export function secretOf(nodes: readonly NodeFolder[]): ClusterSecret | undefined {
  const isWaiting = ({ role, data }: NodeFolder): boolean =>
    role === 'tracker' && new SecretFolder(data).newest === undefined && hasData(data) && !hasNodeKey(data);
  return nodes.some(isWaiting) ? undefined : newestSecret(nodes);
}

/** For a restore, where every tracker begins anew: the owner need write the saved secret into one folder only. */
export function newestSecret(nodes: readonly NodeFolder[]): ClusterSecret | undefined {
  return nodes
    .flatMap(({ role, data }) => (role === 'tracker' ? (new SecretFolder(data).newest ?? []) : []))
    .sort((left, right) => left.authority.number - right.authority.number)
    .at(-1);
}

export function drawIfNew(nodes: readonly NodeFolder[]): ClusterSecret | undefined {
  return nodes.some(({ data }) => hasData(data)) ? undefined : ClusterSecret.draw(1);
}

/** For nodes that are about to start. `all`: the trackers begin with a backup, which may not know nodes that have their keys. */
export function equip(
  starting: readonly NodeFolder[],
  cluster: { readonly nodes: readonly NodeFolder[]; readonly secret: ClusterSecret },
  invited: 'keyless' | 'all',
): void {
  const { secret } = cluster;
  const trackers = cluster.nodes.filter(({ role }) => role === 'tracker').map(({ name, url }) => ({ name, url }));
  for (const { role, name, data } of starting) {
    // A tracker that has data and has lost its secret must say so itself.
    if (role === 'tracker' && !hasData(data)) new SecretFolder(data).settle(secret);
    const isDue = invited === 'all' || !hasNodeKey(data) || existsSync(`${data}/invitation`);
    if (role !== 'tracker' && isDue)
      leaveInvitation(data, {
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

/** The shell on this cluster is root's, unless its user has logged in with another key. */
export function keepRootKey(
  keys: KeptKeys,
  secret: ClusterSecret,
  trackers: readonly string[],
  others: 'stay' | 'go',
): void {
  const kept = keys.all().find(({ credential }) => credential.authority.key === secret.authority.key)?.credential;
  keys.keep(kept === undefined || others === 'go' ? firstKeyOf(secret, trackers) : { ...kept, trackers });
}

/** Undefined when the cluster in this folder is another one, or open. */
export function firstKeyOfLocal(dir: string, trackers: readonly string[]): Credential | undefined {
  const file = readClusterFile(dir);
  const secret = file?.trackerUrls.some((url) => trackers.includes(url)) === true ? secretOf(file.nodes) : undefined;
  return file !== undefined && secret !== undefined && isClosed(file.nodes) ? firstKeyOf(secret, trackers) : undefined;
}

/** Or about to be founded so. While an owner gives an open cluster its secret, the trackers know no key yet. */
export function isClosed(nodes: readonly NodeFolder[]): boolean {
  const trackers = nodes.filter(({ role }) => role === 'tracker');
  return trackers.some(({ data }) => existsSync(`${data}/closed`)) || !trackers.some(({ data }) => hasData(data));
}

function hasData(folder: string): boolean {
  return listPrivate(folder).some((name) => !['secrets', 'invitation', 'lost+found'].includes(name));
}
