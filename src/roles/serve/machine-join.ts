// `serve --join`: redeems a machine's invitation. A machine that has been a member gets new keys and a new tracker, and
// keeps its chunks. Nothing changes before the cluster has accepted the invitation.

import { existsSync } from 'node:fs';
import { isOffshoreError } from '../../base/errors.ts';
import type { NodeName } from '../../base/ids.ts';
import { type MachineInvitation, machineInvitationString, invitationString } from '../../model/access-strings.ts';
import type { NodeRole } from '../../model/access.ts';
import { machineNameOf } from '../../model/machine-name.ts';
import { type JoinMachineRequest, joinMachineAnswer } from '../../protocol/machine-api.ts';
import { discardKey } from '../access/node-files.ts';
import { saveInvitation } from '../access/node-identity.ts';
import { readInvitation } from '../join/new-node.ts';
import { replaceContents } from '../recovery/data-directory.ts';
import { readSeederDisk } from '../recovery/disk-contents.ts';
import { withTrackers } from './cluster-connection.ts';
import { serveError } from './serve-options.ts';

export interface MachineNode {
  readonly role: NodeRole;
  readonly name: NodeName;
  readonly url: string;
  readonly data: string;
}

export async function readMachineInvitation(): Promise<MachineInvitation> {
  const invitation = machineInvitationString.parse(await readInvitation());
  if (invitation !== undefined) return invitation;
  throw serveError(
    "--join requires a machine's complete invitation, which begins with OFSM1",
    'Choose "Add a machine" in the console, or run: offshore invite machine NAME',
  );
}

/** Returns the step that writes to the directories. That returns notes for the owner. */
export async function redeem(
  { name, token, authority, trackers }: MachineInvitation,
  present: readonly MachineNode[],
): Promise<() => Promise<readonly string[]>> {
  // A node may not have learned of a rename yet.
  const nodes = present.map((node) => ({
    ...node,
    name: node.name.replace(machineNameOf(node.name), name) as NodeName,
  }));
  const disks = nodes.flatMap(({ data }) => readSeederDisk(data) ?? []);
  const request: JoinMachineRequest = {
    ...{ name, token, disks: disks.map(({ incarnation }) => incarnation) },
    nodes: nodes.map((node) => ({ role: node.role, name: node.name })),
  };
  const { invitations, removedDisks = [] } = await withTrackers(
    { authority, trackers: trackers.map(({ url }) => url), cluster: disks[0]?.cluster },
    (client, signal) => client.ask('joinMachine', request, joinMachineAnswer, signal),
  ).catch((error: unknown) => {
    if (disks[0] === undefined || !isOffshoreError(error, 'wrong-cluster')) throw error;
    throw serveError(
      `${disks[0].data} belongs to another cluster`,
      'To join with this invitation, name an empty directory.',
    );
  });
  const redeemed = invitations.flatMap((text) => invitationString.parse(text) ?? []);
  return async () => {
    const notes: string[] = [];
    for (const { role, name: node, data } of nodes) {
      const isRemoved = disks.some((disk) => disk.data === data && removedDisks.includes(disk.incarnation));
      const aside =
        isRemoved || (role === 'tracker' && existsSync(data))
          ? await replaceContents(data, async () => undefined)
          : undefined;
      if (aside !== undefined)
        notes.push(`The former data of ${role} ${node} is kept in ${aside}. Delete it when you no longer need it.`);
      discardKey(data);
      const invitation = redeemed.find((each) => each.role === role && each.name === node);
      if (invitation !== undefined) saveInvitation(data, invitation);
    }
    return notes;
  };
}
