// append: more bytes behind what a remote file has. Concurrent appends all arrive, each in one piece.

import { Option, ShellCommand } from '../../framework/base-command.ts';
import { quoteName, UsageProblem } from '../../failure.ts';
import { openLocalSource } from '../../files/local-files.ts';
import { editedText } from '../../reports/edited-text.ts';

export class Append extends ShellCommand {
  static override readonly names = ['append'];
  static override readonly side = 'put';
  static readonly help = {
    category: 'Transfer',
    description: 'Append to a file in the cluster',
    details: `If LOCAL is \`-\`, reads standard input. REMOTE is created if it does not exist. The append is atomic, and only the new data is uploaded.`,
    examples: [
      ['append a local file', 'append today.log /logs/all'],
      ['append from a pipe', 'echo done | append - /logs/all'],
      ['do the same with a redirection', 'echo done >> offshore:/logs/all'],
    ],
  } as const;

  localOperand = Option.String({ name: 'local', required: true });
  remoteOperand = Option.String({ name: 'remote', required: true });
  parents = Option.Boolean('-p,--parents', false, { description: 'Create missing parent directories of the target' });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Show what would be done without changing anything' });

  async execute(): Promise<number> {
    const [source, ...more] = await this.localOperands([this.localOperand]);
    if (more.length > 0) throw new UsageProblem(`${quoteName(this.literal(this.localOperand))} matches more than one name`);
    if (source === undefined) return this.statusFor(1);
    const typed = this.literal(this.remoteOperand);
    return this.each([{ typed, path: this.remotePath(typed) }], 'cannot append to', async ({ path }) => {
      const bytes = source.typed === '-' ? { kind: 'stream', stream: this.run.stdin.bytes(this.signal) } as const : await openLocalSource(source.path);
      if (this.dryRun) {
        if (this.json) await this.jsonLine({ type: 'append', from: source.typed, path, dryRun: true });
        else await this.line(`${quoteName(source.typed)} -> ${quoteName(path)}`);
        return;
      }
      const options = { signal: this.signal, operationId: this.run.operationId, ...(this.parents ? { parents: 'make' as const } : {}) };
      const receipt = await (await this.remote()).edit(path, { kind: 'write', at: 'end', source: bytes }, options);
      if (this.json) await this.jsonLine({ type: 'receipt', ...receipt });
      else await this.note(editedText(receipt));
    });
  }
}
