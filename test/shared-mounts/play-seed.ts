// Several mounts work in one directory of the cluster for a while. Then every mount, and the shell, must show the tree that their steps made.

import { join } from 'node:path';
import { randomInt, type Rng, seededRng } from '../../src/base/rng.ts';
import { startOffshore } from '../cluster/live-cluster.ts';
import { differences, type Facts } from '../mount-steps/facts.ts';
import { factsOfTree, type FileTree, inDirectory, joined } from '../mount-steps/file-tree.ts';
import type { Mounts } from '../mount-steps/mounts.ts';
import type { GatedCluster } from './gated-cluster.ts';
import { doHarm, harms } from './harm.ts';
import { killNodes } from './node-killer.ts';
import { plays } from './plays.ts';
import type { Sight } from './player.ts';
import { Scene } from './scene.ts';
import { SharedMounts } from './shared-mounts.ts';

export interface SeedOptions {
  readonly seed: number;
  readonly mounts: number;
  readonly seconds: number;
  readonly faults: boolean;
}

export interface SeedDeps {
  readonly cluster: GatedCluster;
  readonly mounts: Mounts;
  readonly folder: string;
}

export interface SeedFigures {
  readonly steps: number;
  readonly files: number;
  readonly nodesKilled: number;
  /** What came to mounts. */
  readonly harmed: readonly string[];
}

const toldSteps = 6000;

/** Throws at the first difference, with what led to it. */
export async function playSeed(options: SeedOptions, deps: SeedDeps): Promise<SeedFigures> {
  const { seed, seconds, faults } = options;
  const rng = seededRng(seed);
  const story: string[] = [];
  const sight: Sight = seed % 2 === 0 ? 'soon' : 'at-once';
  const calm = new AbortController();
  try {
    const folder = join(deps.folder, `mounts-${seed}`);
    const mounts = await SharedMounts.start({ count: options.mounts, sight, folder }, deps);
    const top = `/seed-${seed}`;
    await mounts.makeDirectory(top);
    const killer = { ...deps, rng: seededRng(randomInt(rng, 0, 2 ** 31)), story };
    const killing = faults ? killNodes(killer, calm.signal) : Promise.resolve(0);
    const working = workFor(seconds, { seed, mounts, rng, top, story, faults }).finally(() => calm.abort());
    const [{ tree, harmed }, nodesKilled] = await Promise.all([working, killing]);
    await compareAll(tree, { mounts, top, story, folder: deps.folder });
    await mounts.end();
    return { steps: story.length, files: tree.files.size, nodesKilled, harmed };
  } catch (error) {
    calm.abort();
    const last = story.slice(-toldSteps).map((line) => `  ${line}`);
    throw new Error([`seed ${seed}: ${error instanceof Error ? error.message : String(error)}`, ...last].join('\n'));
  }
}

interface Stage {
  readonly seed: number;
  readonly mounts: SharedMounts;
  readonly rng: Rng;
  readonly top: string;
  readonly story: string[];
  readonly faults: boolean;
}

/** Each scene has a directory of its own: where mounts competed, they leave each other alone for a minute. */
async function workFor(
  seconds: number,
  stage: Stage,
): Promise<{ readonly tree: FileTree; readonly harmed: readonly string[] }> {
  const { mounts, rng, top, story, faults } = stage;
  const endMs = performance.now() + seconds * 1000;
  const trees: FileTree[] = [];
  const harmed: string[] = [];
  for (let number = 1; performance.now() < endMs; number += 1) {
    const name = `scene-${number}`;
    const path = `${top}/${name}`;
    const tag = `${top.slice(1)}.${number}`;
    story.push(`${path}:`);
    await mounts.makeDirectory(path);
    // On a busy machine a seed has time for few scenes. Four seeds in a row still meet every kind of harm.
    if (faults && number % 2 === 1) {
      const harm = harms[(stage.seed + harmed.length) % harms.length] as (typeof harms)[number];
      trees.push(inDirectory(name, await doHarm({ harm, mounts, rng, top: path, tag, story })));
      harmed.push(harm);
    } else {
      trees.push(inDirectory(name, await playScene(path, tag, stage)));
    }
  }
  return { tree: joined(trees), harmed };
}

async function playScene(path: string, tag: string, { mounts, rng, story }: Stage): Promise<FileTree> {
  const players = mounts.seats.map((seat) => mounts.player(seat, path, story));
  const scene = new Scene({ players, rng, tag });
  for (let number = randomInt(rng, 1, 2); number > 0; number -= 1) {
    await scene.pick(plays)(scene, number);
    await scene.mustBeSeen();
  }
  for (const player of players) await mounts.leave(player);
  return scene.tree;
}

async function compareAll(
  tree: FileTree,
  { mounts, top, story, folder }: Pick<Stage, 'mounts' | 'top' | 'story'> & Pick<SeedDeps, 'folder'>,
): Promise<void> {
  for (const seat of mounts.seats) {
    const player = mounts.player(seat, top, story);
    await player.mustSee(tree);
    await mounts.leave(player);
  }
  const copy = join(folder, `copy${top.replace('/', '-')}`);
  const env = { OFFSHORE_TRACKER: mounts.cluster.urls.join(',') };
  const { code, stderr } = await startOffshore(['get', '-r', top, copy], { env }).done;
  if (code !== 0) throw new Error(`the shell cannot fetch ${top}: ${stderr}`);
  const lines = differences(bytesIn(await mounts.factsIn(copy)), bytesIn(factsOfTree(tree)));
  if (lines.length > 0) throw new Error(`the shell has another tree: ${lines.slice(0, 20).join('\n')}`);
}

/** Links and modes are not fetched. */
function bytesIn(facts: Facts): Facts {
  const plain = (line: string): string => (line.startsWith('directory') ? 'directory' : (line.split(' ')[4] ?? ''));
  return new Map([...facts].map(([path, line]) => [path, plain(line)]));
}
