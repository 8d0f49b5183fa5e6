// Prevents trackers whose disks are not mounted from creating a new cluster in the empty mount points.

import { existsSync } from 'node:fs';
import { OffshoreError } from '../../base/errors.ts';
import { shellWord } from '../../base/shell-word.ts';
import type { TrackerOptions } from '../../config/core/role-options.ts';
import { writePrivate } from '../../platform/private-files.ts';
import { readFetchedSecret, SecretStore } from '../access/secret-store.ts';
import { isEncryptedNode } from '../access/tracker-secret.ts';
import { finishReplacement } from '../recovery/data-directory.ts';
import { prepareRestore } from '../tracker/encryption/prepare-restore.ts';

/** Runs before the tracker writes anything. A tracker that has data or is joining creates no cluster, so it passes. */
export async function checkFirstStart({
  data,
  id,
  start,
  markerFile,
  requiresSecret,
  restore,
  restoredSeeders,
}: TrackerOptions): Promise<void> {
  await finishReplacement(data);
  if (start === 'join' || existsSync(`${data}/identity`)) return;
  if (markerFile !== undefined && existsSync(markerFile)) {
    const hint = `Mount its disk. If the disk is lost, set OFFSHORE_JOIN=true and run \`offshore tracker replace\`. To restore a backup or create a new cluster: rm ${shellWord(markerFile)}`;
    throw new OffshoreError('wiped-member', { hint }, { message: `${data} is empty, but this tracker has run before` });
  }
  if (restore !== undefined && !isEncryptedNode(data)) {
    const hasSecretFile = restoredSeeders === 'lost' || existsSync(`${restore}.secret`);
    await prepareRestore({ data, id, restore }, hasSecretFile ? readFetchedSecret(restore) : undefined);
  }
  if (requiresSecret === true && !isEncryptedNode(data) && new SecretStore(data).newest === undefined) {
    const hint = `Mount its disk. For a new cluster, write the output of \`offshore secret make\` to ${data}/secrets/1 on every tracker.`;
    throw new OffshoreError(
      'no-secret',
      { hint },
      { message: `${data} has no data and no secret, and --require-secret is set` },
    );
  }
}

/** Runs once the data directory has its identity. */
export function writeMarker({ data, markerFile }: TrackerOptions): void {
  if (markerFile === undefined || existsSync(markerFile)) return;
  writePrivate(
    markerFile,
    `A tracker stores its data in ${data}. While this file exists, it will not create a new cluster.\n`,
  );
}
