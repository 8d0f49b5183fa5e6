// tracker: who the trackers are, and how that changes. What may be done is decided by the leader, from who answers; this command finds
// ids for names, asks before it takes something away, and says how far a change is.

import { OffshoreError } from '../../../base/errors.ts';
import type { NodeName } from '../../../base/ids.ts';
import type { ChangeAnswer, TrackerChange } from '../../../protocol/membership-api.ts';
import type { TrackerStatus } from '../../../protocol/status-api.ts';
import { Option } from '../../framework/base-command.ts';
import { counted, formatSize, toTable } from '../../core/format.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { parseTrackers } from '../../cluster/trackers.ts';
import { TrackerBackup } from './tracker-backup.ts';
import { byName, remarks } from '../../reports/tracker-rows.ts';
import { replaceFirstKey } from '../../cluster/first-key.ts';

export class Tracker extends TrackerBackup {
  static override readonly names = ['tracker'];
  static override readonly side = 'tracker';
  static readonly help = {
    category: 'Cluster',
    description: 'List, add, remove, replace and back up trackers',
    details: `tracker ls                  list trackers and their state
tracker add NAME URL        add an empty tracker that was started with --join
tracker remove NAME         remove a tracker
tracker replace NAME [URL]  replace a lost tracker with an empty one of the same name
tracker transfer [NAME]     transfer leadership to another tracker
tracker snapshot            compact the Raft logs by dropping applied entries
tracker backup FILE|-       write all metadata to FILE or standard output
tracker restore FILE        verify a backup and print instructions for restoring it
A change is rejected with exit status 7 if the trackers that are currently reachable would not form a quorum. It is safe to repeat an interrupted command.`,
    examples: [
      ['recover from a lost disk', 'tracker replace tracker-2'],
      ['preview a removal', 'tracker remove tracker-4 --dry-run'],
      ['back up the metadata', 'tracker backup /backups/offshore.backup'],
      ['add a fourth tracker', 'tracker add tracker-4 http://10.0.0.4:7000'],
    ],
  } as const;

  words = Option.Rest({ name: 'ls|add|remove|replace|transfer|snapshot|backup|restore …', required: 1 });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Show what would be done without changing anything' });
  yes = Option.Boolean('-y,--yes', false, { description: 'Do not ask for confirmation (required in scripts)' });
  force = Option.Boolean('--force', false, { description: 'add, remove, replace: proceed even if the cluster could not survive another tracker failure' });
  erased = Option.Boolean('--erased', false, { description: 'remove, replace: do not rotate the secret, because the old disk has been erased' });
  id = Option.String('--id', { description: 'remove, replace, transfer: select a tracker by Raft ID if two share a name' });

  async execute(): Promise<number> {
    const [verb = '', ...given] = this.words.map((word) => this.literal(word));
    const [name = '', url] = given;
    const forms: Readonly<Record<string, string>> = {
      add: 'add NAME URL', remove: 'remove NAME', rm: 'rm NAME', replace: 'replace NAME [URL]', transfer: 'transfer [NAME]', 'transfer-leader': 'transfer-leader [NAME]', backup: 'backup FILE|-', restore: 'restore FILE',
    };
    const takes = (low: number, high: number): void => {
      if (given.length < low || given.length > high) throw new UsageProblem(`usage: tracker ${forms[verb] ?? verb}`);
    };
    switch (verb) {
      case 'ls': case 'list': takes(0, 0); return this.#list();
      case 'add': takes(2, 2); return this.#change({ kind: 'add', name: name as NodeName, url: oneUrl(url) }, name);
      case 'remove': case 'rm': takes(1, 1); return this.#remove(name);
      case 'replace': takes(1, 2); return this.#replace(name, url);
      case 'transfer': case 'transfer-leader': takes(0, 1); return this.#transfer(given[0]);
      case 'snapshot': takes(0, 0); return this.#snapshot();
      case 'backup': takes(1, 1); return this.dryRun ? this.#planBackup(name) : this.backUp(name);
      case 'restore': takes(1, 1); return this.checkBackup(name);
      default: throw new UsageProblem('the subcommand must be ls, add, remove, replace, transfer, snapshot, backup or restore');
    }
  }

