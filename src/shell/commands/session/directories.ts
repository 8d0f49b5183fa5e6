// pwd, cd, lpwd, lcd: the two directories a shell is in, one in the cluster and one here.

import { OffshoreError } from '../../../base/errors.ts';
import { Option, ShellCommand } from '../../framework/base-command.ts';
import { UsageProblem } from '../../failure.ts';
import { realLocal, statLocal } from '../../files/local-files.ts';

export class Pwd extends ShellCommand {
  static override readonly names = ['pwd'];
  static override readonly side = 'none';
  static readonly help = {
    category: 'Session',
    description: 'Print the current directory in the cluster',
  } as const;

  async execute(): Promise<void> {
    if (this.json) await this.jsonLine({ type: 'directory', path: this.session.cwd });
    else await this.line(this.safe(this.session.cwd));
  }
}

export class Cd extends ShellCommand {
  static override readonly names = ['cd'];
  static readonly help = {
    category: 'Session',
    description: 'Change the current directory in the cluster',
    details: `DIRECTORY defaults to /, and \`-\` is the previous directory. \`..\` is resolved before symbolic links, so \`cd link/..\` changes to the directory that contains the link.`,
  } as const;

  directoryOperand = Option.String({ name: 'directory', required: false });

  async execute(): Promise<number> {
    const isBack = this.directoryOperand === '-';
    if (isBack && this.session.previousCwd === undefined) throw new UsageProblem('there is no previous directory');
    const operand = isBack ? { typed: '-', path: this.session.previousCwd ?? '/' } : await this.oneRemote(this.directoryOperand ?? '/');
    return this.each([operand], 'cannot change to', async ({ path }) => {
      const node = await (await this.remote()).stat(path, 'final-symlink', this.signal);
      if (node.kind !== 'directory') throw new OffshoreError('not-a-directory', { path });
      this.session.previousCwd = this.session.cwd;
      this.session.cwd = path;
      if (isBack) await this.line(this.safe(path));
    });
  }
}

export class Lpwd extends ShellCommand {
  static override readonly names = ['lpwd'];
  static override readonly side = 'none';
  static readonly help = {
    category: 'Session',
    description: 'Print the current local directory',
  } as const;

  async execute(): Promise<void> {
    if (this.json) await this.jsonLine({ type: 'local-directory', path: this.session.localCwd });
    else await this.line(this.safe(this.session.localCwd));
  }
}

export class Lcd extends ShellCommand {
  static override readonly names = ['lcd'];
  static override readonly side = 'local';
  static readonly help = {
    category: 'Session',
    description: 'Change the current local directory',
    details: `DIRECTORY defaults to your home directory.`,
  } as const;

  directoryOperand = Option.String({ name: 'directory', required: false });

  async execute(): Promise<number> {
    const operands = await this.localOperands([this.directoryOperand ?? '~']);
    const [only] = operands;
    if (operands.length > 1) throw new UsageProblem('the pattern matches more than one name');
    if (only === undefined) return this.statusFor(1);
    return this.each([only], 'cannot change to', async ({ path }) => {
      const real = await realLocal(path);
      if ((await statLocal(real, 'final-symlink')).kind !== 'directory') throw new OffshoreError('not-a-directory', { path });
      this.session.localCwd = real;
    });
  }
}
