// Shows that a large state reaches an empty tracker while clients write: fills a cluster of real processes, replaces a tracker, prints what
// that took. Fails unless the new tracker stays below its memory, goes on after it was killed, votes, and is equal; and no client fails.

import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { pause, withCluster } from '../cluster/live-cluster.ts';
import { text, toldOptions, whole } from '../support/told-options.ts';
import { fill } from './fill.ts';
import { type Latencies, Load } from './load.ts';
import type { Memory } from './memory.ts';
import { replaceOne } from './replacement.ts';

const memoryMiBMax = 500;
const quietMs = 15_000;

const { inodes, dir } = toldOptions({ name: 'large-state', about: 'Measures trackers with many inodes: memory use, start-up time, and snapshot transfer to a new tracker.' }, {
  inodes: whole(2_000_000, 'inodes', 1000), dir: text(undefined, 'keep the data in this directory, and reuse it in later runs'),
});

const startMs = performance.now();
const say = (line: string): void => void process.stdout.write(`${((performance.now() - startMs) / 1000).toFixed(0).padStart(5)} s  ${line}\n`);
const row = (name: string, value: string): void => void process.stdout.write(`${name.padEnd(34)} ${value}\n`);
const asMemory = ({ peakMiB, mappedMiB }: Memory): string => `${peakMiB.toFixed(0)} MiB, ${mappedMiB.toFixed(0)} of it mapped files`;
const asText = ({ operations, medianMs, p99Ms, slowestMs }: Latencies): string =>
  `median ${medianMs.toFixed(0)} ms, p99 ${p99Ms.toFixed(0)} ms, slowest ${slowestMs.toFixed(0)} ms, ${operations} writes`;

await withCluster({ seeders: 0, access: 'open', ...(dir === undefined ? {} : { folder: resolve(dir) }) }, async (cluster) => {
  const filled = await fill(cluster.trackerUrls, inodes, say);
  say(`filled: ${filled.inodes} inodes`);
  const load = new Load(cluster.trackerUrls);
  await pause(quietMs);
  const before = load.take();
  const done = await replaceOne(cluster, inodes * 2, say);
  const during = load.take();
  await load.end();
  const stateMiB = Number(spawnSync('du', ['-sm', `${cluster.dir}/${done.name}/states`], { encoding: 'utf8' }).stdout.split('\t')[0]);

  row('inodes', `${filled.inodes}, ${filled.written} of them written in ${filled.seconds.toFixed(0)} s`);
  row('state on disk', `${stateMiB} MiB`);
  row('replacement', `${done.name}, id ${done.idBefore} became ${done.idAfter}, in ${done.seconds.toFixed(0)} s`);
  row('killed and resumed at', `${done.killedAtRows} and ${done.resumedAtRows} rows`);
  row('state compared with the others', done.state);
  row('peak memory of the replacement', `${done.memory.map(asMemory).join('; after it was killed ')}`);
  row('peak memory of the leader', `${asMemory(done.leaderMemory)} (${done.leader})`);
  row('writes before', asText(before));
  row('writes during the replacement', asText(during));
  row('writes that failed', String(load.failures.length));
  for (const failure of load.failures.slice(0, 5)) row('', failure);

  const wrong = [
    ...(done.memory.every(({ peakMiB }) => peakMiB < memoryMiBMax) ? [] : [`the replacement took more than ${memoryMiBMax} MiB`]),
    ...(done.resumedAtRows > 0 ? [] : ['the transfer did not resume']),
    ...(done.idAfter > done.idBefore ? [] : ['the replacement did not get a new id']),
    ...(done.state === 'equal' ? [] : ['its state differs']),
    ...(load.failures.length === 0 ? [] : ['writes failed']),
  ];
  row('result', wrong.length === 0 ? 'all checks passed' : wrong.join('; '));
  process.exitCode = wrong.length === 0 ? 0 : 1;
});
