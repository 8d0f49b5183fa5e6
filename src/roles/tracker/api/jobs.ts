// Routes about jobs: any tracker lists them, the leader starts and steers them. What a job does is for the leader's duties.

import type { Context, Hono } from 'hono';
import { Mutex } from '../../../async/mutex.ts';
import { assert, mustExist } from '../../../base/assert.ts';
import { OffshoreError } from '../../../base/errors.ts';
import type { JobId } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { isOver, type Job, type JobSpec } from '../../../model/job.ts';
import type { SeederInfo } from '../../../model/layout.ts';
import { type JobAnswer, type JobsAnswer, type JobStatus, startJobRequest, steerJobRequest } from '../../../protocol/job-api.ts';
import { answerJson, frameOf, mount, readJson } from '../../http/exchange.ts';
import type { Proposer } from '../proposer.ts';
import { readState, type TrackerRaft } from '../tracker-raft.ts';
import { anyone } from '../../../storage/meta/core/access/batch-user.ts';
import { auditCommand } from '../access/route-helpers.ts';

export interface JobApiDeps {
  readonly raft: TrackerRaft;
  readonly proposer: Pick<Proposer, 'one'>;
}

export function mountJobApi(app: Hono, deps: JobApiDeps): void {
  /** Two requests for the same job at once make one. */
  const starting = new Mutex({ waitersMax: limits.jobWaitersMax });
  mount(app, 'jobs', async (c, signal) => answerJson(c, await readJobs(deps, signal) satisfies JobsAnswer));
  mount(app, 'startJob', async (c, signal) => {
    const { spec } = await readJson(c, startJobRequest, limits.jsonBodyBytesMax, signal);
    return starting.run(signal, () => start(c, spec, deps, signal));
  });
  mount(app, 'steerJob', (c, signal) => steer(c, deps, signal));
}

/** A request whose answer was lost comes again: it finds the job that it started. */
async function start(c: Context, spec: JobSpec, deps: JobApiDeps, signal: AbortSignal): Promise<Response> {
  const same = (await readJobs(deps, signal)).jobs.find((job) => !isOver(job.state) && isSame(job.spec, spec));
  if (same !== undefined) return answerJson(c, { job: same } satisfies JobAnswer);
  await auditCommand(c, deps, `job: ${describe({ spec }, [])}`, signal);
  const { results } = await deps.proposer.one({ kind: 'start-job', user: frameOf(c).caller.user ?? anyone, spec }, signal, 'frees');
  assert(results.kind === 'job', 'start-job answers with a job');
  return answerJob(c, results.job, deps, signal);
}

async function steer(c: Context, deps: JobApiDeps, signal: AbortSignal): Promise<Response> {
  const { job: id, to } = await readJson(c, steerJobRequest, limits.jsonBodyBytesMax, signal);
  const job = (await readJobs(deps, signal)).jobs.find((each) => each.id === id);
  if (job === undefined) throw new OffshoreError('not-found', { job: id }, { message: `Job ${id} does not exist` });
  if (isOver(job.state) && to === 'running') throw new OffshoreError('precondition-failed', { job: id, hint: 'Start a new job instead.' }, { message: `Cannot resume job ${id}: it has already ended (${job.state})` });
  await auditCommand(c, deps, `job ${id}: ${to}`, signal);
  await deps.proposer.one({ kind: 'steer-job', job: id, to }, signal, 'frees');
  return answerJob(c, id, deps, signal);
}

async function answerJob(c: Context, id: JobId, deps: JobApiDeps, signal: AbortSignal): Promise<Response> {
  const job = (await readJobs(deps, signal)).jobs.find((each) => each.id === id);
  return answerJson(c, { job: mustExist(job, 'a job that was changed just now is remembered') } satisfies JobAnswer);
}

async function readJobs(deps: JobApiDeps, signal: AbortSignal): Promise<JobsAnswer> {
  const { index, value } = await readState(deps.raft, signal, async (queries) => ({ jobs: await queries.jobs(), seeders: await queries.seeders() }));
  return { index, jobs: value.jobs.map((job): JobStatus => ({ ...job, about: describe(job, value.seeders) })) };
}

function isSame(left: JobSpec, right: JobSpec): boolean {
  switch (left.kind) {
    case 'drain': return right.kind === 'drain' && left.seeder === right.seeder;
    case 'convert': return right.kind === 'convert' && left.path === right.path && left.storageClass === right.storageClass;
    case 'scrub': return right.kind === 'scrub';
    default: return left satisfies never;
  }
}

function describe({ spec }: Pick<Job, 'spec'>, seeders: readonly SeederInfo[]): string {
  switch (spec.kind) {
    case 'drain': return `drain ${seeders.find((seeder) => seeder.id === spec.seeder)?.name ?? `#${spec.seeder}`}`;
    case 'convert': return `convert ${spec.path} to ${spec.storageClass}`;
    case 'scrub': return 'scrub';
    default: return spec satisfies never;
  }
}
