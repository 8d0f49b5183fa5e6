// explain: where the chunks of a file are, what they survive, and what is done about what is missing.

import type { ExplainedChunk, ExplainEvent } from '../../../client/health/explain.ts';
import { Option, ShellCommand } from '../../framework/base-command.ts';
import { exitStatus } from '../../failure.ts';
import { bundledText, ExplainedGroups, standingText } from '../../reports/health-rows.ts';
import { size } from '../../reports/health-text.ts';
import { findNamed } from '../../files/remote-open.ts';

export class Explain extends ShellCommand {
  static override readonly names = ['explain'];
  static readonly help = {
    category: 'Cluster',
    description: 'Show where a file is stored and how many failures it can survive',
    details: `Chunks with the same redundancy are summarized on one line. Use -v to list every chunk.
Exit status: 0 if all copies exist, 1 if some are missing, 9 if data is lost.`,
    examples: [
      ['show the redundancy of a file', 'explain /backup/db.tar'],
    ],
  } as const;

  operands = Option.Rest({ name: 'path', required: 1 });

  async execute(): Promise<number> {
    const remote = await this.remote();
    const found = new Set<ExplainedChunk['state']>();
    const status = await this.each(await this.remoteOperands(this.operands), 'cannot explain', async (operand) => {
      const path = await findNamed(remote, { typed: operand.typed, cwd: this.session.cwd }, this.signal);
      const groups = new ExplainedGroups();
      let fileBytes = Infinity;
      let isBundled = false;
      for await (const event of remote.checks.explain(path, this.signal)) {
        if (event.kind === 'chunk') groups.add(event);
        if (event.kind === 'file') fileBytes = event.node.bytes;
        if (event.kind === 'bundled') isBundled = true;
        if (event.kind === 'bundled' && event.state === 'unreadable') found.add('unreadable');
        if (this.json) await this.jsonLine({ type: event.kind, ...event });
        else await this.#show(event);
      }
      found.add(groups.worst);
      if (!this.json && !isBundled) for (const line of groups.lines({ nowMs: this.session.deps.clock.wallMs(), fileBytes })) await this.line(line);
    });
    if (status !== exitStatus.ok) return status;
    return found.has('lost') ? exitStatus.damaged : found.has('short') || found.has('unreadable') ? exitStatus.failed : exitStatus.ok;
  }

  async #show(event: ExplainEvent): Promise<void> {
    if (event.kind === 'file') return this.line(`${this.safe(event.path)}: ${size(event.node.bytes)}${event.node.storageClass === undefined ? '' : `, ${event.node.storageClass}`}`);
    if (event.kind === 'bundled') return this.line(bundledText(event.state));
    if (this.verbose > 0) await this.line(`${event.chunk.slice(0, 12)}  ${size(event.bytes)}  ${event.parts.map(({ seeder }) => seeder).join(' ')}  ${standingText(event)}`);
  }
}
