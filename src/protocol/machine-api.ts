// The routes with which a whole machine joins a cluster: a tracker, a gateway and an S3 role that have the machine's
// name, and a seeder for each disk.

import * as v from 'valibot';
import { limits } from '../base/limits.ts';
import { machineNamePattern, machineNameRule, nodeRoles } from '../model/access.ts';
import { inviteRequest } from './access-api.ts';
import type { TypeOf } from './schema/typed.ts';
import { hex, validNodeName } from './schema/values.ts';

const machineName = v.pipe(v.string(), v.regex(machineNamePattern, machineNameRule));

export const inviteMachineRequest = v.object({ name: machineName, lastsMs: inviteRequest.entries.lastsMs });
export type InviteMachineRequest = TypeOf<typeof inviteMachineRequest>;

/** `nodes`: those that have no key yet. */
export const joinMachineRequest = v.object({
  name: machineName,
  token: hex(64),
  nodes: v.pipe(
    v.array(v.object({ role: v.picklist(nodeRoles), name: validNodeName })),
    v.maxLength(limits.disksPerMachineMax + 3),
  ),
});
export type JoinMachineRequest = TypeOf<typeof joinMachineRequest>;

/** The tracker gets no invitation if the cluster has enough of them. */
export const joinMachineAnswer = v.object({ invitations: v.array(v.string()) });

/** Absent if the cluster has no gateway. */
export const gatewayUrlAnswer = v.object({ url: v.exactOptional(v.string()) });
