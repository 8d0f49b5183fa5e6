// Runs pjdfstest as an unprivileged user, both on a mount with that user's key and on the local disk. Many checks
// require root, so the requirement is that the same checks fail in both places.

import { chmodSync, chownSync } from 'node:fs';
import { ShellUser } from '../access/shell-user.ts';
import type { MountedCluster } from '../support/mounted-cluster.ts';
import type { TapResult } from './tap.ts';

export type TapResults = ReadonlyMap<string, TapResult>;

export const ordinaryUid = 1000;

/** Returns the mount's results. A check counts as failed only if its result differs from the local disk. */
export async function asOrdinaryUser(
  { cluster, mnt, local }: MountedCluster,
  runAll: (directory: string) => Promise<TapResults>,
): Promise<TapResults> {
  const alice = await ShellUser.add(cluster, 'alice');
  chmodSync(cluster.path(''), 0o755);
  await cluster.must(['chown', 'alice:alice', '/']);
  chownSync(local, ordinaryUid, ordinaryUid);
  const onDisk = await runAll(local);
  await alice.must(['mount', '--detach', mnt], {
    env: { SUDO_UID: String(ordinaryUid), SUDO_GID: String(ordinaryUid) },
  });
  // Run in the root directory, because some checks create paths of the maximum length.
  const mounted = await runAll(mnt).finally(() => cluster.must(['umount', mnt]));
  return new Map(
    [...mounted].map(([file, { passed, failed }]) => {
      const localFailures = onDisk.get(file)?.failed ?? new Map<number, string>();
      const differing = [
        ...[...failed].filter(([number]) => !localFailures.has(number)),
        ...[...localFailures]
          // The suite skips some test files on file system types that it does not recognize.
          .filter(([number]) => !failed.has(number) && number <= passed + failed.size)
          .map(([number, message]) => [number, `fails on the local disk only: ${message}`] as const),
      ];
      return [file, { passed, failed: new Map(differing) }];
    }),
  );
}
