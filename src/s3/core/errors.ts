// S3 errors: their codes, statuses and default messages, and the mapping from OFFSHORE's error codes. Permanent
// failures are 4xx, because clients retry a 5xx.

import type { ErrorCodeName } from '../../base/error-codes.ts';
import { hintOf, isOffshoreError } from '../../base/errors.ts';
import type { Xml } from '../../model/s3.ts';

const table = {
  AccessControlListNotSupported: [
    400,
    'Only canned ACLs are supported. Use a bucket policy to grant access to individual users',
  ],
  AccessDenied: [403, 'Access Denied'],
  AccessForbidden: [403, 'No CORS rule of the bucket allows this request'],
  AuthorizationHeaderMalformed: [400, 'The authorization header is malformed'],
  AuthorizationQueryParametersError: [400, 'The signature query parameters are malformed'],
  BadDigest: [400, 'The checksum does not match the body'],
  BadRequest: [400, 'Bad Request'],
  BucketAlreadyExists: [409, 'This bucket name is taken'],
  BucketAlreadyOwnedByYou: [409, 'You already own this bucket'],
  BucketNotEmpty: [409, 'The bucket is not empty'],
  EntityTooLarge: [400, 'The object is too large'],
  EntityTooSmall: [400, 'Each part except the last must be at least 5 MiB'],
  ExpiredToken: [400, 'The temporary key has expired. Get another with AssumeRole'],
  IncompleteBody: [400, 'The body does not match the declared content length'],
  InternalError: [500, 'Internal error. See the log of the S3 role for details'],
  InvalidAccessKeyId: [
    403,
    'The access key is unknown, expired or revoked, or was not created with: offshore key add --s3',
  ],
  InvalidArgument: [400, 'Invalid Argument'],
  InvalidBucketAclWithObjectOwnership: [400, 'BucketOwnerEnforced requires the bucket ACL private'],
  InvalidBucketName: [400, 'A bucket name must have 3 to 63 lowercase letters, digits, dots and dashes'],
  InvalidBucketState: [409, 'The request is not valid in the current state of the bucket'],
  InvalidDigest: [400, 'Content-MD5 must be a base64-encoded MD5 digest'],
  InvalidPart: [400, 'A part is missing, or its ETag does not match'],
  InvalidPartOrder: [400, 'The parts must be listed in ascending order'],
  InvalidPolicyDocument: [400, 'The POST policy is invalid'],
  InvalidRange: [416, 'The requested range is not satisfiable'],
  InvalidRequest: [400, 'Invalid Request'],
  InvalidRetentionPeriod: [400, 'The retention period must be between 1 day and 100 years'],
  InvalidStorageClass: [
    400,
    'The storage class must be STANDARD or REDUCED_REDUNDANCY. To select replication or erasure coding, use: offshore policy',
  ],
  InvalidTag: [400, 'The tags are invalid'],
  InvalidToken: [400, 'The session token is malformed, or belongs to another access key'],
  InvalidURI: [400, "Couldn't parse the specified URI."],
  KeyTooLongError: [400, 'A key must not exceed 1,024 bytes in total, or 255 bytes between slashes'],
  MalformedACLError: [400, 'The ACL is malformed'],
  MalformedPOSTRequest: [400, 'The body is not well-formed multipart/form-data'],
  MalformedPolicy: [400, 'The policy is malformed'],
  MalformedPolicyDocument: [400, 'The session policy is malformed'],
  MalformedXML: [400, 'The XML is not well-formed or does not match the schema'],
  MaxMessageLengthExceeded: [400, 'The request is too large'],
  MetadataTooLarge: [400, 'The metadata is too large'],
  MethodNotAllowed: [405, 'The method is not allowed for this resource'],
  MissingContentLength: [411, 'The Content-Length header is required'],
  NoSuchBucket: [404, 'The specified bucket does not exist'],
  NoSuchBucketPolicy: [404, 'The bucket policy does not exist'],
  NoSuchCORSConfiguration: [404, 'The CORS configuration does not exist'],
  NoSuchKey: [404, 'The specified key does not exist'],
  NoSuchLifecycleConfiguration: [404, 'The lifecycle configuration does not exist'],
  NoSuchObjectLockConfiguration: [404, 'The object does not have the requested Object Lock configuration'],
  NoSuchPublicAccessBlockConfiguration: [404, 'The public access block does not exist'],
  NoSuchTagSet: [404, 'The bucket has no tags'],
  NoSuchUpload: [404, 'The upload does not exist: it may have been completed or aborted'],
  NoSuchVersion: [404, 'The specified version does not exist'],
  NoSuchWebsiteConfiguration: [404, 'The bucket has no website configuration'],
  NotImplemented: [501, 'The requested operation is not supported'],
  ObjectLockConfigurationNotFoundError: [404, 'The bucket has no Object Lock configuration'],
  OperationAborted: [409, 'A conflicting operation is in progress on this resource. Try again'],
  OwnershipControlsNotFoundError: [404, 'The bucket has no ownership controls'],
  // s3fs looks for this spelling.
  PreconditionFailed: [412, 'At least one of the pre-conditions did not hold'],
  QuotaExceeded: [403, 'A quota or storage limit has been reached'],
  ReplicationConfigurationNotFoundError: [404, 'The bucket has no replication configuration'],
  RequestTimeTooSkewed: [403, 'The request time differs from the server time by more than 15 minutes'],
  ServerSideEncryptionConfigurationNotFoundError: [404, 'The bucket has no encryption configuration'],
  ServiceUnavailable: [503, 'The cluster is temporarily unavailable. Try again'],
  SignatureDoesNotMatch: [
    403,
    'The signature does not match. Check the secret key, and make sure that no proxy modifies the request',
  ],
  SlowDown: [503, 'Too many concurrent requests. Try again'],
  XAmzContentSHA256Mismatch: [400, 'x-amz-content-sha256 does not match the body'],
} as const satisfies Record<string, readonly [number, string]>;

