// Builds a standby's tracker from a point: a restore's steps remove the first site's nodes, and a recovery's steps make
// the cluster continue here with its keys and links. Every cycle builds what a promotion would, and so proves it.

import type { Point } from '../../../backup/store/points.ts';
import type { Repository } from '../../../backup/store/repository.ts';
import { mustExist } from '../../../base/assert.ts';
import { ignoreOffshoreError } from '../../../base/errors.ts';
import type { LogIndex, NodeName } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { type BackupSettings, isBucketUrl } from '../../../model/backup.ts';
import { domainNameOf } from '../../../model/domain.ts';
import type { OperationId } from '../../../model/operation.ts';
import { drawIncarnation } from '../../../platform/node-crypto.ts';
import { nodeFileIo } from '../../../platform/node-file-io.ts';
import { decodeBackupHeader } from '../../../protocol/backup-file.ts';
import type { TargetSecrets } from '../../../protocol/backup-target-api.ts';
import type { ClusterSecret } from '../../../security/cluster-secret.ts';
import { diskKeyFile, openWrappings, toWrapping, writeKeyFile } from '../../../storage/encryption/key-file.ts';
import { trustOf } from '../../../storage/meta/access/lists.ts';
import { accessFact } from '../../../storage/meta/core/access/records.ts';
import { backupsOf } from '../../../storage/meta/core/backup/records.ts';
import type { Command } from '../../../storage/meta/core/command.ts';
import { settingsFact } from '../../../storage/meta/core/records/records-facts.ts';
import type { MetaMachine } from '../../../storage/meta/machine.ts';
import { seederWrappingKeyOf } from '../../access/lasting-keys.ts';
import { discardKey } from '../../access/node-files.ts';
import { backupDeps } from '../../backup/targets.ts';
import { openPointState, vaultOf } from '../../recovery/off-site-state.ts';
import { buildTracker } from '../../recovery/recover.ts';
import { Scratch } from '../../recovery/scratch.ts';
import { repairSeederIdentities } from '../../recovery/seeder-identities.ts';
import { readWrappings } from '../../recovery/tracker-disk.ts';
import type { SeederKeys } from '../../seeder/disk-keys.ts';
import { SeederIdentity } from '../../seeder/identity.ts';
import { adaptToLostSeeders, applyCommand } from '../../tracker/backup/lost-seeders.ts';
import type { MachineNode } from '../machine-join.ts';
import { type FirstSite, type StandbyState, toSecret } from './standby-state.ts';

export interface StandbyTrackerOptions {
  readonly state: StandbyState;
  readonly repository: Repository;
  readonly point: Point;
  /** The tracker comes first. */
  readonly nodes: readonly MachineNode[];
  readonly capacity: number | undefined;
  readonly purpose: 'cycle' | 'promotion';
}

