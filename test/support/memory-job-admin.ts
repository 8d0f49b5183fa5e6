// Jobs that exist only as a list, for tests of the shell: one that is followed gets half of its work done each time somebody looks.

import { OffshoreError } from '../../src/base/errors.ts';
import type { JobId, WallMillis } from '../../src/base/ids.ts';
import type { JobAdmin } from '../../src/client/admin/job-admin.ts';
import { isOver, type JobSpec } from '../../src/model/job.ts';
import type { JobStatus, SteerJobRequest } from '../../src/protocol/job-api.ts';

export class MemoryJobAdmin implements JobAdmin {
  all: JobStatus[] = [];
  /** How the next job that is followed ends. */
  end: Pick<JobStatus, 'state' | 'failed' | 'problem'> = { state: 'done', failed: 0 };

  async list(signal: AbortSignal): Promise<readonly JobStatus[]> {
    signal.throwIfAborted();
    return this.all;
  }

  async start(spec: JobSpec): Promise<JobStatus> {
    const job: JobStatus = {
      id: (this.all.length + 1) as JobId, about: spec.kind, spec, state: 'running', user: 'anyone', startedMs: 1_700_000_000_000 as WallMillis, done: 0, total: 8, failed: 0, cursor: '',
    };
    this.all.push(job);
    return job;
  }

  async steer({ job, to }: SteerJobRequest): Promise<JobStatus> {
    return this.#change(job, { state: to });
  }

  async follow(id: JobId, { signal, onProgress }: Parameters<JobAdmin['follow']>[1]): Promise<JobStatus> {
    for (const done of [0, 4]) {
      signal.throwIfAborted();
      const job = this.#change(id, { done });
      if (isOver(job.state)) return job;
      await onProgress?.(job);
    }
    return this.#change(id, { ...this.end, done: 8 - this.end.failed });
  }

  #change(id: JobId, change: Partial<JobStatus>): JobStatus {
    const old = this.all.find((job) => job.id === id);
    if (old === undefined) throw new OffshoreError('not-found', { job: id }, { message: `Job ${id} does not exist` });
    const next = { ...old, ...change };
    this.all = this.all.map((job) => (job.id === id ? next : job));
    return next;
  }
}
