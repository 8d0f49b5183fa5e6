// ListObjects (versions 1 and 2) and ListObjectVersions. Trackers walk the tree. A continuation token is the last key
// of the previous page.

import { fromBase64Url, toBase64Url } from '../../base/base64.ts';
import { limits } from '../../base/limits.ts';
import { compareUtf8, decodeUtf8, encodeUtf8, exceedsUtf8 } from '../../base/utf8.ts';
import type { HttpReply } from '../../http/reply.ts';
import type { KeyRow, S3KeysAnswer, S3KeysQuery } from '../../protocol/s3-api.ts';
import { type S3Call, xmlReply } from '../call.ts';
import { userElement } from '../core/acl.ts';
import { S3Error } from '../core/errors.ts';
import { parseNonNegativeInteger, encode, encodePath, mustVersionId } from '../core/request.ts';
import { isDeleteMarker, sortKeyOf, versionIdOf } from '../core/versions.ts';
import { type Element, escapeText, formatIsoTime, toXml } from '../core/xml.ts';
import { type AuthorizedRequest, authorizeIdentities, orNoSuchBucket } from '../authorized-request.ts';
import { listedMetadata } from './listed-metadata.ts';

type Query = ReadonlyMap<string, string>;

export interface S3ListOptions {
  readonly prefix: string;
  readonly delimiter: string;
  readonly count: number;
  /** Encodes a key for the response. */
  readonly encodeKey: (key: string | undefined) => string | undefined;
  readonly common: readonly Element[];
}

export async function listObjects(call: S3Call): Promise<HttpReply> {
  const { bucket, query } = call.request;
  const options = listOptions(query, 'max-keys');
  const { prefix, delimiter, count, encodeKey, common } = options;
  const isV2 = query.get('list-type') === '2';
  if (!isV2 && (query.get('list-type') ?? '1') !== '1') throw new S3Error('InvalidArgument', 'list-type must be 2');
  const token = isV2 ? query.get('continuation-token') : undefined;
  const start = query.get(isV2 ? 'start-after' : 'marker');
  const { rows, last } = await fetchPage(call, options, {
    after: token === undefined || token === '' ? start : decodeToken(token),
  });
  const pagination: readonly Element[] = isV2
    ? [
        ['Prefix', encodeKey(prefix)],
        ['StartAfter', encodeKey(start)],
        ['ContinuationToken', token],
        ['NextContinuationToken', last && toBase64Url(encodeUtf8(last.key))],
        ['KeyCount', rows.length],
      ]
    : [
        ['Prefix', query.has('encoding-type') ? encodeMinimally(prefix) : prefix],
        ['Marker', encodeKey(start ?? '')],
        ['NextMarker', delimiter === '' ? undefined : encodeKey(last?.key)],
      ];
  const entries = await toElements(call, rows, {
    encodeKey,
    owners: !isV2 || query.get('fetch-owner')?.toLowerCase() === 'true',
  });
  return xmlReply([
    'ListBucketResult',
    [['Name', bucket], ...pagination, ['MaxKeys', count], ...common, ['IsTruncated', last !== undefined], ...entries],
  ]);
}

export async function listVersions(call: S3Call): Promise<HttpReply> {
  const { bucket, query } = call.request;
  const options = listOptions(query, 'max-keys');
  const { prefix, count, encodeKey, common } = options;
  const [after, afterVersion] = [
    query.get('key-marker') || undefined,
    mustVersionId(query.get('version-id-marker') || undefined),
  ];
  if (after === undefined && afterVersion !== undefined)
    throw new S3Error('InvalidArgument', 'A version-id marker cannot be specified without a key marker');
  const { rows, last } = await fetchPage(call, options, { after, afterVersion, versions: 'all' });
  return xmlReply([
    'ListVersionsResult',
    [
      ['Name', bucket],
      ['Prefix', encodeKey(prefix)],
      ['KeyMarker', encodeKey(after ?? '')],
      ['VersionIdMarker', afterVersion ?? ''],
      // A version's sort position still identifies where to resume after the version is deleted. The id `null` would
      // not.
      ['NextKeyMarker', encodeKey(last?.key)],
      ['NextVersionIdMarker', last?.version && sortKeyOf(last.version.name)],
      ['MaxKeys', count],
      ...common,
      ['IsTruncated', last !== undefined],
      ...(await toElements(call, rows, { encodeKey, owners: true })),
    ],
  ]);
}

export function listOptions(query: Query, countName: string): S3ListOptions {
  const [prefix = '', delimiter = '', encoding] = ['prefix', 'delimiter', 'encoding-type'].map((name) =>
    query.get(name),
  );
  if (encoding !== undefined && encoding !== 'url')
    throw new S3Error('InvalidArgument', 'Invalid Encoding Method specified in Request');
  const encodeKey: S3ListOptions['encodeKey'] = (key) =>
    key === undefined || encoding === undefined ? key : encodePath(key);
  return {
    prefix,
    delimiter,
    count: pageSize(query, countName),
    encodeKey,
    common: [
      ['Delimiter', delimiter === '' ? undefined : encodeKey(delimiter)],
      ['EncodingType', encoding],
    ],
  };
}

