// DeleteObject and DeleteObjects.

import { mapLimit } from '../../async/for-each-limit.ts';
import { limits } from '../../base/limits.ts';
import type { HttpReply } from '../../http/reply.ts';
import { isLocked, lockOf, type Xml } from '../../model/s3.ts';
import { type S3Call, clientFor, withKeepAlive, readXmlBody, xmlReply } from '../call.ts';
import { deleteKey, deleteVersion } from '../core/changes.ts';
import { type DeleteConditions, checkDeleteConditions } from '../core/conditions.ts';
import { S3Error, toS3Error } from '../core/errors.ts';
import { findVersion } from '../core/key-state.ts';
import { isValidKey, isFolderMarker, namesOf, pathIn } from '../core/keys.ts';
import { mustVersionId } from '../core/request.ts';
import { isDeleteMarker, versionIdOf } from '../core/versions.ts';
import { childrenOf, type Element, textOf } from '../core/xml.ts';
import { authorize, bypassesGovernance } from '../authorized-request.ts';

interface Deletion extends DeleteConditions {
  readonly key: string;
  readonly id: string | undefined;
}

export async function deleteObject(call: S3Call): Promise<HttpReply> {
  const { key, query, headers } = call.request;
  const conditions = {
    etag: headers.get('if-match'),
    bytes: headers.get('x-amz-if-match-size'),
    modified: headers.get('x-amz-if-match-last-modified-time'),
  };
  const id = query.get('versionId');
  const isPlain = (id ?? conditions.etag ?? conditions.bytes ?? conditions.modified) === undefined;
  if (isPlain && (await removeWithoutLookup(call))) return { status: 204 };
  const name = await remove(call, { key, id, ...conditions });
  return {
    status: 204,
    headers:
      name === undefined
        ? {}
        : { 'x-amz-version-id': versionIdOf(name), 'x-amz-delete-marker': isDeleteMarker(name) ? 'true' : undefined },
  };
}

export async function deleteObjects(call: S3Call): Promise<HttpReply> {
  const list = await readXmlBody(call, 'Delete');
  const deletions = childrenOf(list, 'Object').map(toDeletion);
  if (deletions.length === 0 || deletions.length > limits.s3PageMax)
    throw new S3Error('MalformedXML', 'A delete request must contain 1 to 1,000 keys');
  const isQuiet = textOf(list, 'Quiet')?.toLowerCase() === 'true';
  const deleted = await removePlain(call, deletions);
  const deleteOne = async (deletion: Deletion): Promise<Element | undefined> => {
    const identifiers: readonly Element[] = [
      ['Key', deletion.key],
      ['VersionId', deletion.id],
    ];
    try {
      const name = deleted.has(deletion) ? undefined : await remove(call, deletion);
      const marker: readonly Element[] =
        name !== undefined && isDeleteMarker(name)
          ? [
              ['DeleteMarker', true],
              ['DeleteMarkerVersionId', versionIdOf(name)],
            ]
          : [];
      return isQuiet ? undefined : ['Deleted', [...identifiers, ...marker]];
    } catch (error) {
      const { code, message } = toS3Error(error);
      if (call.signal.aborted || code === 'InternalError') throw error;
      return ['Error', [...identifiers, ['Code', code], ['Message', message]]];
    }
  };
  return withKeepAlive(
    call,
    mapLimit(deletions, limits.s3LookupConcurrency, deleteOne, call.signal).then((results) =>
      xmlReply(['DeleteResult', results]),
    ),
  );
}

/**
 * Fast path: deletes without looking up the key, in a directory where the caller has just written. Returns false if the
 * lookup is needed.
 */
async function removeWithoutLookup(call: S3Call): Promise<boolean> {
  const directory = call.directoryCache.find(call, 'DELETE');
  if (directory === undefined) return false;
  const path = pathIn(call.request.bucket, namesOf(call.request.key));
  const client = clientFor(call, { as: 'caller' });
  return (
    (await call.directoryCache.run(call, { client, directory }, { kind: 'remove', path, what: 'file', follow: 'none' }))
      ?.ok === true
  );
}

/** Returns the name of the deleted version or of the new delete marker, or undefined in an unversioned bucket. */
async function remove(call: S3Call, deletion: Deletion): Promise<string | undefined> {
  const id = mustVersionId(deletion.id);
  if (deletion.key === '') throw new S3Error('InvalidArgument', 'The key must not be empty');
  const authorized = await authorize(call, {
    key: deletion.key,
    version: id,
    right: 'remove',
    need: 'write',
    action: id === undefined ? 'DeleteObject' : 'DeleteObjectVersion',
  });
  if (deletion.key === call.request.key && authorized.state.current !== undefined)
    call.directoryCache.add(call, authorized);
  const mayBypass = authorized.isOwner && bypassesGovernance(call.request);
  const { change } = await authorized.commit((state, random) => {
    const version = id === undefined ? (state.current ?? state.older[0]) : findVersion(state, id);
    if (version !== undefined) checkDeleteConditions(deletion, version);
    if (id === undefined) return deleteKey(state, random);
    // Deleting the newest version would make an older one current.
    if (state.older.length > 0 && !authorized.mayChangeOlderVersions())
      throw new S3Error('AccessDenied', 'A grant on a folder inside the bucket does not cover older versions');
    const lock = version && lockOf(version.node);
    // Trackers enforce the lock in all other cases.
    return deleteVersion(
      state,
      id,
      lock !== undefined && isLocked(lock, call.request.nowMs) && lock.hold !== 'ON' && mayBypass
        ? 'bypass'
        : 'enforce',
    );
  });
  return authorized.settings.versioning === undefined ? undefined : change.version;
}

/**
 * In an unversioned bucket most keys are plain files, which can all be removed in one log entry. Returns the deletions
 * that are complete.
 */
async function removePlain(call: S3Call, deletions: readonly Deletion[]): Promise<ReadonlySet<Deletion>> {
  const { request, ticket, signal, id: operationId } = call;
  const authorized = await authorize(call, { right: 'any', need: 'object' }).catch((error: unknown) => {
    // The policy may still allow individual keys.
    if (toS3Error(error).code !== 'AccessDenied') throw error;
  });
  if (ticket === undefined || authorized?.hasAccess('grantee') !== true || authorized.settings.versioning !== undefined)
    return new Set();
  const plain = deletions.filter(
    ({ key, id = 'null', etag, bytes, modified }) =>
      id === 'null' &&
      (etag ?? bytes ?? modified) === undefined &&
      isValidKey(key) &&
      !isFolderMarker(key) &&
      authorized.keyAllows('remove', key),
  );
  const outcomes = await authorized.client.files.run(
    plain.map(({ key }) => ({
      kind: 'remove',
      path: pathIn(request.bucket, namesOf(key)),
      what: 'file',
      follow: 'none',
    })),
    { signal, operationId },
  );
  return new Set(
    plain.filter(
      (_, at) => outcomes[at]?.ok === true || (outcomes[at]?.ok === false && outcomes[at].code === 'not-found'),
    ),
  );
}

function toDeletion(object: Xml): Deletion {
  const [key, id, etag, bytes, modified] = ['Key', 'VersionId', 'ETag', 'Size', 'LastModifiedTime'].map((name) =>
    textOf(object, name),
  );
  if (key === undefined) throw new S3Error('MalformedXML');
  return { key, id: id === '' ? undefined : id, etag, bytes, modified };
}
