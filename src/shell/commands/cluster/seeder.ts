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
    details: `seeder ls                     lists seeders with state, space, partitions and missing chunks
seeder drain NAME             moves its data to the other seeders; then it can be removed
seeder decommission NAME      drains it, waits, and removes it
seeder maintenance NAME on    the cluster waits for it, however long it is away; off: ends that
seeder label NAME zone=ZONE   sets its zone; --clear: the zone that it was started with
seeder remove NAME            removes it, unless data depends on it; --lost: its disk is gone and nothing replaces it
seeder replace NAME           its disk was lost: an empty seeder of that name takes its place
Each command first says what it moves, how long that takes, and how safe the data is until then. You can repeat a command that was interrupted.
To add a seeder, start one: offshore --role=seeder --help`,
    examples: [
      ['what would happen', 'seeder drain seeder-4 --dry-run'],
      ['before its machine is off for an hour', 'seeder maintenance seeder-2 on'],
      ['after a lost disk', 'seeder replace seeder-2'],
    ],
  } as const;

  words = Option.Rest({ name: 'ls|drain|decommission|maintenance|label|remove|replace …', required: 1 });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Print what would be done, and change nothing' });
  yes = Option.Boolean('-y,--yes', false, { description: 'Do not ask; scripts need it' });
  force = Option.Boolean('--force', false, { description: 'Even if data could not be read, or disks would get too full' });
  detach = Option.Boolean('-d,--detach', false, { description: 'Do not wait until it is done' });
  clear = Option.Boolean('--clear', false, { description: 'label: use the zone that it was started with' });
  lost = Option.Boolean('--lost', false, { description: 'remove: its data is lost for good' });

  async execute(): Promise<number> {
    const [verb = '', name = '', ...rest] = this.words.map((word) => this.literal(word));
    const takes = (low: number, high: number): void => {
      const given = name === '' ? 0 : 1 + rest.length;
      if (given < low || given > high) throw new UsageProblem(high === 0 ? `${verb} takes no operand` : `${verb} takes the name of a seeder${high > 1 ? (verb === 'label' ? ' and zone=ZONE' : ' and on or off') : ''}`);
    };
    switch (verb) {
      case 'ls': case 'list': takes(0, 0); return this.#list();
      case 'drain': takes(1, 1); return this.#drain(await this.#find(name));
      case 'decommission': takes(1, 1); return this.#decommission(await this.#find(name));
      case 'maintenance': takes(1, 2); return this.#excuse(name, rest[0] ?? 'on');
      case 'label': takes(this.clear ? 1 : 2, this.clear ? 1 : 2); return this.#label(name, rest[0]);
      case 'remove': case 'rm': takes(1, 1); return this.#remove(await this.#find(name));
      case 'replace': takes(1, 1); return this.#replace(await this.#find(name));
      default: throw new UsageProblem('seeder is followed by ls, drain, decommission, maintenance, label, remove or replace');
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
    const done = await this.#change(seeder, { kind: 'drain', seeder: seeder.id }, { would: 'would be drained', did: 'gives everything to others', nothing: 'is drained already, or about to be' });
    if (done?.job === undefined) return exitStatus.ok;
    if (this.detach) {
      await this.note(`job ${done.job} does it; jobs wait ${done.job} watches it`);
      return exitStatus.ok;
    }
    const status = await this.waitForJob(done.job);
    if (status === exitStatus.ok) await this.note(`${seeder.name} is drained. To remove it: seeder remove ${seeder.name}`);
    return status;
  }

  async #decommission(seeder: SeederRow): Promise<number> {
    if (this.detach) throw new UsageProblem('decommission waits until the seeder is drained. To drain it without waiting: seeder drain --detach');
    const drained = await this.#drain(seeder);
    return drained !== exitStatus.ok || this.dryRun ? drained : this.#remove(await this.#find(seeder.name));
  }

  async #excuse(name: string, to: string): Promise<number> {
    if (to !== 'on' && to !== 'off') throw new UsageProblem('maintenance is on or off');
    const seeder = await this.#find(name);
    await this.#change(seeder, { kind: 'maintenance', seeder: seeder.id, to }, to === 'on'
      ? { would: 'would be in maintenance', did: `is in maintenance: the cluster waits for it. To end that: seeder maintenance ${name} off`, nothing: 'is in maintenance already' }
      : { would: 'would no longer be in maintenance', did: 'is no longer in maintenance', nothing: 'is not in maintenance' });
    return exitStatus.ok;
  }

  async #label(name: string, text: string | undefined): Promise<number> {
    const label = text === undefined ? undefined : /^zone=(.+)$/.exec(text)?.[1];
    if (!this.clear && label === undefined) throw new UsageProblem('label takes zone=ZONE, or --clear');
    const seeder = await this.#find(name);
    const zone = label === undefined ? 'the zone that it was started with' : `zone ${label}`;
    const change: SeederChange = { kind: 'label', seeder: seeder.id, ...(label === undefined ? {} : { label }) };
    await this.#change(seeder, change, { would: `would be in ${zone}`, did: `is in ${zone}`, nothing: `is in ${zone} already` });
    return exitStatus.ok;
  }

  async #remove(seeder: SeederRow): Promise<number> {
    const done = await this.#change(seeder, { kind: 'remove', seeder: seeder.id, data: this.lost ? 'lost' : 'moved' }, { would: 'would be removed', did: 'was removed', nothing: 'was removed already' }, 'ask');
    return done === undefined && !this.dryRun ? exitStatus.failed : exitStatus.ok;
  }

  async #replace(seeder: SeederRow): Promise<number> {
    const done = await this.#change(seeder, { kind: 'remove', seeder: seeder.id, data: 'lost' }, { would: 'would be replaced by an empty seeder of that name', did: (done) => `Replacing ${seeder.name}: ${replacingText(done)}`, nothing: 'is being replaced already' }, 'ask');
    if (done === undefined) return this.dryRun ? exitStatus.ok : exitStatus.failed;
    if (this.detach) return exitStatus.ok;
    const line = new StatusLine({ sink: this.run.stderr, clock: this.session.deps.clock });
    const next = await (await this.remote()).seeders.successor(seeder, { signal: this.signal, onProgress: async (found) => {
      const text = found === undefined ? `Waiting for an empty ${seeder.name}: start it with its usual options` : `${seeder.name} has ${found.partitions - found.unsettled} of ${found.partitions} partitions`;
      if (!this.quiet) await line.show(text);
    } }).finally(() => line.clear());
    if (this.json) await this.jsonLine({ type: 'seeder', ...next });
    else await this.note(`${next.name} is up and has all data of its ${next.partitions} partitions`);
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
      if (!this.session.options.stdin.isTerminal) throw new UsageProblem(`${this.words[0] ?? ''} needs --yes in a script`);
      if (!(await this.confirm(`${seeder.name} ${words.would}${planText(plan)}. Go on? (y/N)`))) return undefined;
    }
    const done = await seeders.change({ ...request, mode: 'run' }, this.signal);
    await tell(done, typeof words.did === 'string' ? `${seeder.name} ${words.did}${planText(plan)}` : words.did(plan));
    return done;
  }

  async #find(name: string): Promise<SeederRow> {
    const seeders = await (await this.remote()).seeders.list(this.signal);
    const found = seeders.find((seeder) => seeder.name === name);
    if (found !== undefined) return found;
    throw new OffshoreError('not-found', { seeder: name }, { message: `There is no seeder ${name}. The seeders are ${[...seeders].sort(byName).map((seeder) => seeder.name).join(', ') || 'none'}` });
  }
}
