// Locks of programs that edit files by WebDAV. They last as long as was asked for, may cover a tree, and bind only the changes that ask to heed them.
// Format level 4.

import type { LockMode } from './lock.ts';

export interface EditLockWish {
  /** 32 hex digits. */
  readonly token: string;
  readonly mode: LockMode;
  readonly depth: 'itself' | 'tree';
  readonly lastsMs: number;
  /** What the program says about its user. */
  readonly note: string;
}

export type EditLockStep =
  /** Takes a lock, or renews it. */
  | ({ readonly kind: 'take' } & EditLockWish)
  | { readonly kind: 'drop'; readonly token: string }
  /** Ends all locks on the path; for the owner of the file. */
  | { readonly kind: 'break' }
  /** Refused with `locked` unless the user has one of these tokens for each lock in the way. `name`: the name comes or goes, so a lock on its directory counts too. */
  | { readonly kind: 'heed'; readonly change: 'node' | 'name'; readonly tokens: readonly string[] };

/** One that has ended, with `leftMs` 0, counts again for its holder while no other client has locked or changed the file. */
export interface EditLock extends EditLockWish {
  readonly path: string;
  readonly user: string;
  readonly leftMs: number;
}

/** From the root down to the directory that the path is in. */
export function pathsAbove(path: string): readonly string[] {
  const names = path.split('/').slice(1, -1);
  return path === '/' ? [] : ['/', ...names.map((_, at) => `/${names.slice(0, at + 1).join('/')}`)];
}

export function isBelow(path: string, top: string): boolean {
  return path !== top && path.startsWith(top === '/' ? top : `${top}/`);
}
