// Encrypts the pages of a tracker backup with the lasting key. The rest of the file is as in backup 1, so that older
// clients, which do not read pages, can still write it.

import { concatBytes } from '../../../base/bytes.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { encodeUtf8 } from '../../../base/utf8.ts';
import type { ClusterSecret } from '../../../security/cluster-secret.ts';
import { unwrap, wrap } from '../../../storage/encryption/cipher.ts';
import { trackerBackupKeyOf } from '../../access/lasting-keys.ts';

const purpose = 'offshore/backup/2';

export function encryptBackupPage(page: Uint8Array, secret: ClusterSecret): Uint8Array {
  const key = trackerBackupKeyOf(secret);
  return concatBytes([encodeUtf8(`${purpose} ${key.id} ${secret.authority.number}\n`), wrap(key, purpose, page)]);
}

export function isEncryptedPage(page: Uint8Array): boolean {
  return Buffer.from(page.subarray(0, purpose.length)).toString('latin1') === purpose;
}

/** Returns an unencrypted page as it is. */
export function decryptBackupPage(
  page: Uint8Array,
  { secrets, data }: { readonly secrets: readonly ClusterSecret[]; readonly data: string | undefined },
): Uint8Array {
  const [head, id, number] =
    /^offshore\/backup\/2 (\w+) (\d+)\n/.exec(Buffer.from(page.subarray(0, 64)).toString('latin1')) ?? [];
  if (head === undefined) return page;
  const key = secrets.map(trackerBackupKeyOf).find((each) => each.id === id);
  const hint =
    data === undefined
      ? `It needs secret number ${number}.`
      : `Write secret number ${number} to ${data}/secrets/${number}, and keep any later secret beside it.`;
  if (secrets.length === 0)
    throw new OffshoreError(
      'disk-key-missing',
      { hint },
      { message: 'The backup is encrypted, but the secret is missing' },
    );
  if (key === undefined)
    throw new OffshoreError('disk-key-wrong', { hint }, { message: 'Wrong key: the secret does not open the backup' });
  const plain = unwrap(key, purpose, page.subarray(head.length));
  if (plain === undefined) throw new OffshoreError('backup-damaged');
  return plain;
}
