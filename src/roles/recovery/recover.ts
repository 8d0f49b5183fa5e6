// `--recover`: makes one survivor the cluster (docs/failures.md). Nothing is written before every check has passed and
// the owner has agreed.

import { readFileSync } from 'node:fs';
import { mustExist } from '../../base/assert.ts';
import { OffshoreError } from '../../base/errors.ts';
import { listText, sizeText } from '../../base/human-format.ts';
import type { LogIndex, NodeId } from '../../base/ids.ts';
import { shellWord } from '../../base/shell-word.ts';
import { silentLog } from '../../observe/log.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { sha256Of, drawIncarnation } from '../../platform/node-crypto.ts';
import { nodeFileIo } from '../../platform/node-file-io.ts';
import { decodeClusterConfig } from '../../raft/driver/members/cluster-config.ts';
import { decodeIdentity } from '../../raft/driver/members/identity-file.ts';
import type { TrackerAddress } from '../../raft/driver/members/members.ts';
import type { ClusterSecret } from '../../security/cluster-secret.ts';
import { trustOf } from '../../storage/meta/access/lists.ts';
import { listAllChunks } from '../../storage/meta/backup/chunk-list.ts';
import { accessFact } from '../../storage/meta/core/access/records.ts';
import { backupsOf } from '../../storage/meta/core/backup/records.ts';
import { encryptionFact } from '../../storage/meta/core/encryption/records.ts';
import type { Rows } from '../../storage/meta/core/records/tables.ts';
import type { FindTrackers } from '../access/find-trackers.ts';
import { orUndefined, hasIntactKey } from '../access/node-files.ts';
import { SecretStore } from '../access/secret-store.ts';
import { openTrackerIdentity } from '../tracker/access/tracker-identity.ts';
import { createEncryptedTracker } from '../tracker/encryption/prepare-restore.ts';
import { continueCluster } from '../tracker/recovery/continue-cluster.ts';
import { readStopRecord } from '../tracker/recovery/supersession.ts';
import { finishReplacement, replaceContents } from './data-directory.ts';
import { DiskChunks } from './disk-chunks.ts';
import { findDiskContents, type DiskContents } from './disk-contents.ts';
import { openNewestState, type FoundState } from './newest-state.ts';
import { withNewerPoint } from './off-site-state.ts';
import { mustHaveSecret, mustBeWithoutMajority } from './recovery-checks.ts';
import { RecoveryDialog } from './recovery-dialog.ts';
import { Scratch } from './scratch.ts';
import { onceParsed, describeState } from './state-text.ts';
import { openWithKeys } from './tracker-disk.ts';

export interface RecoverOptions extends TrackerAddress {
  readonly data: string;
  /** The directories of a machine of `serve`. Absent for a tracker that was placed by hand. */
  readonly directories?: readonly string[];
  readonly backupFile: string | undefined;
  readonly isConfirmed: boolean;
  readonly find: FindTrackers;
  /** Further checks, which may throw. */
  readonly beforeAsking?: () => Promise<void>;
}

export interface Recovery {
  /** False if the tracker could go on as it is. */
  readonly isRecovered: boolean;
  /** Unlocks the tracker. */
  readonly secret: ClusterSecret | undefined;
}

