// Where and how a bucket on another S3 server is addressed, and how a refusal or a redirect corrects that. A redirect
// may change the host within the provider's domain, but never the bucket or the key, and never from HTTPS to HTTP.

import type { Xml } from '../../model/s3.ts';
import type { OutboundResponse } from '../../protocol/outbound.ts';
import { encodePath } from '../core/request.ts';
import { textOf } from '../core/xml.ts';

export interface BucketRoute {
  readonly origin: string;
  /** `/BUCKET`, or empty if the bucket is part of the host name. */
  readonly base: string;
  readonly region: string;
}

/** Of Alibaba, Tencent, Huawei and Volcengine. */
const pathStyleRefusals = [
  'SecondLevelDomainForbidden',
  'PathStyleDomainForbidden',
  'VirtualHostDomainRequired',
  'InvalidPathAccess',
];

const providerHosts = [
  String.raw`s3[.-](?:[\w-]+\.){0,2}(?:amazonaws|backblazeb2|wasabisys)`,
  String.raw`\w+\.(?:your-objectstorage|digitaloceanspaces)`,
  String.raw`[\da-f]{32}(?:\.\w+)?\.r2\.cloudflarestorage`,
  String.raw`oss-[\w-]+\.aliyuncs`,
];
const hostedBucket = new RegExp(
  String.raw`^(https?://)(?!.*\.vpce\.)([\w.-]+?)\.((?:${providerHosts.join('|')})\.com(?:/.*)?)$`,
  'i',
);

/** The consoles of these providers show BUCKET.HOST. Elsewhere that cannot be told from the name of a server. */
export function toPathStyle(url: string): string {
  const [, scheme, bucket, rest] = hostedBucket.exec(url) ?? [];
  return rest === undefined ? url : scheme + rest.replace(/\/|$/, `/${bucket}$&`);
}

export function firstRoute(
  origin: string,
  { bucket, region }: { bucket: string; region?: string | undefined },
): BucketRoute {
  const named = /\/\/s3\.(?:dualstack\.)?([a-z]+-[\w-]+)\./.exec(origin)?.[1];
  return { origin, base: `/${bucket}`, region: region ?? named ?? 'us-east-1' };
}

export function pathOn({ base }: Pick<BucketRoute, 'base'>, key: string | undefined): string {
  return encodePath(key === undefined ? base || '/' : `${base}/${key}`);
}

/** Undefined if the response suggests no other route. */
export function correctedRoute(
  route: BucketRoute,
  { bucket, key }: { readonly bucket: string; readonly key?: string | undefined },
  { status, headers }: Pick<OutboundResponse, 'status' | 'headers'>,
  error: Xml | undefined,
): BucketRoute | undefined {
  const from = new URL(route.origin);
  const named = textOf(error, 'Region') ?? headers.get('x-amz-bucket-region') ?? '';
  const region = /^[\w-]{1,64}$/.test(named) ? named : route.region;
  if (route.base.length > 1 && pathStyleRefusals.includes(textOf(error, 'Code') ?? '')) {
    const origin = `${from.protocol}//${bucket}.${from.host}`;
    return URL.canParse(origin) ? { origin, base: '', region } : undefined;
  }
  const location = [301, 302, 307, 308].includes(status) ? headers.get('location') : undefined;
  if (location !== undefined && URL.canParse(location, route.origin)) {
    const to = new URL(location, route.origin);
    const base = to.hostname.startsWith(`${bucket}.`) && to.pathname === pathOn({ base: '' }, key) ? '' : `/${bucket}`;
    const isSameObject = [to.pathname, to.pathname.replace(/\/$/, '')].includes(pathOn({ base }, key));
    const isSafe = domainOf(to) === domainOf(from) && [from.protocol, 'https:'].includes(to.protocol);
    return isSameObject && isSafe && to.origin !== from.origin ? { origin: to.origin, base, region } : undefined;
  }
  if (status > 400 || region === route.region) return undefined;
  // AWS names only the region when it redirects permanently.
  if (status !== 301 || domainOf(from) !== 'amazonaws.com') return { ...route, region };
  return { origin: `${from.protocol}//s3.${region}.amazonaws.com`, base: `/${bucket}`, region };
}

function domainOf({ hostname }: URL): string {
  return /[^.]+\.[a-z]+$/.exec(hostname)?.[0] ?? hostname;
}
