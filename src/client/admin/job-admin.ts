// Port: long actions of administrators, and the cluster's implementation. A job belongs to the trackers: whoever watches it may go away.

import { sleep } from '../../async/sleep.ts';
import type { Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { JobId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { isOver, type JobSpec } from '../../model/job.ts';
import { jobAnswer, jobsAnswer, type JobStatus, type StartJobRequest, type SteerJobRequest } from '../../protocol/job-api.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';

export interface JobAdmin {
  /** Oldest first, ended ones included. */
  list(signal: AbortSignal): Promise<readonly JobStatus[]>;
  /** The job that does this: a new one, or the one that does it already. */
  start(spec: JobSpec, signal: AbortSignal): Promise<JobStatus>;
  steer(request: SteerJobRequest, signal: AbortSignal): Promise<JobStatus>;
  /** Resolves with a job that is over. `onProgress` hears how far it is each time somebody looked. */
  follow(job: JobId, options: { readonly signal: AbortSignal; readonly onProgress?: (job: JobStatus) => Promise<void> }): Promise<JobStatus>;
}

export class ClusterJobs implements JobAdmin {
  readonly #trackers: TrackerClient;
  readonly #clock: Clock;

  constructor(deps: { readonly trackers: TrackerClient; readonly clock: Clock }) {
    this.#trackers = deps.trackers;
    this.#clock = deps.clock;
  }

  async list(signal: AbortSignal): Promise<readonly JobStatus[]> {
    return (await this.#trackers.read('jobs', {}, jobsAnswer, signal)).jobs;
  }

  async start(spec: JobSpec, signal: AbortSignal): Promise<JobStatus> {
    return (await this.#trackers.mutate('startJob', { spec } satisfies StartJobRequest, jobAnswer, signal)).value.job;
  }

  async steer(request: SteerJobRequest, signal: AbortSignal): Promise<JobStatus> {
    return (await this.#trackers.mutate('steerJob', request, jobAnswer, signal)).value.job;
  }

  async follow(id: JobId, { signal, onProgress }: Parameters<JobAdmin['follow']>[1]): Promise<JobStatus> {
    for (;;) {
      const job = (await this.list(signal)).find((each) => each.id === id);
      if (job === undefined) throw new OffshoreError('not-found', { job: id }, { message: `Job ${id} does not exist` });
      if (isOver(job.state)) return job;
      await onProgress?.(job);
      await sleep(limits.jobPollMs, this.#clock, signal);
    }
  }
}
