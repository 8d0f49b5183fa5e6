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
import { GatedCluster } from './gated-cluster.ts';
import { playSeed } from './play-seed.ts';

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
const why = whyNoMount();
if (why !== undefined) wrongUse(name, why);

const wrong: string[] = [];
let passed = 0;
const folder = await mkdtemp(join(tmpdir(), 'offshore-shared-mounts-'));
const mounts = new Mounts();
const starting = GatedCluster.up({ dir: folder, wrong: (what) => void wrong.push(what) });

async function playAll(over: AbortSignal): Promise<void> {
  const cluster = await starting;
  for (let played = seed; played < seed + seeds && wrong.length === 0 && !over.aborted; played += 1) {
    const { steps, files, nodesKilled, harmed } = await playSeed(
      { ...options, seed: played },
      { cluster, mounts, folder },
    );
    const faults = options.faults ? `; ${nodesKilled} nodes killed, mounts ${harmed.join(', ')}` : '';
    process.stdout.write(`seed ${played}: ${steps} steps, ${files} files at the end${faults}\n`);
    if (wrong.length === 0) passed += 1;
  }
}

await unlessTold(
  (over) =>
    playAll(over).catch((error: unknown) => void wrong.push(error instanceof Error ? error.message : String(error))),
  async () => {
    await mounts[Symbol.asyncDispose]();
    await starting.then(
      (cluster) => cluster[Symbol.asyncDispose](),
      () => undefined,
    );
  },
);
for (const each of wrong) process.stdout.write(`WRONG: ${each}\n`);
if (wrong.length === 0) await rm(folder, { recursive: true, force: true });
else process.stdout.write(`Disks and logs are kept in ${folder}\n`);
process.stdout.write(`${passed} passed, ${wrong.length === 0 ? 0 : 1} failed\n`);
process.exit(wrong.length === 0 ? 0 : 1);
