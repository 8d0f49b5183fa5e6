// Prepares a machine's directories for `serve`: creates a cluster's secret or redeems an invitation, and gives every
// node without a key its invitation. It writes nothing until the ports are known to be free, and can be repeated.

import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { messageOf, OffshoreError } from '../../base/errors.ts';
import type { NodeName } from '../../base/ids.ts';
import { toBaseUrl } from '../../config/core/address.ts';
import type { RoleOptions } from '../../config/core/role-options.ts';
import {
  type Invitation,
  invitationString,
  type MachineInvitation,
  machineInvitationString,
} from '../../model/access-strings.ts';
import { isLocalUrl, suggestUserName } from '../../model/access.ts';
import { parseNodeUrl } from '../../platform/http-send.ts';
import { addressToward, localNetworkAddress, ownAddresses } from '../../platform/local-address.ts';
import { joinMachineAnswer, type JoinMachineRequest } from '../../protocol/machine-api.ts';
import { ClusterSecret } from '../../security/cluster-secret.ts';
import { readTrustFile, saveInvitation } from '../access/node-identity.ts';
import { SecretStore } from '../access/secret-store.ts';
import { isEncryptedNode, readTrackerSecret } from '../access/tracker-secret.ts';
import { prepareRestore } from '../tracker/encryption/prepare-restore.ts';
import { readCertificateFiles } from '../gateway/certificate-files.ts';
import { readInvitation } from '../join/new-node.ts';
import { provisionCredentials } from '../local-cluster/node-keys.ts';
import { isPortFree } from '../local-cluster/node-process.ts';
import { withTrackers } from './cluster-connection.ts';
import { type MachineFile, sameDiskWarnings, surveyDirectories, writeMachineFile } from './machine-directory.ts';
import { checkRestore, pendingRestoreOf, stageRestore } from './machine-restore.ts';
import { type MachineLayout, machineRoles } from './machine-roles.ts';
import { serveError, type ServeOptions } from './serve-options.ts';

export interface Machine extends MachineLayout {
  readonly roles: readonly RoleOptions[];
  readonly warnings: readonly string[];
}

export async function prepareMachine(options: ServeOptions): Promise<Machine> {
  const { home, file, disks, warnings } = surveyDirectories(options);
  await checkRestore(home, options);
  const invitation = options.join ? await readMachineInvitation() : undefined;
  const name =
    file?.name ??
    invitation?.name ??
    options.name ??
    (suggestUserName(hostname().split('.')[0] ?? '').replaceAll('_', '-') || 'machine');
  if ((invitation?.name ?? name) !== name || (invitation !== undefined && file?.trackers.length === 0))
    throw serveError(
      `${home} already belongs to the machine ${name}`,
      'To join with this invitation, name an empty directory.',
    );
  if ((options.name ?? name) !== name) throw serveError(`--name cannot rename this machine, whose name is ${name}`);
  const invitedBy = (invitation?.trackers ?? file?.trackers ?? []) as MachineFile['trackers'];
  const listed = readTrustFile(`${home}/gateway/trust.json`)?.trust.nodes.filter(
    ({ role, state, url }) => role === 'tracker' && state !== 'removed' && url !== '',
  );
  const peers = (listed?.length ? listed : invitedBy).flatMap((each) =>
    each.name === name ? [] : [{ name: each.name as NodeName, url: each.url }],
  );
  const address = await chooseAddress(options, { last: file?.address, peer: peers[0]?.url });
  const planned: MachineLayout = {
    name,
    home,
    disks,
    address,
    peers,
    tracker: invitedBy.length === 0 ? 'found' : 'join',
  };
  const roles = machineRoles(planned, options);
  await mustBeAbleToListen(roles, options);
  const nodes = roles.map(({ role, options: { id, advertise, data = '' } }) => ({
    role,
    name: id,
    url: advertise,
    data,
  }));
  const keyless = nodes.filter(({ data }) => !hasJoined(data));
  const others = keyless.filter(({ role }) => role !== 'tracker');
  const isRestoringLocked = existsSync(pendingRestoreOf(home)) && isEncryptedNode(`${home}/tracker`);
  let secret = others.length === 0 || isRestoringLocked ? undefined : await readTrackerSecret(`${home}/tracker`);
  const needsInvitation = invitation !== undefined && secret === undefined && others.length > 0;
  const invitations = needsInvitation ? await redeem(invitation, keyless) : [];
  const paths = [...(file?.disks ?? [])];
  for (const { number, directory } of disks) paths[number - 1] = directory;
  writeMachineFile(home, {
    name,
    trackers: invitedBy,
    disks: Array.from(paths, (path) => path ?? ''),
    address,
    publicUrl: file?.publicUrl,
  });
  let fetched: ClusterSecret | undefined;
  if (planned.tracker === 'found' && keyless.length === nodes.length && secret === undefined) {
    fetched = await stageRestore(home, options);
    secret = fetched ?? ClusterSecret.generate(1);
    if (fetched === undefined) new SecretStore(`${home}/tracker`).commit(secret);
  }
  for (const { role, name: node, data } of keyless) {
    const redeemed = invitations.find((each) => each.role === role && each.name === node);
    if (redeemed !== undefined) saveInvitation(data, redeemed);
  }
  if (secret !== undefined) provisionCredentials(others, { nodes, secret }, 'all');
  if (fetched !== undefined)
    await prepareRestore({ data: `${home}/tracker`, id: name as NodeName, restore: pendingRestoreOf(home) }, fetched);
  const uninvited = others.find(({ data }) => !existsSync(`${data}/invitation`));
  if (uninvited !== undefined)
    throw serveError(
      `${uninvited.name} requires an invitation`,
      `Choose "Add a machine" in the console, enter the name ${name}, and run that command with all directories.`,
    );
  const layout =
    planned.tracker === 'found' || existsSync(`${home}/tracker`) ? planned : { ...planned, tracker: 'none' as const };
  return { ...layout, roles: machineRoles(layout, options), warnings: [...warnings, ...sameDiskWarnings(disks)] };
}

