// Kills a mount in the middle of a workload. The surviving tree must be a state that the workload reached at or after
// its last sync, and must not change afterwards.

import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { randomInt, seededRng } from '../../src/base/rng.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import { differences, listRemoteTree } from '../mount-steps/tree-listing.ts';
import { predict } from '../mount-steps/file-tree.ts';
import type { Mounts } from '../mount-steps/mounts.ts';
import { RandomSteps } from '../mount-steps/random-steps.ts';
import { isSync, formatStep } from '../mount-steps/step.ts';
import { CrashStates } from '../mount-steps/crash-states.ts';
import { waitLoadAdjusted } from '../support/load-adjusted-clock.ts';

export interface KillDeps {
  readonly mounts: Mounts;
  readonly trackers: readonly string[];
  /** A client that accesses the cluster directly. */
  readonly files: RemoteFiles;
  /** The directory in which to create mount points. */
  readonly mountsDir: string;
}

/** The history of a workload whose mount was killed. */
export interface KilledRun {
  readonly seed: number;
  readonly root: string;
  readonly crashStates: CrashStates;
  readonly steps: number;
  /** Every step and its result. The last step failed because the mount was killed. */
  readonly trace: readonly string[];
}

/** A mount flushes once per second, so some are killed before their first flush and others after several. */
const lifetimeMsMax = 2500;
/** The errors that system calls return once the mount process has died. */
const disconnectedErrors = /^(?:\w+-)?(?:ENOTCONN|ECONNABORTED)$/;
const recheckDelayMs = 5000;
const traceStepsMax = 80;

export async function workAndKill(seed: number, { mounts, trackers, files, mountsDir }: KillDeps): Promise<KilledRun> {
  const rng = seededRng(seed);
  const root = `/killed-${seed}`;
  const { signal } = new AbortController();
  await files.run([{ kind: 'make-directory', path: root, mode: 0o755, parents: 'must-exist' }], { signal });
  const mount = await mounts.start({ trackers, directory: join(mountsDir, `mnt-${seed}`) });
  const program = mounts.startProgram(join(mount.directory, root));
  // Rare syncs leave many changes at risk, and frequent syncs make a kill close to a sync likely.
  const steps = new RandomSteps({
    rng,
    tag: String(seed),
    syncOneIn: [20, 200, 2000][randomInt(rng, 0, 2)] as number,
    readOneIn: 20,
  });
  const crashStates = new CrashStates();
  const trace: string[] = [];
  const killed = new AbortController();
  const killing = waitLoadAdjusted(randomInt(rng, 1, lifetimeMsMax)).then(() => {
    killed.abort();
    return mounts.kill(mount);
  });
  for (;;) {
    const step = steps.next(crashStates.latest);
    const expected = predict(crashStates.latest, step);
    const { result, output } = await program.run(step);
    trace.push(`${formatStep(step)}: ${result}`);
    // Record the states before checking the result, because an interrupted step may be partly applied.
    crashStates.add(expected.states);
    if (killed.signal.aborted && disconnectedErrors.test(result)) break;
    if (result !== expected.result) throw new Error(`expected ${expected.result}\n${formatTrace(seed, trace)}`);
    if (expected.output !== undefined && !output.equals(expected.output)) {
      throw new Error(
        `read ${output.subarray(0, 200)}, expected ${expected.output.subarray(0, 200)}\n${formatTrace(seed, trace)}`,
      );
    }
    if (isSync(step) && result === 'ok') crashStates.markSynced();
  }
  await killing;
  await mounts.stopProgram(program);
  return { seed, root, crashStates, steps: trace.length, trace };
}

/** Verifies the tree from another client, whose first read blocks until the dead mount's lease expires. */
export async function verifyRecovery({ seed, root, crashStates, trace }: KilledRun, files: RemoteFiles): Promise<void> {
  const found = await listRemoteTree(files, root);
  if (crashStates.find(found) === undefined) {
    throw new Error(
      `the recovered tree matches no state since the last sync: ${crashStates.describeClosest(found)}\n${formatTrace(seed, trace)}`,
    );
  }
  await wait(recheckDelayMs);
  const lateChanges = differences(await listRemoteTree(files, root), found);
  if (lateChanges.length > 0)
    throw new Error(`the tree changed after recovery: ${lateChanges.join('\n')}\n${formatTrace(seed, trace)}`);
  const { signal } = new AbortController();
  await files.run([{ kind: 'remove', path: root, what: 'tree' }], { signal });
}

function formatTrace(seed: number, trace: readonly string[]): string {
  const lastSync = trace.findLastIndex((line) => /^sync|synced/.test(line) && line.endsWith(': ok'));
  const from = Math.max(0, Math.min(lastSync, trace.length - traceStepsMax));
  const steps = trace.slice(from).map((line, i) => `  ${from + i + 1}. ${line}`);
  return [`seed ${seed}; last sync: step ${lastSync + 1}`, ...steps].join('\n');
}
