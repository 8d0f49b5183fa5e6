// Port: the keys that this machine's user keeps, and what the shell needs of cryptography. Implementation: roles/shell/machine-logins.

import type { Authority } from '../../model/access.ts';
import type { Credential, Invitation, KeyPair } from '../../model/access-strings.ts';

export interface DrawnKey extends KeyPair {
  /** SHA-256 of the secret: all that trackers are told. */
  readonly hash: string;
}

export interface Logins {
  drawKey(): Promise<DrawnKey>;
  /** The string of a new cluster's secret. */
  drawSecret(): Promise<string>;
  /** What a secret makes; undefined for text that is no secret. */
  openSecret(
    text: string,
    number: number,
  ): Promise<{ readonly authority: Authority; readonly firstKey: KeyPair } | undefined>;
  /** Root's first key, from the secret in a tracker's data folder. */
  firstKeyIn(data: string): Promise<(KeyPair & { readonly authority: Authority }) | undefined>;
  /** Turns an invitation into a key with this name. */
  accept(invitation: Invitation, name: string, signal: AbortSignal): Promise<Credential>;
  /** Answers the user of a key. Throws when the cluster does not take it. */
  check(credential: Credential, signal: AbortSignal): Promise<string>;
  /** For its trackers from now on. Answers the file. */
  keep(credential: Credential): Promise<string>;
  /** False when no key was kept for these trackers. */
  forget(trackers: readonly string[]): Promise<boolean>;
  /** The name of this machine. */
  readonly machine: string;
}
