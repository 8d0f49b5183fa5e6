// trace: runs a command and says where its time went: here, on the way, at which nodes, and in the log that trackers agree on.

import { limits } from '../../../base/limits.ts';
import type { Exchange } from '../../../client/wire/traced-send.ts';
import { Option, ShellCommand } from '../../framework/base-command.ts';
import { fromArgv } from '../../framework/command-run.ts';
import { exchangeTable, waitedMs } from '../../core/exchange-table.ts';
import { formatDuration, toTable } from '../../core/format.ts';
import { UsageProblem } from '../../failure.ts';

export class Trace extends ShellCommand {
  static override readonly names = ['trace'];
  static override readonly side = 'command';
  static readonly help = {
    category: 'Cluster',
    description: 'Run a command and show where it spends its time',
    details: 'Prints one line per node and request type to standard error. Requests overlap, so the times can add up to more than the total. Time at a node includes processing and queueing, and on a seeder also relaying copies to other seeders. Time in the log is how long the trackers took to replicate, write and apply a change.',
    examples: [
      ['trace an upload', 'trace put photo.jpg /photo.jpg'],
      ['trace a listing', 'trace ls -l /'],
    ],
  } as const;

  words = Option.Proxy({ name: 'COMMAND' });

  async execute(): Promise<number> {
    const { session } = this;
    if (this.words.length === 0) throw new UsageProblem('missing operand: COMMAND');
    if (session.exchanges !== undefined) throw new UsageProblem('trace cannot trace itself');
    if (this.run.interpreter.depth > limits.sourceDepthMax) throw new UsageProblem('commands are nested too deeply');
    const exchanges: Exchange[] = [];
    session.exchanges = exchanges;
    const beganMs = session.deps.clock.monotonicMs();
    try {
      return await this.run.interpreter.runArguments(fromArgv(this.words), this.run);
    } finally {
      session.exchanges = undefined;
      await this.#tell(exchanges, session.deps.clock.monotonicMs() - beganMs);
    }
  }

  async #tell(exchanges: readonly Exchange[], tookMs: number): Promise<void> {
    const waited = Math.min(tookMs, waitedMs(exchanges));
    await this.note(`${formatDuration(tookMs)}: ${formatDuration(tookMs - waited)} in the client, ${formatDuration(waited)} waiting for ${exchanges.length} ${exchanges.length === 1 ? 'request' : 'requests'}`);
    if (exchanges.length === 0) return;
    const names = await this.#names();
    const right = 'right' as const;
    for (const line of toTable(exchangeTable(exchanges, (url) => names.get(url) ?? url), ['left', 'left', right, right, right, right, right, right, right])) await this.note(line);
  }

  /** Of nodes by their addresses, as far as the cluster says them now. */
  async #names(): Promise<ReadonlyMap<string, string>> {
    const nodes = await (await this.remote()).ping(this.signal).catch(() => []);
    return new Map(nodes.map(({ url, name }) => [url, name]));
  }
}
