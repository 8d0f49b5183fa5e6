// Measures the cost of a setting by alternating the same work between two running clusters that differ only in it.

import { rm } from 'node:fs/promises';
import { setTimeout } from 'node:timers/promises';
import { mustExist } from '../../src/base/assert.ts';
import { type ClusterOptions, writeRandomFile } from '../../test/cluster/live-cluster.ts';
import { fetching } from '../rows/small-trees.ts';
import type { Bench } from './bench.ts';
import type { Trial } from './contender.ts';
import { checkFetched } from './fetched-file.ts';
import { type OwnCluster, withOwnCluster } from './own-cluster.ts';
import { cpuSecondsOf } from './process-usage.ts';
import { Race, type RaceOptions } from './race.ts';
import { writeRandomTree } from './random-tree.ts';
import type { Result } from './result.ts';

type Sides = Pick<RaceOptions, 'ours' | 'reference' | 'aim'>;
type Clusters = Readonly<Record<'ours' | 'reference', OwnCluster>>;

const quiet = { windowMs: 300, cpuSecondsMax: 0.025, windowsMax: 10 };

export class PairedRaces {
  readonly #sides: Sides;
  readonly #bench: Bench;
  readonly #races = new Map<string, Race>();
  #clusters: Clusters | undefined;

  constructor(sides: Sides, bench: Bench) {
    this.#sides = sides;
    this.#bench = bench;
  }

  async run(options: ClusterOptions, use: (clusters: Clusters) => Promise<void>): Promise<readonly Result[]> {
    const bench = this.#bench;
    await withOwnCluster(bench, options, (ours) =>
      withOwnCluster(bench, { ...options, basePort: bench.basePort + 10 }, (reference) => {
        this.#clusters = { ours, reference };
        return use(this.#clusters);
      }),
    );
    return [...this.#races.values()].map((race) => race.result());
  }

  /** One round of the race with this name. */
  round(
    options: Omit<RaceOptions, 'reference'>,
    trialOf: (cluster: OwnCluster) => Omit<Trial, 'groups'>,
  ): Promise<void> {
    const race = this.#races.get(options.name) ?? new Race({ ...this.#sides, ...options }, this.#bench);
    this.#races.set(options.name, race);
    const { ours, reference } = mustExist(this.#clusters, 'the clusters are running');
    const trial = (cluster: OwnCluster): Trial => {
      const given = trialOf(cluster);
      const prepare = async (): Promise<void> => {
        await given.prepare?.();
        await untilQuiet([ours, reference]);
      };
      return { groups: () => cluster.groups, ...given, prepare };
    };
    return race.round({ ours: trial(ours), reference: trial(reference) });
  }

  /** All rounds of uploading and downloading a large file and many small ones, with random content. */
  async transfers(): Promise<void> {
    const bench = this.#bench;
    const { mib, files, rounds } = bench.sizes;
    const bytes = mib * 1024 * 1024;
    const large = (verb: string) => ({ name: `${verb} ${mib} MiB`, unit: 'MB/s', amount: bytes / 1e6, bytes }) as const;
    const small = (verb: string) =>
      ({ name: `${verb} ${files} files of 4 KiB`, unit: 'files/s', amount: files, bytes: files * 4096 }) as const;
    const [file, source, target] = [`${bench.folder}/file`, `${bench.folder}/source`, `${bench.folder}/fetched`];
    const command =
      (...args: readonly string[]) =>
      (cluster: OwnCluster) => ({ work: async () => void (await cluster.command(...args)) });
    for (const cluster of Object.values(this.#clusters ?? {}) as OwnCluster[]) await cluster.warmUp();
    for (let round = 0; round < rounds; round += 1) {
      const hash = await writeRandomFile(file, bytes);
      await writeRandomTree(source, { files, bytes: 4096 });
      await this.round(large('put'), command('put', '-q', file, `/large-${round}`));
      await this.round(large('get'), (cluster) => ({
        ...command('get', '-q', `/large-${round}`, target)(cluster),
        check: () => checkFetched(target, hash),
      }));
      await this.round(small('put'), command('put', '-q', '-r', source, `/tree-${round}`));
      await this.round(small('get'), (cluster) =>
        fetching(
          { bench, source },
          () => cluster.groups,
          (to) => cluster.command('get', '-q', '-r', `/tree-${round}`, to),
        ),
      );
      for (const path of [file, source]) await rm(path, { recursive: true });
    }
  }
}

/** A cluster flushes and compacts after its turn, which would be charged to the next turn of the other cluster. */
async function untilQuiet(clusters: readonly OwnCluster[]): Promise<void> {
  const cpuSeconds = (): number => clusters.reduce((sum, { groups }) => sum + cpuSecondsOf(groups), 0);
  for (let window = 0; window < quiet.windowsMax; window += 1) {
    const before = cpuSeconds();
    await setTimeout(quiet.windowMs);
    if (cpuSeconds() - before <= quiet.cpuSecondsMax) return;
  }
}
