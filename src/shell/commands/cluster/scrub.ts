// scrub: have every seeder read all that it holds, now or at another pace, and see what was found. Repair needs no command: what is damaged is
// fetched again.

import type { ClusterStatus, SeederStatus } from '../../../protocol/status-api.ts';
import { Option } from '../../framework/base-command.ts';
import { toTable } from '../../core/format.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { jobLine } from '../../reports/job-rows.ts';
import { byName } from '../../reports/tracker-rows.ts';
import { JobCommand } from './job-command.ts';

export class Scrub extends JobCommand {
  static override readonly names = ['scrub'];
  static override readonly side = 'none';
  static readonly help = {
    category: 'Cluster',
    description: 'Read all data on all disks, to find damage',
    details: `scrub start    every seeder reads all its data now, slowly enough for clients; waits until that is done
scrub status   how far the seeders are, and what they found
scrub pace     in how many days everything is read once, without being asked; with a number it sets that
Seeders drop damaged copies and fetch them again from the others.
Exit 0: no damage. 1: damage was found and is being repaired. 9: data is lost on every seeder.`,
    examples: [
      ['after a disk made noises', 'scrub start'],
      ['do not wait', 'scrub start -d'],
      ['twice as often', 'scrub pace 7'],
    ],
  } as const;

  words = Option.Rest({ name: 'start|status|pace [DAYS]', required: 1 });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Print what would be done, and change nothing' });
  detach = Option.Boolean('-d,--detach', false, { description: 'Do not wait until it is done' });

  async execute(): Promise<number> {
    const [verb, days, ...more] = this.words.map((word) => this.literal(word));
    if (verb === 'pace' && more.length === 0) return this.#pace(days);
    if (days !== undefined) throw new UsageProblem(`${verb} takes ${verb === 'pace' ? 'one number of days' : 'no operand'}`);
    switch (verb) {
      case 'start': return this.#start();
      case 'status': return this.#status();
      default: throw new UsageProblem('scrub is followed by start, status or pace');
    }
  }

  async #start(): Promise<number> {
    const remote = await this.remote();
    if (this.dryRun) {
      const { seeders } = await remote.status(this.signal);
      await this.note(`${seeders.length} seeder${seeders.length === 1 ? '' : 's'} would read ${seeders.reduce((sum, { chunks }) => sum + (chunks ?? 0), 0)} chunks`);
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
    if (days !== undefined && !/^\d{1,5}$/.test(days)) throw new UsageProblem('pace takes a whole number of days; config set scrub takes other times');
    const now = (await settings.list(this.signal)).find(({ name }) => name === 'scrub');
    const next = days === undefined ? now : (await settings.change({ name: 'scrub', value: `${days}d`, mode: this.dryRun ? 'plan' : 'run' }, this.signal)).after;
    if (this.json) await this.jsonLine({ type: 'setting', ...next });
    else await this.line(`every seeder ${this.dryRun && days !== undefined ? 'would read' : 'reads'} all that it holds once in ${next?.value ?? '-'}`);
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
