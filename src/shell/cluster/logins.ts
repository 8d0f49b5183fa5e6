// Port: the local user's saved keys, and the cryptography that the shell needs. Implementation:
// roles/shell/machine-logins.

import type { Authority } from '../../model/access.ts';
import type { Credential, Invitation, KeyPair } from '../../model/access-strings.ts';
import type { UnlockAnswer } from '../../protocol/encryption-api.ts';

export interface GeneratedKey extends KeyPair {
  /** SHA-256 of the secret. Trackers receive only this hash. */
  readonly hash: string;
}

export interface Logins {
  /** With `accessKey`, the id is the one under which that S3 key is stored. */
  generateKey(accessKey?: string): Promise<GeneratedKey>;
  /** Generates the secret for a new cluster, as a string. */
  generateSecret(): Promise<string>;
  /** Derives the authority and root's first key from a secret. Returns undefined if the text is not a secret. */
  deriveFromSecret(
    text: string,
    number: number,
  ): Promise<{ readonly authority: Authority; readonly firstKey: KeyPair } | undefined>;
  /** Derives root's first key from the secret in a tracker's data directory. */
  readFirstKey(data: string): Promise<(KeyPair & { readonly authority: Authority }) | undefined>;
  /** Sends the tracker at `url` its recovery key, which is derived from this valid secret. */
  unlock(request: { readonly url: string; readonly secret: string }, signal: AbortSignal): Promise<UnlockAnswer>;
  /** Searches the network for the trackers that had these addresses, if a key is saved for them. */
  locate(trackers: readonly string[]): Promise<readonly string[]>;
  /** Exchanges an invitation for a key with this name. */
  accept(invitation: Invitation, name: string, signal: AbortSignal): Promise<Credential>;
  /** Returns the key's user. Throws if the cluster rejects the key. */
  check(credential: Credential, signal: AbortSignal): Promise<string>;
  /** Saves the credential as the one to use for its trackers. Returns the path of the file. */
  save(credential: Credential): Promise<string>;
  /** Returns false if no key was saved for these trackers. */
  remove(trackers: readonly string[]): Promise<boolean>;
  /** The name of this machine. */
  readonly machine: string;
}
