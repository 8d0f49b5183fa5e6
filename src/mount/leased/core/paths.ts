// String operations on paths: parents, ancestors and containment, and the errors that an outdated path causes.

import type { ErrorCodeName } from '../../../base/error-codes.ts';
import { isOffshoreError, type OffshoreError } from '../../../base/errors.ts';
import type { Operation } from '../../../model/operation.ts';
import { bucketsName } from '../../../model/s3.ts';

/** What a call can get if its path leads to nothing, or to something else. */
const wrongPathCodes: ReadonlySet<ErrorCodeName> = new Set([
  'changed',
  'not-found',
  'not-a-directory',
  'is-a-directory',
  'not-a-file',
  'too-many-links',
  'permission-denied',
  'precondition-failed',
]);

export function isWrongPath(error: unknown): error is OffshoreError {
  return isOffshoreError(error) && wrongPathCodes.has(error.code);
}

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

/** Whether one path is at or below the other. */
export function overlaps(left: string, right: string): boolean {
  return isWithin(left, right) || isWithin(right, left);
}

/** Whether the operation can add to the usage of the tree at `root`. */
export function mayGrow(operation: Operation, root: string): boolean {
  const { kind } = operation;
  if (kind === 'remove' || kind === 'set-attributes' || kind === 'set-extended') return false;
  const inside = pathsOf(operation).filter((path) => isWithin(path, root)).length;
  return kind === 'rename' ? inside === 1 : inside > 0;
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
