// `npm run prove -- mount-kills`: mounts are killed at random moments while programs make, write, rename and remove files there, and sync now and then. Afterwards another
// client finds everything that was synced; what was not is missing from the end only. Exit 0: so it was each time; 1: it was not; 2: wrong use, or no mount here.

import { LiveCluster } from '../cluster/live-cluster.ts';
import { Mounts } from '../mount-steps/mounts.ts';
import { whyNoMount } from '../support/mounted-cluster.ts';
import { processClient } from '../support/process-client.ts';
import { toldOptions, whole, wrongUse } from '../support/told-options.ts';
import { unlessTold } from '../support/told-to-stop.ts';
import { type KillDeps, lookAfter, workAndKill } from './killed-mount.ts';

const name = 'mount-kills';
const about = 'Kills mounts at random moments while programs change files there, and looks what is left.';
const { times, seed, lanes } = toldOptions(
  { name, about },
  {
    times: whole(500, 'mounts to kill'),
    seed: whole(1, 'the seed of the first; each of the others has the next one'),
    lanes: whole(3, 'mounts at a time', 1, 8),
  },
);
const why = whyNoMount();
if (why !== undefined) wrongUse(name, why);

const figures = { passed: 0, steps: 0, states: 0 };
const wrong: string[] = [];

async function killAll(deps: KillDeps, over: AbortSignal): Promise<void> {
  const startMs = performance.now();
  const looks = new Set<Promise<void>>();
  const note = (error: unknown): void => {
    if (!over.aborted) wrong.push(error instanceof Error ? error.message : String(error));
  };
  let next = seed;
  await Promise.all(
    Array.from({ length: lanes }, async () => {
      while (next < seed + times && wrong.length === 0 && !over.aborted) {
        const played = next;
        next += 1;
        const left = await workAndKill(played, deps).catch(note);
        if (left === undefined) return;
        figures.steps += left.steps;
        figures.states += left.trail.length - 1;
        // Others wait 10 s for a mount that says nothing: meanwhile the next ones work.
        const look = lookAfter(left, deps.files)
          .then(() => {
            figures.passed += 1;
            if (figures.passed % 50 === 0) say(`${figures.passed} mounts killed`, startMs);
          }, note)
          .finally(() => looks.delete(look));
        looks.add(look);
      }
    }),
  );
  await Promise.all(looks);
  say(`${figures.steps} steps, ${figures.states} changes that could be lost`, startMs);
}

function say(what: string, startMs: number): void {
  process.stdout.write(`${Math.round((performance.now() - startMs) / 1000)} s: ${what}\n`);
}

const coming = LiveCluster.up({ trackers: 1, seeders: 2 });
const mounts = new Mounts();
await unlessTold(
  async (over) => {
    const cluster = await coming;
    const { trackerUrls: trackers } = cluster;
    const client = processClient(trackers);
    await killAll({ mounts, trackers, files: client.files, folder: cluster.path('mounts') }, over);
    await client.close();
    if (wrong.length > 0) cluster.keep();
  },
  async () => {
    await mounts[Symbol.asyncDispose]();
    await coming.then(
      (cluster) => cluster.down(),
      () => undefined,
    );
  },
);
for (const each of wrong) process.stdout.write(`WRONG: ${each}\n`);
process.stdout.write(`${figures.passed} passed, ${wrong.length} failed\n`);
process.exit(wrong.length === 0 ? 0 : 1);
