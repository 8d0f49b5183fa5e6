// `npm run prove -- shared-mounts` tests cache coherence: several mounts run random steps in one directory, and each
// must see the changes of the others.
// Exit codes: 0 if all checks pass, 1 if one fails (disks and logs are kept), 2 on a usage error or if this machine
// cannot mount.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Mounts } from '../mount-steps/mounts.ts';
import { whyNoMount } from '../support/mounted-cluster.ts';
import { flag, toldOptions, whole, wrongUse } from '../support/told-options.ts';
import { unlessTold } from '../support/told-to-stop.ts';
import { ProxiedCluster } from './proxied-cluster.ts';
import { runSeed } from './run-seed.ts';

const name = 'shared-mounts';
const about = 'Runs random operations on several mounts in one directory, and checks that all see the same tree.';
const { seeds, seed, ...options } = toldOptions(
  { name, about },
  {
    mounts: whole(2, 'number of mounts', 2, 5),
    seeds: whole(4, 'number of seeds'),
    seed: whole(1, 'the first seed'),
    seconds: whole(20, 'duration of each seed, in seconds'),
    faults: flag('also kill mounts, trackers and seeders, and suspend and partition mounts'),
  },
);
const skipReason = whyNoMount();
if (skipReason !== undefined) wrongUse(name, skipReason);

const failures: string[] = [];
let passed = 0;
const workDir = await mkdtemp(join(tmpdir(), 'offshore-shared-mounts-'));
const mounts = new Mounts();
const starting = ProxiedCluster.up({ dir: workDir, wrong: (what) => void failures.push(what) });

async function runSeeds(stopSignal: AbortSignal): Promise<void> {
  const cluster = await starting;
  for (
    let currentSeed = seed;
    currentSeed < seed + seeds && failures.length === 0 && !stopSignal.aborted;
    currentSeed += 1
  ) {
    const { steps, files, nodesKilled, injectedFaults } = await runSeed(
      { ...options, seed: currentSeed },
      { cluster, mounts, workDir },
    );
    const faults = options.faults ? `; ${nodesKilled} nodes killed, mounts ${injectedFaults.join(', ')}` : '';
    process.stdout.write(`seed ${currentSeed}: ${steps} steps, ${files} files at the end${faults}\n`);
    if (failures.length === 0) passed += 1;
  }
}

await unlessTold(
  (stopSignal) =>
    runSeeds(stopSignal).catch(
      (error: unknown) => void failures.push(error instanceof Error ? error.message : String(error)),
    ),
  async () => {
    await mounts[Symbol.asyncDispose]();
    await starting.then(
      (cluster) => cluster[Symbol.asyncDispose](),
      () => undefined,
    );
  },
);
for (const each of failures) process.stdout.write(`WRONG: ${each}\n`);
if (failures.length === 0) await rm(workDir, { recursive: true, force: true });
else process.stdout.write(`Disks and logs are kept in ${workDir}\n`);
process.stdout.write(`${passed} passed, ${failures.length === 0 ? 0 : 1} failed\n`);
process.exit(failures.length === 0 ? 0 : 1);