export type S3Code = keyof typeof table;

export class S3Error extends Error {
  readonly code: S3Code;
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  /** Further elements of the error document, by which some clients recognize a case. */
  details: Readonly<Record<string, string>> = {};

  constructor(code: S3Code, message?: string, headers: Readonly<Record<string, string>> = {}) {
    super(message ?? table[code][1]);
    this.code = code;
    this.status = table[code][0];
    this.headers = this.status === 503 ? { 'retry-after': '1', ...headers } : headers;
  }

  withDetails(details: Readonly<Record<string, string>>): this {
    this.details = details;
    return this;
  }
}

export const stsNamespace = 'https://sts.amazonaws.com/doc/2011-06-15/';

/** STS and IAM clients read an error only inside an `ErrorResponse`. */
export function errorElement({ code, message, details }: S3Error, requestId: string, service: 's3' | 'sts'): Xml {
  const element: Xml = ['Error', Object.entries({ Code: code, Message: message, ...details, RequestId: requestId })];
  return service === 'sts' ? [`ErrorResponse xmlns="${stsNamespace}"`, [element]] : element;
}

const s3CodeByError: Partial<Record<ErrorCodeName, S3Code>> = {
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
  const code = s3CodeByError[error.code] ?? (error.row.status > 502 ? 'ServiceUnavailable' : 'InternalError');
  if (code === 'InternalError') return new S3Error(code);
  const message = error.details['reason'] === 'object lock' ? 'The object is locked' : table[code][1];
  // The usual hints of these two are about the shell's login and about paths; S3 has its own.
  const hint = ['key-refused', 'path-too-long'].includes(error.code) ? undefined : hintOf(error);
  const cause = code === 'ServiceUnavailable' || code === 'QuotaExceeded' ? error.message : undefined;
  return new S3Error(code, [message, cause, hint].filter((each) => each !== undefined).join('. '));
}
