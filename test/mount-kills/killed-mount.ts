// Kills a mount in the middle of a workload. The surviving tree must be a state that the workload reached at or after
// its last sync, and must not change afterwards.

import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { randomInt, seededRng } from '../../src/base/rng.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import { differences, listRemoteTree } from '../mount-steps/facts.ts';
import { predict } from '../mount-steps/file-tree.ts';
import type { Mounts } from '../mount-steps/mounts.ts';
import { RandomSteps } from '../mount-steps/random-steps.ts';
import { isSync, formatStep } from '../mount-steps/step.ts';
import { CrashStates } from '../mount-steps/trail.ts';
import { machineTime } from '../support/machine-time.ts';

export interface KillDeps {
  readonly mounts: Mounts;
  readonly trackers: readonly string[];
  /** A client that accesses the cluster directly. */
  readonly files: RemoteFiles;
  /** The directory in which to create mount points. */
  readonly folder: string;
}

/** The history of a workload whose mount was killed. */
export interface KilledRun {
  readonly seed: number;
  readonly top: string;
  readonly crashStates: CrashStates;
  readonly steps: number;
  /** Every step and its result. The last step failed because the mount was killed. */
  readonly trace: readonly string[];
}

/** A mount flushes once per second, so some are killed before their first flush and others after several. */
const lifetimeMsMax = 2500;
/** The errors that system calls return once the mount process has died. */
const goneErrors = /^(?:\w+-)?(?:ENOTCONN|ECONNABORTED)$/;
const recheckDelayMs = 5000;
const traceStepsMax = 80;

export async function workAndKill(seed: number, { mounts, trackers, files, folder }: KillDeps): Promise<KilledRun> {
  const rng = seededRng(seed);
  const top = `/killed-${seed}`;
  const { signal } = new AbortController();
  await files.run([{ kind: 'make-directory', path: top, mode: 0o755, parents: 'must-exist' }], { signal });
  const mount = await mounts.start({ trackers, directory: join(folder, `mnt-${seed}`) });
  const program = mounts.program(join(mount.directory, top));
  // Rare syncs leave many changes at risk, and frequent syncs make a kill close to a sync likely.
  const steps = new RandomSteps({
    rng,
    tag: String(seed),
    syncsOneOf: [20, 200, 2000][randomInt(rng, 0, 2)] as number,
    readsOneOf: 20,
  });
  const crashStates = new CrashStates();
  const trace: string[] = [];
  const killed = new AbortController();
  const killing = waitLoadAdjusted(randomInt(rng, 1, lifetimeMsMax)).then(() => {
    killed.abort();
    return mounts.kill(mount);
  });
  for (;;) {
    const step = steps.next(crashStates.now);
    const expected = predict(crashStates.now, step);
    const { result, seen } = await program.run(step);
    trace.push(`${formatStep(step)}: ${result}`);
    // Record the states before checking the result, because an interrupted step may be partly applied.
    crashStates.take(expected.states);
    if (killed.signal.aborted && goneErrors.test(result)) break;
    if (result !== expected.result) throw new Error(`expected ${expected.result}\n${formatTrace(seed, trace)}`);
    if (expected.seen !== undefined && !seen.equals(expected.seen)) {
      throw new Error(
        `read ${seen.subarray(0, 200)}, expected ${expected.seen.subarray(0, 200)}\n${formatTrace(seed, trace)}`,
      );
    }
    if (isSync(step) && result === 'ok') crashStates.synced();
  }
  await killing;
  await mounts.endProgram(program);
  return { seed, top, crashStates, steps: trace.length, trace };
}

/** Waits in load-adjusted time, so that the mount does a similar amount of work on a busy machine. */
async function waitLoadAdjusted(ms: number): Promise<void> {
  const passedMs = machineTime();
  for (let left = ms; left > 0; left = ms - passedMs()) await wait(Math.min(left, 50));
}

/** Verifies the tree from another client, whose first read blocks until the dead mount's lease expires. */
export async function verifyRecovery({ seed, top, crashStates, trace }: KilledRun, files: RemoteFiles): Promise<void> {
  const found = await listRemoteTree(files, top);
  if (crashStates.find(found) === undefined) {
    throw new Error(
      `the recovered tree matches no state since the last sync: ${crashStates.nearest(found)}\n${formatTrace(seed, trace)}`,
    );
  }
  await wait(recheckDelayMs);
  const late = differences(await listRemoteTree(files, top), found);
  if (late.length > 0)
    throw new Error(`the tree changed after recovery: ${late.join('\n')}\n${formatTrace(seed, trace)}`);
  const { signal } = new AbortController();
  await files.run([{ kind: 'remove', path: top, what: 'tree' }], { signal });
}

function formatTrace(seed: number, trace: readonly string[]): string {
  const lastSync = trace.findLastIndex((line) => /^sync|synced/.test(line) && line.endsWith(': ok'));
  const from = Math.max(0, Math.min(lastSync, trace.length - traceStepsMax));
  const steps = trace.slice(from).map((line, i) => `  ${from + i + 1}. ${line}`);
  return [`seed ${seed}; last sync: step ${lastSync + 1}`, ...steps].join('\n');
}
