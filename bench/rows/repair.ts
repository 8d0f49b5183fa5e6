// A seeder loses its disk, and an empty one takes its place: until everything is there again and proved. Beside it, the same bytes copied from disk to disk.

import { readdir, rm } from 'node:fs/promises';
import { limits } from '../../src/base/limits.ts';
import { pause, writeRandomFile } from '../../test/cluster/live-cluster.ts';
import type { Bench } from '../harness/bench.ts';
import { withOwnCluster } from '../harness/own-cluster.ts';
import { Race } from '../harness/race.ts';
import type { Row } from './row.ts';

export const repair: Row = {
  name: 'repair',
  about: 'repair after the loss of one of three seeders; reference: cp of the same bytes, then sync -f',
  packages: [],
  async run(bench: Bench) {
    const { rounds } = bench.sizes;
    // Finding out what is missing takes some seconds, however much it is.
    const mib = 2 * bench.sizes.mib;
    const bytes = mib * 1024 * 1024;
    const common = { unit: 'MB/s', amount: bytes / 1e6, bytes, reference: 'cp, sync -f' } as const;
    const paces = [
      { restFactor: 0, race: new Race({ ...common, name: `${mib} MiB of a lost seeder, without rests`, aim: 0.4 }, bench) },
      { restFactor: 2, race: new Race({ ...common, name: `${mib} MiB of a lost seeder, as usual`, note: 'repair is throttled to give clients priority' }, bench) },
    ];
    const [source, copy] = [`${bench.folder}/source`, `${bench.folder}/copy`];
    await writeRandomFile(source, bytes);
    await withOwnCluster(bench, {}, async (cluster) => {
      await cluster.command('put', '-q', source, '/data');
      await cluster.command('repair', '-q', '--wait');
      for (let round = 0; round < rounds; round += 1) {
        const victim = `seeder-${round % 3 + 1}`;
        for (const { restFactor, race } of paces) {
          await race.round({
            ours: { groups: () => cluster.groups, prepare: async () => {
              await cluster.command('config', 'set', 'rest-factor', String(restFactor));
              await cluster.nodes('kill', victim);
              // It waits to be let in, and so is not ready yet. Nobody is replaced who answered a moment ago.
              await cluster.nodes('start', victim, '--join');
              await pause(limits.suspectMs);
            }, work: async () => void await cluster.command('seeder', 'replace', '-q', '--yes', victim), check: async () => {
              await cluster.command('repair', '-q', '--wait');
              for (const name of await readdir(cluster.live.dir)) if (name.includes('.old-')) await rm(`${cluster.live.dir}/${name}`, { recursive: true });
            } },
            reference: { groups: () => new Map(), work: async () => {
              await bench.clients.run({ name: 'cp', program: 'cp', args: ['--reflink=never', source, copy] });
              await bench.clients.run({ name: 'sync', program: 'sync', args: ['-f', copy] });
            }, check: () => rm(copy) },
          });
        }
      }
    });
    return paces.map(({ race }) => race.result());
  },
};
