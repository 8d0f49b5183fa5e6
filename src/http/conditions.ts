// Evaluates conditional requests (RFC 9110, section 13). The entity tag is the content id, so identical files have the
// same tag at any path.

import { formatHttpDate, parseHttpDate } from './http-date.ts';

export type HeaderGetter = (name: string) => string | undefined;

/** The current representation of a resource. */
export interface Representation {
  /** Quoted. Undefined for a resource without an entity tag, such as a listing. */
  readonly tag?: string;
  /** The modification time, which the owner can set. Sent as `Last-Modified`. */
  readonly modifiedMs?: number;
  /** The time of the last change to content or metadata. Unlike `modifiedMs`, the owner cannot set it back. */
  readonly changedMs?: number;
}

/** `unchanged`: respond with 304. `failed`: respond with 412 and change nothing. */
export type PreconditionResult = 'proceed' | 'unchanged' | 'failed';

/**
 * Evaluates the preconditions in the order of section 13.2.2. `current` is undefined if the resource does not exist.
 */
export function evaluatePreconditions(
  header: HeaderGetter,
  method: 'read' | 'write',
  current: Representation | undefined,
  nowMs: number,
): PreconditionResult {
  const [ifMatch, ifNoneMatch] = [header('if-match'), header('if-none-match')];
  if (ifMatch !== undefined) {
    if (!matchesEtag(ifMatch, current, 'strong')) return 'failed';
  } else if (isUnmodified(header('if-unmodified-since'), current, nowMs) === false) {
    return 'failed';
  }
  if (ifNoneMatch !== undefined) {
    if (!matchesEtag(ifNoneMatch, current, 'weak')) return 'proceed';
    return method === 'read' ? 'unchanged' : 'failed';
  }
  return method === 'read' && isUnmodified(header('if-modified-since'), current, nowMs) === true
    ? 'unchanged'
    : 'proceed';
}

/** The value of `Last-Modified`, which must not be later than the response itself (section 8.8.2.1). */
export function lastModified({ modifiedMs }: Representation, nowMs: number): string | undefined {
  return modifiedMs === undefined ? undefined : formatHttpDate(Math.min(modifiedMs, nowMs));
}

/**
 * Evaluates `If-Range`. A date never matches: two versions may fall in the same second, and owners can set any
 * modification time.
 */
export function matchesIfRange(ifRange: string | undefined, { tag }: Representation): boolean {
  return ifRange === undefined || ifRange === tag;
}

function matchesEtag(list: string, current: Representation | undefined, comparison: 'strong' | 'weak'): boolean {
  if (current === undefined) return false;
  if (list.trim() === '*') return true;
  // A tag may contain a comma.
  const tags = list.match(/(?:W\/)?"[^"]*"/g) ?? [];
  return tags.some((tag) => (comparison === 'weak' ? tag.replace(/^W\//, '') : tag) === current.tag);
}

/** Undefined if there is nothing to compare, in which case the condition is ignored. */
function isUnmodified(
  since: string | undefined,
  current: Representation | undefined,
  nowMs: number,
): boolean | undefined {
  const sinceMs = since === undefined ? undefined : parseHttpDate(since, nowMs);
  if (sinceMs === undefined || current?.modifiedMs === undefined) return undefined;
  // The date must be exactly the `Last-Modified` that we sent, or later than every change to the file.
  const lastModifiedMs = Math.floor(Math.min(current.modifiedMs, nowMs) / 1000) * 1000;
  return lastModifiedMs === sinceMs || Math.max(current.modifiedMs, current.changedMs ?? 0) < sinceMs + 1000;
}
