// wc: how many lines, words and bytes.

import { Option } from '../../framework/base-command.ts';
import { toTable } from '../../core/format.ts';
import { FilterCommand } from './filter-command.ts';

interface Counts {
  lines: number;
  words: number;
  characters: number;
  bytes: number;
}

const newline = 10;

export class Wc extends FilterCommand {
  static override readonly names = ['wc'];
  static readonly help = {
    category: 'Inspect',
    description: 'Count lines, words and bytes',
    examples: [
      ['count the entries of a directory', 'ls | wc -l'],
    ],
  } as const;

  operands = Option.Rest({ name: 'path' });
  onlyLines = Option.Boolean('-l,--lines', false, { description: 'Print the line count' });
  onlyWords = Option.Boolean('-w,--words', false, { description: 'Print the word count' });
  onlyCharacters = Option.Boolean('-m,--chars', false, { description: 'Print the character count' });
  onlyBytes = Option.Boolean('-c,--bytes', false, { description: 'Print the byte count' });

  async execute(): Promise<number> {
    const rows: { readonly name: string; readonly counts: Counts }[] = [];
    const status = await this.eachInput(this.operands, async ({ name, bytes }) => { rows.push({ name, counts: await count(bytes) }); });
    if (rows.length > 1) rows.push({ name: 'total', counts: rows.map((row) => row.counts).reduce(add) });
    if (this.json) for (const { name, counts } of rows) await this.jsonLine({ type: 'count', path: name, ...counts });
    else {
      const cells = rows.map(({ name, counts }) => [...this.#chosen(counts).map(String), this.operands.length === 0 ? '' : this.safe(name)]);
      for (const line of toTable(cells, (cells[0] ?? []).map((_, at, all) => (at < all.length - 1 ? 'right' : 'left')))) await this.line(line);
    }
    return status;
  }

  #chosen({ lines, words, characters, bytes }: Counts): number[] {
    const chosen = [...(this.onlyLines ? [lines] : []), ...(this.onlyWords ? [words] : []), ...(this.onlyCharacters ? [characters] : []), ...(this.onlyBytes ? [bytes] : [])];
    return chosen.length === 0 ? [lines, words, bytes] : chosen;
  }
}

async function count(source: AsyncIterable<Uint8Array>): Promise<Counts> {
  const counts: Counts = { lines: 0, words: 0, characters: 0, bytes: 0 };
  let isInWord = false;
  for await (const bytes of source) {
    counts.bytes += bytes.length;
    for (const byte of bytes) {
      const isSpace = byte === 32 || (byte >= 9 && byte <= 13);
      if (byte === newline) counts.lines += 1;
      if (!isSpace && !isInWord) counts.words += 1;
      if ((byte & 0xc0) !== 0x80) counts.characters += 1;
      isInWord = !isSpace;
    }
  }
  return counts;
}

function add(left: Counts, right: Counts): Counts {
  return { lines: left.lines + right.lines, words: left.words + right.words, characters: left.characters + right.characters, bytes: left.bytes + right.bytes };
}
