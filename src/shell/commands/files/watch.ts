// watch: changes as they happen. Every line says its index, with which another watch goes on after it.

import type { LogIndex } from '../../../base/ids.ts';
import type { WatchedChange } from '../../../protocol/watch-api.ts';
import { Option, ShellCommand } from '../../framework/base-command.ts';
import { UsageProblem } from '../../failure.ts';

export class Watch extends ShellCommand {
  static override readonly names = ['watch'];
  static readonly help = {
    category: 'Inspect',
    description: 'Print changes to a path as they happen',
    details: `Runs until interrupted with Ctrl-C. Each line shows the time, log index, operation and path. For a directory, changes to its entries are shown; -R includes subdirectories.
To resume after an interruption, pass the last printed index to --after. Past changes are available for as long as history is retained.`,
    examples: [
      ['watch a directory tree', 'watch -R /projects'],
      ['resume after an index', 'watch -R --after 4711 /projects'],
      ['wait for a file', 'watch --count 1 /ready'],
    ],
  } as const;

  pathOperand = Option.String({ name: 'path', required: false });
  recursive = Option.Boolean('-R,-r,--recursive', false, { description: 'Watch subdirectories recursively' });
  after = Option.String('--after', { description: 'Start with the first change after INDEX' });
  count = Option.String('--count', { description: 'Exit after N changes' });

  async execute(): Promise<number> {
    const after = wholeNumber(this.after, '--after');
    let left = wholeNumber(this.count, '--count') ?? Number.POSITIVE_INFINITY;
    if (left < 1) throw new UsageProblem('--count must be at least 1');
    const { path } = await this.oneRemote(this.pathOperand ?? '.');
    const remote = await this.remote();
    const options = { scope: this.recursive ? 'below' : 'itself', signal: this.signal, ...(after === undefined ? {} : { after: after as LogIndex }) } as const;
    for await (const { changes, index } of remote.watch(path, options)) {
      if (changes.length === 0 && this.verbose > 0) await this.note(`watching ${path} after index ${index}`);
      for (const change of changes) {
        if (this.json) await this.jsonLine({ type: 'change', ...change });
        else await this.line(this.#text(change));
        left -= 1;
        if (left === 0) return 0;
      }
      await this.run.stdout.flush();
    }
    return 0;
  }

  #text({ wallMs, index, what, paths }: WatchedChange): string {
    return `${this.timeText(wallMs, 'iso')}  ${index}  ${what}  ${paths.map((path) => this.safe(path)).join(' -> ')}`;
  }
}

function wholeNumber(text: string | undefined, option: string): number | undefined {
  if (text !== undefined && !/^\d{1,15}$/.test(text)) throw new UsageProblem(`${option} must be a non-negative integer`);
  return text === undefined ? undefined : Number(text);
}
