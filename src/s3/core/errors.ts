// S3 errors: their codes, statuses and default messages, and the mapping from OFFSHORE's error codes. Permanent
// failures are 4xx, because clients retry a 5xx.

import type { ErrorCodeName } from '../../base/error-codes.ts';
import { hintOf, isOffshoreError } from '../../base/errors.ts';
import type { Xml } from '../../model/s3.ts';

const table = {
  AccessControlListNotSupported: [400, 'Only canned ACLs are supported. A bucket policy can name single users'],
  AccessDenied: [403, 'Access Denied'],
  AccessForbidden: [403, 'No CORS rule of the bucket allows this request'],
  AuthorizationHeaderMalformed: [400, 'The authorization header is malformed'],
  AuthorizationQueryParametersError: [400, 'The parameters of the signature are malformed'],
  BadDigest: [400, 'The checksum does not match the body'],
  BadRequest: [400, 'Bad Request'],
  BucketAlreadyExists: [409, 'This bucket name is taken'],
  BucketAlreadyOwnedByYou: [409, 'You already own this bucket'],
  BucketNotEmpty: [409, 'The bucket is not empty'],
  EntityTooLarge: [400, 'The object is too large'],
  EntityTooSmall: [400, 'A part other than the last one is smaller than 5 MiB'],
  IncompleteBody: [400, 'The body is not as long as the request says'],
  InternalError: [500, 'Internal error. The log of the S3 role has the details'],
  InvalidAccessKeyId: [403, 'This access key is unknown, has ended, or was not made with: offshore key add --s3'],
  InvalidArgument: [400, 'Invalid Argument'],
  InvalidBucketName: [400, 'A bucket name must have 3 to 63 lowercase letters, digits, dots and dashes'],
  InvalidBucketState: [409, 'The state of the bucket does not allow this'],
  InvalidDigest: [400, 'Content-MD5 is not an MD5 in base64'],
  InvalidPart: [400, 'A part is missing, or has another ETag'],
  InvalidPartOrder: [400, 'The parts are not in ascending order'],
  InvalidPolicyDocument: [400, 'The policy of the form is invalid'],
  InvalidRange: [416, 'The object has no such range'],
  InvalidRequest: [400, 'Invalid Request'],
  InvalidRetentionPeriod: [400, 'The retention period must be a positive whole number'],
  InvalidStorageClass: [
    400,
    'The storage class must be STANDARD or REDUCED_REDUNDANCY. To choose copies or erasure codes: offshore policy',
  ],
  InvalidTag: [400, 'The tags are invalid'],
  InvalidURI: [400, "Couldn't parse the specified URI."],
  KeyTooLongError: [400, 'A key has at most 1,024 bytes, and at most 255 between two slashes'],
  MalformedACLError: [400, 'The ACL is malformed'],
  MalformedPOSTRequest: [400, 'The body is no well-formed multipart/form-data'],
  MalformedPolicy: [400, 'The policy is malformed'],
  MalformedXML: [400, 'The XML is not well-formed, or not what this request takes'],
  MaxMessageLengthExceeded: [400, 'The request is too large'],
  MetadataTooLarge: [400, 'The metadata are too large'],
  MethodNotAllowed: [405, 'This method is not allowed here'],
  MissingContentLength: [411, 'The request has no Content-Length'],
  NoSuchBucket: [404, 'The specified bucket does not exist'],
  NoSuchBucketPolicy: [404, 'The bucket policy does not exist'],
  NoSuchCORSConfiguration: [404, 'The CORS configuration does not exist'],
  NoSuchKey: [404, 'The specified key does not exist'],
  NoSuchLifecycleConfiguration: [404, 'The lifecycle configuration does not exist'],
  NoSuchObjectLockConfiguration: [404, 'The object has no such lock'],
  NoSuchPublicAccessBlockConfiguration: [404, 'The public access block does not exist'],
  NoSuchTagSet: [404, 'The bucket has no tags'],
  NoSuchUpload: [404, 'The upload does not exist: it may have been completed or aborted'],
  NoSuchVersion: [404, 'The specified version does not exist'],
  NoSuchWebsiteConfiguration: [404, 'The bucket has no website configuration'],
  NotImplemented: [501, 'This is not supported'],
  ObjectLockConfigurationNotFoundError: [404, 'The bucket has no object lock'],
  OperationAborted: [409, 'Other requests change this key at the same time. Try again'],
  OwnershipControlsNotFoundError: [404, 'The bucket has no ownership controls'],
  PreconditionFailed: [412, 'At least one of the preconditions did not hold'],
  QuotaExceeded: [403, 'There is no room for this object'],
  ReplicationConfigurationNotFoundError: [404, 'The bucket has no replication configuration'],
  RequestTimeTooSkewed: [403, 'The time of the request differs from that of the server by more than 15 minutes'],
  ServerSideEncryptionConfigurationNotFoundError: [404, 'The bucket has no encryption configuration'],
  ServiceUnavailable: [503, 'The cluster cannot do this now. Try again'],
  SignatureDoesNotMatch: [403, 'The signature is wrong. Check the secret key, and that no proxy changes the request'],
  SlowDown: [503, 'Too many requests at once. Try again'],
  XAmzContentSHA256Mismatch: [400, 'x-amz-content-sha256 does not match the body'],
} as const satisfies Record<string, readonly [number, string]>;

