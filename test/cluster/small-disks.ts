// A cluster with small disks under some of its seeders: segments are small there, and a disk can be filled. Needs the right to mount a tmpfs.

import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { skip } from '../support/skip.ts';
import { unlessTold } from '../support/told-to-stop.ts';
import { LiveCluster, type ClusterOptions } from './live-cluster.ts';

export interface SmallDisks extends Pick<ClusterOptions, 'seeders' | 'shell'> {
  readonly mebibytes: number;
  /** The seeders that get a small disk. Default: all. */
  readonly only?: readonly string[];
}

/** Skips the test if a tmpfs cannot be mounted. */
export async function withSmallDisks(disks: SmallDisks, use: (cluster: LiveCluster) => Promise<void>): Promise<void> {
  const { mebibytes, only, ...options } = disks;
  const seeders = only ?? Array.from({ length: options.seeders ?? 3 }, (_, i) => `seeder-${i + 1}`);
  const mounted: string[] = [];
  const cluster = await LiveCluster.up({ ...options, trackers: 1, prepare: async (dir) => void mounted.push(...mount(dir, seeders, mebibytes)) });
  await unlessTold(async () => {
    if (mounted.length === seeders.length) await use(cluster);
    else skip('privilege', 'mounting a tmpfs is not permitted');
  }, async () => {
    await cluster.cluster('kill', ...seeders);
    for (const path of mounted) execFileSync('umount', ['-l', path]);
    await cluster.down();
  });
}

function mount(dir: string, seeders: readonly string[], mebibytes: number): readonly string[] {
  const mounted: string[] = [];
  try {
    for (const seeder of seeders) {
      const path = join(dir, seeder);
      mkdirSync(path, { recursive: true });
      execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${mebibytes}m`, 'tmpfs', path], { stdio: 'ignore' });
      mounted.push(path);
    }
  } catch {
    // Whoever asked sees how many there are.
  }
  return mounted;
}
