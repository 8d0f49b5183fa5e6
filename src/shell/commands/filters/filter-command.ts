// Base of the filters: files of the cluster one after the other, or what comes through a pipe. They are there so that pipes are useful on
// any machine; whoever needs more pipes into a program of their own (`!`, or the calling shell).

import { ShellCommand } from '../../framework/base-command.ts';
import { toLines, withoutEnd } from '../../streams/byte-lines.ts';
import { openNamed } from '../../files/remote-open.ts';

export interface FilterInput {
  /** As typed; `-` for the pipe. */
  readonly name: string;
  readonly bytes: AsyncIterable<Uint8Array>;
}

export abstract class FilterCommand extends ShellCommand {
  /** Every input in turn; one that cannot be read is told, and the others go on. Returns the status. */
  protected async eachInput(given: readonly string[], call: (input: FilterInput, count: number) => Promise<void>): Promise<number> {
    const operands = await this.remoteOperands(given.length === 0 ? ['-'] : given);
    await this.each(operands, 'cannot read', async ({ typed }) => call(await this.#open(typed), operands.length));
    return this.statusFor(Math.max(1, given.length));
  }

  async #open(typed: string): Promise<FilterInput> {
    if (typed === '-') return { name: typed, bytes: this.run.stdin.bytes(this.signal) };
    const file = await openNamed(await this.remote(), { typed, cwd: this.session.cwd }, this.signal);
    return { name: typed, bytes: file.read({ start: 0, end: file.node.bytes }, { signal: this.signal }) };
  }

  /** Lines without their ends. */
  protected async *lines(source: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const line of toLines(source)) yield withoutEnd(line);
  }

  protected async printLine(line: Uint8Array): Promise<void> {
    await this.print(line);
    await this.print('\n');
  }
}
