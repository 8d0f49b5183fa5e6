// Advisory locks: names that one client holds alone, or several together. Nothing else heeds them; the lease ends when its holder is gone.

import type { Ino, LogIndex } from '../base/ids.ts';

export type LockMode = 'exclusive' | 'shared';

/** One holder of a lock as others see it. */
export interface LockHolder {
  readonly path: string;
  readonly user: string;
  readonly mode: LockMode;
  /** Index at which it was taken: later holders have larger ones. */
  readonly taken: LogIndex;
  /** Until the lease ends, unless it is renewed. */
  readonly leftMs: number;
}

/** Mounts lock a file under a name of its inode in this folder, which is in no directory; `offshore lock` lists these names too. */
export const mountLockFolder = '/.mount-locks';

/** The file that a mount locks under this name; undefined for other names. */
export function lockedIno(path: string): Ino | undefined {
  const digits = path.startsWith(`${mountLockFolder}/`) ? /^\d{1,15}(?=\/|$)/.exec(path.slice(mountLockFolder.length + 1))?.[0] : undefined;
  return digits === undefined ? undefined : (Number(digits) as Ino);
}
