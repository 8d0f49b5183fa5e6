// Translates the error responses of other S3 servers into error codes and hints.

import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { Xml } from '../../model/s3.ts';
import { textOf } from '../core/xml.ts';
import type { BucketAddress } from './remote-bucket.ts';

const hints: Readonly<Record<string, string>> = {
  '': 'Check that this is the address of the S3 API, not of a web console.',
  InvalidAccessKeyId: 'Check the access key.',
  SignatureDoesNotMatch: 'Check the secret key.',
  AccessDenied: 'Check the key and its permissions for this bucket.',
  NoSuchBucket: 'Check the name of the bucket, or create it first.',
  RequestTimeTooSkewed: 'Check the clock of this machine.',
  PermanentRedirect: "Use the endpoint of the bucket's region.",
};

export function remoteError(
  { origin, bucket }: BucketAddress,
  status: number,
  document: Xml | undefined,
): OffshoreError {
  const [s3Code = '', reason] = ['Code', 'Message'].map((name) =>
    textOf(document, name)
      ?.replace(/[^ -~]+/g, ' ')
      .slice(0, 300),
  );
  const cause = `${s3Code || `HTTP status ${status}`}${reason ? `: ${reason}` : ''}`;
  if (status === 507 || (status !== 429 && /quota|StorageFull|cap exceeded/i.test(cause)))
    return new OffshoreError('target-full', {}, { message: `${origin}/${bucket} is full (${cause})` });
  const isTransient = (status >= 500 && status !== 501) || status === 429 || s3Code === 'RequestTimeout';
  return new OffshoreError(
    isTransient ? 'remote-unavailable' : 'remote-refused',
    { status, s3Code, hint: Object.hasOwn(hints, s3Code) ? hints[s3Code] : undefined },
    { message: `${origin}/${bucket} ${isTransient ? 'is unavailable' : 'refused the request'} (${cause})` },
  );
}

/** False for a missing bucket, which says nothing about the object or setting that was requested. */
export function isRefusedWith(error: unknown, ...statuses: readonly number[]): boolean {
  return (
    isOffshoreError(error, 'remote-refused') &&
    statuses.includes(Number(error.details['status'])) &&
    error.details['s3Code'] !== 'NoSuchBucket'
  );
}