export async function recover(options: RecoverOptions): Promise<Recovery> {
  const { data, backupFile } = options;
  await finishReplacement(data);
  const contents = findDiskContents([
    ...(options.directories ?? [data]),
    ...(backupFile === undefined ? [] : [backupFile]),
  ]);
  const [scratch, dialog] = [new Scratch(), new RecoveryDialog(contents.trackers, backupFile)];
  try {
    const askSecret = onceParsed(() => dialog.askSecret());
    const local = await openNewestState(contents, askSecret, scratch);
    const known = await mustHaveSecret(local, contents, askSecret);
    const ownId = await votingIdOf(local);
    const {
      members,
      confState: { voters },
    } = decodeClusterConfig(local.machine.progress().confState);
    if (ownId !== undefined && voters.length === 1 && voters[0] === ownId) {
      await options.beforeAsking?.();
      dialog.say(`${options.name} needs no recovery, because its tracker is intact and is the only voter.`);
      return { isRecovered: false, secret: known };
    }
    const responding = await mustBeWithoutMajority(local, { ownId, find: options.find });
    await options.beforeAsking?.();
    const state =
      known === undefined ? local : await withNewerPoint(local, { secret: known, say: dialog.say }, scratch);
    const secret = state === local ? known : await mustHaveSecret(state, contents, askSecret);
    const { founding } = state;
    if (founding === undefined)
      throw new OffshoreError(
        'log-damaged',
        {
          hint: `Add any tracker backup of this cluster, however old: --restore FILE. To read the files: offshore --disks ${shellWord(data)} SEEDER-DIRECTORY… shell`,
        },
        { message: `The log in ${data} has lost the cluster's identity` },
      );
    for (const line of await describeState(state)) dialog.say(line);
    if (options.directories !== undefined)
      dialog.say(await missingContentsText(state, { contents, secret, dialog }, scratch));
    if (members.some(({ name }) => name !== options.name))
      dialog.say(
        'Any later change that only other machines have will be missing. They must rejoin, and keep their data.',
      );
    if (responding.length > 0)
      dialog.say(`${listText(responding)} is running and may know later changes. Consider recovering there instead.`);
    await dialog.mustConfirm(`Continue the cluster on ${options.name} alone?`, options.isConfirmed);
    const disks = options.directories && contents.seeders.map(({ incarnation }) => incarnation);
    const aside = await replaceContents(data, (folder) =>
      buildTracker({ ...options, folder, disks, from: { ...state, founding } }, secret),
    );
    dialog.say(
      `The cluster continues on ${options.name}.${aside === undefined ? '' : ` The old tracker is kept in ${aside}.`}`,
    );
    return { isRecovered: true, secret };
  } finally {
    dialog.close();
    await scratch.close();
  }
}

/** The Raft id under which this tracker would start as it is. */
async function votingIdOf({ disk, machine }: FoundState): Promise<NodeId | undefined> {
  if (disk?.log?.head === undefined || (await readStopRecord(disk.data, nodeFileIo())) !== undefined) return undefined;
  const { data, log, secrets } = disk;
  const isIntact =
    machine.progress().index === log.head?.last.index &&
    log.state !== undefined &&
    disk.isWhole &&
    orUndefined(() => decodeIdentity(readFileSync(`${data}/identity`), data)) !== undefined &&
    (machine.rows.get(accessFact, 'only') === undefined || (secrets.length > 0 && hasIntactKey(data)));
  return isIntact ? log.identity?.id : undefined;
}

async function missingContentsText(
  { machine }: FoundState,
  {
    contents,
    secret,
    dialog,
  }: { readonly contents: DiskContents; readonly secret: ClusterSecret | undefined; readonly dialog: RecoveryDialog },
  scratch: Scratch,
): Promise<string> {
  const askSecret = async (): Promise<ClusterSecret> => mustExist(secret, 'encrypted disks have a secret');
  const chunks = await DiskChunks.open(
    contents.seeders,
    { rows: machine.rows, secret: askSecret, warn: dialog.say },
    scratch,
  );
  let bytes = 0;
  await machine.queries.pinned(async (view) => {
    for await (const page of listAllChunks(view))
      for (const chunk of page) bytes += chunks.has(chunk) ? 0 : chunk.bytes;
  });
  if (bytes === 0) return 'These disks have the contents of all files.';
  const source =
    backupsOf(machine.rows).targets.length > 0
      ? 'from the backup, or when other disks return'
      : 'when other disks return';
  return `${sizeText(bytes)} of contents are not on these disks. They come back ${source}; \`offshore fsck\` names the files.`;
}

/** Returns the index at which its log begins. */
export async function buildTracker(
  options: Parameters<typeof continueCluster>[0],
  secret: ClusterSecret | undefined,
): Promise<LogIndex> {
  const tracker = { data: options.folder, id: options.name };
  const secrets = new SecretStore(options.folder);
  const isEncrypted = options.from.machine.rows.get(encryptionFact, 'only') !== undefined;
  const diskKeys = isEncrypted
    ? [await createEncryptedTracker({ ...tracker, secrets, fetched: secret, exposed: undefined })]
    : [];
  if (secret !== undefined && !isEncrypted) secrets.commit(secret);
  const node = openTrackerIdentity({ ...tracker, start: 'found' }, { log: silentLog, secrets })?.node;
  // With this list, the machine's next start no longer looks for the old trackers.
  const finish = (rows: Rows): void => {
    const fact = rows.get(accessFact, 'only');
    if (fact !== undefined) node?.list.update(trustOf(rows, fact));
  };
  return continueCluster(
    { ...options, finish },
    { files: nodeFileIo(), openKv: openWithKeys(diskKeys), sha256: sha256Of, clock: nodeClock, drawIncarnation },
  );
}
