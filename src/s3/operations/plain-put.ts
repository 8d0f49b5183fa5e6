// Fast path for a small PutObject without conditions, ACL or lock, in a directory where the caller has just written. It
// skips the lookup of the key.

import { limits } from '../../base/limits.ts';
import type { UploadSource } from '../../client/remote-files.ts';
import { inMemory } from '../../client/write/joined-source.ts';
import type { HttpReply } from '../../http/reply.ts';
import type { FileContent } from '../../model/operation.ts';
import type { BucketRecord, ObjectMetadata } from '../../model/s3.ts';
import { checksumHeaders } from '../body/checksums.ts';
import { Payload } from '../body/payload.ts';
import { type S3Call, clientFor } from '../call.ts';
import { objectMode } from '../core/acl.ts';
import { publishObjectOperation } from '../core/changes.ts';
import { isConditional } from '../core/conditions.ts';
import { namesOf, pathIn } from '../core/keys.ts';
import { expiryAfter, recordFor } from './store.ts';

/** A body that has been read. The regular path reuses `content`, so that no second copy is left in a bundle. */
export interface ReceivedBody {
  readonly payload: Payload;
  readonly source: UploadSource;
  readonly storageClass: string;
  readonly content: FileContent | undefined;
  readonly abandon?: (() => Promise<void>) | undefined;
  /** The response headers. Set only if the object has been stored. */
  readonly headers?: NonNullable<HttpReply['headers']>;
}

const lockHeaders = ['mode', 'retain-until-date', 'legal-hold'].map((name) => `x-amz-object-lock-${name}`);

/** Returns undefined, without reading the body, if the request does not qualify for the fast path. */
export async function putPlain(call: S3Call, metadata: ObjectMetadata): Promise<ReceivedBody | undefined> {
  const { request, signal, directoryCache, clock } = call;
  const { bucket, key, headers } = request;
  const directory = directoryCache.find(call, 'PUT');
  if (directory === undefined || (metadata.acl ?? 'private') !== 'private' || isConditional(headers)) return undefined;
  const path = pathIn(bucket, namesOf(key));
  const { settings, storageClass } = directory;
  const payload = payloadOf(call, settings);
  if ((payload.bytes ?? Infinity) > limits.wholeBodyBytesMax || lockHeaders.some((name) => headers.has(name)))
    return undefined;
  const body = await payload.readAll();
  const client = clientFor(call, { as: 'caller' });
  const { bodies } = client.files;
  const received = { payload, source: inMemory(body), storageClass };
  const stored = bodies.takes(body.length) ? await bodies.store(body, storageClass, signal) : undefined;
  if (stored === undefined && body.length > limits.inlineBytesMax) return { ...received, content: undefined };
  const content: FileContent = stored?.content ?? { kind: 'inline', bytes: body };
  const { record, bytes } = await recordFor(
    content,
    { ...metadata, etag: payload.md5, checksum: payload.checksum },
    client.files,
  );
  const object = { content, record, mode: objectMode(record.acl), lock: undefined };
  if ((await directoryCache.run(call, { client, directory }, publishObjectOperation(path, object)))?.ok !== true)
    return { ...received, content, abandon: stored?.abandon };
  const expiry = expiryAfter({ key, settings }, { bytes, tags: record.tags ?? [], sinceMs: clock.wallMs() });
  return {
    ...received,
    content,
    headers: { etag: `"${record.etag}"`, ...expiry, ...checksumHeaders(record.checksum) },
  };
}

export function payloadOf({ rawBody }: S3Call, { etag }: BucketRecord): Payload {
  return new Payload(rawBody, { bytesMax: limits.s3PutBytesMax, ...(etag === 'fast' ? {} : { md5: 'always' }) });
}
