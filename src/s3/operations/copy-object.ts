// CopyObject, and the copy source for UploadPartCopy. A copy references the chunks of its source, so no data is
// transferred unless the storage class differs.

import type { ByteRange } from '../../base/byte-range.ts';
import type { FileSource } from '../../client/remote-files.ts';
import type { Checksum, ChecksumAlgorithm } from '../../model/s3.ts';
import { AnnouncedVersion } from '../announced-version.ts';
import { parseAlgorithm, claimedChecksum, digestOf } from '../body/checksums.ts';
import { type S3Call, withKeepAlive, xmlReply } from '../call.ts';
import { checkReadConditions, failedCondition } from '../core/conditions.ts';
import { S3Error } from '../core/errors.ts';
import { bytesOf, etagOf } from '../core/key-state.ts';
import { parseObjectMetadata, requestOnlyHeaders } from '../core/object-metadata.ts';
import { lockForNewObject } from '../core/lock-rules.ts';
import { copySourceOf } from '../core/request.ts';
import { type Element, formatIsoTime } from '../core/xml.ts';
import { authorize } from '../authorized-request.ts';
import { sseHeader } from '../server-side-encryption.ts';
import { readObjectRange, type OpenedVersion, openVersion } from './get-object.ts';
import { inMemory, joinedSource } from '../../client/write/joined-source.ts';
import type { HttpReply } from '../../http/reply.ts';
import { authorizeCreate } from './new-object.ts';
import { checkWrite, store, versionHeader } from './store.ts';

export interface CopySource extends OpenedVersion {
  /** Whether the source is the current version of the destination key. */
  readonly isTarget: boolean;
  readonly headers: Readonly<Record<string, string>>;
}

export async function copyObject(call: S3Call): Promise<HttpReply> {
  const { headers, nowMs } = call.request;
  if (headers.has('x-amz-copy-source-range'))
    throw new S3Error('InvalidArgument', 'x-amz-copy-source-range can only be used to copy a part');
  const requested = parseObjectMetadata(headers);
  const [replacesHeaders, replacesTags] = ['metadata', 'tagging'].map((what) =>
    isReplaced(headers.get(`x-amz-${what}-directive`)),
  );
  const source = await openSource(call, replacesTags ? 'bytes' : 'tags');
  const { record: sourceRecord } = source.version;
  const [requestHeaders, copied] = [requested.headers ?? [], sourceRecord.headers ?? []];
  const isFromRequest = ([name]: readonly string[]): boolean =>
    replacesHeaders === true || requestOnlyHeaders.includes(name ?? '');
  const metadata = {
    headers: [...copied.filter((pair) => !isFromRequest(pair)), ...requestHeaders.filter(isFromRequest)],
    tags: replacesTags ? requested.tags : sourceRecord.tags,
    acl: requested.acl,
  };
  const authorized = await authorizeCreate(call, metadata);
  const claimed = claimedChecksum(headers);
  const algorithm = claimed?.algorithm ?? parseAlgorithm(headers.get('x-amz-checksum-algorithm'));
  if (
    source.isTarget &&
    !replacesHeaders &&
    algorithm === undefined &&
    ![...requestOnlyHeaders, sseHeader].some((name) => headers.has(name))
  )
    throw new S3Error(
      'InvalidRequest',
      'This copy request is illegal because it is trying to copy an object to itself without changing the metadata',
    );
  checkWrite(call, authorized, requested);
  const lock = lockForNewObject(headers, authorized.state, nowMs);
  const range = { start: 0, end: bytesOf(source.version) };
  const announced = new AnnouncedVersion(authorized, call.id);
  return withKeepAlive(
    call,
    (async () => {
      // The copy has the same parts as its source, so a composite checksum remains valid.
      const keepsChecksum =
        algorithm === undefined ||
        (algorithm === sourceRecord.checksum?.algorithm && sourceRecord.checksum.type === 'FULL_OBJECT');
      const checksum = keepsChecksum ? sourceRecord.checksum : await checksumOf(call, source, range, algorithm);
      if (claimed !== undefined && claimed.value !== checksum?.value)
        throw new S3Error('BadDigest', `The ${algorithm} checksum does not match the source`);
      const record = {
        ...metadata,
        origin: 'Copy' as const,
        etag: etagOf(source.version),
        parts: sourceRecord.parts,
        partChecksums: keepsChecksum ? sourceRecord.partChecksums : undefined,
        checksum,
      };
      const stored = await store(call, authorized, {
        source: rangeOf(call, source, range),
        chunkBytes: source.file?.chunkBytes,
        record: () => record,
        lock,
        announced,
      });
      const { etag, ...rest } = stored.headers;
      return xmlReply(
        [
          'CopyObjectResult',
          [['ETag', etag], ['LastModified', formatIsoTime(call.clock.wallMs())], ...checksumElements(checksum)],
        ],
        { ...rest, ...source.headers },
      );
    })(),
    () => ({ ...announced.announce(), ...source.headers }),
  );
}

