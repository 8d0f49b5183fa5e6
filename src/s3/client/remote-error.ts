// Translates the error responses of other S3 servers into error codes and hints.

import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { Xml } from '../../model/s3.ts';
import { type OutboundResponse, retryAfterMsOf, transientStatuses } from '../../protocol/outbound.ts';
import { textOf } from '../core/xml.ts';
import type { BucketAddress, RemoteRequest } from './remote-bucket.ts';

const hints: Readonly<Record<string, string>> = {
  '': 'Check that this is the address of the S3 API, not of a web console.',
  InvalidAccessKeyId: 'Check the access key.',
  SignatureDoesNotMatch: 'Check the secret key.',
  AccessDenied: 'Check the key and its permissions for this bucket.',
  NoSuchBucket: 'Check the name of the bucket, or create it first.',
  RequestTimeTooSkewed: 'Check the clock of this machine.',
  ExpiredToken: 'Use a key that does not expire, or get a new one.',
  InvalidObjectState: 'Restore the object from its archive class first.',
  PermanentRedirect: "Use the endpoint of the bucket's region.",
};

const transientCodes = ['RequestTimeout', 'InternalError', 'SlowDown', 'ServiceUnavailable', 'OperationAborted'];

export function remoteError(
  { origin, bucket }: BucketAddress,
  { method, key }: RemoteRequest,
  { status, headers }: Pick<OutboundResponse, 'status' | 'headers'>,
  document: Xml | undefined,
): OffshoreError {
  const [s3Code = '', reason] = ['Code', 'Message'].map((name) =>
    textOf(document, name)
      ?.replace(/[^ -~]+/g, ' ')
      .slice(0, 300),
  );
  const cause = `${s3Code || `HTTP status ${status}`}${reason ? `: ${reason}` : ''}`;
  // A message may quote the name of the bucket or of the object.
  const words = cause.split(' ').filter((word) => !/\/|^\W*arn:/.test(word) && word !== bucket);
  const isFull = method === 'PUT' && status !== 429 && /quota|StorageFull|cap exceeded/i.test(words.join(' '));
  if (status === 507 || isFull)
    return new OffshoreError('target-full', {}, { message: `${origin}/${bucket} is full (${cause})` });
  const isTransient =
    (status >= 500 && status !== 501) || transientStatuses.includes(status) || transientCodes.includes(s3Code);
  const location = headers.get('location')?.replace(/[?#].*|[^ -~]/g, '');
  const hint =
    (location && `It redirects to ${location.slice(0, 300)}. If that is the S3 API, use its address.`) ||
    (key === undefined && s3Code === 'NoSuchKey' && 'Write https://HOST/BUCKET instead of https://BUCKET.HOST.') ||
    (Object.hasOwn(hints, s3Code) ? hints[s3Code] : undefined);
  return new OffshoreError(
    isTransient ? 'remote-unavailable' : 'remote-refused',
    { status, s3Code, hint, ...(isTransient && { retryAfterMs: retryAfterMsOf(headers) }) },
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