/** Replaces the tracker's directory. The machine's nodes need new invitations afterwards. */
export async function buildStandbyTracker(options: StandbyTrackerOptions): Promise<FirstSite> {
  const { state, repository, point, nodes } = options;
  const [files, secret, header] = [nodeFileIo(), toSecret(point.secret), decodeBackupHeader(point.header)];
  const { name, url, data: folder } = mustExist(nodes[0], 'the tracker comes first');
  const scratch = new Scratch(`${state.directory}/scratch`);
  for (const directory of [`${state.directory}/scratch`, folder]) await files.removeFolder(directory);
  for (const directory of [`${state.directory}/scratch`, folder]) await files.makeFolder(directory);
  try {
    const machine = await openPointState(
      { repository, point, source: 'the backup' },
      scratch,
      new AbortController().signal,
    );
    const { rows } = machine;
    const [fact, vault] = [rows.get(accessFact, 'only'), vaultOf(secret)];
    const isFollowed = (target: BackupSettings): boolean =>
      vault.read<TargetSecrets>(rows, `backup ${target.name}`)?.key === state.contents.backupKey;
    const followed = backupsOf(rows).targets.find(isFollowed);
    const site = { trust: fact && trustOf(rows, fact), everyMs: followed?.everyMs ?? limits.backupEveryMsDefault };
    const last = options.purpose === 'promotion' ? takeoverCommands(machine, followed, options) : [];
    const apply = (command: Command) => applyCommand(machine, header, command);

    await adaptToLostSeeders(machine, header, state.contents.id.repeat(2) as OperationId);
    // No backup has these chunks. The standby's tracker collects nothing itself, because the kept point may need it.
    const unreferenced = () => machine.queries.condemnable(limits.collectItemsMax, 'skipped');
    for (let chunks = await unreferenced(); chunks.length > 0; chunks = await unreferenced())
      await apply({ kind: 'condemn', chunks, grace: 'skipped' });
    // The recovery then expects any chunk on any of these disks, and their order gives each cycle the same layout.
    for (const node of nodes) {
      // A seeder whose disk fails reports that when it starts.
      const register =
        node.role === 'seeder' && (await prepareSeeder(node, secret, options).catch(ignoreOffshoreError));
      if (register) await apply(register);
      discardKey(node.data);
    }
    for (const command of last) await apply(command);

    const from = { machine, founding: header.founding, witness: undefined };
    const indexMin = (state.contents.lastIndex + limits.standbyIndexStep) as LogIndex;
    const tracker = { name: name as NodeName, url, folder, from, disks: undefined, indexMin };
    await state.save({ lastIndex: await buildTracker(tracker, secret) });
    return site;
  } finally {
    await scratch.close();
  }
}

/** Wraps the disk's key for this point's secret, and returns the command that registers the seeder. */
async function prepareSeeder(
  { name: text, url, data }: MachineNode,
  secret: ClusterSecret,
  { state, nodes, capacity = Infinity }: StandbyTrackerOptions,
): Promise<Command> {
  const [files, name] = [nodeFileIo(), text as NodeName];
  await repairSeederIdentities(data, name);
  const { incarnation } = await SeederIdentity.open({ folder: data, name }, { files, drawIncarnation });
  const keyOf = (each: ClusterSecret) => seederWrappingKeyOf(each.lastingKey(), incarnation);
  const wrappings = readWrappings(data) ?? [];
  const keys = openWrappings<SeederKeys>(wrappings, state.contents.secrets.map(toSecret).map(keyOf));
  if (keys !== undefined && wrappings[0]?.id !== keyOf(secret).id)
    await writeKeyFile(diskKeyFile, { directory: data, value: [toWrapping(keyOf(secret), keys)] }, files);
  const capacityBytes = Math.min(capacity, (await files.space(data)).totalBytes);
  return {
    kind: 'register-seeder',
    name,
    incarnation,
    url,
    zone: 'default',
    host: nodes[0]?.name ?? '',
    capacityBytes,
  };
}

/** What a restore would leave to its owner. Directories on the first site's machines stay paused. */
function takeoverCommands(
  machine: MetaMachine,
  followed: BackupSettings | undefined,
  { state, point, nodes }: StandbyTrackerOptions,
): readonly Command[] {
  const { id, address } = state.contents;
  const gateway = machine.rows.get(settingsFact, 'only')?.gateway ?? '';
  const resumed = backupsOf(machine.rows).targets.flatMap((each): readonly BackupSettings[] => {
    if (each.name === followed?.name)
      return [isBucketUrl(address.url) ? each : { ...each, url: address.url, machine: backupDeps.machine }];
    return isBucketUrl(each.url) && each.state === 'active' ? [each] : [];
  });
  const nowMs = backupDeps.nowMs();
  const standby = { id, name: nodes[0]?.name ?? '', receiptMs: nowMs, provedMs: nowMs, pointMs: point.wallMs };
  return [
    { kind: 'backup', change: { kind: 'finish-restore' } },
    ...resumed.map((settings) => ({ kind: 'backup', change: { kind: 'set-target', settings } }) as const),
    ...(followed === undefined || machine.level() < 6
      ? []
      : [
          {
            kind: 'backup',
            change: { kind: 'standby', name: followed.name, standby: { ...standby, state: 'promoted' } },
          } as const,
        ]),
    ...(domainNameOf(gateway) === undefined
      ? []
      : [{ kind: 'set-config', setting: { name: 'gateway', value: gateway } } as const]),
  ];
}
