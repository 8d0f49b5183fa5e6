// Bucket notifications: an event as trackers derive and queue it, and the filter that selects events.

import type { Pairs } from './s3.ts';

export const bucketEventNames = [
  's3:ObjectCreated:Put',
  's3:ObjectCreated:Post',
  's3:ObjectCreated:Copy',
  's3:ObjectCreated:CompleteMultipartUpload',
  's3:ObjectRemoved:Delete',
  's3:ObjectRemoved:DeleteMarkerCreated',
] as const;

export interface BucketEvent {
  readonly name: (typeof bucketEventNames)[number];
  readonly bucket: string;
  readonly region: string;
  readonly owner: string;
  readonly key: string;
  /** Of the log entry. It orders the events of a key. */
  readonly index: number;
  readonly wallMs: number;
  readonly user: string;
  /** The id of the operation, which S3 returns as `x-amz-request-id`. */
  readonly requestId?: string;
  readonly versionId?: string;
  /** Only for a new object. */
  readonly object?: { readonly bytes: number; readonly etag: string; readonly headers: Pairs };
}

export interface EventFilter {
  /** A name may end with `*`. */
  readonly events: readonly string[];
  readonly prefix: string;
  readonly suffix: string;
}

export function matchesEventName(pattern: string, name: string): boolean {
  return pattern === name || pattern === name.replace(/\w+$/, '*');
}

export function matchesEvent({ events, prefix, suffix }: EventFilter, { name, key }: BucketEvent): boolean {
  return key.startsWith(prefix) && key.endsWith(suffix) && events.some((pattern) => matchesEventName(pattern, name));
}

/** MinIO's form, so that scripts for `mc event add` keep working. */
export function webhookArn(name: string): string {
  return `arn:minio:sqs::${name}:webhook`;
}
