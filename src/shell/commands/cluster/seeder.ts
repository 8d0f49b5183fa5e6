// seeder: who the seeders are, and how they leave, rest and come back. The leader decides what may be done, from where data is; this command
// finds numbers for names, shows the plan, asks before something is given up, and says how far it is.

import { OffshoreError } from '../../../base/errors.ts';
import type { SeederChange, SeederChangeAnswer, SeederRow } from '../../../protocol/seeder-admin-api.ts';
import { Option } from '../../framework/base-command.ts';
import { toTable } from '../../core/format.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { planText, replacingText, seederCells, seederHead } from '../../reports/seeder-rows.ts';
import { byName } from '../../reports/tracker-rows.ts';
import { StatusLine } from '../../ui/status-line.ts';
import { JobCommand } from './job-command.ts';

export class Seeder extends JobCommand {
  static override readonly names = ['seeder'];
  static override readonly side = 'seeder';
  static readonly help = {
    category: 'Cluster',
    description: 'List, drain, remove and replace seeders',
    details: `seeder ls                       list seeders with their state, space, partitions and missing chunks
seeder drain NAME               move all data off a seeder, so that it can be removed
seeder decommission NAME        drain a seeder, then remove it
seeder maintenance NAME on|off  while on, do not rebuild its data elsewhere if it is offline
seeder label NAME zone=ZONE     override a seeder's zone; --clear removes the override
seeder remove NAME              remove a drained seeder, or with --lost, a seeder whose disk is lost and will not be replaced
seeder replace NAME             rebuild a lost disk on an empty seeder with the same name
Each change reports how much data will move, how long that will take, and how much redundancy remains in the meantime. It is safe to repeat an interrupted command.
To add a seeder to a closed cluster, run \`invite seeder NAME\`, then \`offshore join\` on its machine. In an open cluster, just start it (see \`offshore --role=seeder --help\`).`,
    examples: [
      ['preview a drain', 'seeder drain seeder-4 --dry-run'],
      ['prepare for planned downtime', 'seeder maintenance seeder-2 on'],
      ['recover from a lost disk', 'seeder replace seeder-2'],
    ],
  } as const;

  words = Option.Rest({ name: 'ls|drain|decommission|maintenance|label|remove|replace …', required: 1 });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Show what would be done without changing anything' });
  yes = Option.Boolean('-y,--yes', false, { description: 'Do not ask for confirmation (required in scripts)' });
  force = Option.Boolean('--force', false, { description: 'Proceed even if data would become unreadable or disks too full' });
  detach = Option.Boolean('-d,--detach', false, { description: 'drain, replace: do not wait for completion' });
  clear = Option.Boolean('--clear', false, { description: 'label: revert to the zone that the seeder was started with' });
  lost = Option.Boolean('--lost', false, { description: 'remove, replace, decommission: treat the data on the seeder as permanently lost' });

  async execute(): Promise<number> {
    const [verb = '', name = '', ...rest] = this.words.map((word) => this.literal(word));
    const takes = (low: number, high: number): void => {
      const given = name === '' ? 0 : 1 + rest.length;
      if (given < low || given > high) throw new UsageProblem(high === 0 ? `${verb} takes no arguments` : `${verb} requires one seeder name${high > 1 ? (verb === 'label' ? ' and zone=ZONE' : ' and on or off') : ''}`);
    };
    switch (verb) {
      case 'ls': case 'list': takes(0, 0); return this.#list();
      case 'drain': takes(1, 1); return this.#drain(await this.#find(name));
      case 'decommission': takes(1, 1); return this.#decommission(await this.#find(name));
      case 'maintenance': takes(1, 2); return this.#excuse(name, rest[0] ?? 'on');
      case 'label': takes(this.clear ? 1 : 2, this.clear ? 1 : 2); return this.#label(name, rest[0]);
      case 'remove': case 'rm': takes(1, 1); return this.#remove(await this.#find(name));
      case 'replace': takes(1, 1); return this.#replace(await this.#find(name));
      default: throw new UsageProblem('the subcommand must be ls, drain, decommission, maintenance, label, remove or replace');
    }
  }

