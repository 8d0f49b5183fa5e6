// The secrets in a tracker's data directory. `secrets/N` is secret number N; `secrets/N.ID` is a candidate that a
// leader has generated but the log has not committed yet. Only the newest secret is kept.

import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { Authority } from '../../model/access.ts';
import { listPrivate, makePrivate, readPrivate, removePrivate, writePrivate } from '../../platform/private-files.ts';
import type { SecretAnswer } from '../../protocol/access-api.ts';
import { ClusterSecret } from '../../security/cluster-secret.ts';

export class SecretStore {
  readonly #directory: string;
  /** By file name. */
  readonly #secrets = new Map<string, ClusterSecret>();

  /** Throws `bad-option` for a file that holds no secret. */
  constructor(data: string) {
    this.#directory = `${data}/secrets`;
    for (const name of listPrivate(this.#directory)) {
      const [, digits] = /^([1-9]\d{0,8})(?:\.[0-9a-f]{16})?$/.exec(name) ?? [];
      if (digits === undefined) continue;
      const path = `${this.#directory}/${name}`;
      const secret = ClusterSecret.parse(Number(digits), readPrivate(path) ?? '');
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

  /** Makes the secret the current one, and deletes older secrets and other candidates with the same number. */
  commit(secret: ClusterSecret): void {
    const name = String(secret.authority.number);
    if (this.#secrets.get(name)?.authority.key !== secret.authority.key) this.#write(name, secret);
    for (const [other, { authority }] of this.#secrets) {
      if (other === name || authority.number > secret.authority.number) continue;
      removePrivate(`${this.#directory}/${other}`);
      this.#secrets.delete(other);
    }
  }

  #write(name: string, secret: ClusterSecret): void {
    writePrivate(`${this.#directory}/${name}`, `${secret.reveal()}\n`);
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
