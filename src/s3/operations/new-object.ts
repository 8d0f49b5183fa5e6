// Authorizes a request that creates an object: PutObject, a form, CopyObject and CreateMultipartUpload. An ACL, tags or a lock in its headers require
// the same permission as setting them afterwards.

import type { Action } from '../../model/bucket-policy/actions.ts';
import type { ObjectMetadata } from '../../model/s3.ts';
import type { S3Call } from '../call.ts';
import { objectMode } from '../core/acl.ts';
import { S3Error } from '../core/errors.ts';
import { isFolderMarker } from '../core/keys.ts';
import { type AuthorizedRequest, authorize } from '../authorized-request.ts';

export async function authorizeCreate(
  call: S3Call,
  { acl = 'private', tags }: ObjectMetadata,
): Promise<AuthorizedRequest> {
  const { headers, key } = call.request;
  const setsRetention = headers.has('x-amz-object-lock-mode') || headers.has('x-amz-object-lock-retain-until-date');
  const setsLegalHold = headers.has('x-amz-object-lock-legal-hold');
  if (isFolderMarker(key) && headers.get('x-amz-object-lock-legal-hold') === 'ON')
    throw new S3Error('InvalidRequest', 'A key that ends with a slash is a directory, and cannot be locked');
  const actions: readonly (readonly [boolean, Action])[] = [
    [acl !== 'private', 'PutObjectAcl'],
    [tags !== undefined, 'PutObjectTagging'],
    [setsRetention, 'PutObjectRetention'],
    [setsLegalHold, 'PutObjectLegalHold'],
  ];
  const impliedActions = actions.flatMap(([isNeeded, action]) => (isNeeded ? [action] : []));
  const authorized = await authorize(call, { right: 'write', need: 'write', action: 'PutObject', impliedActions });
  if ((setsRetention || setsLegalHold) && !authorized.hasAccess('member'))
    throw new S3Error(
      'AccessDenied',
      "Only the bucket's owner and group can lock objects, unless its policy allows it",
    );
  // Writes through the other interfaces preserve a file's mode, so their later content would be exposed too.
  const oldMode = authorized.state.current?.node.mode ?? 0o777;
  if (!isFolderMarker(key) && (objectMode(acl) & ~oldMode & 0o7) !== 0 && !authorized.keyAllows('read'))
    throw new S3Error(
      'AccessDenied',
      'Overwriting an object with a more permissive ACL requires a key with read permission',
    );
  return authorized;
}
