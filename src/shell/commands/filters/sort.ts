// sort: lines in order. Holds all of them, up to a bound.

import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { Option } from '../../framework/base-command.ts';
import { compareLines, keyOf, type KeyedLine, type SortOrder } from '../../core/sort-order.ts';
import { UsageProblem } from '../../failure.ts';
import { FilterCommand } from './filter-command.ts';

export class Sort extends FilterCommand {
  static override readonly names = ['sort'];
  static override readonly shorts = 'kt';
  static override readonly humanShort = true;
  static readonly help = {
    category: 'Look',
    description: 'Put lines in order',
    examples: [
      ['largest last', 'du -h -d 1 / | sort -h'],
      ['by the fifth field', 'ls -l | sort -n -k 5'],
    ],
  } as const;

  operands = Option.Rest({ name: 'path' });
  numeric = Option.Boolean('-n,--numeric-sort', false, { description: 'By number' });
  human = Option.Boolean('--human-readable', false, { description: 'By size, such as 1.5K and 20M' });
  reverse = Option.Boolean('-r,--reverse', false, { description: 'Reverse the order' });
  unique = Option.Boolean('-u,--unique', false, { description: 'Drop repeated lines' });
  anyCase = Option.Boolean('-f,--ignore-case', false, { description: 'Ignore upper and lower case' });
  key = Option.String('-k,--key', { description: 'By this field, or from one to another: 2 or 2,3' });
  separator = Option.String('-t,--field-separator', { description: 'The character between fields (white space)' });

  async execute(): Promise<number> {
    const order = this.#order();
    const lines: KeyedLine[] = [];
    let held = 0;
    const status = await this.eachInput(this.operands, async ({ bytes }) => {
      for await (const line of this.lines(bytes)) {
        held += line.length + 1;
        if (held > limits.sortBytesMax) throw new OffshoreError('bad-request', {}, { message: 'Too much to sort at once' });
        lines.push(keyOf(line.slice(), order));
      }
    });
    lines.sort((left, right) => compareLines(left, right, order));
    let before: KeyedLine | undefined;
    for (const line of lines) {
      if (!this.unique || before?.key !== line.key) await this.printLine(line.bytes);
      before = line;
    }
    return status;
  }

  #order(): SortOrder {
    const fields = /^(\d{1,4})(?:,(\d{1,4}))?$/.exec(this.key ?? '1');
    const first = Number(fields?.[1]);
    const last = fields?.[2] === undefined ? (this.key === undefined ? first : Number.POSITIVE_INFINITY) : Number(fields[2]);
    if (fields === null || first < 1 || last < first) throw new UsageProblem('-k takes the number of a field, or two of them: 2,3');
    return {
      by: this.human ? 'size' : this.numeric ? 'number' : 'text', letters: this.anyCase ? 'any-case' : 'exact', direction: this.reverse ? 'down' : 'up',
      fields: this.key === undefined ? undefined : { first, last }, separator: this.separator,
    };
  }
}
