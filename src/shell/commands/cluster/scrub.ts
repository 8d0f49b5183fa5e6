// scrub: have every seeder read all that it holds, now or at another pace, and see what was found. Repair needs no command: what is damaged is
// fetched again.

import type { ClusterStatus, SeederStatus } from '../../../protocol/status-api.ts';
import { Option } from '../../framework/base-command.ts';
import { counted, toTable } from '../../core/format.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { jobLine } from '../../reports/job-rows.ts';
import { byName } from '../../reports/tracker-rows.ts';
import { JobCommand } from './job-command.ts';

export class Scrub extends JobCommand {
  static override readonly names = ['scrub'];
  static override readonly side = 'none';
  static readonly help = {
    category: 'Cluster',
    description: 'Verify all data on all disks to detect corruption',
    details: `scrub start        scrub every seeder now, giving clients priority, and wait for the result
scrub status       show each seeder's progress and the damage found
scrub pace [DAYS]  show or set how many days one background pass takes
Seeders discard damaged copies and fetch replacements from other seeders.
Exit status: 0 if there is no damage, 1 if damage was found and is being repaired, 9 if data is lost.`,
    examples: [
      ['check all disks now', 'scrub start'],
      ['scrub in the background', 'scrub start -d'],
      ['scrub all data once a week', 'scrub pace 7'],
    ],
  } as const;

  words = Option.Rest({ name: 'start|status|pace [DAYS]', required: 1 });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Show what would be done without changing anything' });
  detach = Option.Boolean('-d,--detach', false, { description: 'start: do not wait for completion' });

  async execute(): Promise<number> {
    const [verb, days, ...more] = this.words.map((word) => this.literal(word));
    if (verb === 'pace' && more.length === 0) return this.#pace(days);
    if (days !== undefined) throw new UsageProblem(`${verb} takes ${verb === 'pace' ? 'at most one argument' : 'no arguments'}`);
    switch (verb) {
      case 'start': return this.#start();
      case 'status': return this.#status();
      default: throw new UsageProblem('the subcommand must be start, status or pace');
    }
  }

  async #start(): Promise<number> {
    const remote = await this.remote();
    if (this.dryRun) {
      const { seeders } = await remote.status(this.signal);
      await this.note(`${seeders.length} seeder${seeders.length === 1 ? '' : 's'} would read ${counted(seeders.reduce((sum, { chunks }) => sum + (chunks ?? 0), 0), 'chunk', 'chunks')}`);
      return exitStatus.ok;
    }
    const job = await remote.jobs.start({ kind: 'scrub' }, this.signal);
    if (!this.detach) return Math.max(await this.waitForJob(job.id), exitOf(await remote.status(this.signal)));
    if (this.json) await this.jsonLine({ type: 'job', ...job });
    else await this.note(`Started as job ${job.id}. To watch it: jobs wait ${job.id}`);
    return exitStatus.ok;
  }

  /** The setting `scrub`, in the unit that people think of here. */
  async #pace(days: string | undefined): Promise<number> {
    const { settings } = await this.remote();
    if (days !== undefined && !/^\d{1,5}$/.test(days)) throw new UsageProblem('pace must be a whole number of days; for other durations, use config set scrub');
    const now = (await settings.list(this.signal)).find(({ name }) => name === 'scrub');
    const next = days === undefined ? now : (await settings.change({ name: 'scrub', value: `${days}d`, mode: this.dryRun ? 'plan' : 'run' }, this.signal)).after;
    if (this.json) await this.jsonLine({ type: 'setting', ...next });
    else await this.line(`each seeder ${this.dryRun && days !== undefined ? 'would read' : 'reads'} all of its data every ${next?.value ?? '-'}`);
    return exitStatus.ok;
  }

  async #status(): Promise<number> {
    const remote = await this.remote();
    const status = await remote.status(this.signal);
    const job = (await remote.jobs.list(this.signal)).findLast(({ spec }) => spec.kind === 'scrub');
    const seeders = [...status.seeders].sort(byName);
    if (this.json) {
      if (job !== undefined) await this.jsonLine({ type: 'job', ...job });
      for (const { name, chunks, upkeep } of seeders) await this.jsonLine({ type: 'scrub', seeder: name, chunks, ...upkeep });
    } else {
      for (const line of toTable([['NAME', 'PASS', 'READ', 'HELD', 'DAMAGED', 'LACKS'], ...seeders.map(cells)], ['left', 'left', 'right', 'right', 'right', 'right'])) await this.line(this.safe(line));
      if (job !== undefined) await this.line(this.safe(jobLine(job)));
    }
    return exitOf(status);
  }
}

function cells({ name, chunks, upkeep }: SeederStatus): string[] {
  if (upkeep === undefined) return [String(name), '-', '-', '-', '-', '-'];
  const pass = { 'steady': 'steady', 'job': 'now', 'job-done': 'done' }[upkeep.scrub];
  return [String(name), pass, ...[upkeep.scrubbedChunks, chunks ?? 0, upkeep.damagedChunks, upkeep.wantedChunks].map(String)];
}

/** Damage counts until everything that is missing was fetched again. */
function exitOf({ seeders, classes }: ClusterStatus): number {
  if (classes.some(({ survival }) => survival.some(({ state }) => state === 'lost'))) return exitStatus.damaged;
  const isMending = seeders.some(({ upkeep }) => (upkeep?.wantedChunks ?? 0) > 0);
  return isMending && seeders.some(({ upkeep }) => (upkeep?.damagedChunks ?? 0) > 0) ? exitStatus.failed : exitStatus.ok;
}
