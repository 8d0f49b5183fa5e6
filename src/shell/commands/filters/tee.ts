// tee: what comes through a pipe goes on, and into files as well. Files are named as after `>`: here, or with offshore: in the cluster.

import { Option, ShellCommand } from '../../framework/base-command.ts';
import { exitStatus, quoteName } from '../../failure.ts';
import { closeAll, openOutput, type OutputFile } from '../../streams/output-file.ts';

export class Tee extends ShellCommand {
  static override readonly names = ['tee'];
  static override readonly side = 'local';
  static readonly help = {
    category: 'Inspect',
    description: 'Copy standard input to files and to standard output',
    details: `Each FILE is local by default. Use offshore:/path for a file in the cluster, which becomes visible at the end of the input.`,
    examples: [
      ['save a list and count its lines', 'find / -mtime -1 | tee changed.txt | wc -l'],
    ],
  } as const;

  operands = Option.Rest({ name: 'file' });
  append = Option.Boolean('-a,--append', false, { description: 'Append to the files instead of overwriting them' });

  async execute(): Promise<number> {
    const files: OutputFile[] = [];
    let how: 'publish' | 'discard' = 'discard';
    try {
      for (const operand of this.operands) {
        const target = this.literal(operand);
        await this.attempt(`cannot write ${quoteName(target)}`, target, async () => { files.push(await openOutput(this.session, target, this.append ? 'append' : 'write', this.signal)); });
      }
      for await (const bytes of this.run.stdin.bytes(this.signal)) {
        for (const file of files) await file.write(bytes);
        await this.print(bytes);
      }
      how = 'publish';
    } finally {
      await closeAll(files, how);
    }
    return this.operands.length === 0 ? exitStatus.ok : this.statusFor(this.operands.length);
  }
}