export function pageSize(query: Query, name: string): number {
  return Math.min(parseNonNegativeInteger(query.get(name), name) ?? limits.s3PageMax, limits.s3PageMax);
}

/** `last` is set only if more rows follow. */
async function fetchPage(
  call: S3Call,
  { prefix, delimiter, count }: S3ListOptions,
  start: Pick<S3KeysQuery, 'after' | 'afterVersion' | 'versions'>,
): Promise<{ readonly rows: readonly KeyRow[]; readonly last: KeyRow | undefined }> {
  if ([prefix, delimiter, start.after ?? ''].some((each) => exceedsUtf8(each, limits.s3KeyBytesMax)))
    throw new S3Error('KeyTooLongError');
  const action = start.versions === undefined ? 'ListBucket' : 'ListBucketVersions';
  const authorizations = await authorizeIdentities(call, { prefix, right: 'list', need: 'list', action }, 'all');
  const rowsOf = async ({ client }: AuthorizedRequest): Promise<readonly KeyRow[]> => {
    const found: KeyRow[] = [];
    for (let from: string | undefined = ''; from !== undefined && count > 0 && found.length <= count; ) {
      const response: S3KeysAnswer = await orNoSuchBucket(
        client.listKeys(
          { bucket: call.request.bucket, prefix, delimiter, ...start, from, limit: count + 1 - found.length },
          call.signal,
        ),
      );
      found.push(...response.rows);
      from = response.next;
    }
    return found;
  };
  const rows = (await Promise.all(authorizations.map(rowsOf))).reduce(mergeRows);
  return { rows: rows.slice(0, count), last: rows.length > count ? rows[count - 1] : undefined };
}

/** Takes each key from only one of the two listings, and preserves the order of its versions. */
function mergeRows(first: readonly KeyRow[], second: readonly KeyRow[]): readonly KeyRow[] {
  const keys = new Set(first.map(({ key }) => key));
  return [...first, ...second.filter(({ key }) => !keys.has(key))].sort((left, right) =>
    compareUtf8(left.key, right.key),
  );
}

async function toElements(
  call: S3Call,
  rows: readonly KeyRow[],
  { encodeKey, owners }: Pick<S3ListOptions, 'encodeKey'> & { readonly owners: boolean },
): Promise<readonly (Element | undefined)[]> {
  const { cluster, signal, request } = call;
  const metadata = request.query.get('metadata') === 'true' ? await listedMetadata(call, rows) : [];
  const names = new Map<number, string>();
  for (const { object } of owners ? rows : [])
    if (object !== undefined && !names.has(object.uid))
      names.set(object.uid, await cluster.userName(object.uid, signal));
  const objects = rows.map(({ key, object, version }, at): Element | undefined => {
    if (object === undefined) return undefined;
    const name = names.get(object.uid);
    const isMarker = version !== undefined && isDeleteMarker(version.name);
    // Builds the XML directly for speed: a page has up to a thousand entries.
    let xml = `<Key>${escapeText(encodeKey(key) ?? '')}</Key>`;
    if (version !== undefined)
      xml += toXml(['VersionId', versionIdOf(version.name)]) + toXml(['IsLatest', version.isLatest]);
    xml += `<LastModified>${formatIsoTime(object.modifiedMs)}</LastModified>`;
    if (!isMarker) {
      xml += `<ETag>&quot;${escapeText(object.etag)}&quot;</ETag><Size>${object.bytes}</Size>`;
      xml += `<StorageClass>${object.reducedRedundancy ? 'REDUCED_REDUNDANCY' : 'STANDARD'}</StorageClass>`;
      const { checksum } = object;
      if (checksum) xml += toXml(['ChecksumAlgorithm', checksum.algorithm]) + toXml(['ChecksumType', checksum.type]);
      xml += metadata[at] ?? '';
    }
    if (name !== undefined) xml += toXml(userElement('Owner', name));
    return [version === undefined ? 'Contents' : isMarker ? 'DeleteMarker' : 'Version', { xml }];
  });
  return [
    ...objects,
    ...rows
      .filter(({ object }) => object === undefined)
      .map(({ key }): Element => ['CommonPrefixes', [['Prefix', encodeKey(key)]]]),
  ];
}

/**
 * The SDK for Java decodes the prefix of a version 1 listing and requests the next page with it; boto3 does not decode it.
 * So only the characters that decoding would change, or that XML cannot carry, are encoded.
 */
function encodeMinimally(prefix: string): string {
  return prefix.replace(/[%+]|[^\t\n\r -\ufffd]/g, encode);
}

function decodeToken(token: string): string {
  const bytes = fromBase64Url(token);
  const key = bytes && decodeUtf8(bytes);
  if (key === undefined) throw new S3Error('InvalidArgument', 'The continuation token provided is incorrect');
  return key;
}
