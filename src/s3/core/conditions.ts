// Evaluates the preconditions of requests that read, write and delete an object.

import { S3Error } from './errors.ts';
import { bytesOf, etagOf, modifiedMsOf, type Version } from './key-state.ts';

type Headers = ReadonlyMap<string, string>;

/**
 * `prefix`: `x-amz-copy-source-` for the source of a copy. An ETag condition takes precedence over a time condition.
 */
export function judgeRead(headers: Headers, version: Version, prefix = ''): 'proceed' | 'unchanged' {
  const match = headers.get(`${prefix}if-match`);
  const noneMatch = headers.get(`${prefix}if-none-match`);
  const since = headers.get(`${prefix}if-modified-since`);
  const unmodified = headers.get(`${prefix}if-unmodified-since`);
  if ((match ?? noneMatch ?? since ?? unmodified) === undefined) return 'proceed';
  const modifiedMs = wholeSeconds(modifiedMsOf(version));
  if (match === undefined ? modifiedMs > Date.parse(unmodified ?? '') : !names(match, version))
    throw new S3Error('PreconditionFailed');
  return (noneMatch === undefined ? modifiedMs <= Date.parse(since ?? '') : names(noneMatch, version))
    ? 'unchanged'
    : 'proceed';
}

export function isConditional(headers: Headers): boolean {
  return headers.has('if-match') || headers.has('if-none-match');
}

export function judgeWrite(headers: Headers, current: Version | undefined): void {
  const [match, noneMatch] = [headers.get('if-match'), headers.get('if-none-match')];
  if (match !== undefined && current === undefined) throw new S3Error('NoSuchKey');
  if (
    current !== undefined &&
    ((match !== undefined && !names(match, current)) || (noneMatch !== undefined && names(noneMatch, current)))
  )
    throw new S3Error('PreconditionFailed');
}

export interface DeleteConditions {
  readonly etag?: string | undefined;
  readonly bytes?: string | undefined;
  readonly modified?: string | undefined;
}

export function judgeDelete({ etag, bytes, modified }: DeleteConditions, version: Version): void {
  const isSame =
    (etag === undefined || names(etag, version)) &&
    (bytes === undefined || Number(bytes) === bytesOf(version)) &&
    (modified === undefined || wholeSeconds(Date.parse(modified)) === wholeSeconds(modifiedMsOf(version)));
  if (!isSame) throw new S3Error('PreconditionFailed');
}

export function unquoted(etag: string): string {
  return etag.trim().replace(/^"(.*)"$/, '$1');
}

function names(list: string, version: Version): boolean {
  return list.split(',').some((each) => ['*', etagOf(version)].includes(unquoted(each)));
}

function wholeSeconds(ms: number): number {
  return Math.floor(ms / 1000) * 1000;
}
