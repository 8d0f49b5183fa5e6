// Port: the local user's saved keys, and the cryptography that the shell needs. Implementation:
// roles/shell/machine-logins.

import type { Authority } from '../../model/access.ts';
import type { Credential, Invitation, KeyPair } from '../../model/access-strings.ts';
import type { UnlockAnswer } from '../../protocol/encryption-api.ts';

export interface GeneratedKey extends KeyPair {
  /** SHA-256 of the secret. Trackers receive only this hash. */
  readonly hash: string;
}

/** A login that waits for its approval in the console. */
export interface BrowserLogin {
  /** The page that asks for the approval. */
  readonly url: string;
  /** Why the gateway opens no tunnel. */
  readonly problem: string | undefined;
  /** What the browser delivers. Undefined if no browser on this machine was opened. */
  readonly invitation: Promise<string> | undefined;
  /** Shows this HTML text in the browser, and stops listening. */
  end(text: string): Promise<void>;
}

/** `gateway` is the URL that the user gave to `login`. */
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
  accept(invitation: Invitation, name: string, signal: AbortSignal, gateway?: string): Promise<Credential>;
  /** Saves the key with the cluster's gateway. Returns its user and its file. Throws if the cluster rejects the key. */
  logIn(
    credential: Credential,
    signal: AbortSignal,
    gateway?: string,
  ): Promise<{ readonly user: string; readonly file: string }>;
  /** Opens the console of this gateway in a browser, for a key with this name. */
  askBrowser(request: { readonly gateway: string; readonly name: string }, signal: AbortSignal): Promise<BrowserLogin>;
  /** Saves the credential as the one to use for its trackers. Returns the path of the file. */
  save(credential: Credential): Promise<string>;
  /** Returns false if no key was saved for these trackers. */
  remove(trackers: readonly string[]): Promise<boolean>;
  /** The name of this machine. */
  readonly machine: string;
}
