// What `s3 import` is asked to do, and what it reports.

import type { ErrorCodeName } from '../../base/error-codes.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import type { RemoteCredentials } from '../../model/backup.ts';
import type { RemoteBucket, RemoteBucketDeps } from '../client/remote-bucket.ts';
import type { S3Client } from '../cluster.ts';

export interface ImportOptions {
  /** A server, a bucket, or a prefix in a bucket. */
  readonly url: string;
  readonly credentials: RemoteCredentials;
  /** The name of the bucket in this cluster; by default the source's name. */
  readonly bucket: string | undefined;
  readonly owner: { readonly name: string; readonly uid: number };
  readonly versions: 'all' | 'current';
  /** What happens to imported objects that the source no longer has. */
  readonly surplus: 'keep' | 'delete';
  /** `refresh` also rereads the metadata of unchanged objects. `check` compares everything, and writes nothing. */
  readonly mode: 'copy' | 'refresh' | 'check';
  readonly operationId: string;
}

export interface ImportTally {
  copied: number;
  bytes: number;
  updated: number;
  unchanged: number;
  deleted: number;
  /** Versions and objects that only this cluster has. */
  surplus: number;
  failed: number;
}

export interface ImportListener {
  onProgress(bytes: number): void;
  /** A key that could not be imported, or that differs. Without a key, the whole bucket. */
  onFailure(bucket: string, key: string | undefined, error: unknown): Promise<void>;
  onSkippedSetting(bucket: string, text: string): Promise<void>;
  onBucket(bucket: string, tally: ImportTally): Promise<void>;
}

export interface ImportDeps extends RemoteBucketDeps {
  /** Root's client, and root acting as an S3 role. */
  readonly files: RemoteFiles;
  readonly client: S3Client;
  readonly listener: ImportListener;
}

/** The import of one bucket. */
export interface ImportJob extends Omit<ImportOptions, 'bucket'>, ImportDeps {
  readonly source: RemoteBucket;
  readonly bucket: string;
  /** Whether the source's objects may be locked. */
  readonly hasLock?: boolean;
  readonly tally: ImportTally;
  readonly signal: AbortSignal;
}

export function importError(message: string, code: ErrorCodeName = 'changed'): OffshoreError {
  return new OffshoreError(code, {}, { message });
}

export function changedAtSource(): OffshoreError {
  return importError('It changed at the source meanwhile. Run the import again');
}

/** `subject` continues "The source did not reveal". */
export function unreadable(subject: string, action: string, cause: Error): OffshoreError {
  const message = `The source did not reveal ${subject}, which requires a key with s3:${action}: ${cause.message}`;
  return new OffshoreError('remote-refused', {}, { message, cause });
}
