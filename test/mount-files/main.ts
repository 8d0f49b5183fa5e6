// A differential test: makes the same random file operations on a mount and on a local disk, and requires identical
// results. Requires root and /dev/fuse.

import { bash, MountedCluster, whyNoMount } from '../support/mounted-cluster.ts';
import { processClient } from '../support/process-client.ts';
import { toldOptions, whole, wrongUse } from '../support/told-options.ts';
import { unlessTold } from '../support/told-to-stop.ts';
import { runSeed } from './run-seed.ts';

const name = 'mount-files';
const about = 'Reads, writes, maps, truncates and syncs a file on a mount and on a local disk, and compares them.';
const { seeds, seed, steps } = toldOptions(
  { name, about },
  { seeds: whole(50, 'number of seeds'), seed: whole(1, 'the first seed'), steps: whole(120, 'calls per seed') },
);
const skipReason = whyNoMount();
if (skipReason !== undefined) wrongUse(name, skipReason);

const starting = MountedCluster.up();
await unlessTold(
  async () => {
    const mounted = await starting;
    const client = processClient(mounted.cluster.trackerUrls);
    const targets = { mounted: mounted.mnt, local: mounted.local, remote: client.files };
    try {
      for (let currentSeed = seed; currentSeed < seed + seeds; currentSeed += 1) {
        // Each seed starts with a new mount.
        await mounted.whileMounted([], () => runSeed(currentSeed, steps, targets));
        if ((currentSeed - seed) % 10 === 9)
          process.stdout.write(`seeds ${seed} to ${currentSeed} behave as on a local disk\n`);
      }
    } finally {
      await client.close();
    }
    process.stdout.write(`${seeds} seeds of ${steps} calls: the mount behaves as a local disk\n`);
  },
  () =>
    starting.then(
      async (mounted) => {
        // An interrupted run leaves the directory mounted.
        await bash(`umount --lazy '${mounted.mnt}' 2> /dev/null`, '/');
        await mounted.down();
      },
      () => undefined,
    ),
);
