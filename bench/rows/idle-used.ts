// Measures an idle cluster that has been used: it has quarantined chunks, old file versions and two connected mounts. A
// new cluster would hide most of the idle cost.

import { mkdir } from 'node:fs/promises';
import { pause } from '../../test/cluster/live-cluster.ts';
import { inlineFile } from '../../test/meta/state-world.ts';
import { processClient } from '../../test/support/process-client.ts';
import { whyNoMount } from '../../test/support/mounted-cluster.ts';
import type { Bench } from '../harness/bench.ts';
import { type OwnCluster, withOwnCluster } from '../harness/own-cluster.ts';
import { cpuSecondsOf, ownMiB, wakeUpsOf } from '../harness/process-usage.ts';
import { writeRandomTree } from '../harness/random-tree.ts';
import type { Result, Unit } from '../harness/result.ts';
import type { Row } from './row.ts';

const mounts = 2;
const versionsPerBatch = 100;
/** Smaller files share chunks. */
const ownChunkBytes = 65 * 1024;
const sampleSeconds = 30;
/** Excludes the background work that directly follows the last use, such as compaction. */
const settleSeconds = 20;

export const idleUsed: Row = {
  name: 'idle-used',
  about: 'CPU time, wake-ups and memory of six nodes that are idle after a workload, with two mounts; no reference',
  packages: [],
  async run(bench: Bench) {
    const figures = { cpu: [] as number[], wakeUps: [] as number[], memory: [] as number[] };
    await withOwnCluster(bench, {}, async (cluster) => {
      await populate(cluster, bench);
      const unmounts =
        whyNoMount() === undefined
          ? await Promise.all(Array.from({ length: mounts }, (_, at) => startMount(cluster, at)))
          : [];
      await pause(settleSeconds * 1000);
      const nodes = [...cluster.groups.values()];
      for (let round = 0; round < bench.sizes.rounds; round += 1) {
        bench.signal.throwIfAborted();
        const before = { cpu: cpuSecondsOf(cluster.groups), wakeUps: wakeUpsOf(nodes) };
        await pause(sampleSeconds * 1000);
        figures.cpu.push((100 * (cpuSecondsOf(cluster.groups) - before.cpu)) / sampleSeconds);
        figures.wakeUps.push((wakeUpsOf(nodes) - before.wakeUps) / sampleSeconds / nodes.length);
        figures.memory.push(nodes.reduce((sum, pid) => sum + ownMiB(pid), 0));
        bench.say(
          `${figures.cpu.at(-1)?.toFixed(1)} % of a core, ${figures.wakeUps.at(-1)?.toFixed(0)} wake-ups/s per node`,
        );
      }
      for (const unmount of unmounts) await unmount();
    });
    return [
      { ...resultOf('processor time of all nodes', '% of a core', figures.cpu), figureAim: 2 },
      resultOf('wake-ups of a node', '1/s', figures.wakeUps),
      { ...resultOf('memory of all nodes, without mapped files', 'MiB', figures.memory), figureAim: 900 },
    ];
  },
};

/** Leaves `files` deleted chunks and half as many old versions. */
async function populate(cluster: OwnCluster, { sizes: { files }, folder, signal }: Bench): Promise<void> {
  await writeRandomTree(`${folder}/tree`, { files, bytes: ownChunkBytes });
  await cluster.command('put', '-q', '-r', `${folder}/tree`, '/');
  await cluster.command('rm', '-r', '/tree');
  await cluster.command('config', 'set', 'collect-grace', '1s');
  await cluster.command('trash', 'empty', '--yes');
  await untilDeleted(cluster, files);
  const client = processClient(cluster.live.trackerUrls);
  for (let written = 0; written < files / 2; written += versionsPerBatch) {
    const versions = Array.from({ length: Math.min(versionsPerBatch, files / 2 - written) }, (_, at) =>
      inlineFile(`/file-${at % 10}`, `version ${written + at}`),
    );
    await client.files.run(versions, { signal });
  }
  await client.close();
}

/** Seeders delete unreferenced chunks asynchronously. */
async function untilDeleted(cluster: OwnCluster, files: number): Promise<void> {
  const copies = 3;
  for (let quarantined = 0; quarantined < copies * files; await pause(1000)) {
    const { seeders } = JSON.parse(await cluster.command('gc', 'status', '--json')) as {
      readonly seeders: readonly { readonly quarantinedChunks: number }[];
    };
    quarantined = seeders.reduce((sum, each) => sum + each.quarantinedChunks, 0);
  }
}

async function startMount(cluster: OwnCluster, at: number): Promise<() => Promise<void>> {
  const directory = cluster.live.path(`mount-${at}`);
  await mkdir(directory);
  await cluster.live.must(['mount', '--detach', directory]);
  return async () => void (await cluster.live.must(['umount', directory]));
}

function resultOf(name: string, unit: Unit, figures: readonly number[]): Result {
  return { name, unit, better: 'less', ours: { name: 'offshore', figures, peakMiB: {} } };
}
