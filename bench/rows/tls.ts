// Measures the cost of TLS by alternating the same transfers between two closed clusters, one of which sends chunks
// over TLS.

import { rm } from 'node:fs/promises';
import { writeRandomFile } from '../../test/cluster/live-cluster.ts';
import type { Bench } from '../harness/bench.ts';
import type { Trial } from '../harness/contender.ts';
import { checkFetched } from '../harness/fetched-file.ts';
import { type OwnCluster, withOwnCluster } from '../harness/own-cluster.ts';
import { Race } from '../harness/race.ts';
import { writeRandomTree } from '../harness/random-tree.ts';
import type { Row } from './row.ts';
import { fetching } from './small-trees.ts';

const smallBytes = 4096;

export const tls: Row = {
  name: 'tls',
  about: 'upload and download of large and small files with chunks=tls; reference: a cluster with chunks=local',
  packages: [],
  async run(bench: Bench) {
    const { mib, files, rounds } = bench.sizes;
    const bytes = mib * 1024 * 1024;
    const sides = { ours: 'chunks=tls', reference: 'chunks=local' };
    const large = (verb: string): Race =>
      new Race({ name: `${verb} ${mib} MiB`, unit: 'MB/s', amount: bytes / 1e6, bytes, ...sides }, bench);
    const small = (verb: string): Race =>
      new Race(
        {
          name: `${verb} ${files} files of 4 KiB`,
          unit: 'files/s',
          amount: files,
          bytes: files * smallBytes,
          ...sides,
        },
        bench,
      );
    const races = [large('put'), large('get'), small('put'), small('get')] as const;
    const [file, source, target] = [`${bench.folder}/file`, `${bench.folder}/source`, `${bench.folder}/fetched`];
    await withOwnCluster(bench, {}, (secured) =>
      withOwnCluster(bench, { basePort: bench.basePort + 10 }, async (local) => {
        await secured.command('config', 'set', 'chunks', 'tls');
        for (const cluster of [secured, local]) await cluster.warmUp();
        const both = (trialFor: (cluster: OwnCluster) => Trial) => ({
          ours: trialFor(secured),
          reference: trialFor(local),
        });
        const commandTrial =
          (...args: readonly string[]) =>
          (cluster: OwnCluster): Trial => ({
            groups: () => cluster.groups,
            work: async () => void (await cluster.command(...args)),
          });
        for (let round = 0; round < rounds; round += 1) {
          const hash = await writeRandomFile(file, bytes);
          await writeRandomTree(source, { files, bytes: smallBytes });
          await races[0].round(both(commandTrial('put', '-q', file, `/large-${round}`)));
          await races[1].round(
            both((cluster) => ({
              ...commandTrial('get', '-q', `/large-${round}`, target)(cluster),
              check: () => checkFetched(target, hash),
            })),
          );
          await races[2].round(both(commandTrial('put', '-q', '-r', source, `/tree-${round}`)));
          await races[3].round(
            both((cluster) =>
              fetching(
                { bench, source },
                () => cluster.groups,
                (to) => cluster.command('get', '-q', '-r', `/tree-${round}`, to),
              ),
            ),
          );
          for (const path of [file, source]) await rm(path, { recursive: true });
        }
      }),
    );
    return races.map((race) => race.result());
  },
};
