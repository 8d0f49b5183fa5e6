// Somebody at the shell, with trees: each turn changes a tree of this machine, brings it into the cluster in several ways, removes it there, takes that
// back, and fetches it. When every command of a turn says that it went well, what came back must be equal.

import { execFile } from 'node:child_process';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { KiB, MiB } from '../../src/base/limits.ts';
import { randomInt } from '../../src/base/rng.ts';
import { type LiveCluster, writeRandomFile } from '../cluster/live-cluster.ts';
import { rest } from './saboteur.ts';
import type { Worker, WorkerDeps } from './worker.ts';

const folders = 4;
const perFolder = 8;
/** Files that are written anew each turn. */
const changes = 6;
const restMs = 10_000;
const [mirror, trials, snapshot] = ['/tree/mirror', '/tree/trials', 'soak'];

export class TreeWorker implements Worker {
  readonly #deps: WorkerDeps & { readonly cluster: LiveCluster };
  readonly #source: string;
  readonly #back: string;
  #turns = 0;

  constructor(deps: WorkerDeps & { readonly cluster: LiveCluster }) {
    this.#deps = deps;
    [this.#source, this.#back] = [deps.cluster.path('tree'), deps.cluster.path('tree-back')];
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      // Commands that are cut short by a fault say so, and the turn is over.
      await this.#turn(signal);
      await rest(restMs, signal);
    }
  }

  async judge(): Promise<number> {
    const failure = await this.#turn(new AbortController().signal);
    if (failure !== undefined) this.#deps.wrong(`without any fault, ${failure}`);
    return folders * perFolder;
  }

  /** Answers which command failed; the others of the turn are then left out, as they are after the signal. */
  async #turn(signal: AbortSignal): Promise<string | undefined> {
    this.#turns += 1;
    await this.#change();
    // A new place each time: what a command that failed did late must not be taken for what this turn did.
    const trial = `${trials}/${this.#turns}`;
    await this.#run(['snapshot', 'rm', snapshot]);
    const steps: readonly (() => Promise<string | undefined>)[] = [
      () => this.#must(['rm', '-rf', trials]),
      () => this.#must(['mkdir', '-p', trial]),
      () => this.#must(['sync', '--delete', `local:${this.#source}`, mirror]),
      () => this.#must(['put', '-r', this.#source, `${trial}/put`]),
      () => this.#must(['snapshot', 'create', snapshot]),
      () => this.#must(['cp', '-r', mirror, `${trial}/copy`]),
      () => this.#removeAndUndo(`${trial}/copy`),
      () => this.#fetch(`${trial}/put`),
      () => this.#fetch(`${trial}/copy`),
    ];
    for (const step of steps) {
      const failure = signal.aborted ? undefined : await step();
      if (failure !== undefined) return failure;
    }
    return undefined;
  }

  /** Few of many files, mostly small. */
  async #change(): Promise<void> {
    const { rng } = this.#deps;
    const all = Array.from({ length: folders * perFolder }, (_, i) => i);
    for (const i of this.#turns === 1 ? all : Array.from({ length: changes }, () => randomInt(rng, 0, all.length - 1))) {
      const folder = join(this.#source, String(i % folders));
      await mkdir(folder, { recursive: true });
      await writeRandomFile(join(folder, String(i)), i === 0 ? 5 * MiB : randomInt(rng, 0, 200 * KiB));
    }
  }

  /** By its index in the log: others change things too. */
  async #removeAndUndo(path: string): Promise<string | undefined> {
    const removed = await this.#must(['rm', '-r', path]);
    if (removed !== undefined) return removed;
    const log = await this.#run(['log', '--json', '-n', '1', path]);
    return log.code === 0 ? this.#must(['undo', '--yes', String((JSON.parse(log.stdout) as { readonly index: number }).index)]) : `log ${path} exits ${log.code}: ${log.stderr}`;
  }

  async #fetch(path: string): Promise<string | undefined> {
    await rm(this.#back, { recursive: true, force: true });
    const failure = await this.#must(['get', '-r', path, this.#back]);
    if (failure !== undefined) return failure;
    const difference = await new Promise<string>((settle) => execFile('diff', ['-r', this.#source, this.#back], (error, stdout) => settle(error === null ? '' : `${stdout}${error.message}`)));
    if (difference !== '') this.#deps.wrong(`${path} differs after download: ${difference.slice(0, 2000)}`);
    return undefined;
  }

  async #must(args: readonly string[]): Promise<string | undefined> {
    const { code, stderr } = await this.#run(args);
    return code === 0 ? undefined : `${args.join(' ')} exits ${code}: ${stderr}`;
  }

  async #run(args: readonly string[]): ReturnType<LiveCluster['run']> {
    const ran = await this.#deps.cluster.run(args);
    this.#deps.count(`offshore ${args[0]}`, ran.code === 0 ? 'ok' : `exit ${ran.code}`);
    return ran;
  }
}
