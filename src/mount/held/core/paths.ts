// Paths as texts: what is in what.

import type { Operation } from '../../../model/operation.ts';
import { bucketsName } from '../../../model/s3.ts';

/** The directory that a path is in. */
export function parentOf(path: string): string {
  const end = path.lastIndexOf('/');
  return end <= 0 ? '/' : path.slice(0, end);
}

/** Whether a path is the other one, or below it. */
export function isWithin(path: string, top: string): boolean {
  return top === '/' || (path.startsWith(top) && (path.length === top.length || path[top.length] === '/'));
}

/** The last directory on the way to both. */
export function commonTop(left: string, right: string): string {
  let top = left;
  while (!isWithin(right, top)) top = parentOf(top);
  return top;
}

/** Where an operation happens. */
export function pathsOf(operation: Operation): readonly string[] {
  if ('from' in operation) return [operation.from, operation.to];
  return 'path' in operation ? [operation.path] : [];
}

/** There the trackers can refuse a change that the mount allows. */
export function isInBuckets(path: string): boolean {
  return isWithin(path, `/${bucketsName}`);
}
