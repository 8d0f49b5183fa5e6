// Tells the cluster which folders this device syncs, for the list in the console. The list may be out of date, so a
// failure is ignored: an open cluster has no devices.

import { within } from '../../async/deadline.ts';
import type { Clock } from '../../base/clock.ts';
import { ignoreOffshoreError } from '../../base/errors.ts';
import { syncLimits as limits } from '../../base/limits/sync.ts';
import type { FolderState } from '../../model/synced-folder.ts';
import type { RemoteFiles } from '../remote-files.ts';

interface Folder {
  readonly local: string;
  readonly remote: string;
  readonly state: FolderState;
  readonly upToDateMs?: number | undefined;
}

export async function reportFolders(
  { accounts }: Pick<RemoteFiles, 'accounts'>,
  all: readonly Folder[],
  clock: Clock,
): Promise<void> {
  const shown = (path: string): string => path.slice(-limits.reportedPathMax).replace(/\p{C}/gu, '?');
  const folders = all.map(({ local, remote, state, upToDateMs }) => ({
    local: shown(local),
    remote: shown(remote),
    state,
    ...(upToDateMs !== undefined && {
      upToDateAgoMs: state === 'up-to-date' ? 0 : Math.max(0, Math.round(clock.wallMs() - upToDateMs)),
    }),
  }));
  const report = (signal: AbortSignal) => accounts.changeAccount({ kind: 'folders', folders }, signal);
  await within(new AbortController().signal, limits.reportWaitMs, clock, report).catch(ignoreOffshoreError);
}
