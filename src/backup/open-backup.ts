// Opens a backup with the key that the cluster stores, or with nothing but a secret, and adds new targets.

import { emptyBytes, fromHex, toHex } from '../base/bytes.ts';
import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import type { RemoteFiles } from '../client/remote-files.ts';
import { type BackupSettings, isBucketUrl, type RemoteCredentials, type TargetAddress } from '../model/backup.ts';
import { bucketsPath } from '../model/s3.ts';
import type { SecretAnswer } from '../protocol/access-api.ts';
import type { BackupAccess, BackupOverview } from '../protocol/backup-target-api.ts';
import { ClusterSecret } from '../security/cluster-secret.ts';
import { RestoreRepository } from './restore/restore-repository.ts';
import { BackupCipher } from './store/cipher.ts';
import {
  hasReadme,
  type KeyMaterial,
  unwrapKey,
  wrappingNames,
  writeKeyObjects,
  wrongSecretError,
} from './store/keys.ts';
import { listObjects, withSecondRead } from './store/objects.ts';
import { Repository, type RepositoryDeps } from './store/repository.ts';
import type { BackupTarget, OpenTarget } from './target.ts';

export interface OpenedBackup extends KeyMaterial {
  readonly repository: Repository;
}

export type OpenBackupDeps = RepositoryDeps & { readonly openTarget: OpenTarget };

export function openConfigured(access: BackupAccess, deps: OpenBackupDeps): OpenedBackup {
  const key = fromHex(access.key);
  return {
    key,
    secret: mustParseSecret(access.secret),
    repository: new Repository(deps.openTarget(access), key, deps),
  };
}

/** Calls `askSecret` only once the target is known to have a backup. */
export async function openWithSecret(
  address: TargetAddress,
  askSecret: () => Promise<string>,
  deps: OpenBackupDeps,
  signal: AbortSignal,
): Promise<OpenedBackup> {
  const target = deps.openTarget(address);
  const hasKeys = async (view: BackupTarget | undefined): Promise<boolean> =>
    view !== undefined && (await listObjects(view, 'keys', signal)).size > 0;
  if ((await hasKeys(target)) || (await hasKeys(target.originals))) {
    const secret = mustParseSecret({ number: 0, secret: await askSecret() });
    const key = await unwrapKey(target, secret, signal);
    if (key === undefined) throw wrongSecretError(target);
    return { key, secret, repository: new RestoreRepository(target, key, deps) };
  }
  const versions = ' If they are behind delete markers, use a key that may list and read object versions.';
  const hint = `Name the directory or prefix that contains README, keys and packs.${target.originals ? versions : ''}`;
  throw new OffshoreError('not-found', { hint }, { message: `There is no backup in ${address.url}` });
}

/** Prepares the location and registers it. A backup of this cluster that is already there is continued. */
export async function addTarget(
  { settings, ...login }: { readonly settings: BackupSettings; readonly credentials?: RemoteCredentials },
  deps: Omit<OpenBackupDeps, 'nowMs'> & { readonly files: RemoteFiles },
  signal: AbortSignal,
): Promise<'created' | 'continued'> {
  const { files, drawSecret } = deps;
  const { targets } = await mustAllowBackups(files, signal);
  const secret = mustParseSecret(await files.access.secret(signal));
  const target = deps.openTarget({ url: settings.url, ...login }, 'create');
  const existing = await unwrapKey(target, secret, signal).catch(async (error: unknown) => {
    // The target has had no round since `encrypt` replaced the secret, but the cluster still has its key.
    const stored = await files.backups.access(settings.name, signal).catch(unlessAbsent);
    const key = stored && fromHex(stored.key);
    if (key === undefined || !(await hasReadme(target, new BackupCipher(key), signal))) throw error;
    return key;
  });
  if (existing === undefined && (await withSecondRead(() => target.get('README', undefined, signal))) !== undefined)
    throw new OffshoreError(
      'not-empty',
      { hint: 'Name a new directory or prefix.' },
      { message: `${target.url} already contains a README` },
    );
  // Two names for one backup would have two locks, and prune each other's points.
  for (const {
    settings: { name },
  } of targets) {
    const other =
      existing === undefined || name === settings.name
        ? undefined
        : await files.backups.access(name, signal).catch(unlessAbsent);
    if (other !== undefined && other.key === toHex(existing ?? emptyBytes))
      throw new OffshoreError('exists', {}, { message: `${target.url} already holds the backup ${name}` });
  }
  const key = existing ?? fromHex(drawSecret());
  const store = { target, cipher: new BackupCipher(key), drawSecret };
  const written = await writeKeyObjects(store, { key, secret }, signal);
  if (await isInCluster(files, `${settings.url}/${wrappingNames(store.cipher, secret)[0]}`, signal)) {
    for (const name of written) await target.delete(name, signal);
    throw new OffshoreError('bad-option', {}, { message: 'A cluster cannot be backed up into one of its own buckets' });
  }
  // The report of the backup that was there before would call the new one complete.
  if (
    existing === undefined &&
    targets.some((each) => each.settings.name === settings.name && each.settings.url === settings.url)
  )
    await files.backups.change({ kind: 'remove-target', name: settings.name }, signal);
  await files.backups.change({ kind: 'set-target', settings, secrets: { key: toHex(key), ...login } }, signal);
  return existing === undefined ? 'created' : 'continued';
}

export async function mustAllowBackups(files: RemoteFiles, signal: AbortSignal): Promise<BackupOverview> {
  const { access, backups, secret, restoring } = await files.status(signal);
  const refusal = (message: string, hint: string) => new OffshoreError('precondition-failed', { hint }, { message });
  if (access !== 'closed')
    throw refusal('Backups require a closed cluster, whose secret encrypts them', 'To close it: offshore secure');
  if (backups === undefined)
    throw refusal(
      'Backups require format level 5',
      'Upgrade all trackers, then run: offshore config set format-level 5',
    );
  const overview = await files.backups.overview(signal);
  if (restoring) throw refusal('The cluster is still being restored', 'To finish the restore: offshore backup refill');
  if (secret?.copy !== 'saved')
    throw refusal(
      'You must save the cluster secret first, because a backup cannot be read without it',
      'Keep the output of `offshore secret show` outside this building, and confirm it with `offshore secret check`.',
    );
  return overview;
}

async function isInCluster(files: RemoteFiles, objectUrl: string, signal: AbortSignal): Promise<boolean> {
  const path = objectUrl.replace(/^https?:\/\/[^/]+/i, bucketsPath);
  return isBucketUrl(objectUrl) && (await files.stat(path, 'never', signal).catch(unlessAbsent)) !== undefined;
}

/** A cluster that does not answer has not said that something is absent. */
function unlessAbsent(error: unknown): undefined {
  if (!isOffshoreError(error) || error.row.exit === 5) throw error;
}

function mustParseSecret({ number, secret }: SecretAnswer): ClusterSecret {
  const parsed = ClusterSecret.parse(number, secret);
  if (parsed !== undefined) return parsed;
  const hint = 'A secret is one line that begins with OFS1 or OFS2.';
  throw new OffshoreError('bad-option', { hint }, { message: 'The input is not a valid secret' });
}
