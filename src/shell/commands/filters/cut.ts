// cut: some fields, or some characters, of each line.

import { Option } from '../../framework/base-command.ts';
import { isListed, parseFieldList, type FieldList } from '../../core/field-list.ts';
import { UsageProblem } from '../../failure.ts';
import { FilterCommand } from './filter-command.ts';

export class Cut extends FilterCommand {
  static override readonly names = ['cut'];
  static override readonly shorts = 'dfc';
  static readonly help = {
    category: 'Inspect',
    description: 'Print selected fields or characters of each line',
    examples: [
      ['print the first and third fields', 'cut -d : -f 1,3 /etc/passwd'],
      ['print from the tenth character onwards', 'cut -c 10- /log'],
    ],
  } as const;

  operands = Option.Rest({ name: 'path' });
  fields = Option.String('-f,--fields', { description: 'Select these fields, such as 1,3-5,7-' });
  characters = Option.String('-c,--characters', { description: 'Select these character positions' });
  delimiter = Option.String('-d,--delimiter', { description: 'Field delimiter (default: tab)' });

  async execute(): Promise<number> {
    const list = parseFieldList(this.fields ?? this.characters ?? '');
    const delimiter = new TextEncoder().encode(this.delimiter ?? '\t');
    const [between] = delimiter;
    if (list === undefined || (this.fields === undefined) === (this.characters === undefined)) throw new UsageProblem('exactly one of -f and -c is required, with a list such as 1,3-5,7-');
    if (delimiter.length !== 1 || between === undefined) throw new UsageProblem('-d must be a single ASCII character');
    return this.eachInput(this.operands, async ({ bytes }) => {
      for await (const line of this.lines(bytes)) await this.printLine(this.fields === undefined ? someCharacters(line, list) : someFields(line, list, between));
    });
  }
}

/** A line without the delimiter is printed whole, as POSIX has it. */
function someFields(line: Uint8Array, list: FieldList, delimiter: number): Uint8Array {
  if (!line.includes(delimiter)) return line;
  let number = 1;
  const kept: number[] = [];
  let isFirst = true;
  for (const byte of line) {
    if (byte === delimiter) {
      number += 1;
      if (isListed(list, number) && !isFirst) kept.push(byte);
    } else if (isListed(list, number)) {
      kept.push(byte);
    }
    if (isListed(list, number)) isFirst = false;
  }
  return Uint8Array.from(kept);
}

/** Bytes that go on with a character (RFC 3629: 10xxxxxx) stay with it. */
function someCharacters(line: Uint8Array, list: FieldList): Uint8Array {
  let number = 0;
  return line.filter((byte) => {
    if ((byte & 0xc0) !== 0x80) number += 1;
    return isListed(list, number);
  });
}
