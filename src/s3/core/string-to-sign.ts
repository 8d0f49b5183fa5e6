// Parses the signature of a request and builds its string to sign, for versions 4 and 2, from the header or the query.
// It validates formats and times, but does not verify the signature.

import { textOfCodes } from '../../base/bytes.ts';
import { memoizeLast } from '../../base/memoize-last.ts';
import { limits } from '../../base/limits.ts';
import { splitText } from '../../base/split-text.ts';
import { encodeUtf8 } from '../../base/utf8.ts';
import { S3Error } from './errors.ts';
import { decode, encode, encodePath, type S3Request, splitAt } from './request.ts';

export interface RequestSignature {
  readonly id: string;
  readonly signature: string;
  /** Absent in version 2. */
  readonly day?: { readonly date: string; readonly region: string; readonly service?: 'sts' };
  /** Candidate strings to sign: clients differ in how they encode a path. */
  readonly stringsToSign: readonly string[];
  /** Version 4 only: the time and scope lines, which the signatures of a body's frames repeat. */
  readonly stamp?: string;
}

type Sha256Hex = (text: string) => string;

const algorithm = 'AWS4-HMAC-SHA256';
const mayBeUnsigned = ['x-amz-content-sha256', 'x-amz-user-agent'];

/** Undefined for a request without a signature. */
export function parseSignature(request: S3Request, sha256: Sha256Hex): RequestSignature | undefined {
  const { headers, query } = request;
  const header = headers.get('authorization');
  if (header !== undefined && (query.has('X-Amz-Algorithm') || query.has('Signature')))
    throw new S3Error(
      'InvalidArgument',
      'A request cannot be signed in both the Authorization header and the query string',
    );
  if (header?.startsWith(`${algorithm} `)) return parseV4Header(request, header, sha256);
  if (header?.startsWith('AWS ')) return parseV2Header(request, header);
  if (header !== undefined) throw new S3Error('InvalidArgument', 'Unsupported Authorization Type');
  if (query.has('X-Amz-Algorithm')) return parseV4Query(request, sha256);
  return query.has('AWSAccessKeyId') || query.has('Signature') ? parseV2Query(request) : undefined;
}

/**
 * The checksums of an empty body, which SDKs put into a URL that they sign before the body is known. The CRC of an
 * empty body is zero.
 */
const emptyChecksums = [
  'AAAAAA==',
  'AAAAAAAAAAA=',
  '2jmj7l5rSw0yVb/vlWAYkK/YBwk=',
  '47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=',
  'z4PhNX7vuL3xVChQ1m2AB9Yg5AULVxXcg/SpIdNs6c5H0NE8XYXysP+DGNKHfuwvY7kxvUdBeoGlODJ6+SfaPg==',
  '1B2M2Y8AsgTpgAmY7PhCfg==',
  '70bbN1HY6Zk=',
  'LQaABTjTlMI=',
  'maoG0wFHmNhgAcMkRo1Jfw==',
];

/** A presigned URL may carry headers as parameters. */
export function withQueryHeaders(request: S3Request): S3Request {
  const fromQuery = queryHeaders(request).filter(
    ([name, value]) =>
      name !== 'x-amz-sdk-checksum-algorithm' &&
      !(name.startsWith('x-amz-checksum-') && emptyChecksums.includes(value)),
  );
  return fromQuery.length === 0 ? request : { ...request, headers: new Map([...request.headers, ...fromQuery]) };
}

export function readCredential(
  credential: string,
): Pick<RequestSignature, 'id'> & { readonly day: NonNullable<RequestSignature['day']> } {
  const [, id, date, region, service] =
    /^([^/]*)\/(\d{8})\/([ -.0-~]{0,64})\/(s3|sts)\/aws4_request$/.exec(credential) ?? [];
  if (id === undefined || date === undefined || region === undefined)
    throw new S3Error(
      'AuthorizationHeaderMalformed',
      'The credential must have the form KEY/DATE/REGION/s3/aws4_request',
    );
  return { id, day: service === 'sts' ? { date, region, service } : { date, region } };
}

/** Text as its UTF-8 bytes, one character each. */
export function toByteString(text: string): string {
  return textOfCodes(encodeUtf8(text));
}

function queryHeaders({ headers, parameters }: S3Request): readonly (readonly [string, string])[] {
  if (headers.has('authorization')) return [];
  return parameters
    .filter(([name]) => /^x-amz-/i.test(name))
    .map(([name, value]) => [name.toLowerCase(), toByteString(value)] as const);
}

