// Tags, ACL, retention and legal hold of an object version. Changing them does not create a new version.

import type { Action } from '../../model/bucket-policy/actions.ts';
import { owns } from '../../model/permission.ts';
import {
  formatLock,
  isWeakened,
  lockOf,
  type ObjectLock,
  type Pairs,
  s3Attributes,
  toAttribute,
} from '../../model/s3.ts';
import { type S3Call, readSmallBody, xmlReply } from '../call.ts';
import { aclFromHeaders, aclFromXml, aclOf, mustAllowAcl, objectMode, toAclXml } from '../core/acl.ts';
import { type KeyChange, updateRecord } from '../core/changes.ts';
import { S3Error } from '../core/errors.ts';
import type { KeyState, ObjectVersion } from '../core/key-state.ts';
import { objectTagsMax, parseTagging, toTagXml } from '../core/object-metadata.ts';
import { isHold, mustHaveLock, parseRetention } from '../core/lock-rules.ts';
import { mustVersionId } from '../core/request.ts';
import { textOf, formatIsoTime } from '../core/xml.ts';
import { type AuthorizedRequest, authorize, type RequiredAccess } from '../authorized-request.ts';
import { readXml } from '../read-xml.ts';
import { readConfiguration } from './bucket-settings.ts';
import { versionHeader } from './store.ts';
import type { HttpReply } from '../../http/reply.ts';

export async function getTags(call: S3Call): Promise<HttpReply> {
  const authorized = await authorizeVersion(call, { right: 'read', need: 'object', action: 'GetObjectTagging' });
  const version = authorized.mustVersion('r');
  return xmlReply(toTagXml(version.record.tags), versionHeader(authorized.state, version));
}

export async function putTags(call: S3Call): Promise<HttpReply> {
  const authorized = await authorizeVersion(call, { right: 'write', need: 'object', action: 'PutObjectTagging' });
  return setTags(authorized, parseTagging(await readConfiguration(call, 'Tagging'), objectTagsMax));
}

export async function deleteTags(call: S3Call): Promise<HttpReply> {
  return {
    ...(await setTags(
      await authorizeVersion(call, { right: 'write', need: 'object', action: 'DeleteObjectTagging' }),
      undefined,
    )),
    status: 204,
  };
}

export async function getObjectAcl(call: S3Call): Promise<HttpReply> {
  const authorized = await authorizeVersion(call, { right: 'read', need: 'object', action: 'GetObjectAcl' });
  const version = authorized.mustVersion('r');
  const { node, record } = version;
  if (!owns(authorized.user, node) && !authorized.hasAccess('grantee')) throw new S3Error('AccessDenied');
  return xmlReply(
    toAclXml(aclOf(node, record.acl), await call.cluster.userName(node.uid, call.signal)),
    versionHeader(authorized.state, version),
  );
}

/** An ACL can make the object public, so the caller must be allowed to read the object. */
export async function putObjectAcl(call: S3Call): Promise<HttpReply> {
  const authorized = await authorizeVersion(call, {
    right: 'write',
    need: 'object',
    action: 'PutObjectAcl',
    impliedActions: ['GetObject'],
  });
  mustHaveRight(authorized, 'read');
  const { node } = authorized.mustVersion('w');
  if (call.ticket === undefined || !owns(authorized.user, node)) throw new S3Error('AccessDenied');
  const acl =
    aclFromHeaders(call.request.headers) ??
    aclFromXml(
      readXml(await readSmallBody(call), 'AccessControlPolicy'),
      await call.cluster.userName(node.uid, call.signal),
    );
  mustAllowAcl(authorized.settings, acl);
  return changeVersion(authorized, (state, version) => {
    // A directory's mode governs the keys below it, so it is left unchanged.
    if (version.node.kind !== 'file') return { operations: [] };
    const change = updateRecord(state, version, { acl });
    return {
      ...change,
      operations: [
        ...change.operations,
        { kind: 'set-attributes', path: version.path, change: { mode: objectMode(acl) }, follow: 'none' },
      ],
    };
  });
}

