// An error that carries an errno for which the cluster has no error code.

import type { Errno } from './core/errno.ts';

export class ErrnoError extends Error {
  readonly errno: Errno;

  constructor(errno: Errno) {
    super(errno);
    this.errno = errno;
  }
}
