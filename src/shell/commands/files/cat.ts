// cat: bytes of files, one after the other, to stdout.

import { Option } from '../../framework/base-command.ts';
import { toLines } from '../../streams/byte-lines.ts';
import { LookCommand } from '../../framework/look-command.ts';
import { openNamed } from '../../files/remote-open.ts';

export class Cat extends LookCommand {
  static override readonly names = ['cat'];
  static readonly help = {
    category: 'Inspect',
    description: 'Concatenate files to standard output',
    details: `With no PATH, or when PATH is \`-\`, reads standard input: \`cat < notes.txt\`, \`cat /a | cat - /b\`.`,
    examples: [
      ['save to a local file', 'cat /a > a.txt'],
      ['join two files', 'cat /1 /2 > offshore:/both'],
    ],
  } as const;

  operands = Option.Rest({ name: 'path' });
  numbers = Option.Boolean('-n,--number', false, { description: 'Number all output lines' });

  #line = 0;

  async execute(): Promise<number> {
    const given = this.operands.length === 0 ? ['-'] : this.operands;
    await this.each(await this.remoteOperands(given), 'cannot read', async (operand) => {
      if (operand.typed === '-') {
        return this.#show(this.run.stdin.bytes(this.signal));
      }
      const file = await openNamed(await this.remote(), { typed: operand.typed, cwd: this.session.cwd }, this.signal);
      await this.#show(file.read({ start: 0, end: file.node.bytes }, { signal: this.signal }));
    });
    return this.statusFor(given.length);
  }

  async #show(source: AsyncIterable<Uint8Array>): Promise<void> {
    for await (const bytes of this.numbers ? toLines(source) : source) {
      if (this.numbers) await this.print(`${String(this.#line += 1).padStart(6)}\t`);
      await this.print(bytes);
      if (this.run.stdin.isTerminal) await this.run.stdout.flush();
    }
  }
}
