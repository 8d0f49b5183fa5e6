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
import { type Call, smallBody, xmlReply } from '../call.ts';
import { aclInHeaders, aclInXml, aclOf, mustAllowAcl, objectMode, toAclXml } from '../core/acl.ts';
import { type Change, relabel } from '../core/changes.ts';
import { S3Error } from '../core/errors.ts';
import type { KeyState, Version } from '../core/key-state.ts';
import { objectTagsMax, tagsIn, toTagXml } from '../core/labels.ts';
import { isHold, mustHaveLock, retentionIn } from '../core/lock-rules.ts';
import { mustVersionId } from '../core/request.ts';
import { textOf, timeText } from '../core/xml.ts';
import { type Entered, enter, type Wish } from '../entered.ts';
import { readXml } from '../read-xml.ts';
import { configurationIn } from './bucket-settings.ts';
import { versionHeader } from './store.ts';
import type { HttpReply } from '../../http/reply.ts';

export async function getTags(call: Call): Promise<HttpReply> {
  const entered = await enterVersion(call, { right: 'read', need: 'object', action: 'GetObjectTagging' });
  const version = entered.mustVersion('r');
  return xmlReply(toTagXml(version.record.tags), versionHeader(entered.state, version));
}

export async function putTags(call: Call): Promise<HttpReply> {
  const entered = await enterVersion(call, { right: 'write', need: 'object', action: 'PutObjectTagging' });
  return setTags(entered, tagsIn(await configurationIn(call, 'Tagging'), objectTagsMax));
}

export async function deleteTags(call: Call): Promise<HttpReply> {
  return {
    ...(await setTags(
      await enterVersion(call, { right: 'write', need: 'object', action: 'DeleteObjectTagging' }),
      undefined,
    )),
    status: 204,
  };
}

export async function getObjectAcl(call: Call): Promise<HttpReply> {
  const entered = await enterVersion(call, { right: 'read', need: 'object', action: 'GetObjectAcl' });
  const version = entered.mustVersion('r');
  const { node, record } = version;
  if (!owns(entered.user, node) && !entered.has('member')) throw new S3Error('AccessDenied');
  return xmlReply(
    toAclXml(aclOf(node, record.acl), await call.cluster.userName(node.uid, call.signal)),
    versionHeader(entered.state, version),
  );
}

/** An ACL can make the object public, so the caller must be allowed to read the object. */
export async function putObjectAcl(call: Call): Promise<HttpReply> {
  const entered = await enterVersion(call, {
    right: 'write',
    need: 'object',
    action: 'PutObjectAcl',
    also: ['GetObject'],
  });
  mustHaveRight(entered, 'read');
  const { node } = entered.mustVersion('w');
  if (call.ticket === undefined || !owns(entered.user, node)) throw new S3Error('AccessDenied');
  const acl =
    aclInHeaders(call.request.headers) ??
    aclInXml(readXml(await smallBody(call), 'AccessControlPolicy'), await call.cluster.userName(node.uid, call.signal));
  mustAllowAcl(entered.settings, acl);
  return changeVersion(entered, (state, version) => {
    // A directory's mode governs the keys below it, so it is left unchanged.
    if (version.node.kind !== 'file') return { operations: [] };
    const change = relabel(state, version, { acl });
    return {
      ...change,
      operations: [
        ...change.operations,
        { kind: 'set-attributes', path: version.path, change: { mode: objectMode(acl) }, follow: 'none' },
      ],
    };
  });
}

export async function getRetention(call: Call): Promise<HttpReply> {
  const { mode, untilMs } = await readLock(call, 'GetObjectRetention');
  if (mode === 'NONE') throw new S3Error('NoSuchObjectLockConfiguration');
  return xmlReply([
    'Retention',
    [
      ['Mode', mode],
      ['RetainUntilDate', timeText(untilMs)],
    ],
  ]);
}

export async function getLegalHold(call: Call): Promise<HttpReply> {
  const { hold } = await readLock(call, 'GetObjectLegalHold');
  if (hold === 'NONE') throw new S3Error('NoSuchObjectLockConfiguration');
  return xmlReply(['LegalHold', [['Status', hold]]]);
}

export function putRetention(call: Call): Promise<HttpReply> {
  return changeLock(call, 'PutObjectRetention', async () =>
    retentionIn(await configurationIn(call, 'Retention', 'ObjectLockRetention'), call.request.nowMs),
  );
}

export function putLegalHold(call: Call): Promise<HttpReply> {
  return changeLock(call, 'PutObjectLegalHold', async () => {
    const hold = textOf(await configurationIn(call, 'LegalHold', 'ObjectLockLegalHold'), 'Status');
    if (!isHold(hold)) throw new S3Error('MalformedXML');
    return { hold };
  });
}

function enterVersion(call: Call, wish: Wish): Promise<Entered> {
  return enter(call, { ...wish, version: mustVersionId(call.request.query.get('versionId')) });
}

function setTags(entered: Entered, tags: Pairs | undefined): Promise<HttpReply> {
  return changeVersion(entered, (state, version) => relabel(state, version, { tags }));
}

async function changeVersion(
  entered: Entered,
  plan: (state: KeyState, version: Version) => Change,
): Promise<HttpReply> {
  const { change } = await entered.change((state) => plan(state, entered.mustVersion('w', state)));
  return {
    status: 200,
    headers: change.version === undefined ? {} : versionHeader(entered.state, { name: change.version }),
  };
}

async function readLock(call: Call, action: Action): Promise<ObjectLock> {
  const entered = await enterVersion(call, { right: 'read', need: 'member', action });
  mustHaveLock(entered.state);
  return lockOf(entered.mustVersion('r').node);
}

async function changeLock(call: Call, action: Action, read: () => Promise<Partial<ObjectLock>>): Promise<HttpReply> {
  const { headers, nowMs } = call.request;
  const entered = await enterVersion(call, { right: 'write', need: 'member', action });
  mustHaveLock(entered.state);
  const wish = await read();
  return changeVersion(entered, (state, version) => {
    if (version.node.kind !== 'file')
      throw new S3Error('InvalidRequest', 'A key that ends with a slash is a directory, and cannot be locked');
    const before = lockOf(version.node);
    const after = { ...before, ...wish };
    const weakens = isWeakened(before, after, nowMs);
    if (weakens && headers.get('x-amz-bypass-governance-retention')?.toLowerCase() !== 'true')
      throw new S3Error('AccessDenied', 'The object is locked');
    if (weakens || (before.hold === 'ON' && after.hold !== 'ON')) {
      // Checked here because trackers treat a caller whom the policy admits as the owner.
      if (!entered.isOwner) throw new S3Error('AccessDenied', "Only the bucket's owner can remove or weaken a lock");
      mustHaveRight(entered, 'remove');
    }
    return relabel(state, version, {}, [toAttribute(s3Attributes.lock, formatLock(after))]);
  });
}

function mustHaveRight(entered: Entered, right: 'read' | 'remove'): void {
  if (!entered.keyAllows(right))
    throw new S3Error('AccessDenied', `This operation requires a key with ${right} permission`);
}
