// machine and clock: list, remove, replace and rename the machines of `serve`, and confirm the leader's clock.

import { Option } from 'clipanion';
import { OffshoreError } from '../../../base/errors.ts';
import { countText } from '../../../base/human-format.ts';
import type { NodeName } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { wrongClocks } from '../../../client/admin/node-problems.ts';
import { machineNamePattern, machineNameRule } from '../../../model/access.ts';
import { removalText, machineNameOf } from '../../../model/machine-name.ts';
import { replaceFirstKey } from '../../cluster/first-key.ts';
import { formatSize } from '../../core/format.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { type MachineRow, machinesOf, clockAdvice } from '../../reports/machine-advice.ts';
import { AccessCommand } from '../access/access-command.ts';

export class MachineCommand extends AccessCommand {
  static override readonly names = ['machine', 'machines'];
  static readonly help = {
    category: 'Cluster',
    description: 'List, remove, replace and rename machines',
    details: `machine [ls]             list the machines that run \`offshore serve\`
machine remove NAME      move its data to the other machines, and remove it; if it does not respond, remove it at once
machine replace NAME     invite a machine that takes its place, with new disks or the old ones
machine rename NAME NEW  rename it and its disks
To add a machine, use \`invite machine\`. It is safe to repeat an interrupted removal.`,
    examples: [
      ['go back from three machines to two', 'machine remove pc3'],
      ['see how many copies would remain', 'machine remove pc3 --dry-run'],
    ],
  } as const;

  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Show what would be done without changing anything' });
  yes = Option.Boolean('-y,--yes', false, { description: 'Do not ask for confirmation (required in scripts)' });
  force = Option.Boolean('--force', false, {
    description: 'remove: proceed even if only this machine has some data, or the data does not fit',
  });
  erased = Option.Boolean('--erased', false, {
    description: 'remove: do not rotate the secret, because its disks will be erased',
  });

  execute(): Promise<number> {
    return this.runSubcommand([
      { form: 'ls', run: () => this.#list() },
      { form: 'remove NAME', run: (name) => this.#remove(name) },
      { form: 'replace NAME', run: (name) => this.#replace(name) },
      { form: 'rename NAME NEW', run: (from, to) => this.#rename(from, to) },
    ]);
  }

  async #machines(): Promise<readonly MachineRow[]> {
    return machinesOf(await (await this.remote()).status(this.signal));
  }

  async #mustFind(name: string): Promise<MachineRow> {
    const machines = await this.#machines();
    const found = machines.find((each) => each.name === name);
    if (found !== undefined) return found;
    const hint = `The machines are: ${machines.map((each) => each.name).join(', ') || 'none'}`;
    throw new OffshoreError('not-found', { hint }, { message: `There is no machine named ${name}` });
  }

  async #list(): Promise<number> {
    const machines = await this.#machines();
    await this.table('machine', machines, ['NAME', 'STATE', 'ADDRESS', 'TRACKER', 'DISKS', 'FREE'], (each) => [
      ...[each.name, each.state, each.address, each.tracker ?? '-'],
      ...[`${each.disksUp} of ${each.disks} up`, formatSize(each.freeBytes, 'binary')],
    ]);
    return machines.every(({ state }) => state === 'up') ? exitStatus.ok : exitStatus.failed;
  }

  async #remove(name: string): Promise<number> {
    const request = { name: mustBeMachineName(name), force: this.force, erased: this.erased };
    const plan = await (await this.remote()).accounts.removeMachine(
      { ...request, mode: 'plan', lostDisks: [] },
      this.signal,
    );
    const effect = removalText(name, plan);
    if (this.dryRun)
      return this.reportSuccess({ type: 'machine-removal', name, ...plan }, effect).then(() => exitStatus.ok);
    if (!this.json) await this.note(effect);
    if (!(await this.isConfirmed(`Remove ${name}?`, this.yes))) return exitStatus.failed;
    if (plan.rotatesSecret) await replaceFirstKey(this.session, this.signal);
    const { accounts } = await this.remote();
    for (let shown = 0; ; await this.session.sleep(limits.jobPollMs, this.signal)) {
      const step = await accounts.removeMachine(
        { ...request, mode: 'run', lostDisks: plan.lostDisks as NodeName[] },
        this.signal,
      );
      if (step.state === 'done') break;
      if (!this.json && step.partitions !== shown)
        await this.note(`${countText(step.partitions, 'partition')} left to move`);
      shown = step.partitions;
    }
    const secret = plan.rotatesSecret
      ? ' Its disk contains the secret, so that was rotated. Save the new one: offshore secret show'
      : '';
    await this.reportSuccess(
      { type: 'machine-removal', name, ...plan, state: 'done' },
      `Removed ${name}. Stop OFFSHORE there.${secret}`,
    );
    return exitStatus.ok;
  }