function hasJoined(data: string): boolean {
  return existsSync(`${data}/node.key`) && !existsSync(`${data}/invitation`);
}

async function readMachineInvitation(): Promise<MachineInvitation> {
  const invitation = machineInvitationString.parse(await readInvitation());
  if (invitation !== undefined) return invitation;
  throw serveError(
    "--join requires a machine's complete invitation, which begins with OFSM1",
    'Choose "Add a machine" in the console, or run: offshore invite machine NAME',
  );
}

async function redeem(
  { name, token, authority, trackers }: MachineInvitation,
  nodes: JoinMachineRequest['nodes'],
): Promise<readonly Invitation[]> {
  const request = { name, token, nodes: nodes.map((node) => ({ role: node.role, name: node.name })) };
  const { invitations } = await withTrackers(
    { authority, trackers: trackers.map(({ url }) => url) },
    (client, signal) => client.ask('joinMachine', request, joinMachineAnswer, signal),
  );
  return invitations.flatMap((text) => invitationString.parse(text) ?? []);
}

/** A machine that was on the network does not fall back to 127.0.0.1 when it starts before its network does. */
async function chooseAddress(
  { address }: ServeOptions,
  { last, peer }: { readonly last: string | undefined; readonly peer: string | undefined },
): Promise<string> {
  const isLoopback = (host: string): boolean => isLocalUrl(toBaseUrl({ host, port: 1 }));
  if (address !== undefined) {
    if (!isLoopback(address) && !ownAddresses().includes(address))
      throw serveError(
        `--address ${address} is not an address of this machine`,
        `Its addresses are ${ownAddresses().join(', ')}.`,
      );
    if (isLoopback(address) && peer !== undefined && !isLocalUrl(peer))
      throw serveError(`--address cannot be ${address}, because the cluster's other machines could not reach it`);
    return address;
  }
  const wasOnNetwork = last !== undefined && !isLoopback(last);
  if (wasOnNetwork && ownAddresses().includes(last)) return last;
  const found = peer === undefined ? localNetworkAddress() : await addressToward(parseNodeUrl(peer)?.host ?? '');
  if (found !== undefined || (peer === undefined && !wasOnNetwork)) return found ?? '127.0.0.1';
  throw new OffshoreError(
    'unreachable',
    { hint: 'Check the network, or set --address.' },
    { message: `This machine has no route to ${peer ?? 'the local network'}` },
  );
}

async function mustBeAbleToListen(roles: readonly RoleOptions[], { certificate }: ServeOptions): Promise<void> {
  for (const { listen } of roles.map(({ options }) => options))
    if (!(await isPortFree(listen.port, listen.host)))
      throw serveError(
        `Port ${listen.port} is in use, or requires root`,
        'If OFFSHORE is already running here, stop it first. Otherwise choose other ports with --base-port.',
      );
  try {
    if (certificate !== undefined) readCertificateFiles(certificate);
  } catch (error) {
    throw serveError(`--certificate and --certificate-key cannot be used: ${messageOf(error)}`);
  }
}
