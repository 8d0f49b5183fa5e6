// Port: the cluster as the S3 role uses it. Implementation: roles/s3/s3-cluster.ts. The role's own key can read bucket
// settings, but no files.

import type { Ino } from '../base/ids.ts';
import type { ServingFiles } from '../client/shared/serving-files.ts';
import type { EncryptionCoverage } from '../model/encryption.ts';
import type { ManifestAnswer } from '../protocol/namespace-api.ts';
import type {
  S3KeysAnswer,
  S3KeysQuery,
  S3Place,
  S3PlacesQuery,
  S3Ticket,
  S3TicketRequest,
} from '../protocol/s3-api.ts';

/**
 * `proof`: authenticates the caller's key; absent for an unsigned request. `owner`: acts as the bucket's owner, as its
 * policy allows.
 */
export interface S3Identity {
  readonly proof: string | undefined;
  readonly as: 'caller' | 'owner';
  readonly bucket?: Ino | undefined;
  /** The user whose share of idle clients is charged. */
  readonly user?: string | undefined;
}

/** `content`: the current object's content, if the query asked to open it and a tracker did so. */
export type KeyLookup = S3Place & { readonly content?: ManifestAnswer['content'] };

export interface S3Client {
  readonly files: ServingFiles;
  lookUp(query: S3PlacesQuery, signal: AbortSignal): Promise<KeyLookup>;
  listKeys(query: S3KeysQuery, signal: AbortSignal): Promise<S3KeysAnswer>;
}

export interface S3Cluster {
  /** Undefined when the signature is wrong. Throws `key-refused`. */
  ticket(request: S3TicketRequest, signal: AbortSignal): Promise<S3Ticket | undefined>;
  bucket(name: string, signal: AbortSignal): Promise<S3Place>;
  /** As of the last list of nodes that this role received. */
  encrypted(): EncryptionCoverage;
  refreshEncryption(signal: AbortSignal): Promise<void>;
  webhookNames(signal: AbortSignal): Promise<readonly string[]>;
  /** Returns the uid as text if no user has it. */
  userName(uid: number, signal: AbortSignal): Promise<string>;
  /** The client stays open until it is released. */
  acquire(identity: S3Identity): { readonly client: S3Client; readonly release: () => void };
}
