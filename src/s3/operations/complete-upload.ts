// CompleteMultipartUpload. The object references the chunks of its parts. One transaction removes the upload and
// publishes the object, so only one of two completions (or of a completion and an abort) succeeds, and no quota counts
// the bytes twice.

import { hash } from 'node:crypto';
import { mapLimit } from '../../async/for-each-limit.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { RemoteFile } from '../../client/remote-files.ts';
import { type ChecksumAlgorithm, checksumAlgorithms, type ObjectRecord, type Xml } from '../../model/s3.ts';
import { objectRecordOf } from '../../protocol/s3-api.ts';
import { AnnouncedVersion } from '../announced-version.ts';
import { claimedChecksum, digestOf, isCrc, combineChecksums } from '../body/checksums.ts';
import { type S3Call, withKeepAlive, readSmallBody, xmlReply } from '../call.ts';
import { unquoted } from '../core/conditions.ts';
import { S3Error } from '../core/errors.ts';
import { lockForNewObject } from '../core/lock-rules.ts';
import { toRuns } from '../core/parts.ts';
import { objectUrl } from '../core/request.ts';
import { childrenOf, numberOf, textOf } from '../core/xml.ts';
import { type AuthorizedRequest, authorize } from '../authorized-request.ts';
import { readXml } from '../read-xml.ts';
import { checksumElements } from './copy-object.ts';
import { joinedSource } from '../../client/write/joined-source.ts';
import type { HttpReply } from '../../http/reply.ts';
import { checkWrite, type StoredObject, store, versionHeader } from './store.ts';
import { mustUpload, partName, removalOf, type MultipartUpload } from './uploads.ts';

interface Part {
  readonly file: RemoteFile;
  readonly record: ObjectRecord;
}

export async function completeUpload(call: S3Call): Promise<HttpReply> {
  const { bucket, key, query } = call.request;
  const authorized = await authorize(call, { right: 'write', need: 'write', action: 'PutObject' });
  const partElements = childrenOf(readXml(await readSmallBody(call, 'other'), 'CompleteMultipartUpload'), 'Part');
  if (partElements.length === 0 || partElements.length > limits.s3PartsMax)
    throw new S3Error('MalformedXML', 'An upload must have 1 to 10,000 parts');
  const announced = new AnnouncedVersion(authorized, call.id);
  const done = joinParts(call, authorized, { partElements, announced }).catch(
    async (error: unknown): Promise<StoredObject> => {
      // The object records its upload id, so a retried request gets the same response.
      const { current } =
        error instanceof S3Error || isOffshoreError(error, 'not-found') ? await authorized.refresh() : authorized.state;
      if (current === undefined || current.record.writer !== query.get('uploadId')) throw error;
      return {
        record: current.record,
        headers: { etag: `"${current.record.etag}"`, ...versionHeader(authorized.state, current) },
      };
    },
  );
  const location = objectUrl(call.http.origin, call.request);
  return withKeepAlive(
    call,
    done.then(({ record, headers: { etag, ...headers } }) => {
      announced.confirm(headers['x-amz-version-id']);
      return xmlReply(
        [
          'CompleteMultipartUploadResult',
          [
            ['Location', location],
            ['Bucket', bucket],
            ['Key', key],
            ['ETag', etag],
            ...checksumElements(record.checksum),
          ],
        ],
        headers,
      );
    }),
    () => announced.announce(),
  );
}