/** With `tags`, the caller must also be authorized to read the source's tags. */
export async function openSource(call: S3Call, copies: 'bytes' | 'tags' = 'bytes'): Promise<CopySource> {
  const { request } = call;
  const { bucket = '', key = '', version: id } = copySourceOf(request) ?? {};
  if (bucket === '' || key === '')
    throw new S3Error('InvalidArgument', 'Copy Source must mention the source bucket and key: sourcebucket/sourcekey');
  const access = { bucket, key, version: id, right: 'read', need: 'object' } as const;
  const authorized = await authorize(call, { ...access, action: id === undefined ? 'GetObject' : 'GetObjectVersion' });
  const opened = await openVersion(authorized, call.signal);
  const hasPolicy = (authorized.settings.policy ?? call.ticket?.session?.policy) !== undefined;
  if (copies === 'tags' && opened.version.record.tags !== undefined && hasPolicy)
    (await authorize(call, { ...access, action: 'GetObjectTagging' })).mustVersion('r');
  if (checkReadConditions(request.headers, opened.version, 'x-amz-copy-source-') === 'unchanged')
    throw failedCondition(
      `x-amz-copy-source-${request.headers.has('x-amz-copy-source-if-none-match') ? 'If-None-Match' : 'If-Modified-Since'}`,
    );
  const isTarget = id === undefined && bucket === request.bucket && key === request.key;
  return {
    ...opened,
    isTarget,
    headers: versionHeader(authorized.state, opened.version, 'x-amz-copy-source-version-id'),
  };
}

export function rangeOf({ signal }: S3Call, { file, version }: OpenedVersion, range: ByteRange): FileSource {
  return file === undefined
    ? inMemory(Buffer.from(version.record.body ?? '', 'base64').subarray(range.start, range.end))
    : joinedSource([{ file, ...range }], signal);
}

export async function checksumOf(
  call: S3Call,
  source: OpenedVersion,
  range: ByteRange,
  algorithm: ChecksumAlgorithm,
): Promise<Checksum> {
  return { algorithm, type: 'FULL_OBJECT', value: await digestOf(algorithm, readObjectRange(call, source, range)) };
}

/** Reads the data, unless the range is a whole object whose ETag is its MD5. */
export async function md5Of(call: S3Call, source: OpenedVersion, range: ByteRange): Promise<string> {
  const etag = etagOf(source.version);
  if (range.end - range.start === bytesOf(source.version) && /^[0-9a-f]{32}$/.test(etag)) return etag;
  return Buffer.from((await checksumOf(call, source, range, 'MD5')).value, 'base64').toString('hex');
}

export function checksumElements(checksum: Checksum | undefined): readonly Element[] {
  return checksum === undefined
    ? []
    : [
        [`Checksum${checksum.algorithm}`, checksum.value],
        ['ChecksumType', checksum.type],
      ];
}

function isReplaced(directive = 'COPY'): boolean {
  if (directive !== 'COPY' && directive !== 'REPLACE')
    throw new S3Error('InvalidArgument', 'The metadata and tagging directives must be COPY or REPLACE');
  return directive === 'REPLACE';
}