  async #list(): Promise<number> {
    const { trackers, leader } = await (await this.remote()).status(this.signal);
    const sorted = [...trackers].sort(byName);
    if (this.json) for (const tracker of sorted) await this.jsonLine({ type: 'tracker', ...tracker });
    else {
      const said = (value: string | number | undefined): string => String(value ?? '-');
      const rows = sorted.map((each) => [
        String(each.id), String(each.name), each.role === 'leader' ? 'leader' : each.seat, said(each.term), said(each.commit), said(each.applied), said(each.lag), said(each.disk),
        each.role === 'unreachable' ? 'no answer' : said(each.state), [each.url, ...remarks({ ...each, disk: 'ample' })].join('  '),
      ]);
      for (const line of toTable([['ID', 'NAME', 'ROLE', 'TERM', 'COMMIT', 'APPLIED', 'LAG', 'DISK', 'STATE', 'URL'], ...rows], ['right', 'left', 'left', 'right', 'right', 'right', 'right', 'left', 'left', 'left'])) await this.line(this.safe(line));
    }
    if (leader === undefined) return exitStatus.unavailable;
    return trackers.every((each) => each.role !== 'unreachable' && each.state !== 'differs' && each.disk !== 'hung' && !each.stalled) ? exitStatus.ok : exitStatus.failed;
  }

  async #remove(name: string): Promise<number> {
    const { id } = await this.#find(name, 'any');
    return this.#change({ kind: 'remove', id }, name);
  }

  async #replace(name: string, url: string | undefined): Promise<number> {
    const old = await this.#find(name, 'voter');
    return this.#change({ kind: 'replace', old: old.id, name: old.name, url: url === undefined ? old.url : oneUrl(url) }, name);
  }

  async #transfer(name: string | undefined): Promise<number> {
    const remote = await this.remote();
    const { leader, trackers } = await remote.status(this.signal);
    const from = trackers.find((each) => each.name === leader && each.role === 'leader')?.id;
    if (from === undefined) throw new OffshoreError('no-leader');
    const to = name === undefined ? undefined : (await this.#find(name, 'voter')).id;
    const next = this.dryRun ? name ?? 'another tracker' : (await remote.trackers.transfer({ from, ...(to === undefined ? {} : { to }) }, this.signal)).leader;
    if (this.json) await this.jsonLine({ type: 'transfer', from: leader, leader: next, dryRun: this.dryRun });
    else await this.note(this.dryRun ? `${next} would become the leader` : next === leader ? `${next} is already the leader` : `${next} is now the leader`);
    return exitStatus.ok;
  }

  async #planBackup(file: string): Promise<number> {
    if (this.json) await this.jsonLine({ type: 'backup', file, dryRun: true });
    else await this.note(`The metadata would be written to ${file === '-' ? 'standard output' : file}`);
    return exitStatus.ok;
  }

  async #snapshot(): Promise<number> {
    const remote = await this.remote();
    if (this.dryRun) {
      await this.note('Every tracker would drop the log entries that it has already applied');
      return exitStatus.ok;
    }
    const { trackers } = await remote.trackers.compact(this.signal);
    for (const log of [...trackers].sort(byName)) {
      if (this.json) await this.jsonLine({ type: 'snapshot', ...log });
      else if (log.error === undefined) await this.line(`${log.name}: through index ${log.through ?? '-'}, ${counted(log.entries ?? 0, 'entry', 'entries')} and ${formatSize(log.bytes ?? 0, 'binary')} freed`);
      if (log.error !== undefined) await this.fail(`${log.name}: ${log.error}`, { code: 'unreachable' });
    }
    return this.statusFor(trackers.length);
  }

  /** Planned first, so that a refusal comes before the question. */
  async #change(change: TrackerChange, name: string): Promise<number> {
    let { trackers } = await this.remote();
    const request = { change, thinner: this.force ? 'accept' : 'refuse', ...(this.erased ? { disk: 'erased' as const } : {}) } as const;
    if (this.dryRun || change.kind !== 'add') {
      const planned = await trackers.change({ ...request, mode: 'plan' }, { signal: this.signal });
      if (this.dryRun || planned.state === 'nothing-to-do') return this.#report(change, name, planned);
      if (!(await this.#isAgreed(change, name, planned))) return exitStatus.failed;
    }
    const rotates = change.kind !== 'add' && !this.erased && (await (await this.remote()).access.me(this.signal)) !== undefined;
    if (rotates) {
      await replaceFirstKey(this.session, this.signal);
      ({ trackers } = await this.remote());
    }
    let shown = '';
    const done = await trackers.change({ ...request, mode: 'run' }, { signal: this.signal, onProgress: async ({ id, match, last, receiving }) => {
      const has = receiving === undefined ? `has ${match ?? 0} of ${last ?? 0} entries` : remarks({ receiving }).join('');
      const text = id === undefined ? `${name} is being added` : `${name} (id ${id}) ${has}`;
      if (text !== shown) await this.note(text);
      shown = text;
    } }).catch(async (error: unknown) => {
      if (this.signal.aborted && change.kind !== 'remove') await this.note(`${name} may remain a learner, which is harmless. Repeat the command, or remove it`);
      throw error;
    });
    const status = await this.#report(change, name, done);
    if (rotates && !this.json) await this.note(`The old disk of ${name} contains the cluster secret, so the secret is being rotated. Save the new one: secret show`);
    return status;
  }

  async #isAgreed(change: TrackerChange, name: string, planned: ChangeAnswer): Promise<boolean> {
    if (this.yes) return true;
    if (!this.session.options.stdin.isTerminal) throw new UsageProblem(`${change.kind} requires --yes in a script`);
    return this.confirm(`${change.kind} ${name}? Voters would be ${planned.voters.join(', ')}; ${losses(planned)}. (y/N)`);
  }

  async #report(change: TrackerChange, name: string, answer: ChangeAnswer): Promise<number> {
    if (this.json) await this.jsonLine({ type: 'membership', change: change.kind, tracker: name, ...answer });
    else {
      const did = { add: 'added', remove: 'removed', replace: 'replaced' }[change.kind];
      const what = { 'done': `${name} was ${did}`, 'nothing-to-do': change.kind === 'remove' ? `${name} was already removed` : `${name} is already a tracker and has all its data: nothing to do`, 'planned': `${name} would be ${did}`, 'catching-up': `${name} is catching up` }[answer.state];
      await this.note(`${what}; voters: ${answer.voters.join(', ')}; ${losses(answer)}`);
    }
    return exitStatus.ok;
  }

  async #find(name: string, seat: 'voter' | 'any'): Promise<TrackerStatus> {
    const { trackers } = await (await this.remote()).status(this.signal);
    const named = trackers.filter((each) => each.name === name && (this.id === undefined || String(each.id) === this.id));
    const fitting = seat === 'any' ? named : named.filter((each) => each.seat === 'voter');
    const [only] = fitting;
    if (fitting.length > 1) throw new OffshoreError('ambiguous', { hint: `Choose one with --id: ${fitting.map((each) => `${each.id} is a ${each.seat}`).join(', ')}.` }, { message: `There are ${fitting.length} trackers called ${name}` });
    if (only !== undefined) return only;
    const names = [...trackers].sort(byName).map((each) => each.name).join(', ');
    throw new OffshoreError('not-found', { tracker: name }, { message: named.length > 0 ? `${name} is only a learner: remove it and add it again` : `Unknown tracker ${name}. Known trackers: ${names}` });
  }
}

function oneUrl(text: string | undefined): string {
  const [url, ...more] = parseTrackers(text ?? '');
  if (url === undefined || more.length > 0) throw new UsageProblem('the tracker address must be a single URL, such as http://10.0.0.4:7000');
  return url;
}

function losses({ lossesSurvived }: ChangeAnswer): string {
  if (lossesSurvived < 0) return 'no quorum is reachable';
  return lossesSurvived === 0 ? 'cannot survive a tracker failure' : `can survive ${counted(lossesSurvived, 'tracker failure', 'tracker failures')}`;
}
