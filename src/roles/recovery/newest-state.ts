// Chooses the newest metadata that can be read without a cluster, and opens a copy of it. A tracker's log continues its
// own state, and also a backup that is recent enough, so a damaged state usually costs nothing.

import { equalBytes } from '../../base/bytes.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { listText } from '../../base/human-format.ts';
import { drawSecret, sha256Of } from '../../platform/node-crypto.ts';
import { nodeFileIo } from '../../platform/node-file-io.ts';
import { type BackupHeader, readBackup } from '../../protocol/backup-file.ts';
import type { LogPlace } from '../../raft/driver/log/log-store.ts';
import { entriesAfter } from '../../raft/driver/log/salvage-log.ts';
import type { ClusterSecret } from '../../security/cluster-secret.ts';
import { keyFromHex } from '../../storage/encryption/cipher.ts';
import { foundedFact } from '../../storage/meta/core/records/records-facts.ts';
import type { MetaMachine } from '../../storage/meta/machine.ts';
import { isEncryptedPage } from '../tracker/encryption/backup-pages.ts';
import { type ContinuedState, applyLogTail } from '../tracker/recovery/continue-cluster.ts';
import { readBackupHeader } from '../tracker/recovery/name-copies.ts';
import { type StatePages, stagePages } from '../tracker/recovery/state-pages.ts';
import { chunksOf, decodeBackupPage } from '../tracker/restored-state.ts';
import { type DiskContents, foreignDiskError } from './disk-contents.ts';
import type { Scratch } from './scratch.ts';
import { type TrackerDisk, openTrackerDisk, metaFolders, openWithKeys } from './tracker-disk.ts';

export interface FoundState extends Omit<ContinuedState, 'founding'> {
  /** For people: where it came from. */
  readonly source: string;
  /** Absent if the log has lost it, and there is no backup. */
  readonly founding: Uint8Array | undefined;
  /** Present if this is a tracker's own state. */
  readonly disk: TrackerDisk | undefined;
  readonly secrets: readonly ClusterSecret[];
  readonly damaged: readonly string[];
}

/** A backup in any form. */
export interface StoredState {
  readonly source: string;
  readonly header: BackupHeader;
  readonly pages: (secrets: () => Promise<readonly ClusterSecret[]>) => StatePages;
}

/** Throws `state-damaged` if nothing can be read, and `disk-key-wrong` or `wrong-cluster`. */
export async function openNewestState(
  { trackers, seeders, backupFiles }: DiskContents,
  askSecret: () => Promise<ClusterSecret>,
  scratch: Scratch,
): Promise<FoundState> {
  const disks: TrackerDisk[] = [];
  for (const data of trackers) disks.push(await openTrackerDisk(data, askSecret, scratch));
  const files = await Promise.all(backupFiles.map(storedInFile));
  const stored = files.flatMap((each) => each ?? []);
  const origins = [
    ...seeders.map(({ data: source, cluster }) => ({ source, cluster })),
    ...disks.map(({ data: source, log, machine }) => ({
      source,
      cluster: log?.identity?.cluster ?? machine?.rows.get(foundedFact, 'only')?.cluster,
    })),
    ...stored.map(({ source, header: { cluster } }) => ({ source, cluster })),
  ].filter(({ cluster }) => cluster !== undefined);
  const foreign = origins.find(({ cluster }) => cluster !== origins[0]?.cluster);
  if (foreign !== undefined) throw foreignDiskError(foreign.source, origins[0]?.source ?? '');

  const secrets = disks.flatMap((disk) => disk.secrets);
  const damaged = [
    ...disks.flatMap(({ data, machine }) => (machine === undefined ? `the state in ${data}` : [])),
    ...backupFiles.filter((_, at) => files[at] === undefined),
  ];
  const reach = (at: LogPlace, disk: TrackerDisk | undefined): number =>
    (disk?.log && entriesAfter(disk.log, at).at(-1)?.index) ?? at.index;
  const candidates = [
    ...disks.flatMap((disk) => {
      const { data: source, machine } = disk;
      return machine
        ? [{ source, disk, logOf: disk, last: reach(machine.progress(), disk), open: async () => machine }]
        : [];
    }),
    ...stored.map((state) => {
      const logOf = disks.find(({ log }) => log?.identity && equalBytes(log.identity.founding, state.header.founding));
      const open = () => openStoredState(state, async () => [await askSecret(), ...secrets], scratch);
      return { source: state.source, disk: undefined, logOf, last: reach(state.header, logOf), open };
    }),
  ].sort((left, right) => right.last - left.last);
  for (const { source, disk, logOf, open } of candidates) {
    const machine = await open().catch((error: unknown) =>
      isOffshoreError(error, 'backup-damaged') || isOffshoreError(error, 'state-damaged')
        ? undefined
        : Promise.reject(error),
    );
    if (machine !== undefined && logOf?.log !== undefined) await applyLogTail(machine, logOf.log);
    if (machine?.rows.get(foundedFact, 'only') === undefined) damaged.push(source);
    else {
      const founding = logOf?.log?.identity?.founding ?? stored[0]?.header.founding;
      return { source, machine, founding, witness: logOf?.witness, disk, secrets, damaged };
    }
  }
  throw new OffshoreError(
    'state-damaged',
    {
      hint: 'Name the directories of all disks, or use another machine. With an off-site backup: offshore backup fetch TARGET FILE, and name that file too (for serve: --restore FILE).',
    },
    {
      message: `The names of the files cannot be read: ${damaged.length === 0 ? 'there is no tracker and no copy of them in these directories' : `${listText(damaged)} ${damaged.length === 1 ? 'is' : 'are'} damaged`}`,
    },
  );
}

/** The copy is encrypted with a key that is only in memory. */
export async function openStoredState(
  { header: { index, term, config: confState }, pages }: StoredState,
  secrets: () => Promise<readonly ClusterSecret[]>,
  scratch: Scratch,
): Promise<MetaMachine> {
  const states = metaFolders(await scratch.directory(), openWithKeys([keyFromHex(drawSecret())]));
  await stagePages({ folder: 'state', pages: pages(secrets), progress: { index, term, confState } }, states);
  return scratch.own(await states.open('state'));
}

async function storedInFile(source: string): Promise<StoredState | undefined> {
  const files = nodeFileIo();
  const header = await readBackupHeader(source, { files, sha256: sha256Of });
  async function* pages(secrets: () => Promise<readonly ClusterSecret[]>): StatePages {
    for await (const part of readBackup(chunksOf(source, files), sha256Of)) {
      if (part.kind !== 'page') continue;
      const known = isEncryptedPage(part.bytes) ? await secrets() : [];
      yield decodeBackupPage(part.bytes, { secrets: known, data: undefined });
    }
  }
  return header && { source, header, pages };
}
