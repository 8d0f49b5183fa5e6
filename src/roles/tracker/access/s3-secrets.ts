// The secrets of S3 keys. An S3 signature cannot be verified with a hash of the secret, so the state stores the secrets
// themselves, encrypted by the vault.

import { day } from '../../../base/limits.ts';
import { dayProofOf, isSameSecret } from '../../../security/s3-signature.ts';
import { s3SecretTable } from '../../../storage/meta/core/access/records.ts';
import type { Rows } from '../../../storage/meta/core/records/tables.ts';
import type { Vault } from './vault.ts';

export class S3Secrets {
  readonly #vault: Vault;

  constructor({ vault }: { readonly vault: Vault }) {
    this.#vault = vault;
  }

  /** Undefined unless it is an S3 key. Throws `starting` while this tracker lacks the cluster secret. */
  secretOf(rows: Rows, id: string): string | undefined {
    return this.#vault.unseal(rows, id, rows.get(s3SecretTable, id));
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
}
