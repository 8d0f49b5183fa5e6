// `npm run prove -- mount-kills` kills mounts at random times while a workload creates, writes, renames, removes and
// syncs files. Another client must then see every synced change, plus a prefix of the unsynced changes.
// Exit codes: 0 if all checks pass, 1 if one fails, 2 on a usage error or if this machine cannot mount.

import { LiveCluster } from '../cluster/live-cluster.ts';
import { Mounts } from '../mount-steps/mounts.ts';
import { whyNoMount } from '../support/mounted-cluster.ts';
import { processClient } from '../support/process-client.ts';
import { toldOptions, whole, wrongUse } from '../support/told-options.ts';
import { unlessTold } from '../support/told-to-stop.ts';
import { type KillDeps, verifyRecovery, workAndKill } from './killed-mount.ts';

const name = 'mount-kills';
const about = 'Kills mounts at random times during a workload, and checks that the files are crash-consistent.';
const { times, seed, lanes } = toldOptions(
  { name, about },
  {
    times: whole(500, 'number of mounts to kill'),
    seed: whole(1, 'seed of the first mount; the others use consecutive seeds'),
    lanes: whole(3, 'number of concurrent mounts', 1, 8),
  },
);
const skipReason = whyNoMount();
if (skipReason !== undefined) wrongUse(name, skipReason);

const totals = { passed: 0, steps: 0, states: 0 };
const failures: string[] = [];

async function killAll(deps: KillDeps, stopSignal: AbortSignal): Promise<void> {
  const startMs = performance.now();
  const verifications = new Set<Promise<void>>();
  const recordFailure = (error: unknown): void => {
    if (!stopSignal.aborted) failures.push(error instanceof Error ? error.message : String(error));
  };
  let next = seed;
  await Promise.all(
    Array.from({ length: lanes }, async () => {
      while (next < seed + times && failures.length === 0 && !stopSignal.aborted) {
        const currentSeed = next;
        next += 1;
        const killedRun = await workAndKill(currentSeed, deps).catch(recordFailure);
        if (killedRun === undefined) return;
        totals.steps += killedRun.steps;
        totals.states += killedRun.crashStates.length - 1;
        // Verification waits 10 s for the lease to expire, so it runs in the background while the next seeds start.
        const verification = verifyRecovery(killedRun, deps.files)
          .then(() => {
            totals.passed += 1;
            if (totals.passed % 50 === 0) print(`${totals.passed} mounts killed`, startMs);
          }, recordFailure)
          .finally(() => verifications.delete(verification));
        verifications.add(verification);
      }
    }),
  );
  await Promise.all(verifications);
  print(`${totals.steps} steps, ${totals.states} changes that could be lost`, startMs);
}

function print(what: string, startMs: number): void {
  process.stdout.write(`${Math.round((performance.now() - startMs) / 1000)} s: ${what}\n`);
}

const starting = LiveCluster.up({ trackers: 1, seeders: 2 });
const mounts = new Mounts();
await unlessTold(
  async (stopSignal) => {
    const cluster = await starting;
    const { trackerUrls: trackers } = cluster;
    const client = processClient(trackers);
    await killAll({ mounts, trackers, files: client.files, mountsDir: cluster.path('mounts') }, stopSignal);
    await client.close();
    if (failures.length > 0) cluster.keep();
  },
  async () => {
    await mounts[Symbol.asyncDispose]();
    await starting.then(
      (cluster) => cluster.down(),
      () => undefined,
    );
  },
);
for (const each of failures) process.stdout.write(`WRONG: ${each}\n`);
process.stdout.write(`${totals.passed} passed, ${failures.length} failed\n`);
process.exit(failures.length === 0 ? 0 : 1);