  async #replace(name: string): Promise<number> {
    const { state } = await this.#mustFind(name);
    if (this.dryRun)
      return this.reportSuccess(
        { type: 'invitation', name, dryRun: true },
        `A replacement for ${name} would be invited`,
      ).then(() => exitStatus.ok);
    if (
      state !== 'offline' &&
      !(await this.isConfirmed(`${name} is running. Remove it when its replacement joins?`, this.yes))
    )
      return exitStatus.failed;
    await replaceFirstKey(this.session, this.signal);
    const request = { name, lastsMs: limits.nodeInvitationMsDefault, replaces: true };
    const { invitation, endsMs } = await (await this.remote()).accounts.inviteMachine(request, this.signal);
    await (this.json
      ? this.jsonLine({ type: 'invitation', role: 'machine', name, invitation, endsMs })
      : this.line(invitation));
    if (!this.json)
      await this.note(
        `This invitation expires at ${this.timeText(endsMs)}. On the new machine, give it to \`offshore serve --join DIRECTORY…\`. Name the old disks that still work too: the others are then removed if that is safe. The secret changes at that moment, so save it again afterwards.`,
      );
    return exitStatus.ok;
  }

  async #rename(from: string, to: string): Promise<void> {
    await this.#mustFind(from);
    if ((await this.#machines()).some(({ name }) => name === mustBeMachineName(to)))
      throw new OffshoreError('exists', {}, { message: `There is already a machine named ${to}` });
    if (!this.dryRun) await (await this.remote()).accounts.renameMachine({ from, to }, this.signal);
    await this.reportSuccess(
      { type: 'machine-renamed', from, to, dryRun: this.dryRun },
      `${from} ${this.dryRun ? 'would be' : 'is now'} called ${to}`,
    );
  }
}

export class ClockCommand extends AccessCommand {
  static override readonly names = ['clock'];
  static readonly help = {
    category: 'Cluster',
    description: "Show the cluster's time, or confirm the leader's clock",
    details: `clock [show]   print the cluster's time, and any clock that disagrees with it
clock confirm  declare that the leader's clock is right; it must agree with this machine's
A clock that goes backwards, or leaps by more than 30 days, is doubted for a day. Any leap takes a day to lift locks and delete files. Confirming ends both waits.`,
    examples: [['after the machines were off for months', 'clock confirm']],
  } as const;

  execute(): Promise<number> {
    return this.runSubcommand([
      { form: 'show', run: () => this.#show() },
      { form: 'confirm', run: () => this.#confirm() },
    ]);
  }

  async #show(): Promise<void> {
    const status = await (await this.remote()).status(this.signal);
    if (status.clock === undefined)
      throw new OffshoreError(status.leader === undefined ? 'no-leader' : 'version-unsupported');
    if (this.json)
      return this.jsonLine({ type: 'clock', ...status.clock, aheadMs: Object.fromEntries(wrongClocks(status)) });
    for (const line of [this.timeText(status.clock.wallMs), ...clockAdvice(status)]) await this.line(this.safe(line));
  }

  async #confirm(): Promise<void> {
    await (await this.remote()).accounts.confirmClock(
      { wallMs: Math.floor(this.session.deps.clock.wallMs()) },
      this.signal,
    );
    await this.reportSuccess({ type: 'clock-confirmed' }, "The cluster now follows the leader's clock");
  }
}

function mustBeMachineName(name: string): string {
  if (!machineNamePattern.test(name) || machineNameOf(name) !== name)
    throw new UsageProblem(`the name ${machineNameRule}`);
  return name;
}
