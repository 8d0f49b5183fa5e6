// Prepares a machine's directories for `serve`: creates a cluster's secret, redeems an invitation or recovers, finds the
// other machines, and gives every node without a key its invitation. It writes nothing until the ports are known to be
// free, and can be repeated.

import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { messageOf, OffshoreError, isOffshoreError, ignoreOffshoreError } from '../../base/errors.ts';
import type { NodeName } from '../../base/ids.ts';
import type { RoleOptions } from '../../config/core/role-options.ts';
import type { MachineInvitation } from '../../model/access-strings.ts';
import { suggestUserName, type Trust } from '../../model/access.ts';
import { ClusterSecret } from '../../security/cluster-secret.ts';
import { hashOfSecret } from '../../security/key-pair.ts';
import type { FoundTracker } from '../access/find-trackers.ts';
import { newestTrustOf, listedNameOf, hasIntactKey, orUndefined, discardKey } from '../access/node-files.ts';
import { SecretStore } from '../access/secret-store.ts';
import { isEncryptedNode, readTrackerSecret } from '../access/tracker-secret.ts';
import { prepareRestore } from '../tracker/encryption/prepare-restore.ts';
import { readCertificateFiles } from '../gateway/certificate-files.ts';
import { provisionCredentials } from '../local-cluster/node-keys.ts';
import { isPortFree } from '../local-cluster/node-process.ts';
import { finishReplacement } from '../recovery/data-directory.ts';
import { readSeederDisk } from '../recovery/disk-contents.ts';
import type { Recovery } from '../recovery/recover.ts';
import { repairSeederIdentities } from '../recovery/seeder-identities.ts';
import { chooseAddress, interfaceOf } from './machine-address.ts';
import { rejoinOrRecoverText } from './machine-advice.ts';
import {
  type MachineFile,
  sameDiskWarnings,
  surveyDirectories,
  writeMachineFile,
  seederDirectoryOf,
  formerNameOf,
} from './machine-directory.ts';
import { readMachineInvitation, redeem, type MachineNode } from './machine-join.ts';
import { listedTrackersOf, findPeers, withEarlierPeers } from './machine-network.ts';
import { checkRestore, pendingRestoreOf, stageRestore, recoverMachine } from './machine-restore.ts';
import { type MachineLayout, machineRoles } from './machine-roles.ts';
import { serveError, type ServeOptions } from './serve-options.ts';

export interface Machine extends MachineLayout {
  readonly roles: readonly RoleOptions[];
  readonly warnings: readonly string[];
  /** Present after a recovery. */
  readonly unlockSecret?: ClusterSecret | undefined;
}

/** `found`: where the other trackers were seen before a restart. `rebuild` gives a standby its next tracker. */
export async function prepareMachine(
  options: ServeOptions,
  found: readonly FoundTracker[] = [],
  rebuild?: (nodes: readonly MachineNode[]) => Promise<Recovery>,
): Promise<Machine> {
  const { home, file, disks, warnings } = surveyDirectories(options);
  const trackerData = `${home}/tracker`;
  const hasChunks = disks.some((disk) => readSeederDisk(seederDirectoryOf(disk)) !== undefined);
  const recovers = options.recover || (options.restore !== undefined && file === undefined && hasChunks);
  if (!recovers) await checkRestore(home, options);
  const invitation = options.join ? await readMachineInvitation() : undefined;
  const trust = newestTrustOf([trackerData, `${home}/gateway`, ...disks.map(seederDirectoryOf)]);
  const isNewInvitation = invitation !== undefined && file?.invitation !== hashOfSecret(invitation.token);
  const name = machineNameFor({ home, file, invitation, trust }, options);
  if (isNewInvitation && invitation.name !== name)
    throw serveError(
      `${home} belongs to the machine ${name}`,
      `Use an invitation from: offshore invite machine ${name}`,
    );
  const others = (trackers: MachineFile['trackers']) => trackers.filter((each) => each.name !== name);
  const listed = others(listedTrackersOf(trust));
  const known = trust?.changed ? listed : others(file?.trackers ?? []);
  const address = await chooseAddress(options, { file, peer: (invitation?.trackers ?? known)[0]?.url });
  const base = { name, home, disks, address };
  const planned = machineRoles({ ...base, peers: [], tracker: 'found' }, options);
  const nodes = planned.map(({ role, options: { id, advertise: url, data = '' } }) => ({ role, name: id, url, data }));
  const beforeAsking = () => mustBeAbleToListen(planned, options);
  const recovery = await (recovers
    ? recoverMachine({ ...base, trust, nodes, beforeAsking }, options)
    : rebuild?.(nodes));
  await beforeAsking();
  await finishReplacement(trackerData);

  // A machine.json of an older release does not say which invitation was used.
  const mayBeSpent =
    file !== undefined &&
    file.invitation === undefined &&
    nodes.every(({ data }) => !existsSync(data) || hasJoined(data));
  const join = isNewInvitation
    ? await redeem(invitation, nodes).catch((error: unknown) =>
        mayBeSpent && isOffshoreError(error) && error.code !== 'bad-option' ? undefined : Promise.reject(error),
      )
    : undefined;
  // An earlier attempt may have been interrupted after it had recovered the tracker.
  const invitedBy = recovery ? [] : ((join && invitation?.trackers) ?? file?.trackers ?? []);
  const paths = [...(file?.disks ?? [])];
  for (const { number, directory } of disks) paths[number - 1] = directory;
  const next: MachineFile = {
    ...file,
    ...{ name, address, addressOption: options.address, interface: interfaceOf(address) },
    trackers: invitedBy as MachineFile['trackers'],
    disks: Array.from(paths, (path) => path ?? ''),
    ...(file !== undefined && file.name !== name && { formerNames: [...(file.formerNames ?? []), file.name] }),
    ...(recovery && { isRefillDue: true }),
  };
  writeMachineFile(home, next);
  const notes = (await join?.()) ?? [];
  if (join && invitation) writeMachineFile(home, { ...next, invitation: hashOfSecret(invitation.token) });
  if (join === undefined)
    await provisionNodes(nodes, { ...base, isFounder: invitedBy.length === 0, recovery }, options);
  for (const node of nodes)
    if (node.role === 'seeder') await repairSeederIdentities(node.data, node.name).catch(() => undefined);

  const expected = recovery?.isRecovered ? [] : join ? others(next.trackers) : known;
  const responding =
    expected.length === 0 || join
      ? []
      : await findPeers({ ...base, trust, urls: [...found, ...expected].map(({ url }) => url) }, options, expected);
  const current = withEarlierPeers(
    responding,
    found.filter(
      (each) =>
        expected.some((peer) => peer.name === each.name) &&
        !planned.some((role) => role.options.advertise === each.url),
    ),
  );
  const peers = [...current, ...expected.filter((each) => !current.some((other) => other.name === each.name))];
  const hasTracker = ['identity', 'invitation', 'node.key'].some((each) => existsSync(`${trackerData}/${each}`));
  const layout: MachineLayout = {
    ...base,
    peers: peers.map(({ name: peer, url }) => ({ name: peer, url })),
    found: current,
    tracker: invitedBy.length === 0 ? 'found' : hasTracker ? 'join' : 'none',
  };
  return {
    ...layout,
    roles: machineRoles(layout, options),
    warnings: [...warnings, ...notes, ...sameDiskWarnings(disks)],
    unlockSecret: recovery?.secret,
  };
}

