// Plays seeds on one cluster: random steps through all interfaces, each followed by the checks. A seed stops at its first difference.

import { statIfThere } from '../../src/client/stat-if-there.ts';
import { pause, withCluster } from '../cluster/live-cluster.ts';
import { Checks, Difference, type Tally } from './checks.ts';
import { Refused } from './clients/client.ts';
import { assume, Denied, has, Unspecified } from './model/access.ts';
import { mustKeepQuotas } from './model/changes.ts';
import { entriesOf, entryAt, type State } from './model/tree.ts';
import { expiredKey, lifecycleRules, type Scene, setScene } from './scene.ts';
import { type Stage, withStage } from './stage.ts';
import { drawStep, type Step } from './steps.ts';

export interface PlayOptions {
  readonly first: number;
  readonly seeds: number;
  readonly steps: number;
  /** Whether to play the other seeds after a difference. */
  readonly afterDifference: 'continue' | 'stop';
  readonly onDifference?: (report: string) => void;
  readonly onStep?: ((text: string) => void) | undefined;
}

export interface Played {
  readonly seeds: number;
  /** One report for each seed with a difference. */
  readonly differences: readonly string[];
  /** How many steps of each interface and kind succeeded. */
  readonly done: ReadonlyMap<string, number>;
  readonly refusedSteps: number;
  readonly reads: Tally;
}

interface Planned {
  readonly step: Step;
  readonly outcome: Denied | { readonly state: State; readonly mayRefuse: boolean };
}

/** Most random steps would be refused: a refused one is kept with this probability. */
const refusedShare = 0.2;
const { signal } = new AbortController();

export function play(options: PlayOptions): Promise<Played> {
  const shape = { trackers: 1, seeders: 1, gateways: 1, s3: 1, capacity: '1G' } as const;
  return withCluster(shape, (cluster) => withStage(cluster, (stage) => playOn(stage, options)));
}

async function playOn(stage: Stage, options: PlayOptions): Promise<Played> {
  const played = {
    seeds: 0,
    differences: [] as string[],
    done: new Map<string, number>(),
    refusedSteps: 0,
    reads: { served: 0, refused: 0 },
  };
  const finished: { readonly scene: Scene; readonly story: string[] }[] = [];
  const attempt = async ({ seed }: Scene, story: readonly string[], work: () => Promise<void>): Promise<boolean> => {
    try {
      await work();
      return true;
    } catch (error) {
      const report = `seed ${seed}: ${error instanceof Difference ? error.message : (error as Error).stack}\n${story.map((line) => `  ${line}\n`).join('')}`;
      played.differences.push(report);
      options.onDifference?.(report);
      return false;
    }
  };
  while (played.seeds < options.seeds && (options.afterDifference === 'continue' || played.differences.length === 0)) {
    const scene = await setScene(stage, options.first + played.seeds);
    const story = [...scene.state.scopes].map(([label, { firstPath }]) => `${label} is limited to ${firstPath}`);
    played.seeds += 1;
    if (await attempt(scene, story, () => playScene(scene, options, played, story))) finished.push({ scene, story });
    await Promise.all(scene.keys.map((key) => key.close()));
    for (const key of scene.keys) await stage.root.shell.run('key', 'remove', key.keyId).catch(() => undefined);
  }
  for (const { scene, story } of finished) await attempt(scene, story, () => checkLifecycle(scene, played.reads));
  return played;
}

async function playScene(
  scene: Scene,
  { steps, onStep }: PlayOptions,
  played: { done: Map<string, number>; refusedSteps: number; reads: Tally },
  story: string[],
): Promise<void> {
  const checks = new Checks(scene, played.reads);
  scene.past.push({ index: await checks.tree(), state: scene.state });
  for (let at = 1; at <= steps; at += 1) {
    const { step, outcome } = planStep(scene, at);
    story.push(`${at}. ${step.text}`);
    onStep?.(`seed ${scene.seed}, step ${story.at(-1)}`);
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
      scene.state = outcome.state;
      scene.used.push(step.path, step.vacated ?? step.path);
      played.done.set(step.kind, (played.done.get(step.kind) ?? 0) + 1);
    } else {
      if (!(outcome instanceof Denied) && !outcome.mayRefuse)
        throw new Difference(`${step.text}: the model allows it, the cluster refuses (${refusal.message})`);
      story.push(`${story.pop()} (refused)`);
      played.refusedSteps += 1;
    }
    scene.past.push({ index: await checks.tree(), state: scene.state });
    await checks.lockedVersions();
    await checks.reads(step.path, refusal === undefined ? 'every account' : 'one account');
  }
  // A change of the rules has the leader apply them soon, to the files with old times too.
  const [, bucket = ''] = scene.tops;
  const top = entryAt(scene.state, bucket)?.node;
  // The rules run as the owner, and remove nothing where the owner could not.
  if (top === undefined || !has(scene.stage.users[0].account, top, 'rwx')) return;
  await scene.stage.files.run(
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
  await scene.stage.root.s3.request('PUT', bucket, '?lifecycle', lifecycleRules(1));
}

export function planStep(scene: Scene, at: number): Planned {
  for (;;) {
    const state = { ...structuredClone(scene.state), step: at };
    let step: Step | undefined;
    try {
      step = drawStep(scene);
      // A seed begins with a link, for the later steps to work against.
      assume(at > 1 || step.kind.endsWith('share'));
      const mayRefuse = step.predict(state) === false;
      mustKeepQuotas(scene.state, state);
      const entries = entriesOf(state);
      for (const scope of state.scopes.values())
        scope.lastPath = entries.find(({ node }) => node.id === scope.id)?.path ?? scope.lastPath;
      return { step, outcome: { state, mayRefuse } };
    } catch (error) {
      if (error instanceof Denied && step !== undefined) {
        if (at > 1 && scene.rng() < (step.kind.endsWith('tamper') ? 1 : refusedShare)) return { step, outcome: error };
      } else if (!(error instanceof Unspecified)) throw error;
    }
  }
}

/** Once the leader has applied the lifecycle rules, nothing but the expired key is gone. */
async function checkLifecycle(scene: Scene, reads: Tally): Promise<void> {
  const path = `${scene.tops[1]}/${expiredKey}`;
  for (let tries = 0; (await statIfThere(scene.stage.files, path, 'never', signal)) !== undefined; tries += 1) {
    if (tries === 600) throw new Difference(`the lifecycle rule does not expire ${path}`);
    await pause(300);
  }
  await new Checks(scene, reads).tree();
}
