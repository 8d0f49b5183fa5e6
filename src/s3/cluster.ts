// Port: the cluster as the S3 role uses it. Implementation: roles/s3/s3-cluster.ts. The role's own key reads the settings of buckets, and no file.

import type { Ino } from '../base/ids.ts';
import type { ServingFiles } from '../client/shared/serving-files.ts';
import type { ManifestAnswer } from '../protocol/namespace-api.ts';
import type {
  S3KeysAnswer,
  S3KeysQuery,
  S3Place,
  S3PlacesQuery,
  S3Ticket,
  S3TicketRequest,
} from '../protocol/s3-api.ts';

/** `proof`: of the caller's key, absent without a signature. `owner`: by the policy of the bucket. */
export interface Acting {
  readonly proof: string | undefined;
  readonly as: 'caller' | 'owner';
  readonly bucket?: Ino | undefined;
  /** Whose share of the idle clients it counts against. */
  readonly user?: string | undefined;
}

/** `content`: of the current object, if the query asked to open it and a tracker has done so. */
export type FoundPlace = S3Place & { readonly content?: ManifestAnswer['content'] };

export interface S3Client {
  readonly files: ServingFiles;
  place(query: S3PlacesQuery, signal: AbortSignal): Promise<FoundPlace>;
  keys(query: S3KeysQuery, signal: AbortSignal): Promise<S3KeysAnswer>;
}

export interface S3Cluster {
  /** Undefined when the signature is wrong. Throws `key-refused`. */
  ticket(request: S3TicketRequest, signal: AbortSignal): Promise<S3Ticket | undefined>;
  bucket(name: string, signal: AbortSignal): Promise<S3Place>;
  /** The number as text where no user has it. */
  userName(uid: number, signal: AbortSignal): Promise<string>;
  /** The client stays open until it is released. */
  take(acting: Acting): { readonly client: S3Client; readonly release: () => void };
}
