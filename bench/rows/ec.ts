// Erasure coding beside whole copies, on the same six seeders: up, down, and down while two of them are dead.

import { rm } from 'node:fs/promises';
import { writeRandomFile } from '../../test/cluster/live-cluster.ts';
import type { Bench } from '../harness/bench.ts';
import type { Trial } from '../harness/contender.ts';
import { checkFetched } from '../harness/fetched-file.ts';
import { withOwnCluster, type OwnCluster } from '../harness/own-cluster.ts';
import { Race } from '../harness/race.ts';
import type { Row } from './row.ts';

const classes = { ours: 'ec=4+2', reference: 'copies=3' } as const;
/** Of a file in both classes. */
const storedTimes = 6 / 4 + 3;
const dead = ['seeder-1', 'seeder-2'] as const;

export const ec: Row = {
  name: 'ec',
  about: 'upload and download of a large ec=4+2 file, and download with two of six seeders down; reference: copies=3 in the same cluster',
  packages: [],
  async run(bench: Bench) {
    const { mib } = bench.sizes;
    const bytes = mib * 1024 * 1024;
    const common = { unit: 'MB/s', amount: bytes / 1e6, bytes, ...classes } as const;
    const races = {
      put: new Race({ ...common, name: `put ${mib} MiB`, aim: 1 }, bench), get: new Race({ ...common, name: `get ${mib} MiB` }, bench),
      degraded: new Race({ ...common, name: `get ${mib} MiB without two of six seeders`, aim: 0.6 }, bench),
    };
    for (const rounds of bench.stints(storedTimes * mib / 1024)) {
      await withOwnCluster(bench, { seeders: 6 }, async (cluster) => {
        for (const storageClass of Object.values(classes)) {
          await cluster.command('mkdir', `/${storageClass}`);
          await cluster.command('policy', 'set', storageClass, `/${storageClass}`);
        }
        // Nothing is to be repaired while we measure.
        await cluster.command('config', 'set', 'down', '1h');
        for (const storageClass of Object.values(classes)) await cluster.warmUp(`/${storageClass}`);
        const source = `${bench.folder}/source`;
        const hashes: string[] = [];
        for (let round = 0; round < rounds; round += 1) {
          const both = { ours: '', reference: '' };
          for (const side of ['ours', 'reference'] as const) both[side] = `/${classes[side]}/${round}`;
          // Equal chunks of different classes are stored apart: neither finds what the other left.
          hashes.push(await writeRandomFile(source, bytes));
          const put = (to: string): Trial => ({ groups: () => cluster.groups, work: async () => void await cluster.command('put', '-q', source, to) });
          await races.put.round({ ours: put(both.ours), reference: put(both.reference) });
          await rm(source);
          await races.get.round(getting(bench, cluster, { round, hash: hashes[round] }));
        }
        await cluster.nodes('kill', ...dead);
        for (let round = 0; round < rounds; round += 1) await races.degraded.round(getting(bench, cluster, { round, hash: hashes[round] }));
      });
    }
    return Object.values(races).map((race) => race.result());
  },
};

function getting(bench: Bench, cluster: OwnCluster, file: { readonly round: number; readonly hash: string | undefined }): { readonly ours: Trial; readonly reference: Trial } {
  const target = `${bench.folder}/target`;
  const get = (storageClass: string): Trial => ({ groups: () => cluster.groups, work: async () => void await cluster.command('get', '-q', `/${storageClass}/${file.round}`, target), check: () => checkFetched(target, file.hash) });
  return { ours: get(classes.ours), reference: get(classes.reference) };
}
