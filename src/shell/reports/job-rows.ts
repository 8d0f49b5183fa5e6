// How jobs are told to people: one sentence each, with what is left when the pace is known.

import { isOver, type JobSpec } from '../../model/job.ts';
import type { JobStatus } from '../../protocol/job-api.ts';
import { formatDuration } from '../core/format.ts';

/** What `done` and `total` count. */
const units: Readonly<Record<JobSpec['kind'], string>> = { drain: 'partitions', convert: 'files and directories', scrub: 'chunks' };

/** What `failed` counts. */
const troubles: Readonly<Record<JobSpec['kind'], string>> = { drain: 'failed', convert: 'failed', scrub: 'damaged' };

/** `job 3: drain seeder-2: running, 310 of 1024 partitions, about 3:20 left`. */
export function jobLine(job: JobStatus, leftMs?: number): string {
  const left = leftMs === undefined || isOver(job.state) ? '' : `, about ${formatDuration(leftMs)} left`;
  const problem = job.problem === undefined ? '' : ` (${job.problem})`;
  return `job ${job.id}: ${job.about}: ${job.state}, ${jobProgress(job)}${left}${problem}`;
}

export function jobProgress({ spec, done, total, failed }: JobStatus): string {
  const counted = total === 0 ? `${done} ${units[spec.kind]}` : `${done} of ${total} ${units[spec.kind]}`;
  return failed === 0 ? counted : `${counted}, ${failed} ${troubles[spec.kind]}`;
}

/** From the pace since somebody began to watch; undefined while there is none. */
export function timeLeftMs(job: JobStatus, watched: { readonly done: number; readonly ms: number }): number | undefined {
  const moved = job.done - watched.done;
  return job.state !== 'running' || moved <= 0 || job.total < job.done ? undefined : (watched.ms / moved) * (job.total - job.done);
}
