// Creates, lists and deletes buckets, and reads and sets their ACLs. A bucket is a directory in `/s3`.

import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { partsOf } from '../../base/parts.ts';
import { statIfThere } from '../../client/stat-if-there.ts';
import type { HttpReply } from '../../http/reply.ts';
import type { DirectoryEntry, NodeInfo } from '../../model/node-info.ts';
import type { GroupedOperation, Operation } from '../../model/operation.ts';
import { owns } from '../../model/permission.ts';
import {
  type BucketRecord,
  bucketsPath,
  cannedAcls,
  hasAttribute,
  isBucketName,
  reserved,
  s3Attributes,
} from '../../model/s3.ts';
import { bucketRecordOf, type S3KeysAnswer, type S3Ticket } from '../../protocol/s3-api.ts';
import { type S3Call, clientFor, noContent, readSmallBody, xmlReply } from '../call.ts';
import {
  aclFromHeaders,
  aclFromXml,
  aclOf,
  directoryMode,
  mustAllowAcl,
  parseOwnership,
  userElement,
  toAclXml,
} from '../core/acl.ts';
import { setExtendedOperation, expectUnchanged } from '../core/changes.ts';
import { parseBucketConfiguration } from '../core/documents.ts';
import { S3Error } from '../core/errors.ts';
import { keyAllows } from '../core/key-rights.ts';
import { pathIn } from '../core/keys.ts';
import { parseNonNegativeInteger } from '../core/request.ts';
import type { SessionAction } from '../core/session-policy.ts';
import { type Element, formatIsoTime } from '../core/xml.ts';
import { type AuthorizedRequest, authorize, orNoSuchBucket } from '../authorized-request.ts';
import { readXml } from '../read-xml.ts';
import { mustAllowSession } from '../sessions.ts';
import { bucketAttribute, lockAttribute } from './bucket-settings.ts';

const defaultRegion = 'us-east-1';

/** Lists the buckets that belong to the user or to one of the user's groups, or are shared with them. Root sees all. */
export async function listBuckets(call: S3Call): Promise<HttpReply> {
  const { user, scopes } = requireSignature(call);
  mustAllowSession(call, { actions: ['ListAllMyBuckets'], resource: '*' });
  const { query } = call.request;
  const [prefix = '', after = ''] = [query.get('prefix'), query.get('continuation-token')];
  const count = Math.max(
    1,
    parseNonNegativeInteger(query.get('max-buckets'), 'max-buckets') ?? Number.POSITIVE_INFINITY,
  );
  const region = query.get('bucket-region');
  const found: DirectoryEntry[] = [];
  for await (const { name, node } of candidates(call)) {
    const isVisible =
      node.kind === 'directory' &&
      (owns(user, node) || user.groups.includes(node.gid) || node.grant !== undefined) &&
      keyAllows(scopes, 'any', `${pathIn(name)}/`);
    const matchesFilter =
      name.startsWith(prefix) &&
      name > after &&
      (region === undefined || region === (bucketRecordOf(node).region ?? defaultRegion));
    if (isVisible && isBucketName(name) && matchesFilter && found.push({ name, node }) > count) break;
  }
  const buckets = found.slice(0, count).map(
    ({ name, node }): Element => [
      'Bucket',
      [
        ['Name', name],
        ['CreationDate', formatIsoTime(bucketRecordOf(node).createdMs ?? node.ctimeMs)],
      ],
    ],
  );
  return xmlReply([
    'ListAllMyBucketsResult',
    [
      userElement('Owner', user.name),
      ['Buckets', buckets],
      ['ContinuationToken', found.length > count ? found[count - 1]?.name : undefined],
      ['Prefix', query.get('prefix')],
    ],
  ]);
}

