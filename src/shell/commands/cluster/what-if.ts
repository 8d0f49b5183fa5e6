// what-if: what the loss of nodes would mean, before somebody stops them. Exit 1 when files could not be read or trackers would stop.

import type { LossEvent, LossResult } from '../../../client/health/what-if.ts';
import { Option, ShellCommand } from '../../framework/base-command.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { lossLines } from '../../reports/health-rows.ts';
import { losses } from '../../reports/health-text.ts';
import { NamedFiles } from '../../ui/named-files.ts';
import { StatusLine } from '../../ui/status-line.ts';

export class WhatIf extends ShellCommand {
  static override readonly names = ['what-if'];
  static override readonly side = 'node';
  static readonly help = {
    category: 'Cluster',
    description: 'Show what would happen if nodes were lost now',
    details: `NODE is a seeder, a tracker, or zone=ZONE for all seeders in a zone.
Exit status: 0 if every file would remain readable and the trackers would keep a quorum, otherwise 1.`,
    examples: [
      ['check whether a machine can be stopped', 'what-if --lose seeder-2 tracker-1'],
      ['simulate the loss of a rack', 'what-if --lose zone=rack-a'],
    ],
  } as const;

  lose = Option.Array('--lose', { description: 'Simulate the loss of this node; can be repeated' });
  more = Option.Rest({ name: 'node' });
  all = Option.Boolean('--all', false, { description: 'List all affected files instead of only the first few' });

  async execute(): Promise<number> {
    const lose = [...(this.lose ?? []), ...this.more].flatMap((text) => this.literal(text).split(',')).filter((name) => name !== '');
    if (lose.length === 0) throw new UsageProblem('at least one node is required: what-if --lose NODE…');
    const line = new StatusLine({ sink: this.run.stderr, clock: this.session.deps.clock });
    const named = new NamedFiles({ show: this.all ? 'all' : 'some' });
    let status: number = exitStatus.failed;
    try {
      for await (const event of (await this.remote()).checks.whatIf(lose, this.signal)) {
        if (event.kind === 'progress') {
          if (this.run.stderr.isTerminal && !this.quiet) await line.show(`${event.done} ${event.step} checked`);
          continue;
        }
        await line.clear();
        if (event.kind === 'result') status = statusOf(event.result);
        if (this.json) await this.jsonLine(event.kind === 'result' ? { type: 'result', ...event.result } : { type: 'file', ...event });
        else await this.#show(event, named);
      }
    } finally {
      await line.clear();
    }
    return status;
  }

  async #show(event: Exclude<LossEvent, { kind: 'progress' }>, named: NamedFiles): Promise<void> {
    if (this.quiet) return;
    if (event.kind === 'file') {
      if (named.next(event.outlook === 'lost' ? 'gone' : 'lesser') === 'show') await this.line(`${this.safe(event.path)}: ${event.outlook === 'lost' ? 'lost' : `survives ${losses(event.losses)}`}`);
      return;
    }
    if (named.rest !== undefined) await this.line(named.rest);
    for (const text of lossLines(event.result)) await this.line(text);
  }
}

function statusOf({ files, voters }: LossResult): number {
  return (files?.lost.files ?? 0) > 0 || voters.lossesSurvived < 0 ? exitStatus.failed : exitStatus.ok;
}
