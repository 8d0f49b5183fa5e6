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
import { type Call, clientFor, noContent, smallBody, xmlReply } from '../call.ts';
import { aclInHeaders, aclInXml, aclOf, directoryMode, mustAllowAcl, person, toAclXml } from '../core/acl.ts';
import { label, same } from '../core/changes.ts';
import { bucketConfigurationIn } from '../core/documents.ts';
import { S3Error } from '../core/errors.ts';
import { keyAllows } from '../core/key-rights.ts';
import { pathIn } from '../core/keys.ts';
import { countIn } from '../core/request.ts';
import { type Element, timeText } from '../core/xml.ts';
import { type Entered, enter, inBucket } from '../entered.ts';
import { readXml } from '../read-xml.ts';
import { bucketLabel, lockLabel } from './bucket-settings.ts';

const usualRegion = 'us-east-1';

/** Lists the buckets that belong to the user or to one of the user's groups. Root sees all buckets. */
export async function listBuckets(call: Call): Promise<HttpReply> {
  const { user, scopes } = mustSign(call);
  const { query } = call.request;
  const [prefix = '', after = ''] = [query.get('prefix'), query.get('continuation-token')];
  const count = Math.max(1, countIn(query.get('max-buckets'), 'max-buckets') ?? Number.POSITIVE_INFINITY);
  const region = query.get('bucket-region');
  const found: DirectoryEntry[] = [];
  for await (const { name, node } of candidates(call)) {
    const isMine =
      node.kind === 'directory' &&
      (owns(user, node) || user.groups.includes(node.gid)) &&
      keyAllows(scopes, 'any', `${pathIn(name)}/`);
    const isWanted =
      name.startsWith(prefix) &&
      name > after &&
      (region === undefined || region === (bucketRecordOf(node).region ?? usualRegion));
    if (isMine && isBucketName(name) && isWanted && found.push({ name, node }) > count) break;
  }
  const buckets = found.slice(0, count).map(
    ({ name, node }): Element => [
      'Bucket',
      [
        ['Name', name],
        ['CreationDate', timeText(bucketRecordOf(node).createdMs ?? node.ctimeMs)],
      ],
    ],
  );
  return xmlReply([
    'ListAllMyBucketsResult',
    [
      person('Owner', user.name),
      ['Buckets', buckets],
      ['ContinuationToken', found.length > count ? found[count - 1]?.name : undefined],
      ['Prefix', query.get('prefix')],
    ],
  ]);
}

/** Creating one's own bucket again succeeds and changes nothing, as in the AWS region us-east-1. */
export async function createBucket(call: Call): Promise<HttpReply> {
  const { user, scopes } = mustSign(call);
  const {
    request: { bucket, headers, nowMs },
    signal,
    id: operationId,
  } = call;
  if (!isBucketName(bucket)) throw new S3Error('InvalidBucketName');
  const path = pathIn(bucket);
  if (!keyAllows(scopes, 'any', `${path}/`)) throw new S3Error('AccessDenied');
  const acl = aclInHeaders(headers);
  const body = await smallBody(call);
  const { region, tags } = bucketConfigurationIn(
    body.length === 0 ? undefined : readXml(body, 'CreateBucketConfiguration'),
  );
  const isLocked = headers.get('x-amz-bucket-object-lock-enabled')?.toLowerCase() === 'true';
  const record: BucketRecord = {
    createdMs: Math.floor(nowMs),
    region,
    tags,
    acl,
    versioning: isLocked ? { status: 'Enabled', since: 0 } : undefined,
  };
  const operations: readonly GroupedOperation[] = [
    { kind: 'make-directory', path, mode: directoryMode(acl), parents: 'must-exist', follow: 'none' },
    label(path, bucketLabel(record)),
    ...(isLocked ? [label(path, lockLabel)] : []),
  ];
  const { files } = clientFor(call, { as: 'caller' });
  const [outcome] = keyAllows(scopes, 'write', `${bucketsPath}/`)
    ? await files.run([{ kind: 'together', operations }], { signal, operationId })
    : [];
  if (outcome?.ok === false && outcome.code !== 'exists') throw new OffshoreError(outcome.code, outcome.details);
  if (outcome?.ok !== true) {
    const there = await statIfThere(files, path, 'none', signal);
    if (there === undefined && outcome === undefined)
      throw new S3Error('AccessDenied', `Creating a bucket requires a key with write permission on ${bucketsPath}`);
    if (there === undefined) throw new S3Error('OperationAborted');
    const isSame =
      there.kind === 'directory' &&
      aclOf(there, bucketRecordOf(there).acl) === (acl ?? 'private') &&
      (!isLocked || hasAttribute(there, s3Attributes.lock));
    if (!isSame || !(owns(user, there) || user.groups.includes(there.gid))) throw new S3Error('BucketAlreadyExists');
    if ((tags?.length ?? 0) > 0 || (region ?? usualRegion) !== usualRegion)
      throw new S3Error('BucketAlreadyOwnedByYou');
  }
  return { status: 200, headers: { location: `/${bucket}` } };
}

export async function headBucket(call: Call): Promise<HttpReply> {
  const { settings } = await enter(call, { right: 'any', need: 'list', action: 'ListBucket' });
  return { status: 200, headers: { 'x-amz-bucket-region': settings.region ?? usualRegion } };
}

export async function getLocation(call: Call): Promise<HttpReply> {
  const {
    settings: { region = usualRegion },
  } = await enter(call, { right: 'any', need: 'list', action: 'GetBucketLocation' });
  return xmlReply(['LocationConstraint', region === usualRegion ? '' : region]);
}

