// The worlds that a seed can be played in.

import { runBackupSeed } from './backup/run-backup-seed.ts';
import { runRecoverySeed } from './recovery/run-recovery-seed.ts';
import { runClusterSeed } from './run-cluster-seed.ts';
import { runSeed } from './run-seed.ts';
import { runVolumeSeed } from './volumes/run-volume-seed.ts';

/** `trackers`: they alone, whose clients fight over one small tree. `cluster`: seeders too, and clients with real files. `closed`: the same with keys. `encrypted`: also with encrypted disks. `backup`: two backup runners. `volumes`: quotas under leases, and the CSI controller. `recovery`: wrong clocks, and one survivor. */
export const worlds = { recovery: runRecoverySeed, volumes: runVolumeSeed, backup: runBackupSeed, trackers: runSeed, cluster: runClusterSeed, closed: (seed: number, print?: (line: string) => void) => runClusterSeed(seed, print, 'closed'),
  encrypted: (seed: number, print?: (line: string) => void) => runClusterSeed(seed, print, 'encrypted') } as const;

export type WorldName = keyof typeof worlds;
