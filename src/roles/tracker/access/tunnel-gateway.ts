// The gateway that a pass names, so that a client can reach the cluster from other networks too.

import { isLocalUrl } from '../../../model/access.ts';
import { settingsFact } from '../../../storage/meta/core/records/records-facts.ts';
import { noGateway } from '../../../storage/meta/core/settings.ts';
import { metaMachine, type TrackerRaft } from '../tracker-raft.ts';

/** A loopback address would lead each client to its own machine. */
export function tunnelGatewayOf(raft: TrackerRaft): { readonly gateway?: string } {
  const { tunnels, gateway = noGateway } = metaMachine(raft).rows.get(settingsFact, 'only') ?? {};
  return tunnels === 'on' && gateway !== noGateway && !isLocalUrl(gateway) ? { gateway } : {};
}