  async #list(): Promise<number> {
    const seeders = [...await (await this.remote()).seeders.list(this.signal)].sort(byName);
    if (this.json) for (const seeder of seeders) await this.jsonLine({ type: 'seeder', ...seeder });
    else if (seeders.length === 0) await this.note('There are no seeders yet');
    else for (const line of toTable([seederHead, ...seeders.map(seederCells)], seederHead.map(() => 'left'))) await this.line(this.safe(line));
    return seeders.every(({ state, condition }) => state !== 'suspect' && state !== 'down' && state !== 'wiped' && condition !== 'closed') ? exitStatus.ok : exitStatus.failed;
  }

  async #drain(seeder: SeederRow): Promise<number> {
    const done = await this.#change(seeder, { kind: 'drain', seeder: seeder.id }, { would: 'would be drained', did: 'is draining', nothing: 'is already drained or draining' });
    if (done?.job === undefined) return exitStatus.ok;
    if (this.detach) {
      await this.note(`Started as job ${done.job}. To watch it: jobs wait ${done.job}`);
      return exitStatus.ok;
    }
    const status = await this.waitForJob(done.job);
    if (status === exitStatus.ok) await this.note(`${seeder.name} is drained. To remove it: seeder remove ${seeder.name}`);
    return status;
  }

  async #decommission(seeder: SeederRow): Promise<number> {
    if (this.detach) throw new UsageProblem('decommission cannot be used with --detach. To drain a seeder without waiting: seeder drain --detach');
    const drained = await this.#drain(seeder);
    return drained !== exitStatus.ok || this.dryRun ? drained : this.#remove(await this.#find(seeder.name));
  }

  async #excuse(name: string, to: string): Promise<number> {
    if (to !== 'on' && to !== 'off') throw new UsageProblem('maintenance must be on or off');
    const seeder = await this.#find(name);
    await this.#change(seeder, { kind: 'maintenance', seeder: seeder.id, to }, to === 'on'
      ? { would: 'would be in maintenance', did: `is in maintenance until you run \`seeder maintenance ${name} off\``, nothing: 'is already in maintenance' }
      : { would: 'would no longer be in maintenance', did: 'is no longer in maintenance', nothing: 'is not in maintenance' });
    return exitStatus.ok;
  }

  async #label(name: string, text: string | undefined): Promise<number> {
    const label = text === undefined ? undefined : /^zone=(.+)$/.exec(text)?.[1];
    if (!this.clear && label === undefined) throw new UsageProblem('label requires zone=ZONE or --clear');
    const seeder = await this.#find(name);
    const zone = label === undefined ? 'the zone that it was started with' : `zone ${label}`;
    const change: SeederChange = { kind: 'label', seeder: seeder.id, ...(label === undefined ? {} : { label }) };
    await this.#change(seeder, change, { would: `would be in ${zone}`, did: `is in ${zone}`, nothing: `is already in ${zone}` });
    return exitStatus.ok;
  }

  async #remove(seeder: SeederRow): Promise<number> {
    const done = await this.#change(seeder, { kind: 'remove', seeder: seeder.id, data: this.lost ? 'lost' : 'moved' }, { would: 'would be removed', did: 'was removed', nothing: 'was already removed' }, 'ask');
    return done === undefined && !this.dryRun ? exitStatus.failed : exitStatus.ok;
  }

  async #replace(seeder: SeederRow): Promise<number> {
    const done = await this.#change(seeder, { kind: 'remove', seeder: seeder.id, data: 'lost' }, { would: 'would be replaced by an empty seeder with the same name', did: (done) => `Replacing ${seeder.name}: ${replacingText(done)}`, nothing: 'is already being replaced' }, 'ask');
    if (done === undefined) return this.dryRun ? exitStatus.ok : exitStatus.failed;
    if (this.detach) return exitStatus.ok;
    const line = new StatusLine({ sink: this.run.stderr, clock: this.session.deps.clock });
    const next = await (await this.remote()).seeders.successor(seeder, { signal: this.signal, onProgress: async (found, all) => {
      const down = all.flatMap(({ name, state }) => (state === 'down' ? name : [])).join(', ');
      const text = found === undefined ? `Waiting for an empty ${seeder.name}: start it with its usual options` : `${seeder.name} has ${found.partitions - found.unsettled} of ${found.partitions} partitions${down && `. The rest may also need ${down} (Ctrl-C ends only the wait)`}`;
      if (!this.quiet) await line.show(text);
    } }).finally(() => line.clear());
    if (this.json) await this.jsonLine({ type: 'seeder', ...next });
    else await this.note(`${next.name} is up and has all data for its ${next.partitions} partitions`);
    return exitStatus.ok;
  }

  /** Planned first, so that a refusal comes before the question. Undefined when nothing was changed. */
  async #change(seeder: SeederRow, change: SeederChange, words: { readonly would: string; readonly did: string | ((done: SeederChangeAnswer) => string); readonly nothing: string }, manner: 'ask' | 'tell' = 'tell'): Promise<SeederChangeAnswer | undefined> {
    const { seeders } = await this.remote();
    const request = { change, danger: this.force ? 'accept' : 'refuse' } as const;
    const plan = await seeders.change({ ...request, mode: 'plan' }, this.signal);
    const tell = async (answer: SeederChangeAnswer, text: string): Promise<void> => {
      if (this.json) await this.jsonLine({ type: 'seeder-change', seeder: seeder.name, change: change.kind, ...answer });
      else await this.note(text);
    };
    if (plan.state === 'nothing-to-do') {
      await tell(plan, `${seeder.name} ${words.nothing}`);
      return plan;
    }
    if (this.dryRun) {
      await tell(plan, `${seeder.name} ${words.would}${planText(plan)}`);
      return undefined;
    }
    if (manner === 'ask' && !this.yes) {
      if (!this.session.options.stdin.isTerminal) throw new UsageProblem(`${this.words[0] ?? ''} requires --yes in a script`);
      if (!(await this.confirm(`${seeder.name} ${words.would}${planText(plan)}. Continue? (y/N)`))) return undefined;
    }
    const done = await seeders.change({ ...request, mode: 'run' }, this.signal);
    await tell(done, typeof words.did === 'string' ? `${seeder.name} ${words.did}${planText(plan)}` : words.did(plan));
    return done;
  }

  async #find(name: string): Promise<SeederRow> {
    const seeders = await (await this.remote()).seeders.list(this.signal);
    const found = seeders.find((seeder) => seeder.name === name);
    if (found !== undefined) return found;
    throw new OffshoreError('not-found', { seeder: name }, { message: `Unknown seeder ${name}. Known seeders: ${[...seeders].sort(byName).map((seeder) => seeder.name).join(', ') || 'none'}` });
  }
}