/**
 * Removes directories one by one, each only if it is empty, so an object written concurrently keeps its bucket. Open
 * uploads and symbolic links are removed with the bucket.
 */
export async function deleteBucket(call: Call): Promise<HttpReply> {
  const {
    request: { bucket },
    signal,
  } = call;
  const entered = await enter(call, { right: 'remove', need: 'owner' });
  for (let from: string | undefined = ''; from !== undefined; ) {
    const page: S3KeysAnswer = await inBucket(
      entered.client.keys({ bucket, prefix: '', delimiter: '', versions: 'all', from, limit: 1 }, signal),
    );
    if (page.rows.length > 0) throw new S3Error('BucketNotEmpty');
    from = page.next;
  }
  const removals = await removalsOf(call, entered);
  const last = await runAll(call, entered, removals.reverse());
  if (last?.ok === false)
    throw last.code === 'not-found' ? new S3Error('NoSuchBucket') : new OffshoreError(last.code, last.details);
  return noContent;
}

/** Returns the removals, parents first. Throws if one is certain to fail, so a rejected request removes nothing. */
async function removalsOf(call: Call, entered: Entered): Promise<Operation[]> {
  const uploads = pathIn(call.request.bucket, [reserved.uploads]);
  const removals: Operation[] = [];
  const entriesLeft = new Map<string, number>();
  for await (const { path, node } of nodesIn(call, entered, ['directory', 'symlink'])) {
    if (path.startsWith(`${uploads}/`)) continue;
    if (node.quota !== undefined && entered.user.uid !== 0)
      throw new S3Error('AccessDenied', `${path} has a quota, so only root can delete the bucket`);
    const parent = path.slice(0, path.lastIndexOf('/'));
    entriesLeft.set(parent, (entriesLeft.get(parent) ?? 0) - 1);
    if (path !== uploads) entriesLeft.set(path, node.children ?? 0);
    const what = path === uploads ? 'tree' : node.kind === 'symlink' ? 'file' : 'empty-directory';
    removals.push({ kind: 'remove', path, what, follow: 'none', ...(what === 'file' ? { expect: same(node) } : {}) });
  }
  const [kept] = [...entriesLeft].find(([, count]) => count > 0) ?? [];
  if (kept !== undefined)
    throw new S3Error('BucketNotEmpty', `${kept} contains files that S3 cannot list. Remove them with the shell`);
  return removals;
}

export async function getBucketAcl(call: Call): Promise<HttpReply> {
  const {
    state: { place, settings },
  } = await enter(call, { right: 'any', need: 'member' });
  return xmlReply(
    toAclXml(aclOf(place.bucket, settings.acl), await call.cluster.userName(place.bucket.uid, call.signal)),
  );
}

/** Also applies the new mode to the directories that S3 created in the bucket, unless a user changed their mode. */
export async function putBucketAcl(call: Call): Promise<HttpReply> {
  const entered = await enter(call, { right: 'all', need: 'owner' });
  const owner = await call.cluster.userName(entered.state.place.bucket.uid, call.signal);
  const acl =
    aclInHeaders(call.request.headers) ?? aclInXml(readXml(await smallBody(call), 'AccessControlPolicy'), owner);
  mustAllowAcl(entered.settings, acl);
  const mode = directoryMode(acl);
  const formerModes = [entered.state.place.bucket.mode, ...cannedAcls.map((each) => directoryMode(each))];
  const chmod = (path: string): GroupedOperation => ({
    kind: 'set-attributes',
    path,
    change: { mode },
    follow: 'none',
  });
  await entered.change(({ bucket, place, settings }) => ({
    operations: [label(pathIn(bucket), bucketLabel({ ...settings, acl }), place.bucket), chmod(pathIn(bucket))],
  }));
  const changes: Operation[] = [];
  for await (const { path, node } of nodesIn(call, entered, ['directory']))
    if (node.mode !== mode && formerModes.includes(node.mode) && hasAttribute(node, s3Attributes.implied))
      changes.push(chmod(path));
  await runAll(call, entered, changes);
  return { status: 200 };
}

function mustSign({ ticket }: Call): S3Ticket {
  if (ticket === undefined) throw new S3Error('AccessDenied');
  return ticket;
}

/** A key whose scopes are inside buckets cannot list `/s3`, so its buckets are derived from the scopes. */
async function* candidates(call: Call): AsyncGenerator<DirectoryEntry, void, undefined> {
  const { scopes } = mustSign(call);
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
async function* nodesIn(
  { request, signal }: Call,
  { client }: Entered,
  kinds: readonly NodeInfo['kind'][],
): AsyncGenerator<{ readonly path: string; readonly node: NodeInfo }, void, undefined> {
  const top = pathIn(request.bucket);
  try {
    for await (const found of client.files.find(top, { test: { kind: 'type', kinds }, shownAs: top }, signal))
      yield { path: found.below === '' ? top : `${top}/${found.below}`, node: found.node };
  } catch (error) {
    throw isOffshoreError(error, 'not-found') ? new S3Error('NoSuchBucket') : error;
  }
}

/** Returns the outcome of the last operation. */
async function runAll({ signal, id: operationId }: Call, { client }: Entered, operations: readonly Operation[]) {
  let outcomes: Awaited<ReturnType<typeof client.files.run>> = [];
  for (const part of partsOf(operations, limits.s3PageMax))
    outcomes = await client.files.run(part, { signal, operationId });
  return outcomes.at(-1);
}
