// Authorizes a request that creates an object: PutObject, a form, CopyObject and CreateMultipartUpload. An ACL, tags or a lock in its headers require
// the same permission as setting them afterwards.

import type { Action } from '../../model/bucket-policy/actions.ts';
import type { ObjectLabels } from '../../model/s3.ts';
import type { Call } from '../call.ts';
import { objectMode } from '../core/acl.ts';
import { S3Error } from '../core/errors.ts';
import { isMarker } from '../core/keys.ts';
import { type Entered, enter } from '../entered.ts';

export async function enterToCreate(call: Call, { acl = 'private', tags }: ObjectLabels): Promise<Entered> {
  const { headers, key } = call.request;
  const retains = headers.has('x-amz-object-lock-mode') || headers.has('x-amz-object-lock-retain-until-date');
  const holds = headers.has('x-amz-object-lock-legal-hold');
  if (isMarker(key) && headers.get('x-amz-object-lock-legal-hold') === 'ON')
    throw new S3Error('InvalidRequest', 'A key that ends with a slash is a directory, and cannot be locked');
  const actions: readonly (readonly [boolean, Action])[] = [
    [acl !== 'private', 'PutObjectAcl'],
    [tags !== undefined, 'PutObjectTagging'],
    [retains, 'PutObjectRetention'],
    [holds, 'PutObjectLegalHold'],
  ];
  const also = actions.flatMap(([isNeeded, action]) => (isNeeded ? [action] : []));
  const entered = await enter(call, { right: 'write', need: 'write', action: 'PutObject', also });
  if ((retains || holds) && !entered.has('member'))
    throw new S3Error(
      'AccessDenied',
      "Only the bucket's owner and group can lock objects, unless its policy allows it",
    );
  // Writes through the other interfaces preserve a file's mode, so their later content would be exposed too.
  const oldMode = entered.state.current?.node.mode ?? 0o777;
  if (!isMarker(key) && (objectMode(acl) & ~oldMode & 0o7) !== 0 && !entered.keyAllows('read'))
    throw new S3Error(
      'AccessDenied',
      'Overwriting an object with a more permissive ACL requires a key with read permission',
    );
  return entered;
}
