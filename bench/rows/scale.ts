// What more seeders and more clients change: there is no reference but ourselves with fewer.

import { rm } from 'node:fs/promises';
import { writeRandomFile } from '../../test/cluster/live-cluster.ts';
import type { Bench } from '../harness/bench.ts';
import { withOwnCluster, type OwnCluster } from '../harness/own-cluster.ts';
import { Race } from '../harness/race.ts';
import type { Result } from '../harness/result.ts';
import { portsOfReferences } from '../references/ports.ts';
import type { Row } from './row.ts';

/** Seeders and clients. */
const uploads = [[1, 1], [2, 1], [4, 1], [4, 2], [4, 4], [4, 8], [8, 1]] as const;
/** Together a client's worth of bytes, however many they are. */
const smallestMiB = 16;

export const moreSeeders: Row = {
  name: 'seeders',
  about: '1 to 8 seeders, 1 to 8 clients; reference: a smaller OFFSHORE cluster',
  packages: [],
  async run(bench: Bench) {
    const results: Result[] = [];
    // Fresh clusters each time: what is uploaded stays, and the disks are not for us alone.
    for (const [seeders, clients] of uploads) {
      await withOwnCluster(bench, { seeders: 1, basePort: portsOfReferences(bench) }, (one) => withOwnCluster(bench, { seeders }, async (cluster) => {
        for (const each of [one, cluster]) await each.warmUp();
        results.push(await uploading(bench, { cluster, seeders, clients }, one));
      }));
    }
    return results;
  },
};

async function uploading(bench: Bench, { cluster, seeders, clients }: { readonly cluster: OwnCluster; readonly seeders: number; readonly clients: number }, one: OwnCluster): Promise<Result> {
  const mib = Math.max(smallestMiB, Math.floor(bench.sizes.mib / 4 / clients));
  const sources = Array.from({ length: clients }, (_, number) => `${bench.folder}/source-${number}`);
  const whole = `${bench.folder}/source`;
  const race = new Race({ name: `put, ${seeders} seeders, ${clients} clients`, unit: 'MB/s', amount: clients * mib * 1.048576, reference: '1 seeder, 1 client' }, bench);
  for (let round = 0; round < bench.sizes.rounds; round += 1) {
    for (const source of sources) await writeRandomFile(source, mib * 1024 * 1024);
    await writeRandomFile(whole, clients * mib * 1024 * 1024);
    await race.round({
      ours: { groups: () => cluster.groups, work: async () => void await Promise.all(sources.map((source, number) => cluster.command('put', '-q', source, `/${number}-${round}`))) },
      reference: { groups: () => one.groups, work: async () => void await one.command('put', '-q', whole, `/${round}`) },
    });
  }
  for (const source of [...sources, whole]) await rm(source);
  return race.result();
}
