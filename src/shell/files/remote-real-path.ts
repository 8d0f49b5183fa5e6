// Resolves the symbolic links in a directory's path, to check whether one directory is inside another.

import { joinPath } from '../../base/fs-path.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import { resolveRemote } from '../core/remote-path.ts';

export async function remoteRealPath(
  files: Pick<RemoteFiles, 'stat'>,
  path: string,
  signal: AbortSignal,
): Promise<string> {
  let remaining = path.split('/').filter((name) => name !== '');
  let real = '/';
  for (let hops = 0; remaining.length > 0; ) {
    const [name = '', ...rest] = remaining;
    const next = joinPath(real, name);
    const node = await files.stat(next, 'never', signal);
    remaining = rest;
    if (node.kind !== 'symlink') {
      real = next;
      continue;
    }
    hops += 1;
    if (hops > limits.symlinkHopsMax) throw new OffshoreError('too-many-links', { path });
    remaining = [
      ...resolveRemote(real, node.target ?? '')
        .split('/')
        .filter((each) => each !== ''),
      ...rest,
    ];
    real = '/';
  }
  return real;
}