/** Creating one's own bucket again succeeds and changes nothing, as in the AWS region us-east-1. */
export async function createBucket(call: S3Call): Promise<HttpReply> {
  const { user, scopes } = requireSignature(call);
  const {
    request: { bucket, headers, nowMs },
    signal,
    id: operationId,
  } = call;
  if (!isBucketName(bucket)) throw new S3Error('InvalidBucketName');
  const path = pathIn(bucket);
  if (!keyAllows(scopes, 'any', `${path}/`)) throw new S3Error('AccessDenied');
  const acl = aclFromHeaders(headers);
  const ownership = parseOwnership(headers.get('x-amz-object-ownership'), acl);
  const body = await readSmallBody(call);
  const { region, tags } = parseBucketConfiguration(
    body.length === 0 ? undefined : readXml(body, 'CreateBucketConfiguration'),
  );
  const isLocked = headers.get('x-amz-bucket-object-lock-enabled')?.toLowerCase() === 'true';
  const actions: SessionAction[] = ['CreateBucket'];
  if ((acl ?? 'private') !== 'private') actions.push('PutBucketAcl');
  if (isLocked) actions.push('PutBucketObjectLockConfiguration');
  mustAllowSession(call, { actions, resource: bucket });
  const record: BucketRecord = {
    createdMs: Math.floor(nowMs),
    region,
    tags,
    acl,
    ownership,
    versioning: isLocked ? { status: 'Enabled', since: 0 } : undefined,
  };
  const operations: readonly GroupedOperation[] = [
    { kind: 'make-directory', path, mode: directoryMode(acl), parents: 'must-exist', follow: 'none' },
    setExtendedOperation(path, bucketAttribute(record)),
    ...(isLocked ? [setExtendedOperation(path, lockAttribute)] : []),
  ];
  const { files } = clientFor(call, { as: 'caller' });
  const [outcome] = keyAllows(scopes, 'write', `${bucketsPath}/`)
    ? await files.run([{ kind: 'together', operations }], { signal, operationId })
    : [];
  if (outcome?.ok === false && outcome.code !== 'exists') throw new OffshoreError(outcome.code, outcome.details);
  if (outcome?.ok !== true) {
    const existing = await statIfThere(files, path, 'none', signal);
    if (existing === undefined && outcome === undefined)
      throw new S3Error('AccessDenied', `Creating a bucket requires a key with write permission on ${bucketsPath}`);
    if (existing === undefined) throw new S3Error('OperationAborted');
    const isSame =
      existing.kind === 'directory' &&
      aclOf(existing, bucketRecordOf(existing).acl) === (acl ?? 'private') &&
      (ownership !== 'BucketOwnerEnforced' || bucketRecordOf(existing).ownership === ownership) &&
      (!isLocked || hasAttribute(existing, s3Attributes.lock));
    if (!isSame || !(owns(user, existing) || user.groups.includes(existing.gid) || existing.grant !== undefined))
      throw new S3Error('BucketAlreadyExists');
    if ((tags?.length ?? 0) > 0 || (region ?? defaultRegion) !== defaultRegion)
      throw new S3Error('BucketAlreadyOwnedByYou');
  }
  return { status: 200, headers: { location: `/${bucket}` } };
}

export async function headBucket(call: S3Call): Promise<HttpReply> {
  const { settings } = await authorize(call, { right: 'any', need: 'list', action: 'ListBucket' });
  return { status: 200, headers: { 'x-amz-bucket-region': settings.region ?? defaultRegion } };
}

export async function getLocation(call: S3Call): Promise<HttpReply> {
  const {
    settings: { region = defaultRegion },
  } = await authorize(call, { right: 'any', need: 'list', action: 'GetBucketLocation' });
  return xmlReply(['LocationConstraint', region === defaultRegion ? '' : region]);
}

/**
 * Removes directories one by one, each only if it is empty, so an object written concurrently keeps its bucket. Open
 * uploads and symbolic links are removed with the bucket.
 */
export async function deleteBucket(call: S3Call): Promise<HttpReply> {
  const {
    request: { bucket },
    signal,
  } = call;
  const authorized = await authorize(call, { right: 'remove', need: 'owner' });
  for (let from: string | undefined = ''; from !== undefined; ) {
    const page: S3KeysAnswer = await orNoSuchBucket(
      authorized.client.listKeys({ bucket, prefix: '', delimiter: '', versions: 'all', from, limit: 1 }, signal),
    );
    if (page.rows.length > 0) throw new S3Error('BucketNotEmpty');
    from = page.next;
  }
  const removals = await removalsOf(call, authorized);
  const last = await runAll(call, authorized, removals.reverse());
  if (last?.ok === false)
    throw last.code === 'not-found' ? new S3Error('NoSuchBucket') : new OffshoreError(last.code, last.details);
  return noContent;
}