function parseV4Header(request: S3Request, header: string, sha256: Sha256Hex): RequestSignature {
  // The signature usually comes last, and the fields before it repeat from request to request.
  const lastAt = Math.max(algorithm.length, header.lastIndexOf(',') + 1);
  const fields = parseFields(header.slice(algorithm.length, lastAt));
  const last = splitAt(header.slice(lastAt).trim(), '=');
  const field = (name: string): string | undefined => (name === last[0] ? last[1] : fields.get(name));
  const { headers } = request;
  const timeMs = checkRequestTime(request, headers.get('x-amz-date') ?? headers.get('date'));
  const payload = headers.get('x-amz-content-sha256');
  if (payload === undefined)
    throw new S3Error('InvalidRequest', 'Missing required header for this request: x-amz-content-sha256');
  return buildV4Signature(
    request,
    {
      credential: field('Credential'),
      signed: field('SignedHeaders'),
      signature: field('Signature'),
      timeMs,
      payload,
    },
    sha256,
  );
}

function parseV4Query(request: S3Request, sha256: Sha256Hex): RequestSignature {
  const { query, nowMs } = request;
  const timeMs = parseSigningTime(query.get('X-Amz-Date'));
  const durationMs = /^-?\d{1,12}$/.test(query.get('X-Amz-Expires') ?? '')
    ? 1000 * Number(query.get('X-Amz-Expires'))
    : undefined;
  if (query.get('X-Amz-Algorithm') !== algorithm || timeMs === undefined || durationMs === undefined)
    throw new S3Error('AuthorizationQueryParametersError');
  if (durationMs > limits.s3PresignedMsMax)
    throw new S3Error('AccessDenied', 'X-Amz-Expires must not exceed 604800 seconds');
  if (nowMs >= timeMs + durationMs) throw new S3Error('AccessDenied', 'Request has expired');
  if (timeMs > nowMs + limits.s3ClockSkewMsMax) throw new S3Error('AccessDenied', 'Request is not valid yet');
  const payload = query.get('X-Amz-Content-Sha256') ?? 'UNSIGNED-PAYLOAD';
  return buildV4Signature(
    request,
    {
      credential: query.get('X-Amz-Credential'),
      signed: query.get('X-Amz-SignedHeaders'),
      signature: query.get('X-Amz-Signature'),
      timeMs,
      payload,
    },
    sha256,
  );
}

interface V4Fields {
  readonly credential: string | undefined;
  readonly signed: string | undefined;
  readonly signature: string | undefined;
  readonly timeMs: number;
  readonly payload: string;
}

function buildV4Signature(
  request: S3Request,
  { credential, signed, signature, timeMs, payload }: V4Fields,
  sha256: Sha256Hex,
): RequestSignature {
  if (credential === undefined || signed === undefined || signature === undefined)
    throw new S3Error('AuthorizationHeaderMalformed');
  const { method, path, headers, parameters } = request;
  const { id, day } = cachedCredential(credential);
  const time = signingTimeOf(timeMs);
  if (!time.startsWith(day.date))
    throw new S3Error('AuthorizationHeaderMalformed', 'The credential date does not match the request date');
  const names = signedNames(signed);
  // Otherwise the holder of a presigned URL could add an ACL or a copy source.
  const mustBeSigned = (name: string): void => {
    if (!names.includes(name)) throw new S3Error('AccessDenied', `The header ${name} must be signed`);
  };
  mustBeSigned('host');
  for (const name of headers.keys()) if (name.startsWith('x-amz-') && !mayBeUnsigned.includes(name)) mustBeSigned(name);
  let lines = '';
  for (const name of names) lines += `${name}:${canonicalValue(headers.get(name) ?? '')}\n`;
  const rests = canonicalQueries(parameters).map((query) => `${query}\n${lines}\n${signed}\n${payload}`);
  const stamp = `${time}\n${day.date}/${day.region}/${day.service ?? 's3'}/aws4_request`;
  const canonicalPath = /^[\w/.~-]*$/.test(path) ? path : encodePath(decode(path));
  const paths = canonicalPath === path ? [path] : [canonicalPath, path];
  return {
    id,
    day,
    signature,
    stamp,
    stringsToSign: paths.flatMap((each) =>
      rests.map((rest) => `${algorithm}\n${stamp}\n${sha256(`${method}\n${each}\n${rest}`)}`),
    ),
  };
}

const parseFields = memoizeLast(
  (text: string): ReadonlyMap<string, string> => new Map(splitText(text, ',').map((each) => splitAt(each.trim(), '='))),
);
const signedNames = memoizeLast((signed: string): readonly string[] => splitText(signed, ';'));
const cachedCredential = memoizeLast(readCredential);

