// `npm run prove -- s3-proofs` checks the S3 guarantees that span several requests, each on a new live cluster.

import { mkdirSync } from 'node:fs';
import { type LiveCluster, withCluster } from '../../cluster/live-cluster.ts';
import { whyNoMount } from '../../support/mounted-cluster.ts';
import { toldOptions, whole } from '../../support/told-options.ts';
import { addS3Key, S3User } from '../s3-user.ts';
import { completeLargeUpload, listManyKeys } from './large.ts';
import { raceForLocks } from './lock-race.ts';
import { checkSharedTree } from './shared-tree.ts';

const options = toldOptions(
  {
    name: 's3-proofs',
    about: 'Tests S3 locks during failover, consistency across interfaces, large listings, and 10,000-part uploads.',
    names: ['locks', 'tree', 'keys', 'parts'],
  },
  {
    rounds: whole(1000, 'locks: number of rounds'),
    steps: whole(300, 'tree: number of random steps'),
    seed: whole(1, 'tree: random seed'),
    keys: whole(1_002_000, 'keys: number of files and directories'),
  },
);

const print = (line: string): void => void process.stdout.write(`${line}\n`);

async function tree(cluster: LiveCluster, user: S3User): Promise<string> {
  const noMountReason = whyNoMount();
  if (noMountReason !== undefined) print(`SKIPPED: the mount: ${noMountReason}`);
  const mountPoint = noMountReason === undefined ? cluster.path('mounted') : undefined;
  if (mountPoint !== undefined) {
    mkdirSync(mountPoint);
    await cluster.must(['mount', '--detach', mountPoint]);
  }
  return checkSharedTree(cluster, user, { ...options, mountPoint }).finally(
    () => mountPoint && cluster.must(['umount', mountPoint]),
  );
}

const proofs = {
  locks: (cluster: LiveCluster, user: S3User) => raceForLocks(cluster, user, options.rounds),
  tree,
  keys: (cluster: LiveCluster, user: S3User) => listManyKeys(cluster, user, options.keys, print),
  parts: (_: LiveCluster, user: S3User) => completeLargeUpload(user),
};

for (const name of options.names) {
  // A single tracker creates a million files three times as fast, and does not affect the speed of listing.
  const clusterOptions = { trackers: name === 'locks' ? 3 : 1, seeders: 1, shell: 'in-process' } as const;
  print(
    `${name}: ${await withCluster({ ...clusterOptions, s3: 1, gateways: name === 'tree' ? 1 : 0 }, async (cluster) => proofs[name](cluster, new S3User(cluster.url('s3-1'), await addS3Key(cluster))))}`,
  );
}
print(`${options.names.length} passed, 0 failed`);
