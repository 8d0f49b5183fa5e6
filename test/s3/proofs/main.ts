// `npm run prove -- s3-proofs`: what S3 promises beyond single requests, each on a fresh cluster of real processes.

import { mkdirSync } from 'node:fs';
import { type LiveCluster, withCluster } from '../../cluster/live-cluster.ts';
import { whyNoMount } from '../../support/mounted-cluster.ts';
import { toldOptions, whole } from '../../support/told-options.ts';
import { addS3Key, S3User } from '../s3-user.ts';
import { joinManyParts, listManyKeys } from './large.ts';
import { raceForLocks } from './lock-race.ts';
import { shareOneTree } from './shared-tree.ts';

const options = toldOptions(
  {
    name: 's3-proofs',
    about: 'Locks while the leader dies, one tree for S3, WebDAV, shell and mount, very many keys, and 10,000 parts.',
    names: ['locks', 'tree', 'keys', 'parts'],
  },
  {
    rounds: whole(1000, 'locks: how many'),
    steps: whole(300, 'tree: random steps'),
    seed: whole(1, 'tree: the seed'),
    keys: whole(1_002_000, 'keys: files and directories'),
  },
);

const say = (line: string): void => void process.stdout.write(`${line}\n`);

async function tree(cluster: LiveCluster, user: S3User): Promise<string> {
  const why = whyNoMount();
  if (why !== undefined) say(`SKIPPED: the mount: ${why}`);
  const point = why === undefined ? cluster.path('mounted') : undefined;
  if (point !== undefined) {
    mkdirSync(point);
    await cluster.must(['mount', '--detach', point]);
  }
  return shareOneTree(cluster, user, { ...options, point }).finally(() => point && cluster.must(['umount', point]));
}

const proofs = {
  locks: (cluster: LiveCluster, user: S3User) => raceForLocks(cluster, user, options.rounds),
  tree,
  keys: (cluster: LiveCluster, user: S3User) => listManyKeys(cluster, user, options.keys, say),
  parts: (_: LiveCluster, user: S3User) => joinManyParts(user),
};

for (const name of options.names) {
  // One tracker takes a million files three times as fast, and lists them no faster.
  const shape = name === 'locks' ? {} : { trackers: 1, seeders: 1 };
  say(
    `${name}: ${await withCluster({ ...shape, s3: 1, gateways: name === 'tree' ? 1 : 0 }, async (cluster) => proofs[name](cluster, new S3User(cluster.url('s3-1'), await addS3Key(cluster))))}`,
  );
}
say(`${options.names.length} passed, 0 failed`);
