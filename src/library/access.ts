// Implements `access`. It asks the trackers to try the operation, because grants and the scopes of a key decide as well
// as modes.

import { constants } from 'node:fs';
import { OffshoreError } from '../base/errors.ts';
import type { RemoteFiles } from '../client/remote-files.ts';
import { statIfThere } from '../client/stat-if-there.ts';

/** Nothing is created under this name. */
const probeName = '.offshore-access';

export async function mustAccess(files: RemoteFiles, path: string, mode: number, signal: AbortSignal): Promise<void> {
  const node = await files.stat(path, 'final-symlink', signal);
  const isDirectory = node.kind === 'directory';
  const inner = `${path === '/' ? '' : path}/${probeName}`;
  if (mode & constants.R_OK) {
    if (isDirectory) for await (const _ of files.list(path, signal, probeName)) break;
    else await files.open(path, signal);
  }
  if (mode & constants.W_OK) await files.checkUpload(isDirectory ? inner : path, 0, { signal, asks: 'always' });
  if (mode & constants.X_OK) {
    if (isDirectory) await statIfThere(files, inner, 'never', signal);
    else if ((node.mode & 0o111) === 0) throw new OffshoreError('permission-denied', { path });
  }
}
