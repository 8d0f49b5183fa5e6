// Duty of the leader: say how far the draining of seeders is. The planner gives their places to others because of their state; what they
// hold is needed until every list has settled without them, and then the job is done.

import type { SeederId } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { Job } from '../../../model/job.ts';
import type { Layout } from '../../../model/layout.ts';
import type { Leadership } from '../../../raft/driver/raft-status.ts';
import type { Command } from '../../../storage/meta/core/command.ts';
import { planLayout, type PlanOptions } from '../../../storage/meta/core/placement/place.ts';
import { jobTable } from '../../../storage/meta/core/records/records-jobs.ts';
import { placesOf } from '../core/seeder-plan.ts';
import type { LayoutMemo } from '../layout-memo.ts';
import type { Proposer } from '../proposer.ts';
import type { Roster } from '../roster.ts';
import { readLocal, type TrackerRaft } from '../tracker-raft.ts';
import type { Duty } from './duty.ts';

export interface DrainerDeps {
  readonly raft: Pick<TrackerRaft, 'useMachine'>;
  readonly proposer: Pick<Proposer, 'one'>;
  readonly layouts: LayoutMemo;
  readonly roster: Pick<Roster, 'full'>;
}

type Note = Extract<Command, { kind: 'note-job' }>;

export class Drainer implements Duty {
  readonly name = 'drain';
  readonly restMs = limits.jobNoteMs;
  readonly wokenBy = [jobTable];
  readonly #deps: DrainerDeps;

  constructor(deps: DrainerDeps) {
    this.#deps = deps;
  }

  async round(_: Leadership, signal: AbortSignal): Promise<number | undefined> {
    const { jobs, layout, level } = await readLocal(this.#deps.raft, async (queries) => ({ jobs: await queries.jobs(), level: (await queries.facts())?.level ?? 1, layout: await this.#deps.layouts.read(queries) }));
    let nextMs: number | undefined;
    for (const job of jobs) {
      if (job.state !== 'running' || job.spec.kind !== 'drain') continue;
      nextMs = this.restMs;
      const note = noteOf(job, job.spec.seeder, layout, { full: this.#deps.roster.full(layout.seeders), level });
      if (note !== undefined) await this.#deps.proposer.one(note, signal, 'frees');
    }
    return nextMs;
  }
}

/** Undefined when there is nothing new to say. */
function noteOf(job: Job, seeder: SeederId, layout: Layout, options: PlanOptions): Note | undefined {
  const { partitions, leaving } = placesOf(layout.classes, seeder);
  const left = partitions + leaving;
  const total = Math.max(job.total, left);
  const progress = { done: total - left, total, failed: 0, cursor: '' };
  if (left === 0) return { kind: 'note-job', job: job.id, progress, state: 'done' };
  const isStuck = partitions > 0 && layout.classes.every(({ classCode }) => planLayout(layout, classCode, { ...options, optionalMovesMax: 0 }).moves.length === 0);
  const problem = isStuck ? { problem: 'waiting for another seeder with free space' } : {};
  if (progress.done === job.done && total === job.total && problem.problem === job.problem) return undefined;
  return { kind: 'note-job', job: job.id, progress, state: 'running', ...problem };
}