export type S3Code = keyof typeof table;

export class S3Error extends Error {
  readonly code: S3Code;
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;

  constructor(code: S3Code, message?: string, headers: Readonly<Record<string, string>> = {}) {
    super(message ?? table[code][1]);
    this.code = code;
    this.status = table[code][0];
    this.headers = this.status === 503 ? { 'retry-after': '1', ...headers } : headers;
  }
}

/** STS and IAM clients read an error only inside an `ErrorResponse`. */
export class OtherServiceError extends S3Error {}

export function errorElement(error: S3Error, requestId: string): Xml {
  const element: Xml = [
    'Error',
    [
      ['Code', error.code],
      ['Message', error.message],
      ['RequestId', requestId],
    ],
  ];
  return error instanceof OtherServiceError ? ['ErrorResponse', [element]] : element;
}

const ours: Partial<Record<ErrorCodeName, S3Code>> = {
  'not-found': 'NoSuchKey',
  'not-empty': 'BucketNotEmpty',
  'precondition-failed': 'OperationAborted',
  exists: 'OperationAborted',
  changed: 'OperationAborted',
  'permission-denied': 'AccessDenied',
  'key-refused': 'InvalidAccessKeyId',
  'quota-exceeded': 'QuotaExceeded',
  'disk-full': 'QuotaExceeded',
  'attributes-full': 'MetadataTooLarge',
  'path-too-long': 'KeyTooLongError',
  'invalid-name': 'InvalidArgument',
  'symlink-in-path': 'InvalidArgument',
  'bad-request': 'InvalidRequest',
  'file-too-large': 'EntityTooLarge',
  'too-many': 'QuotaExceeded',
  locked: 'OperationAborted',
  overloaded: 'SlowDown',
  aborted: 'IncompleteBody',
  reupload: 'ServiceUnavailable',
};

export function toS3Error(error: unknown): S3Error {
  if (error instanceof S3Error) return error;
  if (!isOffshoreError(error)) return new S3Error('InternalError');
  const code = ours[error.code] ?? (error.row.status > 502 ? 'ServiceUnavailable' : 'InternalError');
  if (code === 'InternalError') return new S3Error(code);
  const message = error.details['reason'] === 'object lock' ? 'The object is locked' : table[code][1];
  // The usual hints of these two are about the shell's login and about paths; S3 has its own.
  const hint = ['key-refused', 'path-too-long'].includes(error.code) ? undefined : hintOf(error);
  const cause = code === 'ServiceUnavailable' || code === 'QuotaExceeded' ? error.message : undefined;
  return new S3Error(code, [message, cause, hint].filter((each) => each !== undefined).join('. '));
}
