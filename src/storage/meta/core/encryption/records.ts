// The rows and log commands of encryption at rest, which require format level 5.

import { blob, count, kinds, listOf, oneOf, struct, text } from '../../../../base/shape.ts';
import {
  type Encryption,
  encryptionCoverages,
  type EncryptionPhase,
  encryptionPhases,
} from '../../../../model/encryption.ts';
import { fact } from '../access/records.ts';

/** An earlier lasting key, encrypted with its successor. `id` is the successor's fingerprint. */
export interface RetiredKey {
  readonly id: string;
  readonly wrapped: Uint8Array;
}

export type EncryptionChange =
  | { readonly kind: 'begin' }
  /** Ignored unless the conversion is still where the leader saw it. */
  | { readonly kind: 'advance'; readonly generation: number; readonly from: EncryptionPhase }
  | { readonly kind: 'retire-key'; readonly key: RetiredKey }
  /** Ignored if the secret has been rotated since. */
  | { readonly kind: 'drop-retired-keys'; readonly secretNumber: number };

const retiredKeyShape = struct<RetiredKey>({ id: text, wrapped: blob });

export const encryptionChangeShape = kinds<EncryptionChange>({
  begin: {},
  advance: { generation: count(), from: oneOf(encryptionPhases) },
  'retire-key': { key: retiredKeyShape },
  'drop-retired-keys': { secretNumber: count() },
});

export const encryptionFact = fact(
  27,
  struct<Encryption>({
    generation: count(),
    seederGeneration: count(),
    phase: oneOf(encryptionPhases),
    coverage: oneOf(encryptionCoverages),
    origin: oneOf(['start', 'converted']),
  }),
);

/** Oldest first. They are kept until every seeder has wrapped its disk key with the current lasting key. */
export const retiredKeysFact = fact(28, listOf(retiredKeyShape));
