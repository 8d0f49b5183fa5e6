// `npm run prove -- backup` checks the promises of off-site backups with real processes and real S3 servers.

import { randomBytes } from 'node:crypto';
import { readdirSync, rmSync, statSync } from 'node:fs';
import * as assert from 'uvu/assert';
import { writeMixedTree } from '../../bench/harness/mixed-tree.ts';
import { pause } from '../chaos/harms.ts';
import { encryptCluster } from '../encryption/turn-on.ts';
import { fill } from '../large-state/fill.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import { flag, some, toldOptions, whole } from '../support/told-options.ts';
import { type LiveCluster, peakMemoryMiB, withCluster } from '../cluster/live-cluster.ts';
import { readShareAfterBurst } from './burst.ts';
import { checkDamage } from './damage.ts';
import { loseEverything } from './disaster.ts';
import { directoryAt, newBucket, saveSecret, serverNames, type TestTarget, withServer } from './targets.ts';

const options = toldOptions(
  {
    name: 'backup',
    about:
      'Restores a lost cluster, damages targets, and measures one change among many files and the memory of a large backup. Needs minio, garage and weed on the PATH.',
    names: ['disaster', 'damage', 'million', 'memory'],
  },
  {
    targets: some(['directory', ...serverNames], 'disaster, damage: the targets'),
    encrypted: flag('disaster, million: encrypt the disks of the cluster'),
    files: whole(1_000_000, 'million: number of files'),
  },
);

const small = { trackers: 1, seeders: 1, shell: 'in-process' } as const;
const print = (line: string): void => void process.stdout.write(`${line}\n`);
const onTargets = options.names.filter((name) => name === 'disaster' || name === 'damage');
const longMs = 3_600_000;

async function runOn(kind: string, create: (name: string) => Promise<TestTarget>): Promise<void> {
  for (const name of onTargets) {
    const target = await create(name);
    print(
      `${name}, ${kind}: ${await (name === 'disaster' ? loseEverything(target, 3, options.encrypted ? 'encrypted' : undefined) : withCluster(small, (cluster) => checkDamage(cluster, target)))}`,
    );
  }
}

/** Runs a round in a new process, which must stay under 400 MiB. */
async function measureRound(cluster: LiveCluster, label: string, bytesMax: number): Promise<void> {
  const directory = cluster.path('target');
  const size = (): number =>
    readdirSync(directory, { recursive: true }).reduce((sum, name) => sum + statSync(`${directory}/${name}`).size, 0);
  const [before, startMs] = [size(), performance.now()];
  const { child, done } = cluster.start(['backup', 'now'], { timeoutMs: longMs });
  let peakMiB = 0;
  while (!(await Promise.race([done, pause(20)])))
    if (child.exitCode === null) peakMiB = Math.max(peakMiB, peakMemoryMiB(child.pid ?? 0));
  print(
    `${label}: ${size() - before} bytes in ${((performance.now() - startMs) / 1000).toFixed(1)} s, ${peakMiB.toFixed(0)} MiB of memory`,
  );
  assert.ok((await done).code === 0 && size() - before <= bytesMax && peakMiB < 400, (await done).stderr);
}

async function addTarget(cluster: LiveCluster): Promise<void> {
  await saveSecret(cluster);
  await cluster.must(['backup', 'add', 'usb', cluster.path('target')]);
}

function change(cluster: LiveCluster, path: string): Promise<unknown> {
  return cluster.must(['put', '-', path], { stdin: randomBytes(2000).toString('hex') });
}

async function changeOneOfMany(cluster: LiveCluster): Promise<void> {
  const path = '/large/000000/file-500.txt';
  if (options.encrypted) await encryptCluster(cluster);
  const { inodes } = await fill(cluster.trackerUrls, options.files, () => undefined);
  await addTarget(cluster);
  await measureRound(cluster, `the first backup of ${inodes} files`, Infinity);
  await change(cluster, path);
  await measureRound(cluster, 'one changed file', 2 ** 20);
  await measureRound(cluster, 'an idle round', 0);
  for (const verb of ['stop', 'start'] as const) await cluster.cluster(verb, 'tracker-1');
  await change(cluster, path);
  await measureRound(cluster, 'one changed file, after a restart of the tracker', 2 ** 20);
  const share = await readShareAfterBurst(cluster, { before: inodes, added: inodes / 20 });
  print(`${inodes / 20} new files, and a killed tracker: the round reads ${(100 * share).toFixed(1)} % of the state`);
  assert.ok(share < 0.2);
}

/** The 5 GB of the benchmark, in ten times as many files. */
async function backUpManyFiles(cluster: LiveCluster): Promise<void> {
  const source = cluster.path('files');
  writeMixedTree(source, { bytes: 5e9, documents: 210_000 });
  await cluster.must(['put', '-rq', source, '/files'], { timeoutMs: longMs });
  rmSync(source, { recursive: true });
  await addTarget(cluster);
  await measureRound(cluster, 'the first backup', Infinity);
  await change(cluster, '/files/documents/0/0/0');
  await measureRound(cluster, 'one changed file', 2 ** 20);
}

for (const kind of onTargets.length === 0 ? [] : options.targets) {
  if (kind === 'directory')
    await withTempFolder((folder) => runOn(kind, async (name) => directoryAt(`${folder}/${name}`)));
  else await withServer(kind, (server) => runOn(kind, (name) => newBucket(server, name)));
}
if (options.names.includes('million'))
  await withCluster({ ...small, trackers: options.encrypted ? 2 : 1 }, changeOneOfMany);
if (options.names.includes('memory')) await withCluster({ trackers: 1, seeders: 1 }, backUpManyFiles);
print(`${options.names.length} passed, 0 failed`);
