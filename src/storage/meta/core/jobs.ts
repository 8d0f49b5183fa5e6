// Jobs of administrators as the state keeps them: begun, steered by people, noted by whoever leads. What a job does is for the leader's
// duties; here is only what must hold whoever leads.

import { mustExist } from '../../../base/assert.ts';
import type { JobId, SeederId } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { isOver, type Job, type JobSpec } from '../../../model/job.ts';
import { parseStorageClass } from '../../../model/storage-class.ts';
import { allocate } from './allocate.ts';
import type { Command, CommandResult } from './command.ts';
import { type Context, refusal } from './context.ts';
import { seederTable } from './records/records-cluster.ts';
import { allocatorsFact } from './records/records-facts.ts';
import { jobTable } from './records/records-jobs.ts';
import { setSeederState } from './placement/seeders.ts';

export function startJob(context: Context, command: Extract<Command, { kind: 'start-job' }>): CommandResult {
  const { draft } = context;
  const id = allocate(draft, 'job') as JobId;
  makeRoom(context, id);
  begin(context, command.spec);
  draft.put(jobTable, id, { id, spec: command.spec, state: 'running', user: command.user, startedMs: context.wallMs, done: 0, total: 0, failed: 0, cursor: '' });
  return { kind: 'job', job: id };
}

/** The list is as long as its bound: the oldest makes room if it has ended. */
function makeRoom(context: Context, id: JobId): void {
  const oldest = (id - limits.jobsMax) as JobId;
  const old = oldest < 1 ? undefined : context.draft.get(jobTable, oldest);
  if (old === undefined) return;
  if (!isOver(old.state)) throw refusal('overloaded', { jobs: limits.jobsMax });
  context.draft.remove(jobTable, oldest);
}

function begin(context: Context, spec: JobSpec): void {
  switch (spec.kind) {
    case 'drain': {
      const seeder = context.draft.get(seederTable, spec.seeder);
      if (seeder?.state === 'draining' || seeder?.state === 'cordoned') throw refusal('exists', { seeder: seeder.name });
      setSeederState(context, spec.seeder, 'draining');
      return;
    }
    case 'convert':
      if (parseStorageClass(spec.storageClass) === undefined || spec.path.length > limits.pathBytesMax) throw refusal('bad-request', { storageClass: spec.storageClass });
      return;
    case 'scrub': return;
    default: return spec satisfies never;
  }
}

/** Pausing or cancelling what is over is no error: it does not run, which is what was asked for. */
export function steerJob(context: Context, { job: id, to }: Extract<Command, { kind: 'steer-job' }>): CommandResult {
  const job = mustJob(context, id);
  if (isOver(job.state)) {
    if (to === 'running') throw refusal('precondition-failed', { job: id, state: job.state });
    return { kind: 'job', job: id };
  }
  context.draft.put(jobTable, id, { ...job, state: to, ...(to === 'cancelled' ? { endedMs: context.wallMs } : {}) });
  if (job.spec.kind === 'drain') steerDrain(context, job.spec, to);
  return { kind: 'job', job: id };
}

/**
 * What a leader heard of a seeder, or an administrator says. While it is drained only the job changes its state, and silence ends no excused
 * absence: whoever proposes it may have looked before that began.
 */
export function changeSeederState(context: Context, { seeder, state }: Extract<Command, { kind: 'seeder-state' }>): CommandResult {
  const old = context.draft.get(seederTable, seeder)?.state;
  const isHearsay = state === 'down' || state === 'maintenance';
  if ((old === 'cordoned' && isHearsay) || isDrained(context, seeder)) return { kind: 'seeder', seeder };
  return setSeederState(context, seeder, state);
}

function isDrained({ draft }: Context, seeder: SeederId): boolean {
  const { job: next } = mustExist(draft.get(allocatorsFact, 'only'), 'a founded state has allocators');
  for (let id = Math.max(1, next - limits.jobsMax); id < next; id += 1) {
    const job = draft.get(jobTable, id as JobId);
    if (job?.spec.kind === 'drain' && job.spec.seeder === seeder && !isOver(job.state)) return true;
  }
  return false;
}

/** A seeder whose draining waits keeps what it has and gets nothing new; one that stays takes part again. */
function steerDrain(context: Context, { seeder }: Extract<JobSpec, { kind: 'drain' }>, to: 'running' | 'paused' | 'cancelled'): void {
  if (context.draft.get(seederTable, seeder)?.state === 'removed') return;
  setSeederState(context, seeder, to === 'running' ? 'draining' : to === 'paused' ? 'cordoned' : 'up');
}

export function noteJob(context: Context, command: Extract<Command, { kind: 'note-job' }>): CommandResult {
  const { job: id, progress, state, problem } = command;
  const job = mustJob(context, id);
  // Somebody steered it since the leader looked.
  if (job.state !== 'running') throw refusal('precondition-failed', { job: id, state: job.state });
  if (progress.cursor.length > limits.jobTextBytesMax || (problem ?? '').length > limits.jobTextBytesMax) throw refusal('bad-request', { reason: 'the cursor or error message of the job is too long' });
  const { problem: _, ...rest } = job;
  const next: Job = { ...rest, ...progress, state, ...(problem === undefined ? {} : { problem }), ...(isOver(state) ? { endedMs: context.wallMs } : {}) };
  context.draft.put(jobTable, id, next);
  return { kind: 'job', job: id };
}

function mustJob(context: Context, id: JobId): Job {
  const job = context.draft.get(jobTable, id);
  // A number that is too large for the key names another row.
  if (job?.id !== id) throw refusal('not-found', { job: id });
  return job;
}
