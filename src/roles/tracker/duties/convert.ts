// Duty of the leader: give files at and below a path another storage class, as jobs ask for. It walks the tree again and again until it finds
// nothing to convert, so that nothing is missed that was moved or written meanwhile. A new leader goes on behind the node that was noted last.

import { mapLimit } from '../../../async/for-each-limit.ts';
import { sleep } from '../../../async/sleep.ts';
import { isOffshoreError, messageOf } from '../../../base/errors.ts';
import type { Ino, JobId, Term } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { Job, JobProgress, JobSpec } from '../../../model/job.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import type { Leadership } from '../../../raft/driver/raft-status.ts';
import { jobTable } from '../../../storage/meta/core/records/records-jobs.ts';
import { FileConverter, type FileConverterDeps } from '../file-converter.ts';
import { readLocal } from '../tracker-raft.ts';
import { walkTree, type WalkedNode } from '../tree-walk.ts';
import type { Duty } from './duty.ts';

type ConvertJob = Job & { readonly spec: Extract<JobSpec, { kind: 'convert' }> };

/** One look at the whole tree. */
interface Pass {
  readonly nodes: AsyncGenerator<WalkedNode, void, undefined>;
  /** From where: only a pass that saw everything can tell that there is nothing left. */
  readonly began: 'at-the-top' | 'at-the-cursor';
  converted: number;
  failed: number;
}

interface Walk {
  readonly converter: FileConverter;
  pass: Pass;
  progress: JobProgress;
  /** Passes in a row that left something to do and did nothing. */
  idle: number;
  problem: string | undefined;
}

export class JobConverter implements Duty {
  readonly name = 'convert';
  readonly restMs = limits.dutyRestMs;
  readonly wokenBy = [jobTable];
  readonly #deps: FileConverterDeps;
  readonly #walks = new Map<JobId, Walk>();
  #term: Term | undefined;

  constructor(deps: FileConverterDeps) {
    this.#deps = deps;
  }

