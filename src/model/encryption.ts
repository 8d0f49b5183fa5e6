// The progress of encryption at rest, as the state records it and as nodes report it (docs/encryption.md).

/**
 * `trackers`: they convert their stores. `secret`: a secret that was stored unencrypted is replaced, and the owner saves
 * the new one. `seeders`: they switch to new keys. `data`: they rewrite older chunks. `restored`: like `trackers`, after
 * a restore, which keeps the secret.
 */
export const encryptionPhases = ['trackers', 'secret', 'seeders', 'data', 'done', 'restored'] as const;
export type EncryptionPhase = (typeof encryptionPhases)[number];

/** Which data is known to be encrypted on every node. */
export const encryptionCoverages = ['none', 'new', 'all'] as const;
export type EncryptionCoverage = (typeof encryptionCoverages)[number];

export interface Encryption {
  /** The log index of the last `encrypt on` or `encrypt rotate`. A tracker with an older disk key generates a new one. */
  readonly generation: number;
  /** The same for seeders, which follow once the secret is safe; 0 before. */
  readonly seederGeneration: number;
  readonly phase: EncryptionPhase;
  readonly coverage: EncryptionCoverage;
  /** `start`: no file was ever stored unencrypted. */
  readonly origin: 'start' | 'converted';
}

export interface TrackerKeyReport {
  /** The generation of the key that encrypts all of its stores; 0 if there is none yet. */
  readonly generation: number;
  /** The number of the secret to which `isSecretExposed` refers. */
  readonly secretNumber: number;
  /** The lasting key of that secret has been on its disk unencrypted. */
  readonly isSecretExposed: boolean;
  readonly hasUnlockFile: boolean;
  readonly problem?: string;
}

export const encryptionStates = ['converting', 'rotating', 'converted', 'from-start'] as const;

export interface EncryptionStatus {
  readonly state: (typeof encryptionStates)[number];
  readonly phase: EncryptionPhase;
  /** Sentences: what the conversion is waiting for, and what needs the owner's attention. */
  readonly notes: readonly string[];
}

const stateTexts: Readonly<Record<EncryptionStatus['state'], string>> = {
  converting: 'Converting: the disks are not fully encrypted yet.',
  rotating: 'Encrypted, and changing to new keys.',
  converted: 'Converted: free space on the disks may still hold older data.',
  'from-start': 'Encrypted from the start.',
};

export const encryptionScopeText =
  'File contents, extended attributes, link targets and secrets are hidden. Names, sizes, times, owners and content hashes are not.';

export function encryptionText(status: EncryptionStatus | undefined): string {
  if (status === undefined) return 'Off: anyone who has a disk can read what is on it.';
  return status.state === 'converting' ? stateTexts.converting : `${stateTexts[status.state]} ${encryptionScopeText}`;
}
