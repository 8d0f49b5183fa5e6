// The final step of every request that writes an object: makes the data durable, then publishes it with its metadata in
// one transaction, subject to the request's conditions.

import type { ContentId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { RemoteFiles, UploadSource } from '../../client/remote-files.ts';
import type { FileContent, GroupedOperation, Outcome } from '../../model/operation.ts';
import type { ObjectRecord } from '../../model/s3.ts';
import type { Payload } from '../body/payload.ts';
import type { S3Call } from '../call.ts';
import { mustAllowAcl, objectMode } from '../core/acl.ts';
import { type KeyChange, writeMarker, writeObject } from '../core/changes.ts';
import { checkWriteConditions } from '../core/conditions.ts';
import { S3Error } from '../core/errors.ts';
import { fastEtag, type KeyState, type ObjectVersion } from '../core/key-state.ts';
import { isFolderMarker, pathIn, locateObject } from '../core/keys.ts';
import { type LifecycleObject, expiryOf, readLifecycle } from '../core/lifecycle.ts';
import { encode } from '../core/request.ts';
import { versionIdOf } from '../core/versions.ts';
import type { AuthorizedRequest } from '../authorized-request.ts';
import { inMemory } from '../../client/write/joined-source.ts';

export interface ObjectWrite {
  readonly source: UploadSource;
  /** The content of `source`, if it is already stored. */
  readonly content?: FileContent | undefined;
  readonly chunkBytes?: number | undefined;
  /** Called after all data has been read. A request with the same `writer` as the existing object changes nothing. */
  readonly record: () => ObjectRecord;
  readonly lock: string | undefined;
  /** Preserves the version id that an early response has announced. */
  readonly announced?:
    | { plan(state: KeyState, random: string, write: (state: KeyState, random: string) => KeyChange): KeyChange }
    | undefined;
  /** Returns operations to run first, in the same transaction. May throw. */
  readonly before?: (state: KeyState) => Promise<readonly GroupedOperation[]>;
}

export interface StoredObject {
  readonly record: ObjectRecord;
  readonly headers: Readonly<Record<string, string | undefined>>;
}

/** Rejects a write that is bound to fail before its body is received. */
export function checkWrite({ request }: S3Call, { state }: AuthorizedRequest, { acl, writer }: ObjectRecord): void {
  mustAllowAcl(state.settings, acl);
  if (!isRetry(state, writer)) checkWriteConditions(request.headers, state.current);
  if (!isFolderMarker(state.key))
    writeObject(
      state,
      { content: { kind: 'inline', bytes: new Uint8Array(0) }, record: {}, mode: 0, lock: undefined, uid: 0 },
      '',
    );
}

export async function store(
  call: S3Call,
  authorized: AuthorizedRequest,
  objectWrite: ObjectWrite,
): Promise<StoredObject> {
  const { request, signal, clock } = call;
  const { files } = authorized.client;
  const startedMs = clock.monotonicMs();
  let stored: StoredObject = { record: {}, headers: {} };
  const commit = async (
    newRecord: ObjectRecord,
    bytes: number,
    write: (state: KeyState, random: string) => KeyChange,
  ): Promise<Outcome | undefined> => {
    // The bucket's settings may have changed while the body was being received.
    if (clock.monotonicMs() - startedMs > limits.s3InfoCacheMs) await authorized.refresh();
    let record = newRecord;
    const { change, outcome } = await authorized.commit(async (state, random) => {
      if (state.current !== undefined && isRetry(state, newRecord.writer)) {
        record = state.current.record;
        return { operations: [], version: record.version };
      }
      const first = (await objectWrite.before?.(state)) ?? [];
      checkWriteConditions(request.headers, state.current);
      const planned = objectWrite.announced?.plan(state, random, write) ?? write(state, random);
      return planned.isPartial ? planned : { ...planned, operations: [...first, ...planned.operations] };
    });
    const expiry = expiryAfter(authorized.state, { bytes, tags: record.tags ?? [], sinceMs: clock.wallMs() });
    stored = {
      record,
      headers: {
        etag: `"${record.etag}"`,
        'x-amz-version-id': change.version && responseVersionId(change.version),
        ...expiry,
      },
    };
    return outcome;
  };
  if (isFolderMarker(authorized.state.key)) {
    if (objectWrite.lock !== undefined && request.headers.has('x-amz-object-lock-mode'))
      throw new S3Error('InvalidRequest', 'A key that ends with a slash is a directory, and cannot be locked');
    const body = await markerBody(objectWrite.source);
    const { acl: _acl, ...metadata } = objectWrite.record();
    const record = {
      ...metadata,
      etag: metadata.etag ?? fastEtag(await files.contents.idOf(body)),
      body: body.toString('base64'),
      writtenMs: Math.floor(clock.wallMs()),
    };
    await commit(record, body.length, (state) => writeMarker(state, record));
    return stored;
  }
  const publish = async (content: FileContent): Promise<Outcome> => {
    const { record, bytes } = await recordFor(content, objectWrite.record(), files);
    const object = { content, record, mode: objectMode(record.acl), lock: objectWrite.lock, uid: authorized.user.uid };
    return (
      (await commit(record, bytes, (state, random) => writeObject(state, object, random))) ?? {
        ok: true,
        index: authorized.state.place.index as never,
        contentId: record.content,
      }
    );
  };
  if (objectWrite.content !== undefined && (await publish(objectWrite.content)).ok) return stored;
  const { bucket, key, place } = authorized.state;
  const chunking = objectWrite.chunkBytes === undefined ? {} : { chunkBytes: objectWrite.chunkBytes };
  await files.upload(objectWrite.source, pathIn(bucket, locateObject(key, place.way).names), {
    signal,
    operationId: call.id,
    storageClass: authorized.storageClass,
    ...chunking,
    publish,
  });
  return stored;
}

/** The returned record always has a content id and an ETag. */
export async function recordFor(
  content: FileContent,
  base: ObjectRecord,
  { contents }: Pick<RemoteFiles, 'contents'>,
): Promise<{ readonly record: ObjectRecord & { readonly content: ContentId }; readonly bytes: number }> {
  const [id, bytes] =
    content.kind === 'inline'
      ? [await contents.idOf(content.bytes), content.bytes.length]
      : [content.contentId, content.bytes];
  return { record: { ...base, content: id, etag: base.etag ?? fastEtag(id) }, bytes };
}

/** Buffers a short body whole, because a stream allocates memory for a full chunk. */
export async function sourceOf(payload: Payload): Promise<UploadSource> {
  return (payload.bytes ?? Number.POSITIVE_INFINITY) <= limits.wholeBodyBytesMax
    ? inMemory(await payload.readAll())
    : { kind: 'stream', stream: payload.parts(), bytes: payload.bytes };
}

/** Returns no header for a bucket that never had versioning. */
export function versionHeader(
  { settings }: KeyState,
  { name }: Pick<ObjectVersion, 'name'>,
  header = 'x-amz-version-id',
): Readonly<Record<string, string>> {
  return settings.versioning === undefined ? {} : { [header]: versionIdOf(name) };
}

/** The expiration header of the current object. `sinceMs` is used only if the trackers do not report its arrival. */
export function expiryHeader(state: KeyState, object: Omit<LifecycleObject, 'key'>): Readonly<Record<string, string>> {
  if (state.settings.lifecycle === undefined) return {};
  return expiryAfter(state, { ...object, sinceMs: state.place.arrivedMs ?? object.sinceMs });
}

export function expiryAfter(
  { key, settings }: Pick<KeyState, 'key' | 'settings'>,
  object: Omit<LifecycleObject, 'key'>,
): Readonly<Record<string, string>> {
  const expiry = expiryOf(readLifecycle(settings.lifecycle), { ...object, key });
  return expiry === undefined
    ? {}
    : { 'x-amz-expiration': `expiry-date="${new Date(expiry.atMs).toUTCString()}", rule-id="${encode(expiry.id)}"` };
}

/** AWS returns no version id for a write while versioning is suspended. */
function responseVersionId(name: string): string | undefined {
  return versionIdOf(name) === 'null' ? undefined : versionIdOf(name);
}

function isRetry({ current }: KeyState, writer: string | undefined): boolean {
  return writer !== undefined && current?.record.writer === writer;
}

async function markerBody(source: UploadSource): Promise<Buffer> {
  const tooLarge = new S3Error(
    'EntityTooLarge',
    'A key that ends with a slash is a directory, and cannot hold more than 1 KiB',
  );
  if (source.kind === 'file' && source.bytes > limits.inlineBytesMax) throw tooLarge;
  let body = Buffer.alloc(0);
  for await (const part of source.kind === 'file' ? [await source.read(0, source.bytes)] : source.stream) {
    body = Buffer.concat([body, part]);
    if (body.length > limits.inlineBytesMax) throw tooLarge;
  }
  return body;
}
