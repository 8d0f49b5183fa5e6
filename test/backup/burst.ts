// Measures how much of the state a round reads after many changes and a crash of every tracker.

import { BackupRunner } from '../../src/backup/runner.ts';
import { totalBytes } from '../../src/base/bytes.ts';
import { backupDeps } from '../../src/roles/backup/targets.ts';
import type { LiveCluster } from '../cluster/live-cluster.ts';
import { fill } from '../large-state/fill.ts';
import { processClient } from '../support/process-client.ts';

/** The cluster has the target `usb`, whose newest point has the first `before` files of `fill`. */
export async function readShareAfterBurst(
  cluster: LiveCluster,
  { before, added }: { readonly before: number; readonly added: number },
): Promise<number> {
  await fill(cluster.trackerUrls, before + added, () => undefined);
  const trackers = [...cluster.pids.keys()].filter((name) => name.startsWith('tracker'));
  for (const verb of ['kill', 'start'] as const) await cluster.cluster(verb, ...trackers);
  let bytes = 0;
  const { files, close } = processClient(cluster.trackerUrls, {}, (send) => async (message, signal) => {
    const answer = await send(message, signal);
    if (message.path.startsWith('/v1/backups/')) bytes += totalBytes(answer.body);
    return answer;
  });
  const { signal } = new AbortController();
  try {
    await new BackupRunner({ ...backupDeps, files }).withTarget(
      { name: 'usb', waitMs: 60_000, cache: 'use' },
      signal,
      (job) => job.backUp(),
    );
    const roundBytes = bytes;
    await files.backups.withState(undefined, signal, async (state) => {
      for await (const _ of state.blocks({ after: undefined, through: undefined }));
    });
    return roundBytes / (bytes - roundBytes);
  } finally {
    await close();
  }
}
