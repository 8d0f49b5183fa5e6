// `!`: a line of the system's own shell, where that was allowed. Part of pipes like any other command: `cat /log | ! wc -l`.

import { Option, ShellCommand } from '../../framework/base-command.ts';
import { globMark } from '../../framework/command-run.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { cmdWord } from '../../core/cmd-word.ts';
import { UsageProblem } from '../../failure.ts';
import { localRules } from '../../files/local-paths.ts';

export class LocalShell extends ShellCommand {
  static override readonly names = ['!'];
  static override readonly side = 'local';
  static readonly help = {
    category: 'Session',
    description: 'Run a local program (requires --allow-local-shell)',
    details: `COMMAND is run by the system shell, which expands patterns in the current local directory. It is disabled without --allow-local-shell, so that an untrusted script cannot run local programs.`,
    examples: [
      ['list local files', '! ls -l *.txt'],
      ['pipe to a local program', 'cat /log | ! less'],
    ],
  } as const;

  words = Option.Proxy({ name: 'COMMAND' });

  async execute(): Promise<number> {
    if (this.session.options.localShell === 'refused') {
      throw new OffshoreError('permission-denied', { hint: 'Start the shell with --allow-local-shell.' }, { message: 'Running local programs is disabled' });
    }
    if (this.words.length === 0) throw new UsageProblem('missing program to run');
    const { stdin, stdout } = this.run;
    // What the shell itself reads next is not for the program, unless both share a terminal.
    const isOwnInput = stdin === this.session.options.stdin;
    return this.session.lendTerminal(() => this.session.deps.runLocal({
      line: this.words.map((word) => (localRules === 'windows' ? forCmd(this.literal(word)) : forSystem(word))).join(' '), words: [], cwd: this.session.localCwd,
      ...(isOwnInput ? {} : { stdin: stdin.bytes(this.signal) }), ...(stdout.isTerminal ? {} : { stdout: (bytes) => stdout.write(bytes) }),
    }, this.signal));
  }
}

/** Programs of Windows expand patterns themselves. */
function forCmd(word: string): string {
  if (/[\r\n]/.test(word)) throw new UsageProblem('cmd.exe cannot pass a line break to a program');
  return cmdWord(word);
}

/** A pattern is left to the system's shell, everything else keeps its meaning. */
function forSystem(word: string): string {
  if (word.startsWith(globMark)) return word.slice(globMark.length);
  return /^[\w@%+=:,./~-]+$/.test(word) ? word : `'${word.replaceAll('\'', '\'\\\'\'')}'`;
}
