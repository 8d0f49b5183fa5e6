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
    description: 'List, pause, resume and cancel long actions of the cluster',
    details: `jobs [ls]        lists jobs that run, and those that ended lately
jobs wait ID     waits until it ends, and shows progress
jobs pause ID    stops it for now
jobs resume ID   goes on where it was
jobs cancel ID   ends it; what it did stays done
The trackers keep the jobs: they go on when a shell ends and when the leader changes.`,
    examples: [
      ['what is running', 'jobs'],
      ['how long still', 'jobs wait 3'],
    ],
  } as const;

  words = Option.Rest({ name: 'ls|wait|pause|resume|cancel …' });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Print what would be done, and change nothing' });

  async execute(): Promise<number> {
    const [verb = 'ls', ...given] = this.words.map((word) => this.literal(word));
    if (verb === 'ls' || verb === 'list') {
      if (given.length > 0) throw new UsageProblem('ls takes no operand');
      return this.#list();
    }
    const steered = steers.get(verb);
    if (steered === undefined && verb !== 'wait') throw new UsageProblem('jobs is followed by ls, wait, pause, resume or cancel');
    const [id] = given;
    if (id === undefined || given.length > 1 || !/^[1-9]\d{0,14}$/.test(id)) throw new UsageProblem(`${verb} takes the number of a job`);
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
    if (this.json) await this.jsonLine({ type: 'job', ...job });
    else await this.note(jobLine(job));
    return exitStatus.ok;
  }
}