  async round({ term }: Leadership, signal: AbortSignal): Promise<number | undefined> {
    const jobs = (await readLocal(this.#deps.raft, (queries) => queries.jobs())).filter(isRunning);
    // What was known of a job is worth nothing after a pause or the work of another leader: the state says where to go on.
    for (const id of this.#walks.keys()) if (term !== this.#term || !jobs.some((job) => job.id === id)) this.#walks.delete(id);
    this.#term = term;
    for (const job of jobs) await this.#advance(job, signal);
    return jobs.length === 0 ? undefined : this.restMs;
  }

  /** Works for a while, then writes down how far it got. */
  async #advance(job: ConvertJob, signal: AbortSignal): Promise<void> {
    const walk = this.#walks.get(job.id) ?? await this.#begin(job);
    this.#walks.set(job.id, walk);
    const untilMs = this.#deps.clock.monotonicMs() + limits.jobNoteMs;
    let state: 'running' | 'done' | 'failed' = 'running';
    try {
      while (state === 'running' && this.#deps.clock.monotonicMs() < untilMs) {
        const nodes = await take(walk.pass.nodes, job.spec.storageClass);
        if (nodes.length === 0) state = await this.#endPass(job, walk, signal);
        else if ((await this.#visit(nodes, job, walk, signal)) === 'stopped') return;
      }
    } catch (error) {
      if (!isOffshoreError(error, 'not-found')) throw error;
      walk.problem = messageOf(error);
      state = 'failed';
    }
    const problem = walk.problem === undefined ? {} : { problem: walk.problem.slice(0, limits.jobTextBytesMax / 4) };
    await this.#deps.proposer.propose([{ kind: 'note-job', job: job.id, progress: walk.progress, state, ...problem }], signal, 'frees');
    if (state !== 'running') this.#walks.delete(job.id);
  }

  async #begin(job: ConvertJob): Promise<Walk> {
    const { path, storageClass } = job.spec;
    const { total, after } = await readLocal(this.#deps.raft, async (queries) => ({
      total: (await queries.usage(path).catch(() => ({ inodes: 0 }))).inodes, after: job.cursor === '' ? undefined : await queries.pathOf(Number(job.cursor) as Ino),
    }));
    const pass = this.#beginPass(path, after);
    return { converter: new FileConverter({ to: storageClass }, this.#deps), pass, progress: { done: pass.began === 'at-the-top' ? 0 : job.done, total, failed: 0, cursor: job.cursor }, idle: 0, problem: undefined };
  }

  #beginPass(top: string, after?: string): Pass {
    const prefix = top === '/' ? top : `${top}/`;
    const range = after?.startsWith(prefix) === true ? { after: after.slice(prefix.length) } : undefined;
    const nodes = walkTree(top, (query) => readLocal(this.#deps.raft, query), range);
    return { nodes, began: range !== undefined ? 'at-the-cursor' : 'at-the-top', converted: 0, failed: 0 };
  }

  async #endPass(job: ConvertJob, walk: Walk, signal: AbortSignal): Promise<'running' | 'done'> {
    const { began, converted, failed } = walk.pass;
    walk.idle = converted === 0 ? walk.idle + 1 : 0;
    if (began === 'at-the-top' && converted === 0 && (failed === 0 || walk.idle >= limits.conversionPassesMax)) {
      walk.progress = { ...walk.progress, done: walk.progress.total, failed };
      if (failed === 0) walk.problem = undefined;
      return 'done';
    }
    // Seeders that were away come back, or others take their places.
    if (failed > 0) await sleep(limits.conversionRestMsMax, this.#deps.clock, signal);
    walk.pass = this.#beginPass(job.spec.path);
    return 'running';
  }

  /** What they have in common is a rest, so that many small files are converted in little more than the time of one. */
  async #visit(nodes: readonly NodeInfo[], job: ConvertJob, walk: Walk, signal: AbortSignal): Promise<'stopped' | 'dealt-with'> {
    const { raft, clock } = this.#deps;
    const beganMs = clock.monotonicMs();
    const files = nodes.filter((node) => isToConvert(node, job.spec.storageClass));
    const ends = await mapLimit(files, limits.conversionFilesInFlight, (node, each) => this.#convert(node, job, walk, each), signal);
    if (ends.includes('stopped')) return 'stopped';
    const { done, total } = walk.progress;
    walk.progress = { done: Math.min(done + nodes.length, total), total, failed: walk.pass.failed, cursor: String(nodes.at(-1)?.ino ?? '') };
    if (files.length === 0) return 'dealt-with';
    const { restFactor } = await readLocal(raft, (queries) => queries.upkeepOrders());
    await sleep(Math.min(limits.conversionRestMsMax, restFactor * (clock.monotonicMs() - beganMs)), clock, signal);
    return 'dealt-with';
  }

  async #convert(node: NodeInfo, job: ConvertJob, walk: Walk, signal: AbortSignal): Promise<'stopped' | 'dealt-with'> {
    const mayGoOn = async (): Promise<boolean> => (await readLocal(this.#deps.raft, (queries) => queries.jobs())).some((each) => each.id === job.id && each.state === 'running');
    try {
      const conversion = await walk.converter.convert(node.ino, mayGoOn, signal);
      if (conversion === 'converted') walk.pass.converted += 1;
      return conversion === 'stopped' ? 'stopped' : 'dealt-with';
    } catch (error) {
      if (!isOffshoreError(error) || signal.aborted || error.code === 'not-leader' || error.code === 'no-leader') throw error;
      // The job goes on without it, and comes back to it.
      walk.pass.failed += 1;
      walk.problem = messageOf(error);
      return 'dealt-with';
    }
  }
}

/** The next nodes, up to a few files that have something to convert; none at the end. */
async function take(nodes: Pass['nodes'], storageClass: string): Promise<readonly NodeInfo[]> {
  const taken: NodeInfo[] = [];
  let files = 0;
  while (files < limits.conversionFilesInFlight && taken.length < limits.conversionNodesMax) {
    const next = await nodes.next();
    if (next.done === true) break;
    const { node } = next.value;
    taken.push(node);
    if (isToConvert(node, storageClass)) files += 1;
  }
  return taken;
}

function isToConvert(node: NodeInfo, storageClass: string): boolean {
  return node.kind === 'file' && node.storageClass !== undefined && node.storageClass !== storageClass;
}

function isRunning(job: Job): job is ConvertJob {
  return job.state === 'running' && job.spec.kind === 'convert';
}
