// Measures typical S3 requests: throughput compared with other object stores, and latency while a seeder is frozen.

import { rm } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { KiB, limits, MiB } from '../../src/base/limits.ts';
import { addS3Key } from '../../test/s3/s3-user.ts';
import type { Bench } from '../harness/bench.ts';
import { Contender } from '../harness/contender.ts';
import { withOwnCluster } from '../harness/own-cluster.ts';
import { type Problem, problemOf } from '../harness/problem.ts';
import type { Result } from '../harness/result.ts';
import { type Load, listings, S3Load, type Verb } from '../harness/s3-load.ts';
import { quotients, summarize } from '../harness/statistics.ts';
import { type ObjectStore, otherStores } from '../references/object-stores.ts';
import type { Row } from './row.ts';

export interface Workload extends Load {
  readonly name: string;
  readonly verb: Verb;
}

interface Entrant {
  readonly store: ObjectStore;
  readonly contenders: ReadonlyMap<Workload, Contender>;
  /** Why it dropped out. */
  problem?: Problem;
}

const ourStore: ObjectStore = {
  name: 'offshore',
  serve: (bench, use) =>
    withOwnCluster(bench, { s3: 1 }, async (cluster) =>
      use({ url: cluster.live.url('s3-1'), ...(await addS3Key(cluster.live)) }, () => cluster.groups),
    ),
};

export const objectStores: Row = {
  name: 'object-stores',
  about: 'small and medium S3 requests; references: Garage, MinIO and SeaweedFS, where they are on the PATH',
  packages: [],
  run: (bench) => compareStores(ourStore, otherStores, bench),
};

export async function compareStores(
  own: ObjectStore,
  references: readonly ObjectStore[],
  bench: Bench,
): Promise<readonly Result[]> {
  const workloads = workloadsOf(bench);
  const toEntrant = (store: ObjectStore): Entrant => ({
    store,
    contenders: new Map(
      workloads.map((work) => [
        work,
        new Contender(store.name, { amount: work.verb === 'list' ? listings : work.objects }, bench),
      ]),
    ),
  });
  const [ours, others] = [toEntrant(own), references.map(toEntrant)];
  const all = [ours, ...others];
  for (let round = 0; round < bench.sizes.rounds; round += 1) {
    const first = round % all.length;
    for (const entrant of [...all.slice(first), ...all.slice(0, first)].filter(({ problem }) => !problem)) {
      bench.say(`round ${round + 1}: ${entrant.store.name}`);
      await runWorkloads(entrant, bench).catch((error: unknown) => {
        if (entrant === ours || bench.signal.aborted) throw error;
        entrant.problem = problemOf(error);
      });
    }
  }
  return workloads.flatMap((work) => others.flatMap((other) => compare(work, { ours, other })));
}

export const frozenSeeder: Row = {
  name: 'frozen-seeder',
  about: 'the 99th percentile of small S3 requests, from the moment that one of three seeders is frozen',
  packages: [],
  async run(bench) {
    const load = { objects: Math.ceil(bench.sizes.files / 4), bytes: 4 * KiB, clients: 32 };
    const trials = (['GET', 'PUT'] as const).map((verb) => ({
      verb,
      contender: new Contender('offshore', { amount: 1 }, bench),
    }));
    for (let round = 0; round < bench.sizes.rounds; round += 1) {
      for (const { verb, contender } of trials) {
        await withOwnCluster(bench, { s3: 1 }, async ({ live, groups }) => {
          using client = new S3Load({ url: live.url('s3-1'), ...(await addS3Key(live)) }, bench.signal);
          await client.untilReady();
          await client.run('PUT', load);
          if (verb === 'GET') await untilMoved(bench);
          await client.run(verb, load);
          const work = async (): Promise<number> => {
            process.kill(Number(live.pid(`seeder-${1 + (round % 3)}`)), 'SIGSTOP');
            const times = (await client.run(verb, load)).toSorted((left, right) => left - right);
            return times[Math.floor(times.length * 0.99)] ?? 0;
          };
          await contender.measure({ groups: () => groups, work });
        });
      }
    }
    return trials.map(({ verb, contender }) => ({
      name: `${verb} 4 KiB, ${load.clients} clients, 99th percentile`,
      unit: 'ms',
      better: 'less',
      ours: contender.side(),
      figureAim: 1000,
    }));
  },
};

export function workloadsOf({ sizes: { files } }: Bench): readonly Workload[] {
  const workloads = (sizeLabel: string, load: Load, verbs: readonly Verb[]): readonly Workload[] =>
    verbs.map((verb) => ({
      ...load,
      verb,
      name: `${verb} ${verb === 'list' ? '100 keys' : sizeLabel}, ${load.clients} at once`,
    }));
  const share = (part: number): number => Math.ceil(files / part);
  return [
    ...workloads('4 KiB', { objects: share(4), bytes: 4 * KiB, clients: 32 }, ['PUT', 'GET', 'HEAD', 'list', 'DELETE']),
    ...workloads('4 KiB', { objects: share(40), bytes: 4 * KiB, clients: 1 }, ['PUT', 'GET']),
    ...workloads('1 MiB', { objects: share(40), bytes: MiB, clients: 8 }, ['PUT', 'GET']),
  ];
}

async function runWorkloads({ store, contenders }: Entrant, bench: Bench): Promise<void> {
  const [first] = contenders.keys();
  const serving = store.serve(bench, async (endpoint, groups) => {
    using client = new S3Load(endpoint, bench.signal);
    await client.untilReady();
    for (const verb of ['PUT', 'GET', 'DELETE'] as const) await client.run(verb, first as Load);
    for (const [work, contender] of contenders) {
      if (work.verb === 'GET' && work.bytes <= limits.bundledBytesMax) await untilMoved(bench);
      await contender.measure({ groups, work: async () => void (await client.run(work.verb, work)) });
    }
  });
  await serving.finally(() => rm(`${bench.folder}/store`, { recursive: true, force: true }));
}

/** Small objects leave the log within seconds, and these rows must measure reads from seeders. */
export function untilMoved({ signal }: Bench): Promise<void> {
  return pause(2 * limits.loggedBodyMs, undefined, { signal });
}

function compare(
  work: Workload,
  { ours, other }: { readonly ours: Entrant; readonly other: Entrant },
): readonly Result[] {
  const [ourContender, otherContender] = [ours.contenders.get(work), other.contenders.get(work)];
  if (ourContender === undefined || otherContender === undefined) return [];
  const common = {
    name: `${work.name}, beside ${otherContender.name}`,
    unit: 'operations/s',
    better: 'more',
    ours: ourContender.side(),
    note: `${other.store.name} ${other.store.durability}`,
  } as const;
  if (other.problem !== undefined) return [{ ...common, missing: { name: otherContender.name, ...other.problem } }];
  return [
    {
      ...common,
      reference: otherContender.side(),
      ratio: summarize(quotients(ourContender.samples, otherContender.samples)).median,
    },
  ];
}
