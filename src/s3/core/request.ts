// An S3 request as the operations see it, with bucket, key and parameters parsed from its target. Header values have
// one character per byte, as Node delivers them.

import { fromBinary } from '../../base/bytes.ts';
import { decodeUtf8 } from '../../base/utf8.ts';
import type { Pairs } from '../../model/s3.ts';
import { S3Error } from './errors.ts';

export interface RequestHead {
  readonly method: string;
  /** Path and query, as received. */
  readonly target: string;
  /** Keyed by lower-case name; the values of a repeated header are joined with commas. */
  readonly headers: ReadonlyMap<string, string>;
  readonly nowMs: number;
}

export interface S3Request extends RequestHead {
  /** As received, not decoded. */
  readonly path: string;
  /** Decoded, in their order. */
  readonly parameters: Pairs;
  readonly query: ReadonlyMap<string, string>;
  /** Empty if the request names no bucket. */
  readonly bucket: string;
  readonly key: string;
  readonly style: 'path' | 'host';
}

/** For a host name below `domain`, the part before the domain is the bucket. */
export function readRequest(head: RequestHead, domain: string | undefined): S3Request {
  const { method, target, headers, nowMs } = head;
  if (!target.startsWith('/')) throw new S3Error('InvalidURI');
  const [path, rawQuery] = splitAt(target, '?');
  const parameters = rawQuery === '' ? [] : parseParameters(rawQuery);
  const host = domain === undefined ? '' : (headers.get('host') ?? '').replace(/:\d+$/, '').toLowerCase();
  const hosted = domain !== undefined && host.endsWith(`.${domain}`) ? host.slice(0, -domain.length - 1) : undefined;
  const [bucket, key] = hosted === undefined ? splitAt(path.slice(1), '/') : [hosted, path.slice(1)];
  const query = parameters.length === 0 ? noQuery : new Map(parameters);
  // Signature version 2 treats repeated parameters differently from this map. MinIO's `events` repeats, and is refused
  // by name later.
  if (query.size < parameters.length && !query.has('events'))
    throw new S3Error('InvalidArgument', 'A query parameter cannot be specified more than once');
  return {
    method,
    target,
    headers,
    nowMs,
    path,
    parameters,
    query,
    bucket: decode(bucket),
    key: decode(key),
    style: hosted === undefined ? 'path' : 'host',
  };
}

const noQuery: S3Request['query'] = new Map();

export function parseParameters(rawQuery: string): Pairs {
  return rawQuery
    .split('&')
    .filter((each) => each !== '')
    .map((each) => {
      const [name, value] = splitAt(each.replaceAll('+', ' '), '=');
      return [decode(name), decode(value)] as const;
    });
}

/** Undefined for a request that is not a copy. */
export function copySourceOf({
  headers,
}: S3Request): { readonly bucket: string; readonly key: string; readonly version: string | undefined } | undefined {
  const header = headers.get('x-amz-copy-source');
  if (header === undefined) return undefined;
  const [path, version] = splitAt(header.replace(/^\//, ''), '?versionId=');
  const [bucket, key] = splitAt(decode(path).replace(/^\//, ''), '/');
  return { bucket, key, version: mustVersionId(version === '' ? undefined : version) };
}

/** `origin`: scheme, host and port as the client sees them. */
export function objectUrl(origin: string, { style, bucket, key }: Pick<S3Request, 'style' | 'bucket' | 'key'>): string {
  return `${origin}${style === 'path' ? `/${bucket}` : ''}/${encodePath(key)}`;
}

export function splitAt(text: string, separator: string): readonly [string, string] {
  const at = text.indexOf(separator);
  return at < 0 ? [text, ''] : [text.slice(0, at), text.slice(at + separator.length)];
}

/** Throws `InvalidURI` for invalid UTF-8. */
export function decode(encoded: string): string {
  if (/^[ -$&-~]*$/.test(encoded)) return encoded;
  const text = decodeUtf8(
    fromBinary(encoded.replace(/%([0-9a-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)))),
  );
  if (text === undefined) throw new S3Error('InvalidURI');
  return text;
}

/** Percent-encodes all but the unreserved characters of RFC 3986. */
export function encode(text: string): string {
  return encodeURIComponent(text).replace(
    /[!'()*]/g,
    (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`,
  );
}

export function encodePath(text: string): string {
  return encode(text).replaceAll('%2F', '/');
}

/** Parses a non-negative integer. Throws `InvalidArgument`. */
export function parseNonNegativeInteger(text: string | undefined, name: string): number | undefined {
  if (text !== undefined && !/^\d{1,15}$/.test(text))
    throw new S3Error('InvalidArgument', `${name} must be a non-negative integer`);
  return text === undefined ? undefined : Number(text);
}

export function mustVersionId(text: string | undefined): string | undefined {
  if (text !== undefined && !/^(?:null|[0-9a-f]{20})$/.test(text))
    throw new S3Error('InvalidArgument', 'Invalid version id specified');
  return text;
}
