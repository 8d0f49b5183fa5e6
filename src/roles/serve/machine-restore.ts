// `serve --restore`. The backup file is copied into the machine's directory until the tracker has loaded it, so that an
// interrupted start, or a service, continues the restore instead of creating an empty cluster.

import { createReadStream, existsSync, rmSync } from 'node:fs';
import { copyFile, rename } from 'node:fs/promises';
import { sha256Of } from '../../platform/node-crypto.ts';
import { readPrivate, writePrivate } from '../../platform/private-files.ts';
import { readBackup } from '../../protocol/backup-file.ts';
import type { ClusterSecret } from '../../security/cluster-secret.ts';
import { readFetchedSecret } from '../access/secret-store.ts';
import { serveError, type ServeOptions } from './serve-options.ts';

export function pendingRestoreOf(home: string): string {
  return `${home}/restore.backup`;
}

/** Verifies the file and its secret before anything is written. */
export async function checkRestore(home: string, { restore, join }: ServeOptions): Promise<void> {
  if (restore === undefined) return;
  if (join)
    throw serveError('--restore cannot be used with --join', 'Restore the first machine, and let the others join it.');
  if (existsSync(`${home}/tracker`))
    throw serveError(
      `--restore requires empty directories, but ${home} already has a cluster`,
      'To start that cluster, omit --restore.',
    );
  if (!existsSync(restore))
    throw serveError(`${restore} does not exist`, 'To create it: offshore backup fetch TARGET FILE');
  readFetchedSecret(restore);
  for await (const _ of readBackup(createReadStream(restore), sha256Of));
}

/** Returns the secret of the pending restore, if there is one. */
export async function stageRestore(home: string, { restore }: ServeOptions): Promise<ClusterSecret | undefined> {
  const pending = pendingRestoreOf(home);
  if (restore !== undefined) {
    writePrivate(`${pending}.secret`, readPrivate(`${restore}.secret`) ?? '');
    await copyFile(restore, `${pending}.partial`);
    await rename(`${pending}.partial`, pending);
  }
  return existsSync(pending) ? readFetchedSecret(pending) : undefined;
}

/** Call once the tracker is ready. */
export function removePendingRestore(home: string): void {
  for (const suffix of ['', '.secret']) rmSync(pendingRestoreOf(home) + suffix, { force: true });
}
