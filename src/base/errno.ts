// Which POSIX error a code of the table is, where there is one: for scripts that know the names, and for programs that use files through the kernel.

import type { ErrorCodeName } from './error-codes.ts';

export const errnos = {
  'not-found': 'ENOENT', 'exists': 'EEXIST', 'not-a-directory': 'ENOTDIR', 'is-a-directory': 'EISDIR', 'not-empty': 'ENOTEMPTY',
  'permission-denied': 'EACCES', 'key-refused': 'EACCES', 'disk-full': 'ENOSPC', 'quota-exceeded': 'EDQUOT', 'no-attribute': 'ENODATA', 'locked': 'EAGAIN', 'names-full': 'EMLINK', 'attributes-full': 'ENOSPC', 'path-too-long': 'ENAMETOOLONG', 'file-too-large': 'EFBIG', 'invalid-name': 'EINVAL',
  'too-many-links': 'ELOOP', 'symlink-in-path': 'ELOOP', 'into-itself': 'EINVAL', 'busy': 'EBUSY', 'timeout': 'ETIMEDOUT', 'unreachable': 'ECONNREFUSED',
  'aborted': 'EINTR', 'local-io': 'EIO', 'lease-lost': 'EIO',
} as const satisfies Partial<Record<ErrorCodeName, string>>;

export type ErrnoName = (typeof errnos)[keyof typeof errnos];

export function errnoOf(code: ErrorCodeName): ErrnoName | undefined {
  return code in errnos ? errnos[code as keyof typeof errnos] : undefined;
}
