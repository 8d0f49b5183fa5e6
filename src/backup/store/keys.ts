// The backup key in a target, wrapped by the lasting key of the cluster secret, and the target's README. The name of a
// wrapping has the fingerprints of both keys, which tells a wrong secret from a damaged object.

import { emptyBytes, equalBytes } from '../../base/bytes.ts';
import { OffshoreError } from '../../base/errors.ts';
import { encodeUtf8 } from '../../base/utf8.ts';
import type { ClusterSecret } from '../../security/cluster-secret.ts';
import type { BackupTarget } from '../target.ts';
import { BackupCipher } from './cipher.ts';
import { type BackupStore, getSealed, listObjects, putSealed, twinsOf, withSecondRead } from './objects.ts';

export interface KeyMaterial {
  readonly key: Uint8Array;
  readonly secret: ClusterSecret;
}

/** Returns undefined if the target has no backup. Throws for a wrong secret, and for damage. */
export async function unwrapKey(
  target: BackupTarget,
  secret: ClusterSecret,
  signal: AbortSignal,
): Promise<Uint8Array | undefined> {
  const cipher = new BackupCipher(secret.lastingKey());
  const ownOf = (listed: ReadonlyMap<string, number>): readonly string[] =>
    [...listed.keys()].filter((name) => name.includes(`-${cipher.fingerprint}.`));
  const listed = await listObjects(target, 'keys', signal);
  for (const view of target.originals === undefined ? [target] : [target, target.originals])
    for (const name of ownOf(view === target ? listed : await listObjects(view, 'keys', signal))) {
      const key = await getSealed({ target: view, cipher }, name, signal);
      if (key !== undefined) return key;
    }
  if (listed.size === 0) return undefined;
  if (ownOf(listed).length > 0)
    throw new OffshoreError('backup-damaged', {}, { message: `Both copies of the key in ${target.url} are damaged` });
  throw wrongSecretError(target);
}

export function wrongSecretError({ url }: BackupTarget): OffshoreError {
  const hint =
    'If `encrypt` or `secret rotate --stolen` has replaced the secret since the last round on this target, use the old secret. Otherwise, the secret belongs to another cluster, or is older than the first `backup add`.';
  return new OffshoreError('permission-denied', { hint }, { message: `The secret does not open the backup in ${url}` });
}

/** Throws unless the target holds the backup with this key. Returns false if a wrapping for this secret is missing. */
export async function mustHoldBackup(
  { target, cipher }: BackupStore,
  secret: ClusterSecret,
  signal: AbortSignal,
): Promise<boolean> {
  const listed = await listObjects(target, 'keys', signal);
  // With empty listings, a round would start the backup again, and a verification would find nothing to check.
  if (listed.size === 0 && (await target.get(wrappingNames(cipher, secret)[0] ?? '', undefined, signal))?.length)
    throw new OffshoreError(
      'remote-unavailable',
      { hint: 'Check that the key may list the bucket, and the proxy in front of it.' },
      { message: `${target.url} does not list the objects that it has` },
    );
  const isOurs =
    [...listed.keys()].some((name) => name.startsWith(`keys/${cipher.fingerprint}`)) ||
    (await hasReadme(target, cipher, signal));
  if (isOurs) return wrappingNames(cipher, secret).every((name) => listed.has(name));
  const message = listed.size === 0 ? `There is no backup in ${target.url}` : `${target.url} holds a different backup`;
  const hint = 'If the backup was deleted, add the target again.';
  throw new OffshoreError('remote-unavailable', { hint }, { message });
}

/** The names of the README and of the wrappings that are missing or damaged. */
export async function damagedKeyObjects(
  { target, cipher }: BackupStore,
  secret: ClusterSecret,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const damaged = (await hasReadme(target, cipher, signal)) ? [] : ['README'];
  for (const name of wrappingNames(cipher, secret))
    if ((await getSealed({ target, cipher: new BackupCipher(secret.lastingKey()) }, name, signal)) === undefined)
      damaged.unshift(name);
  return damaged;
}

/** Writes what is missing or damaged, and returns its names. */
export async function writeKeyObjects(
  store: BackupStore,
  { key, secret }: KeyMaterial,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const names = await damagedKeyObjects(store, secret, signal);
  for (const name of names) {
    if (name === 'README') await store.target.put(name, [readmeOf(store.cipher)], signal);
    else await putSealed({ ...store, cipher: new BackupCipher(secret.lastingKey()) }, name, key, signal);
  }
  return names;
}

export function wrappingNames({ fingerprint }: BackupCipher, secret: ClusterSecret): readonly string[] {
  return twinsOf(`keys/${fingerprint}-${new BackupCipher(secret.lastingKey()).fingerprint}`);
}

export async function hasReadme(target: BackupTarget, cipher: BackupCipher, signal: AbortSignal): Promise<boolean> {
  const read = async (): Promise<true | undefined> =>
    equalBytes((await target.get('README', undefined, signal)) ?? emptyBytes, readmeOf(cipher)) || undefined;
  return (await withSecondRead(read)) === true;
}

/** Part of the format. */
function readmeOf({ fingerprint }: BackupCipher): Uint8Array {
  return encodeUtf8(`OFFSHORE off-site backup, format 1, id ${fingerprint}

This is an encrypted backup of an OFFSHORE cluster. Do not change or delete anything in it.
To read it, you need the offshore program and the cluster secret, which begins with OFS1 or OFS2.
TARGET is the path of this directory, or its URL: https://HOST/BUCKET/PREFIX

  List the files:     offshore --backup TARGET ls /
  Restore a folder:   offshore --backup TARGET get -r /photos
  Restore everything: offshore backup fetch TARGET cluster.backup
`);
}
