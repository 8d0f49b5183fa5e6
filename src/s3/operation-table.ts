// Routes a request to its operation by its resource, the query parameter that selects an operation, and its method.

import { memoizeLast3 } from '../base/memoize-last.ts';
import type { S3Handler } from './call.ts';
import { S3Error } from './core/errors.ts';
import type { S3Request } from './core/request.ts';
import { checkHeaders } from './core/unsupported-headers.ts';
import { assumeRole } from './operations/assume-role.ts';
import * as settings from './operations/bucket-settings.ts';
import { fixedResponse, type S3Methods } from './operations/bucket-settings.ts';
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
import { listenToBucket } from './operations/listen.ts';
import * as object from './operations/object-settings.ts';
import { postObject, putObject } from './operations/put-object.ts';
import { abortUpload, copyPart, createUpload, uploadPart } from './operations/uploads.ts';
import { checkSseHeader, reportingSse, sseHeader } from './server-side-encryption.ts';

type Table = Readonly<Record<string, S3Methods>>;

const orCopy =
  (plain: S3Handler, copy: S3Handler): S3Handler =>
  (call) =>
    (call.request.headers.has('x-amz-copy-source') ? copy : plain)(call);

const bucketOperations: Table = {
  acl: { GET: getBucketAcl, PUT: putBucketAcl },
  cors: settings.cors,
  delete: { POST: deleteObjects },
  encryption: settings.encryption,
  events: { GET: listenToBucket },
  lifecycle: settings.lifecycle,
  location: { GET: getLocation },
  notification: settings.notification,
  'object-lock': settings.objectLock,
  policy: settings.policy,
  policyStatus: settings.policyStatus,
  publicAccessBlock: settings.publicAccessBlock,
  tagging: settings.tagging,
  uploads: { GET: listUploads },
  versioning: settings.versioning,
  versions: { GET: listVersions },
  accelerate: fixedResponse(['AccelerateConfiguration', []]),
  logging: fixedResponse(['BucketLoggingStatus', []]),
  ownershipControls: settings.ownershipControls,
  replication: fixedResponse('ReplicationConfigurationNotFoundError'),
  requestPayment: fixedResponse(['RequestPaymentConfiguration', [['Payer', 'BucketOwner']]]),
  website: fixedResponse('NoSuchWebsiteConfiguration'),
  '': { GET: listObjects, HEAD: headBucket, PUT: createBucket, DELETE: deleteBucket, POST: reportingSse(postObject) },
};

const objectOperations: Table = {
  acl: { GET: object.getObjectAcl, PUT: object.putObjectAcl },
  attributes: { GET: getObjectAttributes },
  'legal-hold': { GET: object.getLegalHold, PUT: object.putLegalHold },
  retention: { GET: object.getRetention, PUT: object.putRetention },
  tagging: { GET: object.getTags, PUT: object.putTags, DELETE: object.deleteTags },
  uploads: { POST: reportingSse(createUpload) },
  uploadId: {
    GET: listParts,
    PUT: reportingSse(orCopy(uploadPart, copyPart)),
    POST: reportingSse(completeUpload),
    DELETE: abortUpload,
  },
  '': {
    GET: reportingSse(getObject),
    HEAD: reportingSse(getObject),
    PUT: reportingSse(orCopy(putObject, copyObject)),
    DELETE: deleteObject,
  },
};

/** Unless listed here, these would be treated as plain requests: `DELETE /b?metrics` would delete the bucket. */
const unsupported = [
  'abac',
  'analytics',
  'annotation',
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
const subresources = new Set([...Object.keys(bucketOperations), ...Object.keys(objectOperations), ...unsupported]);
const listParameters =
  /^(?:prefix|delimiter|marker|start-after|continuation-token|encoding-type|max-keys|fetch-owner)$/;

export const stsRoute = 'sts';

function isForSts({ method, bucket, query }: S3Request): boolean {
  return bucket === '' && (method === 'POST' || query.has('Action'));
}

/** `name` labels metrics, so it has few distinct values. */
export function operationOf(request: S3Request): {
  readonly name: string;
  readonly run: S3Handler;
} {
  const { method, bucket, key, query } = request;
  if (bucket === '' && key !== '') throw new S3Error('InvalidBucketName');
  if (isForSts(request)) return { name: stsRoute, run: assumeRole };
  const selected = [...query.keys()].filter((name) => name !== '' && subresources.has(name));
  if (selected.length > 1)
    throw new S3Error('InvalidArgument', `Conflicting query string parameters: ${selected.join(', ')}`);
  const [subresource = ''] = selected;
  const run = (
    bucket === ''
      ? ((subresource === '' ? { GET: listBuckets } : {}) as S3Methods)
      : (key === '' ? bucketOperations : objectOperations)[subresource]
  )?.[method];
  if (run === undefined)
    throw subresource === ''
      ? new S3Error('MethodNotAllowed')
      : new S3Error('NotImplemented', `${method} with ?${subresource} is not supported`);
  const unexpected = subresource === '' ? unexpectedParameterOf(request) : undefined;
  if (unexpected !== undefined) throw new S3Error('NotImplemented', `${method} with ?${unexpected} is not supported`);
  return {
    name: nameOf(method, bucket === '' ? 'service' : key === '' ? 'bucket' : 'object', subresource),
    run: (call) => {
      checkHeaders(call.request);
      return call.request.headers.has(sseHeader) ? checkSseHeader(call).then(() => run(call)) : run(call);
    },
  };
}

const nameOf = memoizeLast3((method: string, target: string, subresource: string) =>
  `s3 ${method} ${target} ${subresource}`.trimEnd(),
);

/** An unknown parameter without a value names an operation that is not in the tables. Only a download may have one: browsers add them to bypass caches. */
function unexpectedParameterOf({ method, key, parameters }: S3Request): string | undefined {
  const isRead = method === 'GET' || method === 'HEAD';
  if (isRead && key !== '') return undefined;
  return parameters.find(([name, value]) => {
    if (name === 'partNumber') return true;
    if (name === 'versionId') return method === 'PUT' && value !== '';
    return value === '' && !/^x-/i.test(name) && !(isRead && listParameters.test(name));
  })?.[0];
}
