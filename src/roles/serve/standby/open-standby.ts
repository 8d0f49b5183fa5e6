// Finds out whether the directories of `serve` are a standby's, and sets one up or points it at another target. It writes
// nothing until the backup has been opened.

import { existsSync } from 'node:fs';
import { openWithSecret } from '../../../backup/open-backup.ts';
import { readPointState, selectPoint } from '../../../backup/restore/read-point.ts';
import type { Point } from '../../../backup/store/points.ts';
import type { Repository } from '../../../backup/store/repository.ts';
import { compareBytes, equalBytes, toHex } from '../../../base/bytes.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { decodeShape } from '../../../base/shape.ts';
import { blockRowsShape } from '../../../model/backup.ts';
import { drawSecret } from '../../../platform/node-crypto.ts';
import { nodeFileIo } from '../../../platform/node-file-io.ts';
import { decodeBackupHeader } from '../../../protocol/backup-file.ts';
import { addressOf, askSecret, locationOf } from '../../../shell/backup/backup-source.ts';
import type { Kv } from '../../../storage/kv/kv.ts';
import { encryptionFact } from '../../../storage/meta/core/encryption/records.ts';
import { keyHead, toBytes } from '../../../storage/meta/core/records/key.ts';
import { backupDeps } from '../../backup/targets.ts';
import { RecoveryDialog } from '../../recovery/recovery-dialog.ts';
import { onceParsed } from '../../recovery/state-text.ts';
import { readUnlockFile } from '../../tracker/encryption/key-shares.ts';
import { chooseAddress } from '../machine-address.ts';
import { seederDirectoryOf, surveyDirectories, writeMachineFile } from '../machine-directory.ts';
import { machineNameFor } from '../prepare-machine.ts';
import { serveError, type ServeOptions } from '../serve-options.ts';
import { openBlockStore } from './block-cache.ts';
import { StandbyFiles } from './standby-files.ts';
import { StandbyState, withSecret } from './standby-state.ts';

const { signal } = new AbortController();

export interface OpenStandby {
  readonly state: StandbyState;
  /** The cache of blocks. The caller closes it. */
  readonly kv: Kv;
}

/** Undefined for an ordinary machine, which a promoted standby is too. */
export async function openStandby(options: ServeOptions): Promise<OpenStandby | undefined> {
  const { home, file } = surveyDirectories(options);
  if (file?.standby === 'promoted' || (file?.standby ?? options.standby) === undefined) return undefined;
  if (file !== undefined && file.standby === undefined)
    throw serveError(
      `--standby requires empty directories, but ${home} already has a cluster`,
      'To start that cluster, omit --standby.',
    );
  if (options.join || options.recover || options.restore !== undefined)
    throw serveError(
      '--join, --recover and --restore cannot be used with a standby',
      'To make it the cluster: offshore standby promote DIRECTORY',
    );
  const { directory } = new StandbyFiles(home);
  // The lock comes first, or this process could overwrite the state of one that is running.
  const kv = existsSync(directory) ? await openBlockStore(directory) : undefined;
  const dialog = new RecoveryDialog([], undefined);
  try {
    return { state: await openOrSetUp(options, dialog), kv: kv ?? (await openBlockStore(directory)) };
  } catch (error) {
    await kv?.close();
    throw error;
  } finally {
    dialog.close();
  }
}

/** Prompts, and the variables that the shell reads for a backup. */
export function promptsOf({ input }: RecoveryDialog) {
  const deps = { session: { localCwd: process.cwd(), lookup: (name: string) => process.env[name] }, input, signal };
  return { ...deps, askSecret: onceParsed(() => askSecret('a standby', deps)) };
}

/** Reads only the first blocks, which have the facts. */
export async function isEncryptedPoint(repository: Repository, point: Point, signal: AbortSignal): Promise<boolean> {
  const wanted = toBytes(keyHead(1, encryptionFact.number) + encryptionFact.key('only'));
  for await (const { lastKey, rows } of readPointState(repository, point, signal))
    if (compareBytes(lastKey, wanted) >= 0)
      return decodeShape(blockRowsShape, rows).some(({ key }) => equalBytes(key, wanted));
  return false;
}

async function openOrSetUp(options: ServeOptions, dialog: RecoveryDialog): Promise<StandbyState> {
  const { home, file, disks } = surveyDirectories(options);
  const [files, prompts, path] = [new StandbyFiles(home), promptsOf(dialog), options['unlock-file']];
  const unlockFile = path === undefined ? undefined : await readUnlockFile(path, nodeFileIo());
  const old = await StandbyState.open(files.directory, { ...prompts, unlockFile: path });
  const url = options.standby === undefined ? old?.contents.address.url : locationOf(prompts.session, options.standby);
  if (url === undefined)
    throw serveError(`The setup of the standby in ${home} is incomplete`, 'Start it again with --standby TARGET.');
  const name = machineNameFor({ home, file, invitation: undefined, trust: undefined }, options);
  if (options.address !== undefined && !options.unattended)
    await chooseAddress(options, { file: undefined, peer: undefined });

  let contents = old?.contents;
  // A promotion must not depend on the target.
  const hasNewKey = options.standby !== undefined && Boolean(process.env['AWS_ACCESS_KEY_ID']) && !files.has('promote');
  if (contents?.address.url !== url || hasNewKey) {
    const address = await addressOf(url, prompts);
    const known = contents?.address.url === url ? contents.secrets.at(-1)?.secret : undefined;
    const secret = async (): Promise<string> => known ?? (await prompts.askSecret()).reveal();
    const { repository, key } = await openWithSecret(address, secret, backupDeps, signal);
    const { point } = await selectPoint(repository, { kind: 'time', wallMs: Infinity }, signal);
    const { cluster } = decodeBackupHeader(point.header);
    if (cluster !== (contents?.cluster ?? cluster))
      throw new OffshoreError(
        'wrong-cluster',
        { hint: 'Name empty directories for it.' },
        { message: `${url} is the backup of another cluster` },
      );
    contents = {
      ...{ id: drawSecret().slice(0, 16), cacheKey: drawSecret(), lastIndex: 0, ...contents },
      ...{ cluster, address, backupKey: toHex(key), secrets: withSecret(contents?.secrets ?? [], point.secret) },
      isEncrypted: await isEncryptedPoint(repository, point, signal),
    };
  }
  const state = new StandbyState(files.directory, contents, unlockFile ?? old?.unlockFile);
  if (file === undefined)
    writeMachineFile(home, {
      name,
      trackers: [],
      disks: disks.map(({ directory }) => directory),
      standby: 'following',
    });
  // A service uses no directory without a seeder.
  for (const directory of disks.map(seederDirectoryOf))
    if (!existsSync(directory)) await nodeFileIo().makeFolder(directory);
  const pingUrl = options['standby-ping'] ?? contents.pingUrl;
  await state.save({ pingUrl: pingUrl === 'none' ? undefined : pingUrl });
  files.updateStatus({ target: url });
  return state;
}
