// Error numbers of Linux, as the kernel wants them in an answer. What a program cannot do anything about, a cluster that does not answer above all, is EIO.

import type { ErrorCodeName } from '../../base/error-codes.ts';
import { errnoOf } from '../../base/errno.ts';

export const errno = {
  EPERM: 1, ENOENT: 2, EINTR: 4, EIO: 5, ENXIO: 6, EAGAIN: 11, EACCES: 13, EBUSY: 16, EEXIST: 17, EXDEV: 18, ENOTDIR: 20, EISDIR: 21, EINVAL: 22, EFBIG: 27, ENOSPC: 28, EROFS: 30, EMLINK: 31,
  ERANGE: 34, EDEADLK: 35, ENAMETOOLONG: 36, ENOLCK: 37, ENOSYS: 38, ENOTEMPTY: 39, ELOOP: 40, ENODATA: 61, EILSEQ: 84, EOPNOTSUPP: 95, ESTALE: 116, EDQUOT: 122,
} as const;

export type Errno = keyof typeof errno;

export function errnoOfCode(code: ErrorCodeName): Errno {
  // The file that the kernel means is not there any more, or not where it was: the kernel looks once more (path_openat(), ESTALE).
  if (code === 'changed' || code === 'precondition-failed') return 'ESTALE';
  if (code === 'bad-request') return 'EINVAL';
  const name = errnoOf(code);
  return name !== undefined && name in errno ? (name as Errno) : 'EIO';
}
