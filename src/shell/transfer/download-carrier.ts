// Carries a tree of the cluster to the local disk: small files in groups, whose bytes come in few requests, large ones one by one.

import { mustNotBeAborted } from '../../async/abort.ts';
import { forEachLimit } from '../../async/for-each-limit.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { baseName, joinPath } from '../../base/fs-path.ts';
import { limits } from '../../base/limits.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import { parentOf } from '../core/remote-path.ts';
import { isAbort } from '../failure.ts';
import type { ProgressView } from '../ui/progress.ts';
import type { Carried, Carrier, Planned } from './carrier.ts';
import { fetchFile, keepFile, placeFile, type FetchDeps, type Fetched, type FetchJob } from './fetch-file.ts';
import type { LeftPartials } from './left-partials.ts';
import type { LocalMaker } from './local-maker.ts';
import { mustNotBeAlias } from './name-collisions.ts';
import { placeBatch } from './place-batch.ts';
import type { Existing } from './place-local.ts';
import type { TreeSide } from './tree-side.ts';

export interface DownloadCarrierDeps extends Omit<FetchDeps, 'onProgress' | 'left'> {
  readonly from: TreeSide;
  readonly maker: LocalMaker;
  readonly left: LeftPartials;
  readonly view: Pick<ProgressView, 'update' | 'finish'>;
}

/** The nodes of a tree in the cluster are those of the namespace. */
type Job = FetchJob & { readonly file: Planned; readonly node: NodeInfo };
type Tell = (carried: Carried) => Promise<void>;

export class DownloadCarrier implements Carrier {
  readonly labels = 'left';
  readonly #options: { readonly transfers: number; readonly existing: Existing };
  readonly #deps: DownloadCarrierDeps;

  constructor(options: { readonly transfers: number; readonly existing: Existing }, deps: DownloadCarrierDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  async carry(files: AsyncIterable<Planned>, tell: Tell): Promise<void> {
    let groupsRunning = 0;
    const groups = overlapped(inGroups(files), () => groupsRunning < this.#options.transfers / 4);
    await forEachLimit(groups, this.#options.transfers, async (group, signal) => {
      const jobs = group.map((file): Job => ({
        file, path: this.#deps.from.pathOf(file.below), node: file.node as NodeInfo, to: this.#deps.maker.pathOf(file.below),
        existing: this.#options.existing === 'replace' && file.target === undefined ? 'new' : this.#options.existing,
      }));
      const [only, ...others] = jobs;
      if (only !== undefined && others.length === 0) return this.#each(only, signal, tell, fetchFile);
      groupsRunning += 1;
      await this.#group(jobs, signal, tell);
      groupsRunning -= 1;
    }, this.#deps.signal);
  }

  async #group(jobs: readonly Job[], signal: AbortSignal, tell: Tell): Promise<void> {
    const { files } = this.#deps;
    const lacking = jobs.filter(({ existing }) => existing === 'new');
    await forEachLimit(jobs.filter(({ existing }) => existing !== 'new'), limits.smallReadsMax, async (job, inner) => {
      const here = await this.#deps.maker.at(job.file.below, (to) => keepFile({ ...job, to }, { files, signal: inner })).catch(unlessAborted(inner));
      if (here === undefined) lacking.push(job);
      else await this.#each(job, inner, tell, async () => here);
    }, signal);
    const bodies = lacking.length === 0 ? new Map<string, Uint8Array>() : await this.#readMany(lacking, signal);
    const remaining: Job[] = [];
    await forEachLimit(inBatches(lacking), 2, async (batch, inner) => void remaining.push(...await this.#placeBatch(batch, bodies, inner, tell)), signal);
    await forEachLimit(remaining, limits.smallReadsMax, async (job, inner) => {
      const bytes = bodies.get(job.path);
      await this.#each(job, inner, tell, (placed, deps) => (bytes === undefined ? fetchFile(placed, deps) : placeFile(placed, bytes, deps)));
    }, signal);
  }

  /** Returns the jobs that are left. */
  async #placeBatch(jobs: readonly Job[], bodies: ReadonlyMap<string, Uint8Array>, signal: AbortSignal, tell: Tell): Promise<readonly Job[]> {
    const { maker, left, view, rng } = this.#deps;
    const [first] = jobs;
    if (first === undefined || jobs.length < limits.placedBatchFilesMin || jobs.some(({ path, existing }) => existing !== 'new' || !bodies.has(path))) return jobs;
    mustNotBeAborted(signal);
    const files = jobs.map(({ path, file, node }) => ({ name: baseName(file.below), bytes: bodies.get(path) as Uint8Array, attributes: node }));
    const place = async (to: string): Promise<number> => (await left.hasAny(to, parentOf(first.to)) ? 0 : placeBatch(parentOf(to), files, rng));
    const placed = await maker.at(first.file.below, place).catch(unlessAborted(signal)) ?? 0;
    for (const job of jobs.slice(0, placed)) {
      view.finish(job.path, { done: job.node.bytes, shared: 0 });
      await tell(doneOf(job, { ...job, bytesShared: 0 }));
    }
    return jobs.slice(placed);
  }

  /** What cannot be had together may still be had one by one. */
  async #readMany(jobs: readonly Job[], signal: AbortSignal): Promise<ReadonlyMap<string, Uint8Array>> {
    try {
      return await this.#deps.files.readMany(jobs, signal);
    } catch (error) {
      if (signal.aborted || !isOffshoreError(error)) throw error;
      return new Map();
    }
  }

  async #each(job: Job, signal: AbortSignal, tell: Tell, work: (job: FetchJob, deps: FetchDeps) => Promise<Fetched>): Promise<void> {
    const { file, path } = job;
    const { view, maker, left, onKept } = this.#deps;
    const folder = parentOf(job.to);
    // People know the folder by its own path, not by the way in.
    const nameHere = (placed: string): string => joinPath(folder, baseName(placed));
    const deps: FetchDeps = {
      ...this.#deps, signal, onProgress: view.update, onKept: (placed, bytes) => onKept(nameHere(placed), bytes),
      left: { take: (target) => left.take(target, folder), add: (target, partial) => left.add(target, partial, folder) },
    };
    let carried: Carried;
    try {
      const { to: placed, node, bytesShared } = await maker.at(file.below, async (to) => {
        if (job.existing === 'new') await mustNotBeAlias(to);
        return work({ ...job, to }, deps);
      });
      const to = nameHere(placed);
      view.finish(path, { done: node.bytes, shared: bytesShared });
      carried = doneOf(job, { to, node, bytesShared });
    } catch (error) {
      if (signal.aborted || isAbort(error)) throw error;
      view.finish(path, { done: 0, shared: 0 });
      carried = { kind: 'failed', file, error };
    }
    await tell(carried);
  }
}

