// Prepares an empty tracker directory for a restore. For the backup of an encrypted cluster it creates disk.key first, so
// that neither the secret nor the state is ever written unencrypted. Only the secret opens that file, until the running
// tracker has distributed its key shares.

import { existsSync, statSync } from 'node:fs';
import { mustExist } from '../../../base/assert.ts';
import { toHex } from '../../../base/bytes.ts';
import type { TrackerOptions } from '../../../config/core/role-options.ts';
import { silentLog } from '../../../observe/log.ts';
import { drawSecret, sha256Of } from '../../../platform/node-crypto.ts';
import { nodeFileIo } from '../../../platform/node-file-io.ts';
import { readBackup } from '../../../protocol/backup-file.ts';
import type { ClusterSecret } from '../../../security/cluster-secret.ts';
import { keyFromHex, type DiskKey } from '../../../storage/encryption/cipher.ts';
import { diskKeyFile, writeKeyFile } from '../../../storage/encryption/key-file.ts';
import { recoveryKeyOf, retiringKeyOf } from '../../access/lasting-keys.ts';
import { SecretStore } from '../../access/secret-store.ts';
import { openTrackerIdentity } from '../access/tracker-identity.ts';
import { chunksOf } from '../restored-state.ts';
import { decryptBackupPage, isEncryptedPage } from './backup-pages.ts';
import { wrappingsOf } from './key-shares.ts';

/** `fetched` is the secret from the file beside the backup. A secret that the owner has put into `secrets/` stays as it is. */
export async function prepareRestore(
  { data, id, restore }: Pick<TrackerOptions, 'data' | 'id'> & { readonly restore: string },
  fetched: ClusterSecret | undefined,
): Promise<void> {
  const [secrets, page] = [new SecretStore(data), await encryptedPageOf(restore)];
  if (page === undefined) return fetched && secrets.commit(fetched);
  // A wrong secret must change nothing.
  decryptBackupPage(page, { secrets: [...secrets.all, ...(fetched ? [fetched] : [])], data });
  await nodeFileIo().makeFolder(data);
  const isOnThisDisk = fetched !== undefined && statSync(`${restore}.secret`).dev === statSync(data).dev;
  await createEncryptedTracker({ data, id, secrets, fetched, exposed: isOnThisDisk ? fetched : undefined });
}

/** Creates the node's key and disk.key, and stores `fetched` encrypted. `exposed` has been on this disk unencrypted. */
export async function createEncryptedTracker({
  data,
  id,
  secrets,
  fetched,
  exposed,
}: Pick<TrackerOptions, 'data' | 'id'> & {
  readonly secrets: SecretStore;
  readonly fetched: ClusterSecret | undefined;
  readonly exposed: ClusterSecret | undefined;
}): Promise<DiskKey> {
  const diskKey = drawSecret();
  if (fetched !== undefined) secrets.addEncrypted(fetched, keyFromHex(diskKey));
  const { node } = mustExist(
    openTrackerIdentity({ data, id, start: 'found' }, { log: silentLog, secrets }),
    'it has a secret',
  );
  const secret = mustExist(secrets.newest, 'a secret has opened the page');
  const value = wrappingsOf({
    generation: 0,
    diskKeys: [diskKey],
    pairs: [],
    exposedId: exposed && retiringKeyOf(exposed.lastingKey()).id,
    recoveryKey: toHex(recoveryKeyOf(secret, node.key).bytes),
  });
  await writeKeyFile(diskKeyFile, { directory: data, value }, nodeFileIo());
  return keyFromHex(diskKey);
}

/** Verifies the whole file. Returns undefined if it is missing or not encrypted. */
export async function encryptedPageOf(backupFile: string): Promise<Uint8Array | undefined> {
  let page: Uint8Array | undefined;
  if (existsSync(backupFile))
    for await (const part of readBackup(chunksOf(backupFile, nodeFileIo()), sha256Of))
      if (part.kind === 'page') page ??= part.bytes;
  return page !== undefined && isEncryptedPage(page) ? page : undefined;
}
