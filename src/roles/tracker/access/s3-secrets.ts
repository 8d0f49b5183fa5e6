// The secrets of S3 keys. An S3 signature cannot be verified with a hash of the secret, so the state stores the secrets
// themselves, encrypted with one random key that the cluster secret encrypts in turn. A planned rotation re-encrypts
// that key. A rotation after a theft does not, which revokes all S3 keys.

import { OffshoreError } from '../../../base/errors.ts';
import { day } from '../../../base/limits.ts';
import type { ClusterSecret } from '../../../security/cluster-secret.ts';
import { dayProofOf, isSameSecret } from '../../../security/s3-signature.ts';
import { seal, unseal } from '../../../security/sealed-text.ts';
import type { AccessChange } from '../../../storage/meta/core/access/change.ts';
import { accessFact, s3KeyFact, s3SecretTable } from '../../../storage/meta/core/access/records.ts';
import type { Rows } from '../../../storage/meta/core/records/tables.ts';
import type { SecretStore } from '../../access/secret-store.ts';

const keyName = 'key of S3 secrets';

export class S3Secrets {
  readonly #secrets: Pick<SecretStore, 'of'> | undefined;
  #cachedKey: { readonly sealed: string; readonly key: Buffer } | undefined;

  constructor(deps: { readonly secrets: Pick<SecretStore, 'of'> | undefined }) {
    this.#secrets = deps.secrets;
  }

  /** Undefined unless it is an S3 key. Throws `starting` while this tracker lacks the cluster secret. */
  secretOf(rows: Rows, id: string): string | undefined {
    const sealed = rows.get(s3SecretTable, id);
    const key = sealed === undefined ? undefined : this.#key(rows);
    return key === undefined || sealed === undefined ? undefined : unseal(key, id, sealed);
  }

  /** Encrypts a secret. Undefined while the state has no encryption key. */
  sealed(rows: Rows, id: string, secret: string): string | undefined {
    const key = this.#key(rows);
    return key && seal(key, id, secret);
  }

  /**
   * The change that stores `key` (by default the current key) encrypted with `secret`. Undefined if there is no key.
   */
  wrapKey(rows: Rows, secret: ClusterSecret, key = this.#key(rows)?.toString('hex')): AccessChange | undefined {
    return key === undefined
      ? undefined
      : { kind: 'keep-s3-key', authority: secret.authority.key, sealed: seal(secret.stateKey(), keyName, key) };
  }

  proofFor(id: string, secret: string, nowMs: number): string {
    const today = Math.floor(nowMs / day);
    return `${id}.${today}.${dayProofOf(secret, today)}`;
  }

  /** The id of the key that a proof authenticates. The proof's day must be within one day of today. */
  keyOf(rows: Rows, proof: string, nowMs: number): string | undefined {
    const [, id, digits, mac = ''] = /^([A-Z2-7]{20})\.(\d{1,9})\.([\w-]{43})$/.exec(proof) ?? [];
    if (id === undefined || Math.abs(Number(digits) - Math.floor(nowMs / day)) > 1) return undefined;
    const secret = this.secretOf(rows, id);
    return secret !== undefined && isSameSecret(mac, dayProofOf(secret, Number(digits))) ? id : undefined;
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
