// Converts the client's errors to the form that users of `node:fs` expect. Errors from the caller's own code pass unchanged.

import { errnoOf } from '../base/errno.ts';
import type { ErrorCodeName } from '../base/error-codes.ts';
import { hintOf, isOffshoreError } from '../base/errors.ts';
import type { FileSystemError } from './api.ts';

export interface CallName {
  readonly name: string;
  readonly path?: string;
}

const moreErrnos: Partial<Record<ErrorCodeName, string>> = {
  'bad-option': 'EINVAL',
  'bad-request': 'EINVAL',
  'same-file': 'EINVAL',
  'precondition-failed': 'ESTALE',
  changed: 'ESTALE',
  pruned: 'ENOENT',
  overloaded: 'EAGAIN',
  'no-tracker': 'ECONNREFUSED',
  'wrong-cluster': 'EACCES',
  'version-unsupported': 'ENOTSUP',
};

export function toPublicError(error: unknown, call: CallName): unknown {
  if (!isOffshoreError(error)) return error;
  const code = errnoOf(error.code) ?? moreErrnos[error.code] ?? 'EIO';
  const [path, hint] = [error.details['path'] ?? call.path, hintOf(error)];
  const message = `${code}: ${error.message}, ${call.name}${typeof path === 'string' ? ` '${path}'` : ''}`;
  return Object.assign(new Error(message, error.cause === undefined ? {} : { cause: error.cause }), {
    name: error.code === 'aborted' ? 'AbortError' : 'OffshoreError',
    code,
    offshoreCode: error.code,
    ...(typeof path === 'string' && { path }),
    ...(hint !== undefined && { hint }),
  }) satisfies FileSystemError;
}
