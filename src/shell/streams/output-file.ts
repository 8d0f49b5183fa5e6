// Files that output goes to, for `>`, `>>` and `tee`: a path of this machine, or with `offshore:` before it one of the cluster, which
// appears whole when the command succeeded.

import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { toFailure } from '../failure.ts';
import { LocalFileSink } from '../files/local-files.ts';
import { resolveLocal } from '../files/local-paths.ts';
import { RemoteFileSink } from './remote-sink.ts';
import type { ShellSession } from '../session.ts';

export const remotePrefix = 'offshore:';

export type OutputFile = LocalFileSink | RemoteFileSink;

export async function openOutput(session: ShellSession, target: string, how: 'write' | 'append', signal: AbortSignal): Promise<OutputFile> {
  if (target.startsWith(remotePrefix)) {
    return RemoteFileSink.open(session, { typed: target.slice(remotePrefix.length), how }, signal);
  }
  try {
    return await LocalFileSink.open(redirectedPath(session, target), how);
  } catch (error) {
    throw withName(error, target);
  }
}

/** Every one of them, also when one cannot be finished; the first error is thrown afterwards. */
export async function closeAll(files: readonly { close(how: 'publish' | 'discard'): Promise<void> }[], how: 'publish' | 'discard'): Promise<void> {
  const closed = await Promise.allSettled(files.map((file) => file.close(how)));
  const failed = closed.find((each) => each.status === 'rejected');
  if (failed !== undefined) throw failed.reason;
}

export function redirectedPath(session: ShellSession, target: string): string {
  if (target === '') throw new OffshoreError('not-found', {});
  return resolveLocal(session.localCwd, target, session.lookup('HOME'));
}

/** Errors of a redirection say which file they are about. */
export function withName(error: unknown, target: string): unknown {
  const failure = toFailure(error);
  return isOffshoreError(error) ? new OffshoreError(error.code, error.details, { cause: error, message: `${target}: ${failure.text}` }) : error;
}
