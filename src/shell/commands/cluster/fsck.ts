// fsck: whether every chunk has all of its copies, and which files suffer when not. Exit 9 when bytes are lost, 1 when anything is below its class.

import type { CheckEvent, CheckResult } from '../../../client/health/fsck.ts';
import { Option, ShellCommand } from '../../framework/base-command.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { checkLines, standingText } from '../../reports/health-rows.ts';
import { NamedFiles } from '../../ui/named-files.ts';
import { StatusLine } from '../../ui/status-line.ts';

export class Fsck extends ShellCommand {
  static override readonly names = ['fsck'];
  static readonly help = {
    category: 'Cluster',
    description: 'Check that every file has all its copies',
    details: `Compares the chunks of the files below PATH with what the seeders store, and lists the files that have problems. Without PATH, checks every chunk in the cluster, which requires root. fsck changes nothing: seeders replace missing copies automatically.
Exit status: 0 if all copies are present and verified, 1 if some are missing or unverified, 5 if there is no quorum, 9 if data is lost.`,
    examples: [
      ['check the whole cluster', 'fsck'],
      ['read every byte of a tree', 'fsck --verify /photos'],
    ],
  } as const;

  operands = Option.Rest({ name: '[PATH]' });
  verify = Option.Boolean('--verify', false, { description: 'Have the seeders read and verify all data' });
  all = Option.Boolean('--all', false, { description: 'List all affected files instead of only the first few' });

  async execute(): Promise<number> {
    if (this.operands.length > 1) throw new UsageProblem('only one path can be given');
    const [given] = this.operands;
    const path = given === undefined ? {} : { path: (await this.oneRemote(given)).path };
    const line = new StatusLine({ sink: this.run.stderr, clock: this.session.deps.clock });
    const named = new NamedFiles({ show: this.all ? 'all' : 'some' });
    let status: number = exitStatus.failed;
    try {
      for await (const event of (await this.remote()).checks.check({ ...path, verify: this.verify ? 'bytes' : 'nothing', signal: this.signal })) {
        if (event.kind === 'progress') {
          if (this.run.stderr.isTerminal && !this.quiet) await line.show(progressText(event));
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

  async #show(event: Exclude<CheckEvent, { kind: 'progress' }>, named: NamedFiles): Promise<void> {
    if (this.quiet) return;
    if (event.kind === 'file') {
      if (named.next(event.state === 'short' ? 'lesser' : 'gone') === 'show') await this.line(`${this.safe(event.path)}: ${standingText(event)}`);
      return;
    }
    if (named.rest !== undefined) await this.line(named.rest);
    for (const text of checkLines(event.result)) await this.line(text);
  }
}

function statusOf({ troubles, unverifiedCopies, unremembered }: CheckResult): number {
  if (troubles.lost.chunks > 0) return exitStatus.damaged;
  return troubles.short.chunks + troubles.unreadable.chunks + unverifiedCopies + unremembered > 0 ? exitStatus.failed : exitStatus.ok;
}

function progressText({ step, done, total }: Extract<CheckEvent, { kind: 'progress' }>): string {
  const of = total === undefined ? '' : ` of ${total}`;
  switch (step) {
    case 'chunks': return `${done}${of} chunks checked`;
    case 'second-look': return `${done}${of} missing chunks checked again`;
    case 'files': return `finding affected files: ${done} scanned`;
  }
}