function doneOf({ file, path }: Job, { to, node, bytesShared }: Omit<Fetched, 'how'>): Carried {
  return { kind: 'done', file, bytes: node.bytes, bytesShared, to, record: { type: 'download', path, to, bytes: node.bytes, contentId: node.contentId } };
}

/** Consecutive files of one directory. */
function inBatches(jobs: readonly Job[]): readonly (readonly Job[])[] {
  const batches: [Job, ...Job[]][] = [];
  for (const job of jobs) {
    const last = batches.at(-1);
    if (last !== undefined && last.length < limits.placedBatchFilesMax && parentOf(last[0].to) === parentOf(job.to)) last.push(job);
    else batches.push([job]);
  }
  return batches;
}

/** A file here that cannot be reached is told by the download of it. */
function unlessAborted(signal: AbortSignal): (error: unknown) => undefined {
  return (error) => {
    if (signal.aborted || !isOffshoreError(error)) throw error;
    return undefined;
  };
}

/** Small files keep the processor busy, and large files the network and the disk. Large files overtake groups, so that both run at once. */
async function* overlapped(groups: AsyncIterable<readonly Planned[]>, needsGroup: () => boolean): AsyncGenerator<readonly Planned[]> {
  const waiting: (readonly Planned[])[] = [];
  let waitingFiles = 0;
  for await (const group of groups) {
    if (group.length > 1) {
      waiting.push(group);
      waitingFiles += group.length;
    }
    while (waiting[0] !== undefined && (needsGroup() || waitingFiles > limits.overtakenFilesMax)) {
      waitingFiles -= waiting[0].length;
      yield* waiting.splice(0, 1);
    }
    if (group.length === 1) yield group;
  }
  yield* waiting;
}

/** Small files together, in the order they come; a large one alone. */
async function* inGroups(files: AsyncIterable<Planned>): AsyncGenerator<readonly Planned[]> {
  let group: Planned[] = [];
  let bytes = 0;
  for await (const file of files) {
    if (file.node.bytes > limits.smallFileBytes) {
      yield [file];
      continue;
    }
    group.push(file);
    bytes += file.node.bytes;
    if (group.length < limits.treeGroupFilesMax && bytes < limits.readGroupBytesMax) continue;
    yield group;
    group = [];
    bytes = 0;
  }
  if (group.length > 0) yield group;
}
