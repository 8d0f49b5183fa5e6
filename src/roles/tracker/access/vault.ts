// Encrypts the secrets that the state stores: S3 secrets, password hashes, link tokens, and the settings of alarms, the
// domain and OpenID Connect. One random key encrypts them, and the cluster secret encrypts that key. A planned rotation
// re-encrypts the key. A rotation after a theft does not, which discards all of these secrets.

import { OffshoreError } from '../../../base/errors.ts';
import type { ClusterSecret } from '../../../security/cluster-secret.ts';
import { seal, unseal } from '../../../security/sealed-text.ts';
import type { AccessChange } from '../../../storage/meta/core/access/change.ts';
import { accessFact, s3KeyFact } from '../../../storage/meta/core/access/records.ts';
import { type VaultName, vaultTable } from '../../../storage/meta/core/accounts/records.ts';
import type { Rows } from '../../../storage/meta/core/records/tables.ts';
import type { SecretStore } from '../../access/secret-store.ts';

/** Part of the stored format. */
const keyName = 'key of S3 secrets';

export class Vault {
  readonly #secrets: Pick<SecretStore, 'of'> | undefined;
  #cachedKey: { readonly sealed: string; readonly key: Buffer } | undefined;

  constructor(deps: { readonly secrets: Pick<SecretStore, 'of'> | undefined }) {
    this.#secrets = deps.secrets;
  }

  /** Returns the JSON value that a `set-secret` change stored. */
  read<Value>(rows: Rows, name: VaultName): Value | undefined {
    const json = this.unseal(rows, name, rows.get(vaultTable, name));
    return json === undefined ? undefined : (JSON.parse(json) as Value);
  }

  /** Throws `starting` while this tracker lacks the cluster secret. */
  unseal(rows: Rows, name: string, sealed: string | undefined): string | undefined {
    const key = sealed === undefined ? undefined : this.#key(rows);
    return key === undefined || sealed === undefined ? undefined : unseal(key, name, sealed);
  }

  /** Undefined while the state has no encryption key. */
  seal(rows: Rows, name: string, secret: string): string | undefined {
    const key = this.#key(rows);
    return key && seal(key, name, secret);
  }

  /**
   * The change that stores `key` (by default the current key) encrypted with `secret`. Undefined if there is no key.
   */
  wrapKey(rows: Rows, secret: ClusterSecret, key = this.#key(rows)?.toString('hex')): AccessChange | undefined {
    return key === undefined
      ? undefined
      : { kind: 'keep-s3-key', authority: secret.authority.key, sealed: seal(secret.stateKey(), keyName, key) };
  }

  #key(rows: Rows): Buffer | undefined {
    const [stored, fact] = [rows.get(s3KeyFact, 'only'), rows.get(accessFact, 'only')];
    if (stored === undefined || stored.authority !== fact?.authority.key) return undefined;
    if (this.#cachedKey?.sealed === stored.sealed) return this.#cachedKey.key;
    const secret = this.#secrets?.of(fact.authority);
    const key = secret && unseal(secret.stateKey(), keyName, stored.sealed);
    if (key === undefined) throw new OffshoreError('starting', { reason: 'this tracker does not have the secret yet' });
    this.#cachedKey = { sealed: stored.sealed, key: Buffer.from(key, 'hex') };
    return this.#cachedKey.key;
  }
}
