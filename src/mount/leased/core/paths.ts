// String operations on paths: parents, ancestors and containment.

import type { Operation } from '../../../model/operation.ts';
import { bucketsName } from '../../../model/s3.ts';

/** The parent directory of a path. */
export function parentOf(path: string): string {
  const end = path.lastIndexOf('/');
  return end <= 0 ? '/' : path.slice(0, end);
}

/** Whether `path` equals `ancestor` or is below it. */
export function isWithin(path: string, ancestor: string): boolean {
  return (
    ancestor === '/' ||
    (path.startsWith(ancestor) && (path.length === ancestor.length || path[ancestor.length] === '/'))
  );
}

/** The deepest common ancestor of two paths. */
export function commonAncestor(left: string, right: string): string {
  let ancestor = left;
  while (!isWithin(right, ancestor)) ancestor = parentOf(ancestor);
  return ancestor;
}

/** The paths that an operation affects. */
export function pathsOf(operation: Operation): readonly string[] {
  if ('from' in operation) return [operation.from, operation.to];
  return 'path' in operation ? [operation.path] : [];
}

/** In buckets, the trackers can reject a change that the mount allows. */
export function isInBuckets(path: string): boolean {
  return isWithin(path, `/${bucketsName}`);
}
