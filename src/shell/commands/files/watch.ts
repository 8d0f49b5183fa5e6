// watch: changes as they happen. Every line says its index, with which another watch goes on after it.

import type { LogIndex } from '../../../base/ids.ts';
import type { WatchedChange } from '../../../protocol/watch-api.ts';
import { Option, ShellCommand } from '../../framework/base-command.ts';
import { UsageProblem } from '../../failure.ts';

export class Watch extends ShellCommand {
  static override readonly names = ['watch'];
  static readonly help = {
    category: 'Look',
    description: 'Print each change at a path, until Ctrl-C',
    details: `Each line has time, index, operation and path. For a directory it shows changes of its own entries, with -R of everything below.
To go on after an interruption, use --after with the last index that you saw. Changes are kept as long as history is.`,
    examples: [
      ['a tree', 'watch -R /projects'],
      ['go on after an index', 'watch -R --after 4711 /projects'],
      ['wait for a file', 'watch --count 1 /ready'],
    ],
  } as const;

  pathOperand = Option.String({ name: 'path', required: false });
  recursive = Option.Boolean('-R,-r,--recursive', false, { description: 'Include everything below' });
  after = Option.String('--after', { description: 'Begin with the changes after this index' });
  count = Option.String('--count', { description: 'End after this many changes' });

  async execute(): Promise<number> {
    const after = wholeNumber(this.after, '--after');
    let left = wholeNumber(this.count, '--count') ?? Number.POSITIVE_INFINITY;
    if (left < 1) throw new UsageProblem('--count is at least 1');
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
  if (text !== undefined && !/^\d{1,15}$/.test(text)) throw new UsageProblem(`${option} is a whole number`);
  return text === undefined ? undefined : Number(text);
}
