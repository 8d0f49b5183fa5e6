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
    category: 'Inspect',
    description: 'Sort lines of text',
    examples: [
      ['sort directories by size', 'du -h -d 1 / | sort -h'],
      ['sort by the fifth field', 'ls -l | sort -n -k 5'],
    ],
  } as const;

  operands = Option.Rest({ name: 'path' });
  numeric = Option.Boolean('-n,--numeric-sort', false, { description: 'Compare numerically' });
  human = Option.Boolean('--human-readable', false, { description: 'Compare human-readable sizes, such as 1.5K and 20M' });
  reverse = Option.Boolean('-r,--reverse', false, { description: 'Reverse the order' });
  unique = Option.Boolean('-u,--unique', false, { description: 'Omit duplicate lines' });
  anyCase = Option.Boolean('-f,--ignore-case', false, { description: 'Ignore case' });
  key = Option.String('-k,--key', { description: 'Sort by a field or a range of fields, such as 2 or 2,3' });
  separator = Option.String('-t,--field-separator', { description: 'Field separator (default: whitespace)' });

  async execute(): Promise<number> {
    const order = this.#order();
    const lines: KeyedLine[] = [];
    let held = 0;
    const status = await this.eachInput(this.operands, async ({ bytes }) => {
      for await (const line of this.lines(bytes)) {
        held += line.length + 1;
        if (held > limits.sortBytesMax) throw new OffshoreError('bad-request', {}, { message: 'The input is too large to sort' });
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
    if (fields === null || first < 1 || last < first) throw new UsageProblem('-k must be a field number or a range such as 2,3');
    return {
      by: this.human ? 'size' : this.numeric ? 'number' : 'text', letters: this.anyCase ? 'any-case' : 'exact', direction: this.reverse ? 'down' : 'up',
      fields: this.key === undefined ? undefined : { first, last }, separator: this.separator,
    };
  }
}
