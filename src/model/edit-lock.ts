// WebDAV edit locks. A lock lasts for the requested time, may cover a subtree, and blocks only changes that ask for a
// lock check. Format level 4.

import type { LockMode } from './lock.ts';

export interface EditLockOptions {
  /** 32 hex digits. */
  readonly token: string;
  readonly mode: LockMode;
  readonly depth: 'itself' | 'tree';
  readonly lastsMs: number;
  /** The client's description of the lock's owner. */
  readonly note: string;
}

export type EditLockStep =
  /** Acquires or renews a lock. */
  | ({ readonly kind: 'take' } & EditLockOptions)
  | { readonly kind: 'drop'; readonly token: string }
  /** Removes all locks on the path. Intended for the file's owner. */
  | { readonly kind: 'break' }
  /**
   * Checks the locks: fails with `locked` unless the user has one of these tokens for each conflicting lock. `name`:
   * the name is created or removed, so a lock on its directory applies too.
   */
  | { readonly kind: 'heed'; readonly change: 'node' | 'name'; readonly tokens: readonly string[] };

/**
 * An expired lock (`leftMs` is 0) remains usable by its holder as long as no other client has locked or changed the
 * file.
 */
export interface EditLock extends EditLockOptions {
  readonly path: string;
  readonly user: string;
  readonly leftMs: number;
}

/** The ancestors of a path, from the root down to its parent. */
export function ancestorPaths(path: string): readonly string[] {
  const names = path.split('/').slice(1, -1);
  return path === '/' ? [] : ['/', ...names.map((_, at) => `/${names.slice(0, at + 1).join('/')}`)];
}

export function isBelow(path: string, root: string): boolean {
  return path !== root && path.startsWith(root === '/' ? root : `${root}/`);
}
