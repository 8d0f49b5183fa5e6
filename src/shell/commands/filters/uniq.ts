// uniq: of equal lines that follow each other only one.

import { equalBytes } from '../../../base/bytes.ts';
import { Option } from '../../framework/base-command.ts';
import { FilterCommand } from './filter-command.ts';

export class Uniq extends FilterCommand {
  static override readonly names = ['uniq'];
  static readonly help = {
    category: 'Inspect',
    description: 'Omit adjacent duplicate lines',
    examples: [
      ['count the occurrences of each value', 'cut -d : -f 1 /log | sort | uniq -c'],
    ],
  } as const;

  operands = Option.Rest({ name: 'path' });
  count = Option.Boolean('-c,--count', false, { description: 'Prefix each line with its number of occurrences' });
  repeated = Option.Boolean('-d,--repeated', false, { description: 'Print only repeated lines' });
  single = Option.Boolean('-u,--unique', false, { description: 'Print only lines that are not repeated' });

  async execute(): Promise<number> {
    return this.eachInput(this.operands, async ({ bytes }) => {
      let kept: Uint8Array | undefined;
      let times = 0;
      for await (const line of this.lines(bytes)) {
        if (kept !== undefined && equalBytes(kept, line)) {
          times += 1;
          continue;
        }
        await this.#show(kept, times);
        kept = line.slice();
        times = 1;
      }
      await this.#show(kept, times);
    });
  }

  async #show(line: Uint8Array | undefined, times: number): Promise<void> {
    if (line === undefined || (this.repeated && times === 1) || (this.single && times > 1)) return;
    if (this.count) await this.print(`${String(times).padStart(7)} `);
    await this.printLine(line);
  }
}
