// Duty of the leader: say how far the seeders are with reading everything, from what they report. They remember that durably, and the job is in
// the state, so neither another leader nor a restart of anything begins it anew.

import { limits } from '../../../base/limits.ts';
import type { Job, JobProgress } from '../../../model/job.ts';
import type { SeederInfo } from '../../../model/layout.ts';
import type { Leadership } from '../../../raft/driver/raft-status.ts';
import { jobTable } from '../../../storage/meta/core/records/records-jobs.ts';
import type { Proposer } from '../proposer.ts';
import type { Roster, SeederSpace } from '../roster.ts';
import { readLocal, type TrackerRaft } from '../tracker-raft.ts';
import type { Duty } from './duty.ts';

export interface ScrubJobsDeps {
  readonly raft: Pick<TrackerRaft, 'useMachine'>;
  readonly proposer: Pick<Proposer, 'one'>;
  readonly roster: Roster;
}

export class ScrubJobs implements Duty {
  readonly name = 'scrub-jobs';
  readonly restMs = limits.jobNoteMs;
  readonly wokenBy = [jobTable];
  readonly #deps: ScrubJobsDeps;

  constructor(deps: ScrubJobsDeps) {
    this.#deps = deps;
  }

  async round(leadership: Leadership, signal: AbortSignal): Promise<number | undefined> {
    const { raft, proposer, roster } = this.#deps;
    roster.enter(leadership);
    const { jobs, seeders } = await readLocal(raft, async (queries) => ({ jobs: await queries.jobs(), seeders: await queries.seeders() }));
    const running = jobs.filter((job) => job.spec.kind === 'scrub' && job.state === 'running');
    // Seeders work on the newest. Its pass reads everything after the older ones began, so it ends them too.
    const newest = running.at(-1);
    if (newest === undefined) return undefined;
    const reports = seeders.filter(isExpected).map((seeder) => roster.space(seeder.id));
    const state = reports.every((space) => space !== undefined && isDone(space, newest)) ? 'done' : 'running';
    for (const job of running) {
      const progress = progressOf(job, newest, reports);
      if (state === 'running' && progress.done === job.done && progress.total === job.total && progress.failed === job.failed) continue;
      await proposer.one({ kind: 'note-job', job: job.id, progress, state }, signal, 'frees');
    }
    return this.restMs;
  }
}

/** What is on a seeder that is down is made again elsewhere; one in maintenance is waited for. */
function isExpected({ state }: SeederInfo): boolean {
  return state !== 'down' && state !== 'removed';
}

function isDone({ upkeep }: SeederSpace, job: Job): boolean {
  return upkeep.scrubJob === job.id && upkeep.scrub === 'job-done';
}

/** Never less than before: a leader that was just elected has not heard everybody, and a seeder that went away takes its numbers along. */
function progressOf(job: Job, newest: Job, reports: readonly (SeederSpace | undefined)[]): JobProgress {
  let [done, total, failed] = [0, 0, 0];
  for (const space of reports) {
    const read = space?.upkeep.scrubJob === newest.id && space.upkeep.scrub !== 'steady' ? space.upkeep.scrubbedChunks : 0;
    done += read;
    total += space === undefined || isDone(space, newest) ? read : Math.max(read, space.chunks);
    failed += read === 0 ? 0 : space?.upkeep.damagedChunks ?? 0;
  }
  return { done: Math.max(job.done, done), total: Math.max(job.total, total, done), failed: Math.max(job.failed, failed), cursor: '' };
}
