// Creates and aborts multipart uploads, and stores their parts. An upload is a directory in the bucket's `.s3~uploads`,
// and part 7 is the file `00007` in it. Parts can therefore be sent to any S3 role, and survive its failure.

import { isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { UploadSource } from '../../client/remote-files.ts';
import { statIfThere } from '../../client/stat-if-there.ts';
import type { HttpReply } from '../../http/reply.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import type { FileContent, GroupedOperation, Outcome } from '../../model/operation.ts';
import { chunkBytesOfPart } from '../../model/part-chunks.ts';
import { type Checksum, type ObjectRecord, reserved } from '../../model/s3.ts';
import { objectRecordOf } from '../../protocol/s3-api.ts';
import { parseAlgorithm, checksumHeader, isCrc } from '../body/checksums.ts';
import { Payload } from '../body/payload.ts';
import { type S3Call, noContent, withKeepAlive, xmlReply } from '../call.ts';
import { mustAllowAcl } from '../core/acl.ts';
import { setExtendedOperation, createDirectories, recordAttribute } from '../core/changes.ts';
import { checkWriteConditions, failedCondition } from '../core/conditions.ts';
import { S3Error } from '../core/errors.ts';
import { bytesOf } from '../core/key-state.ts';
import { isFolderMarker, pathIn } from '../core/keys.ts';
import { parseObjectMetadata } from '../core/object-metadata.ts';
import { lockForNewObject } from '../core/lock-rules.ts';
import { formatIsoTime } from '../core/xml.ts';
import { type AuthorizedRequest, authorize } from '../authorized-request.ts';
import { checkUploadShare, initiatorOf } from './open-uploads.ts';
import { checksumElements, checksumOf, md5Of, openSource, rangeOf } from './copy-object.ts';
import { authorizeCreate } from './new-object.ts';
import { sourceOf } from './store.ts';

export interface MultipartUpload {
  readonly id: string;
  readonly path: string;
  readonly node: NodeInfo;
  readonly record: ObjectRecord;
}

export async function createUpload(call: S3Call): Promise<HttpReply> {
  const { bucket, key, headers, nowMs } = call.request;
  const metadata = parseObjectMetadata(headers);
  const checksum = requestedChecksum(headers);
  const authorized = await authorizeCreate(call, metadata);
  if (isFolderMarker(key))
    throw new S3Error('InvalidArgument', 'A multipart upload cannot use a key that ends with a slash');
  mustAllowAcl(authorized.settings, metadata.acl);
  // Some clients send their conditions only with this request, so they are stored and checked again on completion.
  const conditions = [...headers].filter(([name]) => name === 'if-match' || name === 'if-none-match');
  checkWriteConditions(headers, authorized.state.current);
  // The bucket's default retention starts at completion.
  const lock = [...headers.keys()].some((name) => name.startsWith('x-amz-object-lock-'))
    ? lockForNewObject(headers, authorized.state, nowMs)
    : undefined;
  // Ids sort by creation time, which is the order of upload listings.
  const id = Math.floor(nowMs).toString(16).padStart(12, '0') + call.id.slice(-20);
  const path = pathIn(bucket, [reserved.uploads, id]);
  await authorized.commit(async () => {
    const uploadsDirectory = await statIfThere(
      authorized.client.files,
      pathIn(bucket, [reserved.uploads]),
      'none',
      call.signal,
    );
    await checkUploadShare(call, authorized, uploadsDirectory);
    const createDirectory: GroupedOperation = {
      kind: 'make-directory',
      path,
      mode: 0o770,
      parents: 'must-exist',
      follow: 'none',
    };
    const record = recordAttribute({
      ...metadata,
      key,
      checksum,
      lock,
      conditions,
      writer: initiatorOf(call),
      writtenMs: Math.floor(nowMs),
    });
    return {
      operations: [
        ...createDirectories(
          authorized.state,
          [reserved.uploads],
          uploadsDirectory === undefined ? [] : [uploadsDirectory],
        ).operations,
        createDirectory,
        setExtendedOperation(path, record),
      ],
    };
  });
  return xmlReply(
    [
      'InitiateMultipartUploadResult',
      [
        ['Bucket', bucket],
        ['Key', key],
        ['UploadId', id],
      ],
    ],
    { 'x-amz-checksum-algorithm': checksum?.algorithm, 'x-amz-checksum-type': checksum?.type },
  );
}

export async function uploadPart(call: S3Call): Promise<HttpReply> {
  const name = partName(call.request.query.get('partNumber'));
  const authorized = await authorize(call, { right: 'write', need: 'write', action: 'PutObject' });
  const upload = await mustUpload(call, authorized);
  const payload = new Payload(call.rawBody, {
    bytesMax: limits.s3PutBytesMax,
    checksum: upload.record.checksum?.algorithm,
    ...(authorized.settings.etag === 'fast' ? {} : { md5: 'always' }),
  });
  const part = {
    path: `${upload.path}/${name}`,
    source: await sourceOf(payload),
    chunkBytes: chunkBytesOfPart(payload.bytes ?? 0),
    record: () => ({ etag: payload.md5, checksum: payload.checksum }),
  };
  const { etag, checksum } = await storePart(call, authorized, part);
  return {
    status: 200,
    headers: {
      etag: `"${etag}"`,
      ...(checksum === undefined ? {} : { [checksumHeader(checksum.algorithm)]: checksum.value }),
    },
  };
}

export async function copyPart(call: S3Call): Promise<HttpReply> {
  const { query, headers } = call.request;
  const name = partName(query.get('partNumber'));
  const authorized = await authorize(call, { right: 'write', need: 'write', action: 'PutObject' });
  const upload = await mustUpload(call, authorized);
  const source = await openSource(call);
  const bytes = bytesOf(source.version);
  const [, first, last] = /^bytes=(\d{1,15})-(\d{1,15})$/.exec(headers.get('x-amz-copy-source-range') ?? '') ?? [];
  if (headers.has('x-amz-copy-source-range') && !(Number(first) <= Number(last)))
    throw new S3Error('InvalidArgument', 'x-amz-copy-source-range must have the form bytes=FIRST-LAST');
  const range = first === undefined ? { start: 0, end: bytes } : { start: Number(first), end: Number(last) + 1 };
  if (range.end > bytes) throw new S3Error('InvalidRange');
  if (range.end - range.start > limits.s3PutBytesMax) throw new S3Error('EntityTooLarge');
  const sourceChunkBytes = source.file?.chunkBytes;
  const isAligned =
    sourceChunkBytes !== undefined &&
    range.start % sourceChunkBytes === 0 &&
    (range.end % sourceChunkBytes === 0 || range.end === bytes);
  const algorithm = upload.record.checksum?.algorithm;
  return withKeepAlive(
    call,
    (async () => {
      const checksum = algorithm && (await checksumOf(call, source, range, algorithm));
      const md5 = authorized.settings.etag === 'fast' ? undefined : await md5Of(call, source, range);
      const chunkBytes = isAligned ? sourceChunkBytes : chunkBytesOfPart(range.end - range.start);
      const { etag } = await storePart(call, authorized, {
        path: `${upload.path}/${name}`,
        source: rangeOf(call, source, range),
        chunkBytes,
        record: () => ({ etag: md5, checksum }),
      });
      return xmlReply(
        [
          'CopyPartResult',
          [
            ['ETag', `"${etag}"`],
            ['LastModified', formatIsoTime(call.clock.wallMs())],
            ...checksumElements(checksum).slice(0, 1),
          ],
        ],
        source.headers,
      );
    })(),
    () => source.headers,
  );
}

export async function abortUpload(call: S3Call): Promise<HttpReply> {
  const authorized = await authorize(call, { right: 'write', need: 'write', action: 'AbortMultipartUpload' });
  const initiated = call.request.headers.get('x-amz-if-match-initiated-time');
  await authorized.commit(async () => {
    const upload = await mustUpload(call, authorized);
    if (
      initiated !== undefined &&
      Math.floor(Date.parse(initiated) / 1000) !== Math.floor((upload.record.writtenMs ?? 0) / 1000)
    )
      throw failedCondition('x-amz-if-match-initiated-time');
    return { operations: [removalOf(upload)] };
  });
  return noContent;
}

export function removalOf({ path }: MultipartUpload): GroupedOperation {
  return { kind: 'remove', path, what: 'tree', follow: 'none' };
}

/** Throws `NoSuchUpload` if the upload does not exist or belongs to another key. */
export async function mustUpload({ request, signal }: S3Call, { client }: AuthorizedRequest): Promise<MultipartUpload> {
  const id = request.query.get('uploadId') ?? '';
  const path = pathIn(request.bucket, [reserved.uploads, id]);
  const node = /^[0-9a-f]{32}$/.test(id) ? await statIfThere(client.files, path, 'none', signal) : undefined;
  const record = node && objectRecordOf(node);
  if (node === undefined || record?.key !== request.key) throw new S3Error('NoSuchUpload');
  return { id, path, node, record };
}

export function partName(number: string | number | undefined): string {
  if (!/^\d{1,5}$/.test(String(number)) || Number(number) < 1 || Number(number) > limits.s3PartsMax)
    throw new S3Error('InvalidArgument', 'Part number must be an integer between 1 and 10000, inclusive');
  return String(Number(number)).padStart(5, '0');
}

interface NewPart {
  readonly path: string;
  readonly source: UploadSource;
  readonly chunkBytes: number;
  readonly record: () => ObjectRecord;
}

async function storePart(
  { signal, id: operationId }: S3Call,
  { client: { files }, storageClass }: AuthorizedRequest,
  part: NewPart,
): Promise<ObjectRecord> {
  const { path, source, chunkBytes } = part;
  let record: ObjectRecord = {};
  const publish = async (content: FileContent): Promise<Outcome> => {
    const id = content.kind === 'inline' ? await files.contents.idOf(content.bytes) : content.contentId;
    const base = part.record();
    record = { ...base, content: id, etag: base.etag ?? id.slice(0, 32) };
    const [outcome] = await files.run(
      [
        {
          kind: 'publish',
          path,
          content,
          attributes: { mode: 0o660 },
          parents: 'must-exist',
          follow: 'none',
          extended: [recordAttribute(record)],
        },
      ],
      { signal, operationId },
    );
    return outcome as Outcome;
  };
  await files
    .upload(source, path, { signal, operationId, storageClass, chunkBytes, publish })
    .catch((error: unknown) => {
      throw isOffshoreError(error, 'not-found') ? new S3Error('NoSuchUpload') : error;
    });
  return record;
}

function requestedChecksum(headers: ReadonlyMap<string, string>): Checksum | undefined {
  const algorithm = parseAlgorithm(headers.get('x-amz-checksum-algorithm'));
  if (algorithm === undefined && headers.has('x-amz-checksum-type'))
    throw new S3Error('InvalidRequest', 'x-amz-checksum-type requires x-amz-checksum-algorithm');
  if (algorithm === undefined) return undefined;
  const type = headers.get('x-amz-checksum-type') ?? (algorithm === 'CRC64NVME' ? 'FULL_OBJECT' : 'COMPOSITE');
  if (type === 'COMPOSITE' ? algorithm === 'CRC64NVME' : type !== 'FULL_OBJECT' || !isCrc(algorithm))
    throw new S3Error('InvalidRequest', `The checksum type ${type} cannot be used with ${algorithm}`);
  return { algorithm, type: type === 'COMPOSITE' ? type : 'FULL_OBJECT', value: '' };
}
