// What the scopes of a key allow in S3. Trackers bound the role by whole buckets only, so this is where a folder and its rights count.

import { type Right, rights } from '../../model/access.ts';

export interface PathScope {
  /** Absent when its directory was removed. */
  readonly path?: string;
  readonly rights: readonly Right[];
}

/** `all`: every right on the whole bucket. `any`: some right somewhere in it. */
export type Needed = Right | 'all' | 'any';

/** `path`: of the bucket, with a slash and the key or prefix behind it. */
export function keyAllows(scopes: readonly PathScope[], needed: Needed, path: string): boolean {
  if (scopes.length === 0) return true;
  const within = (scope: PathScope): string => (scope.path === '/' ? '/' : `${scope.path}/`);
  const there = scopes.filter((scope) => scope.path !== undefined);
  const given = there.filter((scope) => path.startsWith(within(scope))).flatMap((scope) => scope.rights);
  if (needed === 'any') return given.length > 0 || there.some((scope) => within(scope).startsWith(path));
  return (needed === 'all' ? rights : [needed]).every((right) => given.includes(right));
}