export async function getRetention(call: S3Call): Promise<HttpReply> {
  const { mode, untilMs } = await readLock(call, 'GetObjectRetention');
  if (mode === 'NONE') throw new S3Error('NoSuchObjectLockConfiguration');
  return xmlReply([
    'Retention',
    [
      ['Mode', mode],
      ['RetainUntilDate', formatIsoTime(untilMs)],
    ],
  ]);
}

export async function getLegalHold(call: S3Call): Promise<HttpReply> {
  const { hold } = await readLock(call, 'GetObjectLegalHold');
  if (hold === 'NONE') throw new S3Error('NoSuchObjectLockConfiguration');
  return xmlReply(['LegalHold', [['Status', hold]]]);
}

export function putRetention(call: S3Call): Promise<HttpReply> {
  return changeLock(call, 'PutObjectRetention', async () =>
    parseRetention(await readConfiguration(call, 'Retention', 'ObjectLockRetention'), call.request.nowMs),
  );
}

export function putLegalHold(call: S3Call): Promise<HttpReply> {
  return changeLock(call, 'PutObjectLegalHold', async () => {
    const hold = textOf(await readConfiguration(call, 'LegalHold', 'ObjectLockLegalHold'), 'Status');
    if (!isHold(hold)) throw new S3Error('MalformedXML');
    return { hold };
  });
}

function authorizeVersion(call: S3Call, access: RequiredAccess): Promise<AuthorizedRequest> {
  return authorize(call, { ...access, version: mustVersionId(call.request.query.get('versionId')) });
}

function setTags(authorized: AuthorizedRequest, tags: Pairs | undefined): Promise<HttpReply> {
  return changeVersion(authorized, (state, version) => updateRecord(state, version, { tags }));
}

async function changeVersion(
  authorized: AuthorizedRequest,
  plan: (state: KeyState, version: ObjectVersion) => KeyChange,
): Promise<HttpReply> {
  const { change } = await authorized.commit((state) => plan(state, authorized.mustVersion('w', state)));
  return {
    status: 200,
    headers: change.version === undefined ? {} : versionHeader(authorized.state, { name: change.version }),
  };
}

async function readLock(call: S3Call, action: Action): Promise<ObjectLock> {
  const authorized = await authorizeVersion(call, { right: 'read', need: 'grantee', action });
  mustHaveLock(authorized.state);
  return lockOf(authorized.mustVersion('r').node);
}

async function changeLock(call: S3Call, action: Action, read: () => Promise<Partial<ObjectLock>>): Promise<HttpReply> {
  const { headers, nowMs } = call.request;
  const authorized = await authorizeVersion(call, { right: 'write', need: 'member', action });
  mustHaveLock(authorized.state);
  const requested = await read();
  return changeVersion(authorized, (state, version) => {
    if (version.node.kind !== 'file')
      throw new S3Error('InvalidRequest', 'A key that ends with a slash is a directory, and cannot be locked');
    const before = lockOf(version.node);
    const after = { ...before, ...requested };
    const weakens = isWeakened(before, after, nowMs);
    if (weakens && headers.get('x-amz-bypass-governance-retention')?.toLowerCase() !== 'true')
      throw new S3Error('AccessDenied', 'The object is locked');
    if (weakens || (before.hold === 'ON' && after.hold !== 'ON')) {
      // Checked here because trackers treat a caller whom the policy admits as the owner.
      if (!authorized.isOwner) throw new S3Error('AccessDenied', "Only the bucket's owner can remove or weaken a lock");
      mustHaveRight(authorized, 'remove');
    }
    return updateRecord(state, version, {}, [toAttribute(s3Attributes.lock, formatLock(after))]);
  });
}

function mustHaveRight(authorized: AuthorizedRequest, right: 'read' | 'remove'): void {
  if (!authorized.keyAllows(right))
    throw new S3Error('AccessDenied', `This operation requires a key with ${right} permission`);
}
