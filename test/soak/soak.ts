// Rounds of storm and calm: workers use the cluster all the time while nodes are harmed; then everybody is brought back, everything must become right, and what
// the nodes take is measured. History is kept for a minute only, so that pruning, collection and compaction never rest and the disks stay small.

import { seededRng } from '../../src/base/rng.ts';
import { withCluster } from '../cluster/live-cluster.ts';
import { encryptCluster } from '../encryption/turn-on.ts';
import { processClient } from '../support/process-client.ts';
import { calm } from './calm.ts';
import type { Diary } from './diary.ts';
import { FileWorker } from './file-worker.ts';
import { diskMiB, footprintOf } from './footprint.ts';
import { HeapFloor } from './heap-floor.ts';
import { LinkWorker } from './link-worker.ts';
import type { SoakOptions } from './options.ts';
import { Saboteur } from './saboteur.ts';
import { TreeWorker } from './tree-worker.ts';
import type { Worker } from './worker.ts';

const settings = { 'history-age': '1m', 'history-versions': '10', 'collect-grace': '1m', 'quarantine': '10s' };
/** Of each seeder. Small ones write small segments, so that space comes back soon. */
const capacity = '2G';
const diskMiBMax = 10 * 1024;

export function soak(options: SoakOptions, diary: Diary): Promise<void> {
  return withCluster({ seeders: options.seeders, gateways: 1, capacity }, async (cluster, over) => {
    if (options.encrypted) await encryptCluster(cluster);
    const wrong = (what: string): void => {
      // Whatever fails once the run is given up fails for that reason.
      if (over.aborted) return;
      diary.wrong(what);
      cluster.keep();
    };
    for (const [name, value] of Object.entries(settings)) await cluster.must(['config', 'set', name, value]);
    const deps = (who: number) => ({ cluster, rng: seededRng(options.seed * 100 + who), wrong, count: diary.countOperation });
    const clients = Array.from({ length: options.clients }, () => processClient(cluster.trackerUrls));
    const workers: readonly Worker[] = [
      ...clients.map(({ files }, i) => new FileWorker({ top: `/client-${i}` }, { ...deps(i), files })), new TreeWorker(deps(options.clients)), await LinkWorker.begin(deps(options.clients + 1)),
    ];
    const nodes = [...cluster.pids.keys()];
    const saboteur = new Saboteur({ ...options, nodes: nodes.filter((node) => !options.veterans.includes(node)) }, { ...deps(options.clients + 2), say: diary.say, count: diary.countFault });
    const heaps = new HeapFloor({ nodes: options.veterans }, { cluster });

    const endMs = performance.now() + options.minutes * 60_000;
    const round = async (): Promise<void> => {
      await storm([saboteur, heaps, ...workers], { ms: options.stormMinutes * 60_000, over });
      if (over.aborted) return;
      diary.rounds += 1;
      await calm({ cluster, nodes, workers, diary, wrong });
      for (const node of nodes) {
        const heap = heaps.of(node);
        diary.measured(node, { ...footprintOf(cluster, node, options.veterans.includes(node) ? 'all the time' : 'in parts'), ...(heap === undefined ? {} : { 'least heap MiB': heap }) });
      }
      if (diskMiB(cluster.dir) > diskMiBMax) wrong(`the cluster takes more than ${diskMiBMax} MiB of disk`);
    };
    // What is wrong is looked into best while it is fresh.
    while (performance.now() < endMs && diary.problems.length === 0 && !over.aborted) {
      await round().catch((error: unknown) => wrong(`the round was aborted: ${error instanceof Error ? error.stack : String(error)}`));
    }
    for (const growth of diary.growths()) wrong(growth);
    for (const client of clients) await client.close();
  });
}

async function storm(everybody: readonly Pick<Worker, 'run'>[], { ms, over }: { readonly ms: number; readonly over: AbortSignal }): Promise<void> {
  const end = new AbortController();
  const stop = (): void => end.abort();
  const timer = setTimeout(stop, ms);
  over.addEventListener('abort', stop);
  await Promise.all(everybody.map((each) => each.run(end.signal)));
  over.removeEventListener('abort', stop);
  clearTimeout(timer);
}
