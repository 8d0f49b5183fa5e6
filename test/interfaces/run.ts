// Runs seeds on one cluster. Each seed is a sequence of random steps through all interfaces, with checks after every
// step. A seed stops at its first difference from the model.

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { statIfThere } from '../../src/client/stat-if-there.ts';
import { executable, pause, withCluster } from '../cluster/live-cluster.ts';
import { Checks, Difference, type ReadCounts } from './checks.ts';
import { Refused } from './clients/client.ts';
import { assume, Denied, Unspecified } from './model/access.ts';
import { checkQuotas } from './model/changes.ts';
import { hasPermission } from './model/grants.ts';
import { entriesOf, entryAt, type State, versionOf } from './model/tree.ts';
import { runPeople } from './people/run.ts';
import { expiredKey, lifecycleRules, type Scenario, createScenario } from './scenario.ts';
import { type TestEnvironment, withEnvironment } from './environment.ts';
import { generateStep, type Step } from './steps.ts';

export interface ModelTestOptions {
  readonly first: number;
  readonly seeds: number;
  /** The number of steps that the model predicts. */
  readonly steps: number;
  /** The number of steps of the seed's own users, after which only the rules are checked. */
  readonly peopleSteps: number;
  readonly program?: string | undefined;
  /** Whether to run the remaining seeds after a difference. */
  readonly afterDifference: 'continue' | 'stop';
  readonly onDifference?: (report: string) => void;
  readonly onStep?: ((text: string) => void) | undefined;
}

export interface RunSummary {
  readonly seeds: number;
  /** One report for each seed with a difference. */
  readonly differences: readonly string[];
  /** The number of successful steps, by interface and kind. */
  readonly succeeded: ReadonlyMap<string, number>;
  readonly refusedSteps: number;
  readonly reads: ReadCounts;
  /** For each kind of step by people, how often it succeeded, was refused and crossed each kind of edge. */
  readonly crossings: ReadonlyMap<string, ReadonlyMap<string, number>>;
}

interface PlannedStep {
  readonly step: Step;
  readonly outcome: Denied | { readonly state: State; readonly mayRefuse: boolean };
}

/** The probability of keeping a step that the model denies. Without it, most random steps would be denials. */
const deniedStepProbability = 0.2;
const { signal } = new AbortController();

export function runModelTest(options: ModelTestOptions): Promise<RunSummary> {
  const clusterOptions = { trackers: 1, seeders: 1, gateways: 1, s3: 1, capacity: '1G', shell: 'in-process' } as const;
  return withCluster({ ...clusterOptions, program: resolve(options.program ?? executable) }, (cluster) =>
    withEnvironment(cluster, (environment) => runSeeds(environment, options)),
  );
}

async function runSeeds(environment: TestEnvironment, options: ModelTestOptions): Promise<RunSummary> {
  const summary = {
    seeds: 0,
    differences: [] as string[],
    succeeded: new Map<string, number>(),
    refusedSteps: 0,
    reads: { served: 0, refused: 0 },
    crossings: new Map<string, Map<string, number>>(),
  };
  const count = (kind: string, what: string): void => {
    const counts = summary.crossings.get(kind) ?? new Map<string, number>();
    summary.crossings.set(kind, counts.set(what, (counts.get(what) ?? 0) + 1));
  };
  const finished: { readonly scenario: Scenario; readonly trace: string[] }[] = [];
  const attempt = async (seed: number, trace: readonly string[], work: () => Promise<void>): Promise<boolean> => {
    try {
      await work();
      return true;
    } catch (error) {
      const report = `seed ${seed}: ${error instanceof Difference ? error.message : (error as Error).stack}\n${trace.map((line) => `  ${line}\n`).join('')}`;
      summary.differences.push(report);
      options.onDifference?.(report);
      // Every further seed would wait for its timeouts.
      if (!existsSync(`/proc/${environment.cluster.pid('tracker-1')}/fd/0`)) throw new Error('the tracker has exited');
      return false;
    }
  };
  const predict = async (seed: number): Promise<boolean> => {
    const scenario = await createScenario(environment, seed);
    const trace = [...scenario.state.scopes].map(([label, { firstPath }]) => `${label} is scoped to ${firstPath}`);
    const agrees = await attempt(seed, trace, () => runSeed(scenario, options, summary, trace));
    if (agrees) finished.push({ scenario, trace });
    await Promise.all(scenario.keys.map((key) => key.close()));
    for (const key of scenario.keys)
      await environment.root.shell.run('key', 'remove', key.keyId).catch(() => undefined);
    return agrees;
  };
  while (
    summary.seeds < options.seeds &&
    (options.afterDifference === 'continue' || summary.differences.length === 0)
  ) {
    const seed = options.first + summary.seeds;
    summary.seeds += 1;
    if ((options.steps === 0 || (await predict(seed))) && options.peopleSteps > 0) {
      const people = { seed, steps: options.peopleSteps, trace: [], onStep: options.onStep, count };
      await attempt(seed, people.trace, () => runPeople(environment, people));
    }
  }
  for (const { scenario, trace } of finished)
    await attempt(scenario.seed, trace, () => checkLifecycle(scenario, summary.reads));
  return summary;
}

