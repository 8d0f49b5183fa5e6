// snapshot: moments with names. What they show stays readable, however long ago it was, until they are removed.

import { mustOk, Option } from '../../framework/base-command.ts';
import { toTable } from '../../core/format.ts';
import { exitStatus, quoteName, UsageProblem } from '../../failure.ts';
import { resolveWhen } from '../../framework/look-command.ts';
import { RestoreCommand } from './restore-command.ts';

export class Snapshot extends RestoreCommand {
  static override readonly names = ['snapshot'];
  static readonly help = {
    category: 'Cluster',
    description: 'Manage named snapshots of the whole file system',
    details: `snapshot create NAME  create a snapshot
snapshot ls  list snapshots
snapshot rm NAME…  delete snapshots
snapshot diff A [B] [PATH]  list changes from A to B (default: now), marked + (added), - (removed), M (content changed) or a (mode, owner or time changed)
snapshot restore NAME [PATH]  restore PATH (default: /) from a snapshot
A new snapshot uses no space. Files that are later removed or replaced use space for as long as a snapshot contains them. Every --at option accepts a snapshot name.
In a closed cluster, root and operators can create snapshots, and only root can delete them.`,
    examples: [
      ['create a snapshot before a risky change', 'snapshot create before-cleanup'],
      ['show what has changed since', 'snapshot diff before-cleanup'],
      ['restore one directory', 'snapshot restore before-cleanup /d'],
      ['browse the snapshot', 'ls --at before-cleanup /d'],
    ],
  } as const;

  words = Option.Rest({ name: 'create|ls|rm|diff|restore …', required: 1 });
  at = Option.String('--at', { description: 'create: snapshot an earlier point in time' });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Show what would be done without changing anything' });

  async execute(): Promise<number> {
    const [verb, ...rest] = this.words.map((word) => this.literal(word));
    if (this.at !== undefined && verb !== 'create') throw new UsageProblem('--at can only be used with snapshot create');
    switch (verb) {
      case 'create': return this.#create(rest);
      case 'ls':
        if (rest.length > 0) throw new UsageProblem('snapshot ls takes no arguments');
        return this.#list();
      case 'rm': return this.#remove(rest);
      case 'diff': return this.#diff(rest);
      case 'restore': {
        const [name, given = '/'] = rest;
        if (name === undefined || rest.length > 2) throw new UsageProblem('snapshot restore requires a snapshot name and at most one path');
        const path = this.remotePath(given);
        return this.restore({ path, target: path, when: { kind: 'snapshot', name }, whenText: name, mode: this.dryRun ? 'plan' : 'run' });
      }
      default: throw new UsageProblem('snapshot requires a subcommand: create, ls, rm, diff or restore');
    }
  }

  async #create([name, ...more]: readonly string[]): Promise<number> {
    if (name === undefined || more.length > 0) throw new UsageProblem('snapshot create requires exactly one name');
    const remote = await this.remote();
    const at = this.at === undefined ? undefined : await remote.history.indexOf(await resolveWhen(this.at, this.session, this.signal), this.signal);
    if (this.dryRun) {
      await (this.json ? this.jsonLine({ type: 'snapshot', name, dryRun: true }) : this.note(`Would create snapshot ${name}`));
      return exitStatus.ok;
    }
    const [outcome] = await remote.run([{ kind: 'make-snapshot', name, ...(at === undefined ? {} : { at }) }], { signal: this.signal, operationId: this.run.operationId });
    const { version } = mustOk(outcome);
    if (this.json) await this.jsonLine({ type: 'snapshot', name, index: version });
    else await this.note(`Created snapshot ${name} at index ${version}`);
    return exitStatus.ok;
  }

  async #list(): Promise<number> {
    const { history } = await this.remote();
    const snapshots = await history.snapshots(this.signal);
    if (this.json) for (const snapshot of snapshots) await this.jsonLine({ type: 'snapshot', ...snapshot });
    else for (const row of toTable(snapshots.map(({ name, index, wallMs, user }) => [String(index), this.timeText(wallMs), user, name]), ['right', 'left', 'left', 'left'])) await this.line(row);
    return exitStatus.ok;
  }

  async #remove(names: readonly string[]): Promise<number> {
    if (names.length === 0) throw new UsageProblem('snapshot rm requires a snapshot name');
    const remote = await this.remote();
    for (const name of names) {
      await this.attempt(`cannot remove snapshot ${quoteName(name)}`, name, async () => {
        if (this.dryRun) await remote.history.indexOf({ kind: 'snapshot', name }, this.signal);
        else mustOk((await remote.run([{ kind: 'drop-snapshot', name }], { signal: this.signal, operationId: this.run.operationId }))[0]);
        if (this.json) await this.jsonLine({ type: 'snapshot-removed', name, dryRun: this.dryRun });
        else if (this.verbose > 0 || this.dryRun) await this.line(`removed ${quoteName(name)}`);
      });
    }
    return this.statusFor(names.length);
  }

  async #diff(words: readonly string[]): Promise<number> {
    const [first, ...rest] = words;
    if (first === undefined) throw new UsageProblem('snapshot diff requires one or two snapshots or times, and at most one path');
    // Moments have no slash in them.
    const second = rest[0] === undefined || rest[0].startsWith('/') ? undefined : rest.shift();
    const [path = '/', ...more] = rest;
    if (more.length > 0) throw new UsageProblem('snapshot diff requires one or two snapshots or times, and at most one path');
    return this.differences(this.remotePath(path), { before: await resolveWhen(first, this.session, this.signal), after: second === undefined ? { kind: 'now' } : await resolveWhen(second, this.session, this.signal) });
  }
}
