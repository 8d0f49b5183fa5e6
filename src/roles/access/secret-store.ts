// The secrets in a tracker's data directory. `secrets/N` is secret number N; `secrets/N.ID` is a candidate that a
// leader has generated but the log has not committed yet. Only the newest secret is kept. On an encrypted tracker,
// the disk key encrypts these files.

import { toHex } from '../../base/bytes.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { encodeUtf8 } from '../../base/utf8.ts';
import type { Authority } from '../../model/access.ts';
import { listPrivate, makePrivate, readPrivate, removePrivate, writePrivate } from '../../platform/private-files.ts';
import type { SecretAnswer } from '../../protocol/access-api.ts';
import { ClusterSecret } from '../../security/cluster-secret.ts';
import { type DiskKey, mustFindKey, unwrap, wrap } from '../../storage/encryption/cipher.ts';

export class SecretStore {
  readonly #directory: string;
  /** By file name. */
  readonly #secrets = new Map<string, ClusterSecret>();
  /** By file name: the id of the disk key that encrypts the file. */
  readonly #keyIds = new Map<string, string>();
  #diskKey: DiskKey | undefined;

  /** Skips encrypted files. Throws `bad-option` for a file that holds no secret. */
  constructor(data: string) {
    this.#directory = `${data}/secrets`;
    this.#load(undefined);
  }

  get hasEncryptedFiles(): boolean {
    return this.#keyIds.size > 0;
  }

  /** The newest secret, if its file is not encrypted. */
  get exposed(): ClusterSecret | undefined {
    return this.#keyIds.has(String(this.newest?.authority.number)) ? undefined : this.newest;
  }

  /** Reads the encrypted files too. It changes none, so other processes may call it. */
  unlock(keys: readonly DiskKey[]): this {
    this.#diskKey = keys.at(-1);
    if (this.hasEncryptedFiles) this.#load(keys);
    return this;
  }

  /** Encrypts all files with this key, now and from now on. */
  encryptWith(diskKey: DiskKey): void {
    this.#diskKey = diskKey;
    for (const [name, secret] of this.#secrets) if (this.#keyIds.get(name) !== diskKey.id) this.#write(name, secret);
    for (const name of listPrivate(this.#directory))
      if (name.endsWith('.tmp')) removePrivate(`${this.#directory}/${name}`);
  }

  #load(keys: readonly DiskKey[] | undefined): void {
    for (const name of listPrivate(this.#directory)) {
      const [, digits] = /^([1-9]\d{0,8})(?:\.[0-9a-f]{16})?$/.exec(name) ?? [];
      if (digits === undefined) continue;
      const path = `${this.#directory}/${name}`;
      let text = readPrivate(path);
      // The tracker has just replaced it.
      if (text === undefined) continue;
      const [, id, wrapped = ''] = /^encrypted ([0-9a-f]{12}) ([0-9a-f]+)$/m.exec(text) ?? [];
      if (id !== undefined) {
        this.#keyIds.set(name, id);
        if (keys === undefined) continue;
        text = Buffer.from(
          unwrap(mustFindKey(keys, { id, what: path }), 'secret', Buffer.from(wrapped, 'hex')) ?? [],
        ).toString();
      }
      const secret = ClusterSecret.parse(Number(digits), text);
      // `secret make > FILE` leaves the file world-readable.
      makePrivate(path);
      if (secret === undefined)
        throw new OffshoreError(
          'bad-option',
          { hint: 'The file must contain a single line that begins with OFS1 or OFS2.' },
          { message: `${path} does not contain a valid secret` },
        );
      this.#secrets.set(name, secret);
    }
  }

  /** The newest committed secret; candidates are ignored. */
  get newest(): ClusterSecret | undefined {
    const committed = [...this.#secrets].flatMap(([name, secret]) => (name.includes('.') ? [] : [secret]));
    return committed.sort((left, right) => left.authority.number - right.authority.number).at(-1);
  }

  /** Newest first. */
  get all(): readonly ClusterSecret[] {
    return [...this.#secrets.values()].reverse().slice(0, limits.endorsementsMax);
  }

  of({ number, key }: Authority): ClusterSecret | undefined {
    return [...this.#secrets.values()].find(({ authority }) => authority.key === key && authority.number === number);
  }

  /** Stores the secret durably as a candidate. */
  addCandidate(secret: ClusterSecret): void {
    const { number, key } = secret.authority;
    if (this.of(secret.authority) === undefined) this.#write(`${number}.${key.slice(2, 18)}`, secret);
  }

  /** Unlike `encryptWith`, it leaves the other files as they are. */
  addEncrypted(secret: ClusterSecret, diskKey: DiskKey): void {
    this.#diskKey = diskKey;
    if (this.of(secret.authority) === undefined) this.#write(String(secret.authority.number), secret);
  }

  /** Makes the secret the current one, and deletes older secrets and other candidates with the same number. */
  commit(secret: ClusterSecret): void {
    const name = String(secret.authority.number);
    if (this.#secrets.get(name)?.authority.key !== secret.authority.key) this.#write(name, secret);
    for (const [other, { authority }] of this.#secrets) {
      if (other === name || authority.number > secret.authority.number) continue;
      removePrivate(`${this.#directory}/${other}`);
      this.#secrets.delete(other);
      this.#keyIds.delete(other);
    }
  }

  #write(name: string, secret: ClusterSecret): void {
    const key = this.#diskKey;
    const text =
      key === undefined
        ? secret.reveal()
        : `encrypted ${key.id} ${toHex(wrap(key, 'secret', encodeUtf8(secret.reveal())))}`;
    writePrivate(`${this.#directory}/${name}`, `${text}\n`);
    if (key !== undefined) this.#keyIds.set(name, key.id);
    this.#secrets.set(name, secret);
  }
}

/** `backup fetch` writes the secret of a backup beside its file. */
export function saveFetchedSecret(backupFile: string, { number, secret }: SecretAnswer): void {
  writePrivate(`${backupFile}.secret`, `secret number ${number}\n${secret}\n`);
}

export function readFetchedSecret(backupFile: string): ClusterSecret {
  const text = readPrivate(`${backupFile}.secret`) ?? '';
  const number = /secret number ([1-9]\d{0,8})\b/.exec(text)?.[1];
  const secret = number === undefined ? undefined : ClusterSecret.parse(Number(number), text);
  if (secret !== undefined) return secret;
  const hint = '`offshore backup fetch` writes two files. Copy both of them.';
  throw new OffshoreError('no-secret', { hint }, { message: `${backupFile}.secret is missing or damaged` });
}
