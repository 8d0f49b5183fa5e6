// The cost of encryption at rest and of compression: the work of the other rows, on a cluster with and one without.

import { resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { limits } from '../../src/base/limits.ts';
import { encryptCluster } from '../../test/encryption/turn-on.ts';
import { addS3Key } from '../../test/s3/s3-user.ts';
import { processClient } from '../../test/support/process-client.ts';
import type { ClusterOptions } from '../../test/cluster/live-cluster.ts';
import type { Bench } from '../harness/bench.ts';
import type { OwnCluster } from '../harness/own-cluster.ts';
import { pageCachePackages } from '../harness/page-cache.ts';
import { PairedRaces } from '../harness/paired-races.ts';
import { listings, S3Load } from '../harness/s3-load.ts';
import { contestsOf, directoriesOf } from './meta-contests.ts';
import { amountOf, clientCount, everybody } from './meta.ts';
import { prepareProgram, trialOn } from './mounted-programs.ts';
import { untilMoved, workloadsOf } from './object-stores.ts';
import type { Row } from './row.ts';

type Measure = (races: PairedRaces, clusters: readonly OwnCluster[], bench: Bench) => Promise<void>;

function encryptionRow(name: string, options: ClusterOptions, measure: Measure): Row {
  return {
    name: `encrypted-${name}`,
    about: `${name} with encrypted disks; reference: a cluster without encryption`,
    packages: name.startsWith('mount') ? [...pageCachePackages, 'sqlite3', 'postgresql'] : [],
    run(bench) {
      const races = new PairedRaces({ ours: 'encrypted', reference: 'unencrypted', aim: 0.85 }, bench);
      return races.run(options, async ({ ours, reference }) => {
        await encryptCluster(ours.live);
        await measure(races, [ours, reference], bench);
      });
    },
  };
}

const s3Requests: Measure = async (races, clusters, bench) => {
  const clients = new Map<OwnCluster, S3Load>();
  try {
    for (const cluster of clusters)
      clients.set(
        cluster,
        new S3Load({ url: cluster.live.url('s3-1'), ...(await addS3Key(cluster.live)) }, bench.signal),
      );
    for (const client of clients.values()) await client.untilReady();
    for (const load of workloadsOf(bench)) {
      if (load.verb === 'GET' && load.bytes <= limits.bundledBytesMax) await untilMoved(bench);
      const amount = load.verb === 'list' ? listings : load.objects;
      for (let runsBack = bench.sizes.rounds - 1; runsBack >= 0; runsBack -= 1) {
        await races.round({ name: load.name, unit: 'operations/s', amount }, (cluster) => ({
          work: async () => void (await clients.get(cluster)?.run(load.verb, load, runsBack)),
        }));
      }
    }
  } finally {
    for (const client of clients.values()) client[Symbol.dispose]();
  }
};

const metadata: Measure = async (races, clusters, bench) => {
  const clients = new Map(
    clusters.map((cluster) => [
      cluster,
      Array.from({ length: clientCount }, () => processClient(cluster.live.trackerUrls)),
    ]),
  );
  try {
    for (let round = 0; round < bench.sizes.rounds; round += 1) {
      const placesOf = (cluster: OwnCluster) =>
        (clients.get(cluster) ?? []).map(({ files }, number) => ({ by: files, place: `/round-${round}/${number}` }));
      await Promise.all(
        clusters.flatMap(placesOf).map(({ by, place }) => by.run(directoriesOf(place), { signal: bench.signal })),
      );
      // The last contest differs from the one before only for etcd.
      for (const { race, ours } of contestsOf(bench, clientCount).slice(0, -1))
        await races.round({ name: race.name, unit: 'operations/s', amount: amountOf(ours) }, (cluster) => ({
          work: () => everybody(placesOf(cluster), ours),
        }));
    }
  } finally {
    for (const client of [...clients.values()].flat()) await client.close();
  }
};

const onMount =
  (...scripts: readonly string[]): Measure =>
  async (races, _clusters, bench) => {
    for (const script of scripts) {
      const { name, run } = await prepareProgram(bench, script);
      for (let round = 0; round < bench.sizes.rounds; round += 1)
        await races.round({ name, unit: 's', better: 'less', amount: 1, aim: 1.17 }, (cluster) => {
          const trial = trialOn(cluster, run, bench, `${script}-${round}`);
          return { ...trial, check: async () => trial.check?.().finally(() => cluster.unmount()) };
        });
    }
  };

const compression: Row = {
  name: 'compression',
  about:
    "the space of this project's sources, and transfers of random data, with compression on; reference: a cluster without",
  packages: [],
  run(bench) {
    const races = new PairedRaces({ ours: 'compression on', reference: 'compression off', aim: 0.95 }, bench);
    return races.run({}, async ({ ours }) => {
      await ours.command('config', 'set', 'compression', 'on');
      await setTimeout(3 * limits.heartbeatMs);
      await ours.command('put', '-rq', resolve('src'), resolve('bench'), resolve('scripts'), '/');
      await setTimeout(3 * limits.heartbeatMs);
      const { chunkBytes, savedBytes = 0 } = JSON.parse(await ours.command('df', '--json'));
      bench.say(`source trees take ${(1 - savedBytes / chunkBytes).toFixed(2)} of their size`);
      if (2 * savedBytes < chunkBytes) throw new Error('source trees must take at most half the space');
      await races.transfers();
    });
  },
};

export const atRestRows: readonly Row[] = [
  encryptionRow('transfers', {}, (races) => races.transfers()),
  encryptionRow('s3', { s3: 1 }, s3Requests),
  encryptionRow('metadata', { seeders: 0 }, metadata),
  encryptionRow('mount', {}, onMount('sqlite', 'postgres')),
  // Its turns take about a second, so it needs more rounds.
  encryptionRow('mount-reads', {}, onMount('reads')),
  compression,
];
