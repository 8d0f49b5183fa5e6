// pjdfstest as a user who is not root: on a mount with that user's key, and on the local disk. Many checks need root and fail in both places,
// so what counts is that the same ones do.

import { chmodSync, chownSync } from 'node:fs';
import { Person } from '../access/people.ts';
import type { MountedCluster } from '../support/mounted-cluster.ts';
import type { Verdict } from './tap.ts';

export type Verdicts = ReadonlyMap<string, Verdict>;

export const ordinaryUid = 1000;

/** Of the mount, without the checks that fail on the local disk too. */
export async function asOrdinaryUser(
  { cluster, mnt, local }: MountedCluster,
  tryAll: (directory: string) => Promise<Verdicts>,
): Promise<Verdicts> {
  const alice = await Person.add(cluster, 'alice');
  chmodSync(cluster.path(''), 0o755);
  await cluster.must(['chown', 'alice:alice', '/']);
  chownSync(local, ordinaryUid, ordinaryUid);
  const onDisk = await tryAll(local);
  await alice.must(['mount', '--detach', mnt], {
    env: { SUDO_UID: String(ordinaryUid), SUDO_GID: String(ordinaryUid) },
  });
  // At the top, because some checks make the longest path that there can be.
  const mounted = await tryAll(mnt).finally(() => cluster.must(['umount', mnt]));
  return new Map(
    [...mounted].map(([file, { passed, failed }]) => {
      const there = onDisk.get(file)?.failed ?? new Map<number, string>();
      const differing = [
        ...[...failed].filter(([number]) => !there.has(number)),
        ...[...there]
          // The suite skips some files on file systems that it does not know by name.
          .filter(([number]) => !failed.has(number) && number <= passed + failed.size)
          .map(([number, said]) => [number, `fails on the local disk only: ${said}`] as const),
      ];
      return [file, { passed, failed: new Map(differing) }];
    }),
  );
}
