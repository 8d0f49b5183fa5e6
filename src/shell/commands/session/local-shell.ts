// `!`: a line of the system's own shell, where that was allowed. Part of pipes like any other command: `cat /log | ! wc -l`.

import { Option, ShellCommand } from '../../framework/base-command.ts';
import { globMark } from '../../framework/command-run.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { UsageProblem } from '../../failure.ts';

export class LocalShell extends ShellCommand {
  static override readonly names = ['!'];
  static override readonly side = 'local';
  static readonly help = {
    category: 'Session',
    description: 'Run a program of this machine (with --allow-local-shell)',
    details: `The system's shell matches patterns, in the local directory. Without --allow-local-shell the command is refused, so that scripts from elsewhere touch only the cluster.`,
    examples: [
      ['local files', '! ls -l *.txt'],
      ['in a pipe', 'cat /log | ! less'],
    ],
  } as const;

  words = Option.Proxy({ name: 'COMMAND' });

  async execute(): Promise<number> {
    if (this.session.options.localShell === 'refused') {
      throw new OffshoreError('permission-denied', { hint: 'Start the shell with --allow-local-shell.' }, { message: 'This shell may not run programs of this machine' });
    }
    if (this.words.length === 0) throw new UsageProblem('name a program to run');
    const { stdin, stdout } = this.run;
    // What the shell itself reads next is not for the program, unless both share a terminal.
    const isOwnInput = stdin === this.session.options.stdin;
    return this.session.lendTerminal(() => this.session.deps.runLocal({
      line: this.words.map(forSystem).join(' '), words: [], cwd: this.session.localCwd,
      ...(isOwnInput ? {} : { stdin: stdin.bytes(this.signal) }), ...(stdout.isTerminal ? {} : { stdout: (bytes) => stdout.write(bytes) }),
    }, this.signal));
  }
}

/** A pattern is left to the system's shell, everything else keeps its meaning. */
function forSystem(word: string): string {
  if (word.startsWith(globMark)) return word.slice(globMark.length);
  return /^[\w@%+=:,./~-]+$/.test(word) ? word : `'${word.replaceAll('\'', '\'\\\'\'')}'`;
}
