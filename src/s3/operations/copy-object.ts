// CopyObject, and the copy source for UploadPartCopy. A copy references the chunks of its source, so no data is
// transferred unless the storage class differs.

import type { ByteRange } from '../../base/byte-range.ts';
import type { FileSource } from '../../client/remote-files.ts';
import type { Checksum, ChecksumAlgorithm } from '../../model/s3.ts';
import { AnnouncedVersion } from '../announced-version.ts';
import { algorithmNamed, claimedChecksum, digestOf } from '../body/checksums.ts';
import { type Call, patiently, xmlReply } from '../call.ts';
import { judgeRead } from '../core/conditions.ts';
import { S3Error } from '../core/errors.ts';
import { bytesOf, etagOf } from '../core/key-state.ts';
import { labelsIn, requestOnlyHeaders } from '../core/labels.ts';
import { lockOfNew } from '../core/lock-rules.ts';
import { copySourceOf } from '../core/request.ts';
import { type Element, timeText } from '../core/xml.ts';
import { enter } from '../entered.ts';
import { bytesIn, type Opened, openVersion } from './get-object.ts';
import { inMemory, joinedSource } from '../../client/write/joined-source.ts';
import type { HttpReply } from '../../http/reply.ts';
import { enterToCreate } from './new-object.ts';
import { checkWrite, store, versionHeader } from './store.ts';

export interface CopySource extends Opened {
  /** Whether the source is the current version of the destination key. */
  readonly isTarget: boolean;
  readonly headers: Readonly<Record<string, string>>;
}

export async function copyObject(call: Call): Promise<HttpReply> {
  const { headers, nowMs } = call.request;
  if (headers.has('x-amz-copy-source-range'))
    throw new S3Error('InvalidArgument', 'x-amz-copy-source-range can only be used to copy a part');
  const given = labelsIn(headers);
  const [newHeaders, newTags] = ['metadata', 'tagging'].map((what) =>
    isReplaced(headers.get(`x-amz-${what}-directive`)),
  );
  const source = await openSource(call, newTags ? 'bytes' : 'tags');
  const { record: old } = source.version;
  const [own, copied] = [given.headers ?? [], old.headers ?? []];
  const isOwn = ([name]: readonly string[]): boolean => newHeaders === true || requestOnlyHeaders.includes(name ?? '');
  const labels = {
    headers: [...copied.filter((pair) => !isOwn(pair)), ...own.filter(isOwn)],
    tags: newTags ? given.tags : old.tags,
    acl: given.acl,
  };
  const entered = await enterToCreate(call, labels);
  const claimed = claimedChecksum(headers);
  const algorithm = claimed?.algorithm ?? algorithmNamed(headers.get('x-amz-checksum-algorithm'));
  if (
    source.isTarget &&
    !newHeaders &&
    algorithm === undefined &&
    !requestOnlyHeaders.some((name) => headers.has(name))
  )
    throw new S3Error(
      'InvalidRequest',
      'This copy request is illegal because it is trying to copy an object to itself without changing the metadata',
    );
  checkWrite(call, entered, given);
  const lock = lockOfNew(headers, entered.state, nowMs);
  const range = { start: 0, end: bytesOf(source.version) };
  const announced = new AnnouncedVersion(entered, call.id);
  return patiently(
    call,
    (async () => {
      // The copy has the same parts as its source, so a composite checksum remains valid.
      const isKept =
        algorithm === undefined || (algorithm === old.checksum?.algorithm && old.checksum.type === 'FULL_OBJECT');
      const checksum = isKept ? old.checksum : await checksumOf(call, source, range, algorithm);
      if (claimed !== undefined && claimed.value !== checksum?.value)
        throw new S3Error('BadDigest', `The ${algorithm} checksum does not match the source`);
      const record = {
        ...labels,
        etag: etagOf(source.version),
        parts: old.parts,
        partChecksums: isKept ? old.partChecksums : undefined,
        checksum,
      };
      const stored = await store(call, entered, {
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
          [['ETag', etag], ['LastModified', timeText(call.clock.wallMs())], ...checksumElements(checksum)],
        ],
        { ...rest, ...source.headers },
      );
    })(),
    () => ({ ...announced.announce(), ...source.headers }),
  );
}

/** With `tags`, the caller must also be authorized to read the source's tags. */
export async function openSource(call: Call, copies: 'bytes' | 'tags' = 'bytes'): Promise<CopySource> {
  const { request } = call;
  const { bucket = '', key = '', version: id } = copySourceOf(request) ?? {};
  if (bucket === '' || key === '')
    throw new S3Error('InvalidArgument', 'Copy Source must mention the source bucket and key: sourcebucket/sourcekey');
  const wish = { bucket, key, version: id, right: 'read', need: 'object' } as const;
  const entered = await enter(call, { ...wish, action: id === undefined ? 'GetObject' : 'GetObjectVersion' });
  const opened = await openVersion(entered, call.signal);
  if (copies === 'tags' && opened.version.record.tags !== undefined && entered.settings.policy !== undefined)
    (await enter(call, { ...wish, action: 'GetObjectTagging' })).mustVersion('r');
  if (judgeRead(request.headers, opened.version, 'x-amz-copy-source-') === 'unchanged')
    throw new S3Error('PreconditionFailed');
  const isTarget = id === undefined && bucket === request.bucket && key === request.key;
  return { ...opened, isTarget, headers: versionHeader(entered.state, opened.version, 'x-amz-copy-source-version-id') };
}

export function rangeOf({ signal }: Call, { file, version }: Opened, range: ByteRange): FileSource {
  return file === undefined
    ? inMemory(Buffer.from(version.record.body ?? '', 'base64').subarray(range.start, range.end))
    : joinedSource([{ file, ...range }], signal);
}

export async function checksumOf(
  call: Call,
  source: Opened,
  range: ByteRange,
  algorithm: ChecksumAlgorithm,
): Promise<Checksum> {
  return { algorithm, type: 'FULL_OBJECT', value: await digestOf(algorithm, bytesIn(call, source, range)) };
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
