// After a storm: everybody comes back, and everything must be right, as the workers know it and as the cluster says itself.

import { until } from '../cluster/cluster-status.ts';
import type { LiveCluster } from '../cluster/live-cluster.ts';
import type { Diary } from './diary.ts';
import { isRunning } from './saboteur.ts';
import type { Worker } from './worker.ts';

const wholeSecondsMax = 600;

interface Calm {
  readonly cluster: LiveCluster;
  readonly nodes: readonly string[];
  readonly workers: readonly Worker[];
  readonly diary: Diary;
  readonly wrong: (what: string) => void;
}

export async function calm({ cluster, nodes, workers, diary, wrong }: Calm): Promise<void> {
  for (const node of nodes) if (!isRunning(cluster.pid(node))) wrong(`${node} exited unexpectedly`);
  const must = async (...words: readonly string[]): Promise<void> => {
    const { code, stdout, stderr } = await cluster.run(words, { timeoutMs: wholeSecondsMax * 1000 });
    if (code !== 0) wrong(`${words.join(' ')} exits ${code}: ${stdout.slice(-2000)}${stderr.slice(-2000)}`);
  };
  const timed = async (what: string, work: () => Promise<unknown>): Promise<string> => {
    const startMs = performance.now();
    await work();
    return `${what} ${((performance.now() - startMs) / 1000).toFixed(1)} s`;
  };
  const startMs = performance.now();
  const started = await cluster.cluster('start', ...nodes);
  if (started.code !== 0) wrong(`some nodes failed to start: ${started.stderr}`);
  await until(`round ${diary.rounds}: status is OK`, wholeSecondsMax, async () => {
    const { code, stdout, stderr } = await cluster.run(['status']);
    return code === 0 && stdout.startsWith('OK') ? true : `${stdout}${stderr}`;
  });
  diary.wholeAfterMsMax = Math.max(diary.wholeAfterMsMax, Math.round(performance.now() - startMs));
  const took = [
    await timed('files', async () => {
      for (const files of await Promise.all(workers.map((worker) => worker.judge()))) diary.files += files;
    }),
    await timed('trackers', () => must('tracker', 'ls')),
    await timed('fsck', () => must('fsck')),
    await timed('scrub', () => must('scrub', 'start')),
    await timed('collection', () => must('gc', 'run')),
  ];
  diary.say(`round ${diary.rounds} verified: ${took.join(', ')}`);
}