/** The cluster's list of nodes decides, because `machine rename` changes only that. */
export function machineNameFor(
  {
    home,
    file,
    invitation,
    trust,
  }: {
    readonly home: string;
    readonly file: MachineFile | undefined;
    readonly invitation: MachineInvitation | undefined;
    readonly trust: Trust | undefined;
  },
  options: ServeOptions,
): string {
  const listed =
    file === undefined
      ? invitation
        ? undefined
        : formerNameOf(options.directories)
      : listedNameOf(`${home}/gateway`, trust);
  const fromHost = suggestUserName(hostname().split('.')[0] ?? '').replaceAll('_', '-') || 'machine';
  const name = listed ?? file?.name ?? invitation?.name ?? options.name ?? fromHost;
  const names = [name, file?.name, ...(file?.formerNames ?? [])];
  if (!names.includes(invitation?.name ?? name))
    throw serveError(
      `${home} already belongs to the machine ${name}`,
      'To join with this invitation, name an empty directory.',
    );
  if (!names.includes(options.name ?? name))
    throw serveError(
      `--name cannot rename this machine, whose name is ${name}`,
      `Start it without --name, and run: offshore machine rename ${name} ${options.name}`,
    );
  return name;
}

/** Creates the secret of a new cluster, and invites the nodes that have no usable key, if this machine has the secret. */
async function provisionNodes(
  nodes: readonly MachineNode[],
  {
    name,
    home,
    isFounder,
    recovery,
  }: Pick<MachineLayout, 'name' | 'home'> & { readonly isFounder: boolean; readonly recovery: Recovery | undefined },
  options: ServeOptions,
): Promise<void> {
  const data = `${home}/tracker`;
  const isNew = isFounder && !nodes.some((node) => hasJoined(node.data) || existsSync(`${node.data}/identity`));
  const isDamaged = (directory: string): boolean => hasJoined(directory) && !hasIntactKey(directory);
  const hasBadSecret = existsSync(`${data}/closed`) && orUndefined(() => new SecretStore(data)) === undefined;
  if (isDamaged(data) || hasBadSecret)
    throw new OffshoreError(
      'state-damaged',
      { hint: rejoinOrRecoverText(name, options) },
      { message: `The keys in ${data} are damaged` },
    );
  // The recovered state may not list the keys that they have.
  const others = nodes.filter(
    (node) => node.role !== 'tracker' && (recovery || !hasJoined(node.data) || isDamaged(node.data)),
  );
  const isRestoringLocked = existsSync(pendingRestoreOf(home)) && isEncryptedNode(data);
  let secret =
    recovery?.secret ??
    (others.length === 0 || isRestoringLocked ? undefined : await readTrackerSecret(data).catch(ignoreOffshoreError));
  let fetched: ClusterSecret | undefined;
  if (isNew && secret === undefined) {
    fetched = await stageRestore(home, options);
    secret = fetched ?? ClusterSecret.generate(1);
    if (fetched === undefined) new SecretStore(data).commit(secret);
  }
  if (secret !== undefined) {
    for (const node of others) if (isDamaged(node.data)) discardKey(node.data);
    provisionCredentials(others, { nodes, secret }, 'all');
  }
  if (fetched !== undefined)
    await prepareRestore({ data, id: name as NodeName, restore: pendingRestoreOf(home) }, fetched);
  const uninvited = others.find((node) => !existsSync(`${node.data}/invitation`));
  if (uninvited !== undefined)
    throw serveError(
      `${uninvited.name} has no usable key, and requires an invitation`,
      rejoinOrRecoverText(name, options),
    );
}

function hasJoined(data: string): boolean {
  return existsSync(`${data}/node.key`) && !existsSync(`${data}/invitation`);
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