async function runSeed(
  scenario: Scenario,
  { steps, onStep }: ModelTestOptions,
  summary: { succeeded: Map<string, number>; refusedSteps: number; reads: ReadCounts },
  trace: string[],
): Promise<void> {
  const checks = new Checks(scenario, summary.reads);
  scenario.history.push({ index: await checks.tree(), state: scenario.state });
  for (let at = 1; at <= steps; at += 1) {
    const { step, outcome } = planStep(scenario, at);
    trace.push(`${at}. ${step.text}`);
    onStep?.(`seed ${scenario.seed}, step ${trace.at(-1)}`);
    const refusal = await step.run().then(
      () => undefined,
      (error: Error) => {
        if (error instanceof Refused) return error;
        throw new Difference(`${step.text}: ${error.message}`);
      },
    );
    if (refusal === undefined) {
      if (outcome instanceof Denied)
        throw new Difference(`${step.text}: the model refuses (${outcome.message}), the cluster allows it`);
      scenario.state = outcome.state;
      scenario.usedPaths.push(step.path, step.vacated ?? step.path);
      summary.succeeded.set(step.kind, (summary.succeeded.get(step.kind) ?? 0) + 1);
    } else {
      if (!(outcome instanceof Denied) && !outcome.mayRefuse)
        throw new Difference(`${step.text}: the model allows it, the cluster refuses (${refusal.message})`);
      trace.push(`${trace.pop()} (refused)`);
      summary.refusedSteps += 1;
    }
    scenario.history.push({ index: await checks.tree(), state: scenario.state });
    await checks.lockedVersions();
    await checks.reads(step.path, refusal === undefined ? 'every account' : 'one account');
  }
  // Changing the lifecycle rules makes the leader evaluate them soon, including on files with old timestamps.
  const [, bucket = ''] = scenario.roots;
  const bucketRoot = entryAt(scenario.state, bucket)?.node;
  // Lifecycle rules run as the bucket owner, so they cannot delete anything that the owner cannot.
  if (bucketRoot === undefined || !hasPermission(scenario.environment.users[0].account, bucketRoot, 'rwx')) return;
  await scenario.environment.files.run(
    [
      {
        kind: 'publish',
        path: `${bucket}/${expiredKey}`,
        content: { kind: 'inline', bytes: new Uint8Array(0) },
        attributes: {},
        parents: 'must-exist',
      },
    ],
    { signal },
  );
  await scenario.environment.root.s3.request('PUT', bucket, '?lifecycle', lifecycleRules(1));
}

export function planStep(scenario: Scenario, at: number): PlannedStep {
  // The first steps create a link, an older version in a closed directory, and two grants, for later steps to interfere with.
  const opening = scenario.hasGrants
    ? [/: share /, /: write "[^"]*\/cy\/(?:a\/b\/)?c"/, /: grant /, /: grant /]
    : [/: share /];
  for (;;) {
    const state = { ...structuredClone(scenario.state), step: at };
    let step: Step | undefined;
    try {
      step = generateStep(scenario);
      assume(opening[at - 1]?.test(step.text) ?? true);
      const mayRefuse = step.predict(state) === false;
      checkQuotas(scenario.state, state);
      const entries = entriesOf(state);
      for (const scope of state.scopes.values())
        scope.lastPath = entries.find(({ node }) => node.id === scope.id)?.path ?? scope.lastPath;
      for (const share of state.shares)
        share.lastPath = entries.find(({ node }) => node.id === share.ids[0])?.path ?? share.lastPath;
      for (const { node } of entries) state.lastSeen.set(versionOf(node), at);
      for (const { node } of entries) state.lastModes.set(node.id, { uid: node.uid, gid: node.gid, mode: node.mode });
      return { step, outcome: { state, mayRefuse } };
    } catch (error) {
      if (error instanceof Denied && step !== undefined) {
        if (at > opening.length && scenario.rng() < (step.kind.endsWith('tamper') ? 1 : deniedStepProbability))
          return { step, outcome: error };
      } else if (!(error instanceof Unspecified)) throw error;
    }
  }
}

/** Waits for the leader to apply the lifecycle rules, then checks that only the expired object was deleted. */
async function checkLifecycle(scenario: Scenario, reads: ReadCounts): Promise<void> {
  const path = `${scenario.roots[1]}/${expiredKey}`;
  for (
    let tries = 0;
    (await statIfThere(scenario.environment.files, path, 'never', signal)) !== undefined;
    tries += 1
  ) {
    if (tries === 600) throw new Difference(`the lifecycle rule did not expire ${path}`);
    await pause(300);
  }
  await new Checks(scenario, reads).tree();
}
