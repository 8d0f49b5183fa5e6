// GetObject, HeadObject and GetObjectAttributes. Headers and body always come from the same version, even if other
// requests replace the object concurrently.

import { type ByteRange, formatContentRange } from '../../base/byte-range.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { RemoteFile } from '../../client/remote-files.ts';
import { mediaTypeOf } from '../../http/core/media-type.ts';
import { selectParts } from '../../http/core/ranges.ts';
import { formatHttpDate } from '../../http/http-date.ts';
import type { HttpReply } from '../../http/reply.ts';
import { lockOf, storageClassOf } from '../../model/s3.ts';
import { checksumHeaders } from '../body/checksums.ts';
import { type S3Call, xmlReply } from '../call.ts';
import { checkReadConditions } from '../core/conditions.ts';
import { S3Error } from '../core/errors.ts';
import { bytesOf, etagOf, modifiedMsOf, type ObjectVersion } from '../core/key-state.ts';
import { contentHeaders, isHeaderValue } from '../core/object-metadata.ts';
import { lockHeaders } from '../core/lock-rules.ts';
import { partLengths } from '../core/parts.ts';
import { parseNonNegativeInteger, mustVersionId, type S3Request } from '../core/request.ts';
import { toByteString } from '../core/string-to-sign.ts';
import type { Element } from '../core/xml.ts';
import { type AuthorizedRequest, authorize } from '../authorized-request.ts';
import { expiryHeader, versionHeader } from './store.ts';

export interface OpenedVersion {
  readonly version: ObjectVersion;
  /** Undefined for a key that ends with a slash, whose content is stored in its record. */
  readonly file: RemoteFile | undefined;
}

/**
 * With path-style URLs all buckets share one host, often with the console, and cookies ignore ports. In a sandbox a page
 * still runs its scripts, but cannot set cookies or read what other pages have stored.
 */
const sandbox = {
  'content-security-policy': 'sandbox allow-scripts allow-forms allow-popups allow-modals allow-downloads',
};
/** Types that cannot contain scripts. Browsers do not show a PDF in a sandbox. */
const passiveType = /^(?:(?:image|audio|video)\/[\w.-]+|application\/pdf|(?:application|binary)\/octet-stream)$/;

export async function getObject(call: S3Call): Promise<HttpReply> {
  const { request } = call;
  const id = mustVersionId(request.query.get('versionId'));
  const authorized = await authorize(call, {
    version: id,
    right: 'read',
    need: 'object',
    action: id === undefined ? 'GetObject' : 'GetObjectVersion',
    opensContent: request.method === 'GET',
  });
  const { version, file } =
    request.method === 'HEAD'
      ? { version: authorized.mustVersion('r'), file: undefined }
      : await openVersion(authorized, call.signal);
  const { node, record } = version;
  const tags = record.tags ?? [];
  const validators = {
    etag: `"${etagOf(version)}"`,
    'last-modified': formatHttpDate(modifiedMsOf(version)),
    ...versionHeader(authorized.state, version),
  };
  if (checkReadConditions(request.headers, version) === 'unchanged')
    return { status: 304, headers: { ...validators, 'cache-control': new Map(record.headers).get('cache-control') } };
  const { range, headers: partHeaders } = requestedRange(request, version);
  const headers = {
    'content-type': record.etag === undefined ? mediaTypeOf(request.key).type : 'binary/octet-stream',
    ...(record.headers && Object.fromEntries(record.headers)),
    ...headerOverrides(call),
    ...validators,
    ...partHeaders,
    ...lockHeaders(lockOf(node)),
    ...(version === authorized.state.current
      ? expiryHeader(authorized.state, { bytes: node.bytes, tags, sinceMs: node.mtimeMs })
      : {}),
    'accept-ranges': 'bytes',
    'content-length': String(range.end - range.start),
    'x-amz-tagging-count': tags.length === 0 ? undefined : String(tags.length),
  };
  const status = partHeaders['content-range'] === undefined ? 200 : 206;
  const safeHeaders =
    request.style === 'host' || passiveType.test(headers['content-type']) ? headers : { ...headers, ...sandbox };
  return request.method === 'HEAD'
    ? { status, headers: safeHeaders }
    : { status, headers: safeHeaders, body: readObjectRange(call, { version, file }, range) };
}

export async function getObjectAttributes(call: S3Call): Promise<HttpReply> {
  const { headers, query } = call.request;
  const authorized = await authorize(call, {
    version: mustVersionId(query.get('versionId')),
    right: 'read',
    need: 'object',
    action: 'GetObjectAttributes',
  });
  const version = authorized.mustVersion('r');
  const { checksum, partChecksums } = version.record;
  const lengths = partLengths(version.record);
  const [after = 0, count = limits.s3PageMax] = ['x-amz-part-number-marker', 'x-amz-max-parts'].map((name) =>
    parseNonNegativeInteger(headers.get(name), name),
  );
  const parts = lengths
    .slice(after, after + count)
    .map(
      (bytes, at): Element => [
        'Part',
        [
          ['PartNumber', after + at + 1],
          ['Size', bytes],
          checksum && [`Checksum${checksum.algorithm}`, partChecksums?.[after + at]],
        ],
      ],
    );
  const page: readonly Element[] = [
    ['PartsCount', lengths.length],
    ['PartNumberMarker', after],
    ['NextPartNumberMarker', after + parts.length],
    ['MaxParts', count],
    ['IsTruncated', after + count < lengths.length],
  ];
  const all: readonly Element[] = [
    ['ETag', etagOf(version)],
    [
      'Checksum',
      checksum && [
        [`Checksum${checksum.algorithm}`, checksum.value],
        ['ChecksumType', checksum.type],
      ],
    ],
    ['ObjectParts', lengths.length === 0 ? undefined : [...page, ...parts]],
    ['StorageClass', storageClassOf(version.record)],
    ['ObjectSize', bytesOf(version)],
  ];
  const requested = (headers.get('x-amz-object-attributes') ?? '').split(',').map((each) => each.trim());
  return xmlReply(['GetObjectAttributesResponse', all.filter(([name]) => requested.includes(name))], {
    'last-modified': formatHttpDate(modifiedMsOf(version)),
    ...versionHeader(authorized.state, version),
  });
}

