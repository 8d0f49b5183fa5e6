// What ten times as many files cost. Both clusters run throughout, and take turns.

import type { Bench } from '../harness/bench.ts';
import { type FilledCluster, withFilledCluster } from '../harness/filled-cluster.ts';
import { peaksByKind, type Result } from '../harness/result.ts';
import { quotients, summarize } from '../harness/statistics.ts';
import type { Row } from './row.ts';

/** By how much a cost may grow. */
const [oneOperation, wholeState] = [1.5, 12];
/** 1 GB. */
const trackerMiBMax = 953;

interface Cost<Prepared> {
  readonly name: string;
  readonly aim: number;
  readonly rounds: number;
  /** Calls of `work` in one turn. With several, the first round is not counted. */
  readonly calls?: number;
  readonly prepare?: (cluster: FilledCluster) => Promise<Prepared>;
  readonly work: (cluster: FilledCluster, prepared: Prepared) => Promise<void>;
}

export const scale: Row = {
  name: 'scale',
  about: 'operations, trackers, backups, fsck and memory with --inodes files; reference: a tenth of the files',
  packages: [],
  async run(bench) {
    const { inodes } = bench.sizes;
    let results: readonly Result[] = [];
    await withFilledCluster(bench, { inodes: inodes / 10, basePort: bench.basePort + 300 }, (small) =>
      withFilledCluster(bench, { inodes, basePort: bench.basePort }, async (large) => {
        results = await compare(bench, large, small);
      }),
    );
    return results;
  },
};

async function compare(bench: Bench, large: FilledCluster, small: FilledCluster): Promise<readonly Result[]> {
  const { rounds, operations } = bench.sizes;
  const [calls, changes, few] = [Math.ceil(operations / 16), Math.min(50_000, small.inodes / 20), Math.min(rounds, 3)];
  const results: Result[] = [];
  const add = (name: string, unit: Result['unit'], ours: number[], theirs: number[], aim: number): void => {
    const side = ({ inodes }: FilledCluster, figures: number[]) => ({ name: `${inodes} files`, figures, peakMiB: {} });
    const ratio = summarize(quotients(ours, theirs)).median;
    results.push({ name, unit, better: 'less', ours: side(large, ours), reference: side(small, theirs), ratio, aim });
    bench.say(`${name}: ${[ours, theirs].map((each) => each.map((one) => one.toFixed(1))).join(' and ')} ${unit}`);
  };
  const measure = async <Prepared>({ name, aim, calls = 1, prepare, work, ...cost }: Cost<Prepared>): Promise<void> => {
    const [ours, theirs] = [[] as number[], [] as number[]];
    for (let round = calls > 1 ? -1 : 0; round < cost.rounds; round += 1)
      for (const cluster of round % 2 === 0 ? [large, small] : [small, large]) {
        const prepared = (await prepare?.(cluster)) as Prepared;
        await Promise.all([large.settle(), small.settle()]);
        const startMs = performance.now();
        for (let call = 0; call < calls; call += 1) await work(cluster, prepared);
        const ms = (performance.now() - startMs) / calls;
        if (round >= 0) (cluster === large ? ours : theirs).push(calls > 1 ? ms * 1000 : ms / 1000);
      }
    add(name, calls > 1 ? 'µs' : 's', ours, theirs, aim);
  };
  const backUp = (cluster: FilledCluster) => cluster.backUp();
  await measure({ name: 'first backup', aim: wholeState, rounds: 1, work: backUp });
  await measure({ name: 'stat', aim: oneOperation, rounds, calls, work: (each) => each.stat() });
  await measure({ name: 'create', aim: oneOperation, rounds, calls, work: (each) => each.create() });
  await measure({ name: 'list 999 files', aim: oneOperation, rounds, calls: 200, work: (each) => each.list() });
  await measure({ name: 'fsck', aim: wholeState, rounds: few, work: (each) => each.check() });
  for (const cluster of [large, small]) await cluster.backUp();
  // Some rows of a change are keyed by a hash, and in a larger state fewer of them share a block.
  await measure({
    ...{ name: `backup round after ${changes} new files`, aim: wholeState, rounds: few, work: backUp },
    prepare: (each) => each.addFiles(changes),
  });
  await measure({
    ...{ name: `backup round after ${changes} edits at random`, aim: wholeState, rounds: 1, work: backUp },
    prepare: (each) => each.editFiles(changes),
  });
  const killed = { aim: wholeState, prepare: (each: FilledCluster) => each.killTracker() };
  await measure({ ...killed, name: 'starting a tracker', rounds: few, work: (each, name) => each.startTracker(name) });
  await measure({ ...killed, name: 'replacing a tracker', rounds: 1, work: (each, name) => each.replaceTracker(name) });
  const [ours, theirs] = [large, small].map(({ peaks }) => peaksByKind(Object.fromEntries(peaks)));
  for (const [role, mib] of ours ?? []) add(`peak memory: ${role}`, 'MiB', [mib], [theirs?.get(role) ?? 0], wholeState);
  const tracker = { name: `${large.inodes} files`, figures: [ours?.get('tracker') ?? Infinity], peakMiB: {} };
  return [
    ...results,
    { name: 'the largest tracker', unit: 'MiB', better: 'less', ours: tracker, figureAim: trackerMiBMax },
  ];
}
