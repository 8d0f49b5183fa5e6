// Whether a request is carried out, by the version that its sender knows (RFC 9110, section 13). The entity tag is the content id, so equal files
// have equal tags wherever they are.

import { formatHttpDate, parseHttpDate } from './http-date.ts';

export type Header = (name: string) => string | undefined;

/** What a URL stands for now. */
export interface Representation {
  /** Quoted; undefined for what has none, such as a list. */
  readonly tag?: string;
  /** When its bytes were made, as their owner says: what `Last-Modified` tells. */
  readonly modifiedMs?: number;
  /** When anything of it last changed here. Owners may turn back the other time, and not this one. */
  readonly changedMs?: number;
}

/** `unchanged`: answer 304; `failed`: answer 412 and do nothing. */
export type Judgement = 'go-on' | 'unchanged' | 'failed';

/** In the order of section 13.2.2. `present` is undefined when there is nothing at the URL. */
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
    if (!names(ifNoneMatch, present, 'weak')) return 'go-on';
    return method === 'read' ? 'unchanged' : 'failed';
  }
  return method === 'read' && isUnmodified(header('if-modified-since'), present, nowMs) === true
    ? 'unchanged'
    : 'go-on';
}

/** `Last-Modified`: never later than the answer itself (section 8.8.2.1). */
export function lastModified({ modifiedMs }: Representation, nowMs: number): string | undefined {
  return modifiedMs === undefined ? undefined : formatHttpDate(Math.min(modifiedMs, nowMs));
}

/**
 * Whether a range of the version that the sender knows is a range of this one (`If-Range`). A date never proves it: two versions may be of one second, and
 * owners set times as they like.
 */
export function isRangeOf(ifRange: string | undefined, { tag }: Representation): boolean {
  return ifRange === undefined || ifRange === tag;
}

function names(list: string, present: Representation | undefined, comparison: 'strong' | 'weak'): boolean {
  if (present === undefined) return false;
  if (list.trim() === '*') return true;
  // A tag may have a comma inside.
  const tags = list.match(/(?:W\/)?"[^"]*"/g) ?? [];
  return tags.some((tag) => (comparison === 'weak' ? tag.replace(/^W\//, '') : tag) === present.tag);
}

/** Undefined when there is nothing to compare: such a condition does not count. */
function isUnmodified(
  since: string | undefined,
  present: Representation | undefined,
  nowMs: number,
): boolean | undefined {
  const sinceMs = since === undefined ? undefined : parseHttpDate(since, nowMs);
  if (sinceMs === undefined || present?.modifiedMs === undefined) return undefined;
  // The very date that we told of it, or one after everything that happened to it.
  const told = Math.floor(Math.min(present.modifiedMs, nowMs) / 1000) * 1000;
  return told === sinceMs || Math.max(present.modifiedMs, present.changedMs ?? 0) < sinceMs + 1000;
}