/** Retries the lookup if the file was replaced or moved before it could be opened. */
export async function openVersion(authorized: AuthorizedRequest, signal: AbortSignal): Promise<OpenedVersion> {
  for (let tries = 0; tries < limits.s3AttemptsMax; tries += 1) {
    const version = authorized.mustVersion('r', tries === 0 ? authorized.state : await authorized.refresh());
    if (version.node.kind !== 'file') return { version, file: undefined };
    const opened = authorized.openedFile(version);
    if (opened !== undefined) return { version, file: opened };
    const file = await authorized.client.files.open(version.path, signal, 'none').catch((error: unknown) => {
      if (!isOffshoreError(error) || ![404, 409].includes(error.row.status)) throw error;
    });
    if (file?.node.ino === version.node.ino && file.node.version === version.node.version) return { version, file };
  }
  throw new S3Error('SlowDown');
}

export function readObjectRange(
  { http, cache }: S3Call,
  { version, file }: OpenedVersion,
  range: ByteRange,
): AsyncIterable<Uint8Array> | Iterable<Uint8Array> {
  return file === undefined
    ? [Buffer.from(version.record.body ?? '', 'base64').subarray(range.start, range.end)]
    : http.read(file, range, cache);
}

function requestedRange(
  { headers, query }: S3Request,
  version: ObjectVersion,
): { readonly range: ByteRange; readonly headers: Readonly<Record<string, string | undefined>> } {
  const { record } = version;
  const bytes = bytesOf(version);
  const checksum = headers.get('x-amz-checksum-mode')?.toUpperCase() === 'ENABLED' ? record.checksum : undefined;
  const whole = { range: { start: 0, end: bytes }, headers: checksumHeaders(checksum) };
  const number = parseNonNegativeInteger(query.get('partNumber'), 'partNumber');
  if (number !== undefined) {
    if (headers.has('range'))
      throw new S3Error('InvalidRequest', 'Cannot specify both a Range header and a partNumber parameter');
    const lengths = partLengths(record);
    if (number === 1 && lengths.length === 0) {
      const contentRange = bytes === 0 ? undefined : formatContentRange(whole.range, bytes);
      return { ...whole, headers: { ...whole.headers, 'content-range': contentRange } };
    }
    const length = lengths[number - 1];
    if (length === undefined) throw new S3Error('InvalidPart', 'The requested part does not exist');
    const start = lengths.slice(0, number - 1).reduce((sum, each) => sum + each, 0);
    const range = { start: Math.min(start, bytes), end: Math.min(start + length, bytes) };
    const value = record.partChecksums?.[number - 1];
    const partHeaders = checksumHeaders(
      checksum === undefined || value === undefined ? undefined : { ...checksum, value },
    );
    return {
      range,
      headers: {
        ...partHeaders,
        'content-range': length === 0 ? undefined : formatContentRange(range, bytes),
        'x-amz-mp-parts-count': String(lengths.length),
      },
    };
  }
  const condition = headers.get('if-range');
  const isSame =
    condition === undefined ||
    condition === `"${etagOf(version)}"` ||
    condition === formatHttpDate(modifiedMsOf(version));
  const selection = selectParts(isSame ? headers.get('range') : undefined, Math.max(1, bytes), 1);
  if (selection.kind === 'whole') return whole;
  const [range] = selection.kind === 'parts' && bytes > 0 ? selection.parts : [];
  if (range === undefined)
    throw new S3Error('InvalidRange', undefined, { 'content-range': `bytes */${bytes}` }).withDetails({
      RangeRequested: headers.get('range') ?? '',
      ActualObjectSize: String(bytes),
    });
  return { range, headers: { 'content-range': formatContentRange(range, bytes) } };
}

/** Only a signed request may override response headers. Otherwise a link could turn any public file into a web page. */
function headerOverrides({ request, ticket }: S3Call): Readonly<Record<string, string>> {
  if (request.query.size === 0) return {};
  const overrides = contentHeaders.flatMap((name) => {
    const value = request.query.get(`response-${name}`);
    return value === undefined ? [] : [[name, toByteString(value)] as const];
  });
  if (overrides.length > 0 && ticket === undefined)
    throw new S3Error('InvalidRequest', 'Request specific response headers cannot be used for anonymous GET requests');
  if (!overrides.every(([, value]) => isHeaderValue(value)))
    throw new S3Error('InvalidArgument', 'Response header overrides cannot contain control characters');
  return Object.fromEntries(overrides);
}
