// Routes a request to its operation by its resource, the query parameter that selects an operation, and its method.

import { withLastResultOf3 } from '../base/last-result.ts';
import type { Operation } from './call.ts';
import { OtherServiceError, S3Error } from './core/errors.ts';
import type { S3Request } from './core/request.ts';
import { checkHeaders } from './core/unsupported-headers.ts';
import * as settings from './operations/bucket-settings.ts';
import { always, type Methods } from './operations/bucket-settings.ts';
import {
  createBucket,
  deleteBucket,
  getBucketAcl,
  getLocation,
  headBucket,
  listBuckets,
  putBucketAcl,
} from './operations/buckets.ts';
import { completeUpload } from './operations/complete-upload.ts';
import { copyObject } from './operations/copy-object.ts';
import { deleteObject, deleteObjects } from './operations/delete-object.ts';
import { getObject, getObjectAttributes } from './operations/get-object.ts';
import { listObjects, listVersions } from './operations/list-objects.ts';
import { listParts, listUploads } from './operations/list-uploads.ts';
import * as object from './operations/object-settings.ts';
import { postObject, putObject } from './operations/put-object.ts';
import { abortUpload, copyPart, createUpload, uploadPart } from './operations/uploads.ts';

type Table = Readonly<Record<string, Methods>>;

const orCopy =
  (plain: Operation, copy: Operation): Operation =>
  (call) =>
    (call.request.headers.has('x-amz-copy-source') ? copy : plain)(call);

const onBuckets: Table = {
  acl: { GET: getBucketAcl, PUT: putBucketAcl },
  cors: settings.cors,
  delete: { POST: deleteObjects },
  lifecycle: settings.lifecycle,
  location: { GET: getLocation },
  'object-lock': settings.objectLock,
  policy: settings.policy,
  policyStatus: settings.policyStatus,
  publicAccessBlock: settings.publicAccessBlock,
  tagging: settings.tagging,
  uploads: { GET: listUploads },
  versioning: settings.versioning,
  versions: { GET: listVersions },
  accelerate: always(['AccelerateConfiguration', []]),
  encryption: always('ServerSideEncryptionConfigurationNotFoundError'),
  logging: always(['BucketLoggingStatus', []]),
  notification: always(['NotificationConfiguration', []]),
  ownershipControls: always('OwnershipControlsNotFoundError'),
  replication: always('ReplicationConfigurationNotFoundError'),
  requestPayment: always(['RequestPaymentConfiguration', [['Payer', 'BucketOwner']]]),
  website: always('NoSuchWebsiteConfiguration'),
  '': { GET: listObjects, HEAD: headBucket, PUT: createBucket, DELETE: deleteBucket, POST: postObject },
};

const onObjects: Table = {
  acl: { GET: object.getObjectAcl, PUT: object.putObjectAcl },
  attributes: { GET: getObjectAttributes },
  'legal-hold': { GET: object.getLegalHold, PUT: object.putLegalHold },
  retention: { GET: object.getRetention, PUT: object.putRetention },
  tagging: { GET: object.getTags, PUT: object.putTags, DELETE: object.deleteTags },
  uploads: { POST: createUpload },
  uploadId: { GET: listParts, PUT: orCopy(uploadPart, copyPart), POST: completeUpload, DELETE: abortUpload },
  '': { GET: getObject, HEAD: getObject, PUT: orCopy(putObject, copyObject), DELETE: deleteObject },
};

/** Unless listed here, these would be treated as plain requests: `DELETE /b?metrics` would delete the bucket. */
const unsupported = [
  'abac',
  'analytics',
  'annotation',
  'events',
  'intelligent-tiering',
  'inventory',
  'metadataConfiguration',
  'metadataInventoryTable',
  'metadataJournalTable',
  'metadataTable',
  'metrics',
  'renameObject',
  'restore',
  'select',
  'session',
  'torrent',
];
const choosing = new Set([...Object.keys(onBuckets), ...Object.keys(onObjects), ...unsupported]);
const listParameters =
  /^(?:prefix|delimiter|marker|start-after|continuation-token|encoding-type|max-keys|fetch-owner)$/;

/** `name` labels metrics, so it has few distinct values. */
export function operationOf(request: S3Request): {
  readonly name: string;
  readonly run: Operation;
} {
  const { method, bucket, key, query } = request;
  if (bucket === '' && key !== '') throw new S3Error('InvalidBucketName');
  if (bucket === '' && (method === 'POST' || query.has('Action')))
    throw new OtherServiceError(
      'NotImplemented',
      'STS and IAM actions such as AssumeRole are not supported. To create temporary credentials, run: offshore key add --s3 --expires 1h',
    );
  const chosen = [...query.keys()].filter((name) => name !== '' && choosing.has(name));
  if (chosen.length > 1)
    throw new S3Error('InvalidArgument', `Conflicting query string parameters: ${chosen.join(', ')}`);
  const [part = ''] = chosen;
  const run = (
    bucket === '' ? ((part === '' ? { GET: listBuckets } : {}) as Methods) : (key === '' ? onBuckets : onObjects)[part]
  )?.[method];
  if (run === undefined)
    throw part === ''
      ? new S3Error('MethodNotAllowed')
      : new S3Error('NotImplemented', `${method} with ?${part} is not supported`);
  const stray = part === '' ? strayParameterOf(request) : undefined;
  if (stray !== undefined) throw new S3Error('NotImplemented', `${method} with ?${stray} is not supported`);
  return {
    name: nameOf(method, bucket === '' ? 'service' : key === '' ? 'bucket' : 'object', part),
    run: (call) => {
      checkHeaders(call.request);
      return run(call);
    },
  };
}

const nameOf = withLastResultOf3((method: string, target: string, part: string) =>
  `s3 ${method} ${target} ${part}`.trimEnd(),
);

/** An unknown parameter without a value names an operation that is not in the tables. Only a download may have one: browsers add them to bypass caches. */
function strayParameterOf({ method, key, parameters }: S3Request): string | undefined {
  const isRead = method === 'GET' || method === 'HEAD';
  if (isRead && key !== '') return undefined;
  return parameters.find(([name, value]) => {
    if (name === 'partNumber') return true;
    if (name === 'versionId') return method === 'PUT' && value !== '';
    return value === '' && !/^x-/i.test(name) && !(isRead && listParameters.test(name));
  })?.[0];
}
