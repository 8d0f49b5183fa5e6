// CompleteMultipartUpload. The object names the chunks of its parts. One step removes the upload and publishes the object: of two completions, or a
// completion and an abort, one wins, and no quota counts the bytes twice.

import { hash } from 'node:crypto';
import { mapLimit } from '../../async/for-each-limit.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { RemoteFile } from '../../client/remote-files.ts';
import type { ObjectRecord, Xml } from '../../model/s3.ts';
import { objectRecordOf } from '../../protocol/s3-api.ts';
import { checksumHeader, joinChecksums } from '../body/checksums.ts';
import { type Call, patiently, smallBody, xmlReply } from '../call.ts';
import { unquoted } from '../core/conditions.ts';
import { S3Error } from '../core/errors.ts';
import { lockOfNew } from '../core/lock-rules.ts';
import { toRuns } from '../core/parts.ts';
import { encodePath } from '../core/request.ts';
import { childrenOf, numberOf, textOf } from '../core/xml.ts';
import { type Entered, enter } from '../entered.ts';
import { readXml } from '../read-xml.ts';
import { checksumElements } from './copy-object.ts';
import { joinedSource } from '../../client/write/joined-source.ts';
import type { HttpReply } from '../../http/reply.ts';
import { checkWrite, type Stored, store, versionHeader } from './store.ts';
import { mustUpload, partName, removalOf, type Upload } from './uploads.ts';

interface Part {
  readonly file: RemoteFile;
  readonly record: ObjectRecord;
}

export async function completeUpload(call: Call): Promise<HttpReply> {
  const { bucket, key, query, style } = call.request;
  const entered = await enter(call, { right: 'write', need: 'write', action: 'PutObject' });
  const named = childrenOf(readXml(await smallBody(call, 'other'), 'CompleteMultipartUpload'), 'Part');
  if (named.length === 0 || named.length > limits.s3PartsMax)
    throw new S3Error('MalformedXML', 'An upload has 1 to 10,000 parts');
  const done = join(call, entered, named).catch(async (error: unknown): Promise<Stored> => {
    // The object remembers its upload, so that a repeated request gets its answer again.
    const { current } =
      error instanceof S3Error || isOffshoreError(error, 'not-found') ? await entered.look() : entered.state;
    if (current === undefined || current.record.writer !== query.get('uploadId')) throw error;
    return {
      record: current.record,
      headers: { etag: `"${current.record.etag}"`, ...versionHeader(entered.state, current) },
    };
  });
  const location = `${style === 'path' ? `/${bucket}` : ''}/${encodePath(key)}`;
  return patiently(
    call,
    done.then(({ record, headers: { etag, ...headers } }) =>
      xmlReply(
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
      ),
    ),
  );
}

async function join(call: Call, entered: Entered, named: readonly Xml[]): Promise<Stored> {
  const { signal, request } = call;
  const upload = await mustUpload(call, entered);
  const numbers = named.map((part) => numberOf(part, 'PartNumber') ?? 0);
  if (numbers.some((number, at) => number <= (numbers[at - 1] ?? 0))) throw new S3Error('InvalidPartOrder');
  checkWrite(call, entered, { ...upload.record, writer: upload.id });
  const parts = await mapLimit(
    named,
    limits.s3LooksAtOnce,
    (part, inner) => openPart(entered, upload, part, inner),
    signal,
  );
  const lengths = parts.map(({ file }) => file.node.bytes);
  if (lengths.slice(0, -1).some((bytes) => bytes < limits.s3PartBytesMin)) throw new S3Error('EntityTooSmall');
  const source = joinedSource(
    parts.map(({ file }) => ({ file, start: 0, end: file.node.bytes })),
    signal,
  );
  if (Number(request.headers.get('x-amz-mp-object-size') ?? source.bytes) !== source.bytes)
    throw new S3Error('InvalidRequest', 'x-amz-mp-object-size is not the length of the parts');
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
    ...checksumsOf(call, upload, parts),
  };
  const lock = upload.record.lock ?? lockOfNew(new Map(), entered.state, request.nowMs);
  return store(call, entered, {
    source,
    chunkBytes,
    record: () => record,
    lock,
    before: async () => [removalOf(await mustUpload(call, entered))],
  });
}

async function openPart({ client }: Entered, upload: Upload, named: Xml, signal: AbortSignal): Promise<Part> {
  const file = await client.files
    .open(`${upload.path}/${partName(numberOf(named, 'PartNumber'))}`, signal, 'none')
    .catch((error: unknown) => {
      throw isOffshoreError(error, 'not-found') ? new S3Error('InvalidPart') : error;
    });
  const record = objectRecordOf(file.node);
  const { algorithm, value } = record?.checksum ?? {};
  if (
    record === undefined ||
    record.etag !== unquoted(textOf(named, 'ETag') ?? '') ||
    (textOf(named, `Checksum${algorithm}`) ?? value) !== value
  )
    throw new S3Error('InvalidPart');
  return { file, record };
}

function checksumsOf({ request }: Call, { record: { checksum: wish } }: Upload, parts: readonly Part[]): ObjectRecord {
  if (wish === undefined) return {};
  const values = parts.map(({ file, record }) => ({ value: record.checksum?.value ?? '', bytes: file.node.bytes }));
  const checksum = joinChecksums(wish, values);
  const given = request.headers.get(checksumHeader(wish.algorithm)) ?? checksum.value;
  if (given !== checksum.value && `${given}-${parts.length}` !== checksum.value)
    throw new S3Error('BadDigest', `The ${wish.algorithm} is not that of the parts`);
  return {
    checksum,
    partChecksums: parts.length > limits.s3PartsKeptMax ? undefined : values.map(({ value }) => value),
  };
}
