// An edit changes a file in place, so it requires *w* on the file. The trackers cannot distinguish it from replacing
// the file, which *wx* on the directory allows.

import { OffshoreError } from '../../base/errors.ts';
import { permits } from '../../model/permission.ts';
import type { RemoteFiles } from '../remote-files.ts';
import { statIfThere } from '../stat-if-there.ts';

export async function mustBeWritable(files: RemoteFiles, path: string, signal: AbortSignal): Promise<void> {
  const user = await files.access.me(signal);
  if (user === undefined || user.uid === 0) return;
  const node = await statIfThere(files, path, 'final-symlink', signal);
  if (node?.kind === 'file' && !permits(user, node, 'w')) throw new OffshoreError('permission-denied', { path });
}
