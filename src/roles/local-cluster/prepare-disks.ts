// `offshore prepare-disks DIR`, for containers on one machine. Like `cluster up`, it sets up a new closed cluster,
// whose data directories are in DIR, and gives root's key to the user of this process. OFFSHORE_PEERS lists the
// trackers.

import { trackerTable } from '../../config/core/option-table.ts';
import { nodeRoles } from '../../model/access.ts';
import { listPrivate } from '../../platform/private-files.ts';
import { userKeyStore } from '../shell/find-key.ts';
import { generateSecretIfNew, provisionCredentials, storeRootKey, secretOf } from './node-keys.ts';

const usage =
  'usage: OFFSHORE_PEERS=NAME=URL,… offshore prepare-disks DIR\nDIR must contain a directory for each node: tracker-1, seeder-1, gateway-1, …\n';

export function prepareDisks([dir, ...more]: readonly string[]): number {
  const peers = trackerTable.peers.parse(process.env['OFFSHORE_PEERS'] ?? '');
  if (dir === undefined || dir.startsWith('-') || more.length > 0 || !peers.ok) {
    process.stderr.write(usage);
    return 2;
  }
  const nodes = listPrivate(dir).flatMap((name) => {
    const role = nodeRoles.find((each) => name.startsWith(`${each}-`));
    const url = peers.value.find((peer) => peer.name === name)?.url;
    return role === undefined || (role === 'tracker' && url === undefined)
      ? []
      : [{ role, name, url: url ?? '', data: `${dir}/${name}` }];
  });
  const secret = secretOf(nodes) ?? generateSecretIfNew(nodes);
  if (secret === undefined) return 0;
  provisionCredentials(nodes, { nodes, secret }, 'keyless');
  storeRootKey(
    userKeyStore(process.env),
    secret,
    peers.value.map(({ url }) => url),
    'keep',
  );
  return 0;
}
