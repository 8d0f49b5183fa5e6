// The cost of a quota on a mount, as every Kubernetes volume has one.

import { programs } from '../../test/programs/programs.ts';
import { pageCachePackages } from '../harness/page-cache.ts';
import { PairedRaces } from '../harness/paired-races.ts';
import { prepareProgram, trialOn } from './mounted-programs.ts';
import type { Row } from './row.ts';

export const volumeRow: Row = {
  name: 'volume',
  about: 'npm ci on a mount, below a quota; reference: the same without a quota',
  packages: [...programs.npm.packages, ...pageCachePackages],
  run(bench) {
    const races = new PairedRaces({ ours: 'with a quota', reference: 'without', aim: 1.2 }, bench);
    return races.run({}, async ({ ours, reference }) => {
      for (const cluster of [ours, reference]) await cluster.command('mkdir', '-p', '/volumes/v');
      await ours.command('quota', 'set', '/volumes/v', '--space=20G');
      const { name, run } = await prepareProgram(bench, 'npm');
      for (let round = 0; round < bench.sizes.rounds; round += 1)
        await races.round({ name, unit: 's', better: 'less', amount: 1 }, (cluster) => {
          const trial = trialOn(cluster, run, bench, `volumes/v/${round}`);
          return { ...trial, check: async () => trial.check?.().finally(() => cluster.unmount()) };
        });
    });
  },
};