function canonicalValue(value: string): string {
  return /\s/.test(value) ? value.trim().replace(/[ \t]+/g, ' ') : value;
}

/** MinIO's clients repeat `events`, and do not sort its values. They sign the parameters in the order that they send. */
function canonicalQueries(parameters: S3Request['parameters']): readonly string[] {
  if (parameters.length === 0) return [''];
  const pairs = parameters
    .filter(([name]) => name !== 'X-Amz-Signature')
    .map(([name, value]) => `${encode(name)}\0${encode(value)}`);
  const orders = parameters[0]?.[0] === 'events' ? [pairs.toSorted(), pairs] : [pairs.sort()];
  return orders.map((order) => order.join('&').replaceAll('\0', '='));
}

function parseV2Header(request: S3Request, header: string): RequestSignature {
  const [id, signature] = splitAt(header.slice('AWS '.length), ':');
  const { headers } = request;
  checkRequestTime(request, headers.get('x-amz-date') ?? headers.get('date'));
  return {
    id,
    signature,
    stringsToSign: v2StringsToSign(request, headers.has('x-amz-date') ? '' : (headers.get('date') ?? '')),
  };
}

function parseV2Query(request: S3Request): RequestSignature {
  const { query, nowMs } = request;
  const [id, signature, expires = ''] = ['AWSAccessKeyId', 'Signature', 'Expires'].map((name) => query.get(name));
  if (id === undefined || signature === undefined || !/^\d{1,12}$/.test(expires))
    throw new S3Error(
      'AccessDenied',
      'Query-string authentication requires the Signature, Expires and AWSAccessKeyId parameters',
    );
  if (nowMs >= 1000 * Number(expires)) throw new S3Error('AccessDenied', 'Request has expired');
  if (1000 * Number(expires) > nowMs + limits.s3PresignedMsMax + limits.s3ClockSkewMsMax)
    throw new S3Error('AccessDenied', 'A presigned URL must expire within 7 days');
  return { id, signature, stringsToSign: v2StringsToSign(request, expires) };
}

/** Includes every parameter that selects an operation, so that none can be added to a signed request. */
const v2SignedParameters =
  /^(?:acl|attributes|cors|delete|encryption|events|legal-hold|lifecycle|location|logging|notification|object-lock|ownershipControls|partNumber|policy|policyStatus|publicAccessBlock|replication|requestPayment|response-.*|retention|tagging|torrent|uploadId|uploads|versionId|versioning|versions|website)$/;

function v2StringsToSign(request: S3Request, time: string): readonly string[] {
  const { method, path, parameters, bucket, key, style } = request;
  const headers = new Map([...request.headers, ...queryHeaders(request)]);
  const lines = [...headers]
    .filter(([name]) => name.startsWith('x-amz-'))
    .map(([name, value]) => `${name}\0${value.trim()}\n`)
    .sort()
    .join('')
    .replaceAll('\0', ':');
  const signed = parameters
    .filter(([name]) => v2SignedParameters.test(name))
    .map(([name, value]) => (value === '' ? name : `${name}=${toByteString(value)}`))
    .sort();
  const resource = style === 'host' ? `/${bucket}${path}` : path;
  const resources = key === '' && !resource.endsWith('/') ? [resource, `${resource}/`] : [resource];
  const head = `${method}\n${headers.get('content-md5') ?? ''}\n${headers.get('content-type') ?? ''}\n${time}\n${lines}`;
  return resources.map((each) => head + each + (signed.length === 0 ? '' : `?${signed.join('&')}`));
}

function checkRequestTime({ nowMs }: S3Request, text: string | undefined): number {
  const timeMs =
    parseSigningTime(text) ?? (/ (?:GMT|UTC|[+-]\d{4})$/.test(text ?? '') ? Date.parse(text ?? '') : Number.NaN);
  if (!(timeMs >= 0))
    throw new S3Error('AccessDenied', 'AWS authentication requires a valid Date or x-amz-date header');
  if (Math.abs(timeMs - nowMs) > limits.s3ClockSkewMsMax) throw new S3Error('RequestTimeTooSkewed');
  return timeMs;
}

/** Formats a time as `20261226T013000Z`. */
const signingTimeOf = memoizeLast((ms: number) => new Date(ms).toISOString().replace(/[-:]|\.\d+/g, ''));

const parseSigningTime = memoizeLast((text: string | undefined): number | undefined => {
  const form = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/;
  const ms = text !== undefined && form.test(text) ? Date.parse(text.replace(form, '$1-$2-$3T$4:$5:$6Z')) : Number.NaN;
  return Number.isNaN(ms) ? undefined : ms;
});
