// Programs of this machine that the shell runs for its user: an editor, or what `!` says. By the system's shell, because `EDITOR` may
// hold options and `!` is a line.

import { spawn, type SpawnOptions } from 'node:child_process';
import { once } from 'node:events';
import { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { endsWithTerminal } from '../../platform/process-signals.ts';
import { cmdWord } from '../../shell/core/cmd-word.ts';
import type { LocalProgram } from '../../shell/shell-io.ts';

/** Status when a signal ended the program, as shells count it. */
const signalled = 128;

export async function runLocal(program: LocalProgram, signal: AbortSignal): Promise<number> {
  const { line, words, cwd, stdin, stdout } = program;
  // Node.js starts programs with the default action of every signal: what `nohup` gave to the shell must be passed on.
  const ignoring = endsWithTerminal ? '' : 'trap "" HUP\n';
  const options: SpawnOptions = {
    cwd, signal, stdio: [stdin !== undefined ? 'pipe' : process.stdin.isTTY ? 'inherit' : 'ignore', stdout === undefined ? 'inherit' : 'pipe', 'inherit'],
  };
  const child = process.platform === 'win32'
    ? spawn([line, ...words.map(cmdWord)].join(' '), { ...options, shell: true })
    : spawn('/bin/sh', ['-c', `${ignoring}${line} "$@"`, 'sh', ...words], options);
  const ended = once(child, 'close');
  if (stdin !== undefined && child.stdin !== null) {
    const source = Readable.from(stdin);
    // A program may end before it has read everything.
    child.stdin.on('error', () => source.destroy());
    source.pipe(child.stdin);
    finished(source).catch(() => undefined);
  }
  if (stdout !== undefined && child.stdout !== null) for await (const bytes of child.stdout) await stdout(bytes as Uint8Array);
  const [code] = await ended as [number | null];
  return code ?? signalled;
}