async function joinParts(
  originalCall: S3Call,
  authorized: AuthorizedRequest,
  { partElements, announced }: { readonly partElements: readonly Xml[]; readonly announced: AnnouncedVersion },
): Promise<StoredObject> {
  const upload = await mustUpload(originalCall, authorized);
  const request = {
    ...originalCall.request,
    headers: new Map([...(upload.record.conditions ?? []), ...originalCall.request.headers]),
  };
  const call = { ...originalCall, request };
  const { signal } = call;
  const numbers = partElements.map((part) => numberOf(part, 'PartNumber') ?? 0);
  if (numbers.some((number, at) => number <= (numbers[at - 1] ?? 0))) throw new S3Error('InvalidPartOrder');
  checkWrite(call, authorized, { ...upload.record, writer: upload.id });
  const parts = await mapLimit(
    partElements,
    limits.s3LookupConcurrency,
    (part, inner) => openPart(authorized, upload, part, inner),
    signal,
  );
  const lengths = parts.map(({ file }) => file.node.bytes);
  if (lengths.slice(0, -1).some((bytes) => bytes < limits.s3PartBytesMin)) throw new S3Error('EntityTooSmall');
  const source = joinedSource(
    parts.map(({ file }) => ({ file, start: 0, end: file.node.bytes })),
    signal,
  );
  if (Number(request.headers.get('x-amz-mp-object-size') ?? source.bytes) !== source.bytes)
    throw new S3Error('InvalidRequest', 'x-amz-mp-object-size does not match the length of the parts');
  const chunkBytes = parts[0]?.file.chunkBytes ?? limits.chunkBytesDefault;
  if (source.bytes > chunkBytes * limits.pageEntriesMax * limits.uploadPagesMax) throw new S3Error('EntityTooLarge');
  const { headers, tags, acl } = upload.record;
  const etag = `${hash('md5', Buffer.from(parts.map(({ record }) => record.etag).join(''), 'hex'))}-${parts.length}`;
  const record = {
    headers,
    tags,
    acl,
    etag,
    writer: upload.id,
    parts: toRuns(lengths),
    ...(await checksumsOf(call, upload, parts)),
  };
  const lock = upload.record.lock ?? lockForNewObject(new Map(), authorized.state, request.nowMs);
  return store(call, authorized, {
    source,
    chunkBytes,
    record: () => record,
    lock,
    announced,
    before: async () => [removalOf(await mustUpload(call, authorized))],
  });
}

async function openPart(
  { client }: AuthorizedRequest,
  upload: MultipartUpload,
  element: Xml,
  signal: AbortSignal,
): Promise<Part> {
  const file = await client.files
    .open(`${upload.path}/${partName(numberOf(element, 'PartNumber'))}`, signal, 'none')
    .catch((error: unknown) => {
      throw isOffshoreError(error, 'not-found') ? new S3Error('InvalidPart') : error;
    });
  const record = objectRecordOf(file.node);
  if (record === undefined || record.etag !== unquoted(textOf(element, 'ETag') ?? '')) throw new S3Error('InvalidPart');
  const part = { file, record };
  for (const algorithm of checksumAlgorithms) {
    const claimed = textOf(element, `Checksum${algorithm}`) ?? '';
    if (claimed !== '' && claimed !== (await checksumOf(part, algorithm, signal)))
      throw new S3Error(
        'InvalidPart',
        `The ${algorithm} checksum of part ${textOf(element, 'PartNumber')} does not match`,
      );
  }
  return part;
}

/** Reads the part to compute its checksum if it was not uploaded with this algorithm. */
async function checksumOf(
  { file, record: { checksum } }: Part,
  algorithm: ChecksumAlgorithm,
  signal: AbortSignal,
): Promise<string> {
  if (checksum?.algorithm === algorithm) return checksum.value;
  return digestOf(algorithm, file.read({ start: 0, end: file.node.bytes }, { signal, chunksInFlight: 1 }));
}

/** Uses the upload's algorithm or, if it has none, the algorithm of the checksum in this request. */
async function checksumsOf(
  { request: { headers }, signal }: S3Call,
  upload: MultipartUpload,
  parts: readonly Part[],
): Promise<ObjectRecord> {
  const claimed = claimedChecksum(headers);
  const planned = upload.record.checksum;
  const algorithm = planned?.algorithm ?? claimed?.algorithm;
  if (algorithm === undefined) return {};
  const claimedType = headers.get('x-amz-checksum-type');
  const isComposite = !isCrc(algorithm) || claimedType === 'COMPOSITE' || claimed?.value.includes('-') === true;
  const type = planned?.type ?? (isComposite ? 'COMPOSITE' : 'FULL_OBJECT');
  if (algorithm !== (claimed?.algorithm ?? algorithm) || type !== (claimedType ?? type))
    throw new S3Error('InvalidRequest', `The checksum of this upload must be ${algorithm} with type ${type}`);
  const values = [];
  for (const part of parts)
    values.push({ value: await checksumOf(part, algorithm, signal), bytes: part.file.node.bytes });
  const checksum = await combineChecksums({ algorithm, type }, values);
  if (claimed !== undefined && ![claimed.value, `${claimed.value}-${parts.length}`].includes(checksum.value))
    throw new S3Error('BadDigest', `The ${algorithm} checksum does not match the parts`);
  return {
    checksum,
    partChecksums: parts.length > limits.s3StoredPartsMax ? undefined : values.map(({ value }) => value),
  };
}
