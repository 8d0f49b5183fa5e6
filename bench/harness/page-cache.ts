// Evicts files from the page cache, so that a benchmark reads them from disk as it would after a reboot.

import type { Bench } from './bench.ts';
import { fillerName } from './free-memory.ts';

export const pageCachePackages = ['vmtouch'] as const;

/** Evicts every file of the row, including the servers' data. Dentries and inodes stay cached. */
export async function evictFiles({ folder, clients }: Bench): Promise<void> {
  // Dirty pages cannot be evicted.
  await clients.run({ program: 'sync', args: ['-f', folder] });
  await clients.run({ program: 'vmtouch', args: ['-q', '-e', '-F', '-i', fillerName, folder] });
}
