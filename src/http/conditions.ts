// Evaluates conditional requests (RFC 9110, section 13). The entity tag is the content id, so identical files have the
// same tag at any path.

import { formatHttpDate, parseHttpDate } from './http-date.ts';

export type Header = (name: string) => string | undefined;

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
export type Judgement = 'proceed' | 'unchanged' | 'failed';

/**
 * Evaluates the preconditions in the order of section 13.2.2. `present` is undefined if the resource does not exist.
 */
export function judge(
  header: Header,
  method: 'read' | 'write',
  present: Representation | undefined,
  nowMs: number,
): Judgement {
  const [ifMatch, ifNoneMatch] = [header('if-match'), header('if-none-match')];
  if (ifMatch !== undefined) {
    if (!names(ifMatch, present, 'strong')) return 'failed';
  } else if (isUnmodified(header('if-unmodified-since'), present, nowMs) === false) {
    return 'failed';
  }
  if (ifNoneMatch !== undefined) {
    if (!names(ifNoneMatch, present, 'weak')) return 'proceed';
    return method === 'read' ? 'unchanged' : 'failed';
  }
  return method === 'read' && isUnmodified(header('if-modified-since'), present, nowMs) === true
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
export function isRangeOf(ifRange: string | undefined, { tag }: Representation): boolean {
  return ifRange === undefined || ifRange === tag;
}

function names(list: string, present: Representation | undefined, comparison: 'strong' | 'weak'): boolean {
  if (present === undefined) return false;
  if (list.trim() === '*') return true;
  // A tag may contain a comma.
  const tags = list.match(/(?:W\/)?"[^"]*"/g) ?? [];
  return tags.some((tag) => (comparison === 'weak' ? tag.replace(/^W\//, '') : tag) === present.tag);
}

/** Undefined if there is nothing to compare, in which case the condition is ignored. */
function isUnmodified(
  since: string | undefined,
  present: Representation | undefined,
  nowMs: number,
): boolean | undefined {
  const sinceMs = since === undefined ? undefined : parseHttpDate(since, nowMs);
  if (sinceMs === undefined || present?.modifiedMs === undefined) return undefined;
  // The date must be exactly the `Last-Modified` that we sent, or later than every change to the file.
  const told = Math.floor(Math.min(present.modifiedMs, nowMs) / 1000) * 1000;
  return told === sinceMs || Math.max(present.modifiedMs, present.changedMs ?? 0) < sinceMs + 1000;
}
