// jobs: long actions of administrators, whoever started them: what runs, how far it is, and whether it goes on.

import type { JobId } from '../../../base/ids.ts';
import type { SteerJobRequest } from '../../../protocol/job-api.ts';
import { Option } from '../../framework/base-command.ts';
import { toTable } from '../../core/format.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { jobLine, jobProgress } from '../../reports/job-rows.ts';
import { JobCommand } from './job-command.ts';

const steers: ReadonlyMap<string, SteerJobRequest['to']> = new Map([['pause', 'paused'], ['resume', 'running'], ['cancel', 'cancelled']]);

export class Jobs extends JobCommand {
  static override readonly names = ['jobs', 'job'];
  static override readonly side = 'none';
  static readonly help = {
    category: 'Cluster',
    description: 'List, pause, resume and cancel long-running cluster jobs',
    details: `jobs [ls]       list active and recently finished jobs
jobs wait ID    wait for a job to finish, showing its progress
jobs pause ID   pause a job
jobs resume ID  resume a paused job
jobs cancel ID  cancel a job; completed work is not undone
Jobs are stored by the trackers, so they continue after the shell exits or the leader changes.`,
    examples: [
      ['list jobs', 'jobs'],
      ['show progress and remaining time', 'jobs wait 3'],
    ],
  } as const;

  words = Option.Rest({ name: 'ls|wait|pause|resume|cancel …' });
  override wait = Option.Boolean('-w,--wait', false, { description: 'wait, resume: wait for the job to finish' });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Show what would be done without changing anything' });

  async execute(): Promise<number> {
    const [verb = 'ls', ...given] = this.words.map((word) => this.literal(word));
    if (verb === 'ls' || verb === 'list') {
      if (given.length > 0) throw new UsageProblem('ls takes no arguments');
      return this.#list();
    }
    const steered = steers.get(verb);
    if (steered === undefined && verb !== 'wait') throw new UsageProblem('the subcommand must be ls, wait, pause, resume or cancel');
    const [id] = given;
    if (id === undefined || given.length > 1 || !/^[1-9]\d{0,14}$/.test(id)) throw new UsageProblem(`${verb} requires one numeric job ID`);
    const job = Number(id) as JobId;
    return steered === undefined ? this.waitForJob(job) : this.#steer({ job, to: steered });
  }

  async #list(): Promise<number> {
    const jobs = await (await this.remote()).jobs.list(this.signal);
    if (this.json) for (const job of jobs) await this.jsonLine({ type: 'job', ...job });
    else if (jobs.length === 0) await this.note('There are no jobs');
    else {
      const rows = jobs.map((job) => [
        String(job.id), job.state, jobProgress(job), this.timeText(job.startedMs),
        job.problem === undefined ? job.about : `${job.about} (${job.problem})`,
      ]);
      for (const line of toTable([['ID', 'STATE', 'DONE', 'STARTED', 'WHAT'], ...rows], ['right', 'left', 'left', 'left', 'left'])) await this.line(this.safe(line));
    }
    return exitStatus.ok;
  }

  async #steer(request: SteerJobRequest): Promise<number> {
    const { jobs } = await this.remote();
    if (this.dryRun) {
      await this.note(`job ${request.job} would be ${request.to}`);
      return exitStatus.ok;
    }
    const job = await jobs.steer(request, this.signal);
    if (this.wait && request.to === 'running') return this.waitForJob(request.job);
    if (this.json) await this.jsonLine({ type: 'job', ...job });
    else await this.note(jobLine(job));
    return exitStatus.ok;
  }
}
