// The actions that a bucket policy can name.

export const listActions = [
  'ListBucket',
  'ListBucketVersions',
  'ListBucketMultipartUploads',
  'GetBucketLocation',
] as const;

const readActions = [
  'GetObject',
  'GetObjectVersion',
  'GetObjectAttributes',
  'GetObjectVersionAttributes',
  'GetObjectTagging',
  'GetObjectVersionTagging',
  'GetObjectAcl',
  'GetObjectVersionAcl',
  'GetObjectRetention',
  'GetObjectLegalHold',
  'ListMultipartUploadParts',
] as const;

export const writeActions = [
  'PutObject',
  'PutObjectTagging',
  'PutObjectVersionTagging',
  'DeleteObjectTagging',
  'DeleteObjectVersionTagging',
  'PutObjectAcl',
  'PutObjectVersionAcl',
  'PutObjectRetention',
  'PutObjectLegalHold',
  'DeleteObject',
  'DeleteObjectVersion',
  'AbortMultipartUpload',
] as const;

/** By the query parameter of a bucket request. `s3:Get` + name reads the setting; `s3:Put` + name changes or deletes it. */
export const settingNames = {
  accelerate: 'AccelerateConfiguration',
  acl: 'BucketAcl',
  cors: 'BucketCORS',
  encryption: 'EncryptionConfiguration',
  lifecycle: 'LifecycleConfiguration',
  logging: 'BucketLogging',
  notification: 'BucketNotification',
  'object-lock': 'BucketObjectLockConfiguration',
  ownershipControls: 'BucketOwnershipControls',
  policy: 'BucketPolicy',
  policyStatus: 'BucketPolicyStatus',
  publicAccessBlock: 'BucketPublicAccessBlock',
  replication: 'ReplicationConfiguration',
  requestPayment: 'BucketRequestPayment',
  tagging: 'BucketTagging',
  versioning: 'BucketVersioning',
  website: 'BucketWebsite',
} as const;

const settingActions = [
  ...Object.values(settingNames).flatMap((name) => [`Get${name}`, `Put${name}`] as const),
  ...(['DeleteBucket', 'DeleteBucketPolicy'] as const),
];

/** An Allow can grant only these. Settings and the governance bypass stay with the bucket's owner. */
export const grantableActions = [...listActions, ...readActions, ...writeActions];
export const allActions = [...grantableActions, ...settingActions, 'BypassGovernanceRetention' as const];

export type Action = (typeof allActions)[number];

const bucketActions = new Set<Action>([...listActions, ...settingActions]);

/** Whether the action's resource is the bucket itself, not a key. */
export function isBucketAction(action: Action): boolean {
  return bucketActions.has(action);
}

/** A Deny of the first action also denies the others: `?versionId=null` must not be a way around it. */
export const impliedDenials: Partial<Record<Action, readonly Action[]>> = {
  ListBucket: ['ListBucketVersions'],
  GetObject: ['GetObjectVersion', 'GetObjectAttributes', 'GetObjectVersionAttributes'],
  DeleteObject: ['DeleteObjectVersion'],
};

/** For a request with a version id, a statement may name either the action or this form of it. */
export const versionForms: Partial<Record<Action, Action>> = {
  GetObjectAttributes: 'GetObjectVersionAttributes',
  GetObjectTagging: 'GetObjectVersionTagging',
  PutObjectTagging: 'PutObjectVersionTagging',
  DeleteObjectTagging: 'DeleteObjectVersionTagging',
  GetObjectAcl: 'GetObjectVersionAcl',
  PutObjectAcl: 'PutObjectVersionAcl',
};
