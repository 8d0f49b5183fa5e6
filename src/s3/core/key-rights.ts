// Evaluates the scopes of an access key for S3. Trackers restrict the role only by whole buckets, so directories and
// their rights are enforced here.

import { type Right, rights } from '../../model/access.ts';

export interface PathScope {
  /** Absent when its directory was removed. */
  readonly path?: string;
  readonly rights: readonly Right[];
}

/** `all`: every right on the whole bucket. `any`: some right somewhere in it. */
export type RequiredRight = Right | 'all' | 'any';

/** `path`: the bucket's path, followed by a slash and the key or prefix. */
export function keyAllows(scopes: readonly PathScope[], needed: RequiredRight, path: string): boolean {
  if (scopes.length === 0) return true;
  const prefixOf = (scope: PathScope): string => (scope.path === '/' ? '/' : `${scope.path}/`);
  const existing = scopes.filter((scope) => scope.path !== undefined);
  const granted = existing.filter((scope) => path.startsWith(prefixOf(scope))).flatMap((scope) => scope.rights);
  if (needed === 'any') return granted.length > 0 || existing.some((scope) => prefixOf(scope).startsWith(path));
  return (needed === 'all' ? rights : [needed]).every((right) => granted.includes(right));
}
