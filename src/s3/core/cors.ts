// The CORS rules of a bucket, and the response headers that they produce.

import type { Xml } from '../../model/s3.ts';
import { S3Error } from './errors.ts';
import { childrenOf, numberOf, textOf, textsOf } from './xml.ts';

const methods = ['GET', 'PUT', 'HEAD', 'POST', 'DELETE'];
const printable = /^[ -~]*$/;

export function checkCors(xml: Xml): void {
  const rules = childrenOf(xml, 'CORSRule');
  if (rules.length === 0 || rules.length > 100)
    throw new S3Error('MalformedXML', 'A CORS configuration must have 1 to 100 rules');
  for (const rule of rules) {
    numberOf(rule, 'MaxAgeSeconds');
    const [origins, allowed] = [textsOf(rule, 'AllowedOrigin'), textsOf(rule, 'AllowedMethod')];
    if (origins.length === 0 || allowed.length === 0)
      throw new S3Error('MalformedXML', 'A CORS rule must have an AllowedOrigin and an AllowedMethod');
    if (allowed.some((method) => !methods.includes(method)))
      throw new S3Error('InvalidRequest', `AllowedMethod must be one of ${methods.join(', ')}`);
    if (
      [...origins, ...textsOf(rule, 'AllowedHeader'), ...textsOf(rule, 'ExposeHeader')].some(
        (each) => each.split('*').length > 2 || !printable.test(each),
      )
    )
      throw new S3Error('InvalidRequest', 'Origins and headers must be ASCII, with at most one *');
  }
}

/** The rule of the setting `s3-cors`. Like MinIO it names the origin, which a page that sends cookies requires. */
export function corsFor(origins: string | undefined): Xml | undefined {
  if (origins === undefined) return undefined;
  const elements = {
    AllowedOrigin: origins === '*' ? ['http*', '*'] : origins.split(','),
    AllowedMethod: methods,
    AllowedHeader: ['*'],
    ExposeHeader: ['ETag', 'Content-Range', 'Content-Disposition', 'x-amz-version-id', 'x-amz-request-id', '*'],
  };
  const rule = Object.entries(elements).flatMap(([name, texts]) => texts.map((text): Xml => [name, text]));
  return ['CORSConfiguration', [['CORSRule', rule]]];
}

/** Undefined when no rule allows the request. */
export function corsHeaders(
  xml: Xml | undefined,
  method: string,
  headers: ReadonlyMap<string, string>,
): Readonly<Record<string, string | undefined>> | undefined {
  const origin = headers.get('origin') ?? '';
  const requestedMethod = headers.get('access-control-request-method') ?? method;
  const names = (headers.get('access-control-request-headers') ?? '')
    .toLowerCase()
    .split(',')
    .map((each) => each.trim())
    .filter((each) => each !== '');
  for (const rule of childrenOf(xml, 'CORSRule')) {
    const pattern = textsOf(rule, 'AllowedOrigin').find((each) => matches(each, origin));
    const allowsHeaders = names.every((name) =>
      textsOf(rule, 'AllowedHeader').some((each) => matches(each.toLowerCase(), name)),
    );
    if (pattern === undefined || !allowsHeaders || !textsOf(rule, 'AllowedMethod').includes(requestedMethod)) continue;
    const safe = (text: string | undefined): string | undefined =>
      text === undefined || text === '' || !printable.test(text) ? undefined : text;
    return {
      'access-control-allow-origin': pattern === '*' ? '*' : origin,
      'access-control-allow-credentials': pattern === '*' ? undefined : 'true',
      'access-control-allow-methods': safe(textsOf(rule, 'AllowedMethod').join(', ')),
      'access-control-allow-headers': safe(names.join(', ')),
      'access-control-expose-headers': safe(textsOf(rule, 'ExposeHeader').join(', ')),
      'access-control-max-age': safe(textOf(rule, 'MaxAgeSeconds')?.trim()),
      vary: 'Origin, Access-Control-Request-Headers, Access-Control-Request-Method',
    };
  }
  return undefined;
}

function matches(pattern: string, text: string): boolean {
  const [start = '', end] = pattern.split('*');
  return end === undefined
    ? text === start
    : text.length >= start.length + end.length && text.startsWith(start) && text.endsWith(end);
}
