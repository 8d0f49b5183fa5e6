// Evaluates the preconditions of requests that read, write and delete an object.

import { S3Error } from './errors.ts';
import { bytesOf, etagOf, modifiedMsOf, type ObjectVersion } from './key-state.ts';

type Headers = ReadonlyMap<string, string>;

/**
 * `prefix`: `x-amz-copy-source-` for the source of a copy. An ETag condition takes precedence over a time condition.
 */
export function checkReadConditions(headers: Headers, version: ObjectVersion, prefix = ''): 'proceed' | 'unchanged' {
  const match = headers.get(`${prefix}if-match`);
  const noneMatch = headers.get(`${prefix}if-none-match`);
  const since = headers.get(`${prefix}if-modified-since`);
  const unmodified = headers.get(`${prefix}if-unmodified-since`);
  if ((match ?? noneMatch ?? since ?? unmodified) === undefined) return 'proceed';
  const modifiedMs = wholeSeconds(modifiedMsOf(version));
  if (match === undefined ? modifiedMs > Date.parse(unmodified ?? '') : !matchesEtag(match, version))
    throw failedCondition(prefix + (match === undefined ? 'If-Unmodified-Since' : 'If-Match'));
  return (noneMatch === undefined ? modifiedMs <= Date.parse(since ?? '') : matchesEtag(noneMatch, version))
    ? 'unchanged'
    : 'proceed';
}

export function isConditional(headers: Headers): boolean {
  return headers.has('if-match') || headers.has('if-none-match');
}

export function checkWriteConditions(headers: Headers, current: ObjectVersion | undefined): void {
  const [match, noneMatch] = [headers.get('if-match'), headers.get('if-none-match')];
  if (match !== undefined && current === undefined) throw new S3Error('NoSuchKey');
  if (current === undefined) return;
  if (match !== undefined && !matchesEtag(match, current)) throw failedCondition('If-Match');
  if (noneMatch !== undefined && matchesEtag(noneMatch, current)) throw failedCondition('If-None-Match');
}

export function failedCondition(header: string): S3Error {
  return new S3Error('PreconditionFailed').withDetails({ Condition: header });
}

export interface DeleteConditions {
  readonly etag?: string | undefined;
  readonly bytes?: string | undefined;
  readonly modified?: string | undefined;
}

export function checkDeleteConditions({ etag, bytes, modified }: DeleteConditions, version: ObjectVersion): void {
  if (etag !== undefined && !matchesEtag(etag, version)) throw failedCondition('If-Match');
  if (bytes !== undefined && Number(bytes) !== bytesOf(version)) throw failedCondition('x-amz-if-match-size');
  if (modified !== undefined && wholeSeconds(Date.parse(modified)) !== wholeSeconds(modifiedMsOf(version)))
    throw failedCondition('x-amz-if-match-last-modified-time');
}

export function unquoted(etag: string): string {
  return etag.trim().replace(/^"(.*)"$/, '$1');
}

function matchesEtag(list: string, version: ObjectVersion): boolean {
  return list.split(',').some((each) => ['*', etagOf(version)].includes(unquoted(each)));
}

function wholeSeconds(ms: number): number {
  return Math.floor(ms / 1000) * 1000;
}
