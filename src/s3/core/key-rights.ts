// Evaluates the scopes of an access key for S3. Trackers restrict the role only by whole buckets, so directories and
// their rights are enforced here.

import { type Right, rights } from '../../model/access.ts';

export interface PathScope {
  /** Absent when its directory was removed. */
  readonly path?: string;
  readonly rights: readonly Right[];
}

/** `all`: every right on the whole bucket. `any`: some right somewhere in it. */
export type Needed = Right | 'all' | 'any';

/** `path`: the bucket's path, followed by a slash and the key or prefix. */
export function keyAllows(scopes: readonly PathScope[], needed: Needed, path: string): boolean {
  if (scopes.length === 0) return true;
  const within = (scope: PathScope): string => (scope.path === '/' ? '/' : `${scope.path}/`);
  const there = scopes.filter((scope) => scope.path !== undefined);
  const given = there.filter((scope) => path.startsWith(within(scope))).flatMap((scope) => scope.rights);
  if (needed === 'any') return given.length > 0 || there.some((scope) => within(scope).startsWith(path));
  return (needed === 'all' ? rights : [needed]).every((right) => given.includes(right));
}