/** Returns the removals, parents first. Throws if one is certain to fail, so a rejected request removes nothing. */
async function removalsOf(call: S3Call, authorized: AuthorizedRequest): Promise<Operation[]> {
  const uploads = pathIn(call.request.bucket, [reserved.uploads]);
  const removals: Operation[] = [];
  const entriesLeft = new Map<string, number>();
  for await (const { path, node } of walkBucket(call, authorized, ['directory', 'symlink'])) {
    if (path.startsWith(`${uploads}/`)) continue;
    if (node.quota !== undefined && authorized.user.uid !== 0)
      throw new S3Error('AccessDenied', `${path} has a quota, so only root can delete the bucket`);
    const parent = path.slice(0, path.lastIndexOf('/'));
    entriesLeft.set(parent, (entriesLeft.get(parent) ?? 0) - 1);
    if (path !== uploads) entriesLeft.set(path, node.children ?? 0);
    const what = path === uploads ? 'tree' : node.kind === 'symlink' ? 'file' : 'empty-directory';
    removals.push({
      kind: 'remove',
      path,
      what,
      follow: 'none',
      ...(what === 'file' ? { expect: expectUnchanged(node) } : {}),
    });
  }
  const [nonEmpty] = [...entriesLeft].find(([, count]) => count > 0) ?? [];
  if (nonEmpty !== undefined)
    throw new S3Error('BucketNotEmpty', `${nonEmpty} contains files that S3 cannot list. Remove them with the shell`);
  return removals;
}

export async function getBucketAcl(call: S3Call): Promise<HttpReply> {
  const {
    state: { place, settings },
  } = await authorize(call, { right: 'any', need: 'grantee' });
  return xmlReply(
    toAclXml(aclOf(place.bucket, settings.acl), await call.cluster.userName(place.bucket.uid, call.signal)),
  );
}

/** Also applies the new mode to the directories that S3 created in the bucket, unless a user changed their mode. */
export async function putBucketAcl(call: S3Call): Promise<HttpReply> {
  const authorized = await authorize(call, { right: 'all', need: 'owner' });
  const owner = await call.cluster.userName(authorized.state.place.bucket.uid, call.signal);
  const acl =
    aclFromHeaders(call.request.headers) ??
    aclFromXml(readXml(await readSmallBody(call), 'AccessControlPolicy'), owner);
  mustAllowAcl(authorized.settings, acl);
  const mode = directoryMode(acl);
  const formerModes = [authorized.state.place.bucket.mode, ...cannedAcls.map((each) => directoryMode(each))];
  const chmod = (path: string): GroupedOperation => ({
    kind: 'set-attributes',
    path,
    change: { mode },
    follow: 'none',
  });
  await authorized.commit(({ bucket, place, settings }) => ({
    operations: [
      setExtendedOperation(pathIn(bucket), bucketAttribute({ ...settings, acl }), place.bucket),
      chmod(pathIn(bucket)),
    ],
  }));
  const changes: Operation[] = [];
  for await (const { path, node } of walkBucket(call, authorized, ['directory']))
    if (node.mode !== mode && formerModes.includes(node.mode) && hasAttribute(node, s3Attributes.implied))
      changes.push(chmod(path));
  await runAll(call, authorized, changes);
  return { status: 200 };
}

function requireSignature({ ticket }: S3Call): S3Ticket {
  if (ticket === undefined) throw new S3Error('AccessDenied');
  return ticket;
}

/** A key whose scopes are inside buckets cannot list `/s3`, so its buckets are derived from the scopes. */
async function* candidates(call: S3Call): AsyncGenerator<DirectoryEntry, void, undefined> {
  const { scopes } = requireSignature(call);
  const { files } = clientFor(call, { as: 'caller' });
  if (keyAllows(scopes, 'list', `${bucketsPath}/`))
    return yield* files.list(bucketsPath, call.signal, undefined, 'none');
  const names = scopes.flatMap(({ path = '' }) =>
    path.startsWith(`${bucketsPath}/`) ? path.split('/').slice(2, 3) : [],
  );
  for (const name of [...new Set(names)].sort()) {
    const node = await statIfThere(files, pathIn(name), 'none', call.signal);
    if (node !== undefined) yield { name, node };
  }
}

/** Yields parents before children, starting with the bucket itself. */
async function* walkBucket(
  { request, signal }: S3Call,
  { client }: AuthorizedRequest,
  kinds: readonly NodeInfo['kind'][],
): AsyncGenerator<{ readonly path: string; readonly node: NodeInfo }, void, undefined> {
  const root = pathIn(request.bucket);
  try {
    for await (const found of client.files.find(root, { test: { kind: 'type', kinds }, shownAs: root }, signal))
      yield { path: found.below === '' ? root : `${root}/${found.below}`, node: found.node };
  } catch (error) {
    throw isOffshoreError(error, 'not-found') ? new S3Error('NoSuchBucket') : error;
  }
}

/** Returns the outcome of the last operation. */
async function runAll(
  { signal, id: operationId }: S3Call,
  { client }: AuthorizedRequest,
  operations: readonly Operation[],
) {
  let outcomes: Awaited<ReturnType<typeof client.files.run>> = [];
  for (const part of partsOf(operations, limits.s3PageMax))
    outcomes = await client.files.run(part, { signal, operationId });
  return outcomes.at(-1);
}
