// The prompt: reads lines until they are complete, runs them one at a time, and outlives everything they do.
// Leaves on `exit`, on a second Ctrl-D in a row, and when the terminal goes away.

import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { CompletionSource } from '../completion/completion-source.ts';
import { ownPath } from '../core/own-folders.ts';
import { parse } from '../core/parse.ts';
import { exitStatus } from '../failure.ts';
import { Interpreter } from '../interpreter.ts';
import { appendHistory, readLocalText, replaceHistory } from '../files/local-files.ts';
import type { Registry } from '../framework/registry.ts';
import type { ShellSession } from '../session.ts';
import type { ShellIo } from '../shell-io.ts';
import { Stoppable } from '../stoppable.ts';
import { LineEditor, prompts } from './line-editor.ts';
import type { TerminalStdin } from './terminal-stdin.ts';
import { containsSecret } from '../../model/access-strings.ts';

const historyBytesMax = 4 * limits.shellLineBytesMax;

export async function runRepl(session: ShellSession, registry: Registry, io: ShellIo, stdin: TerminalStdin): Promise<number> {
  const historyPath = ownPath({ XDG_STATE_HOME: session.lookup('XDG_STATE_HOME'), HOME: session.lookup('HOME') }, 'state', 'history');
  session.history.push(...await loadHistory(historyPath));
  const completion = new CompletionSource(session, registry);
  const interpreter = new Interpreter(session, registry);
  const stoppable = new Stoppable(session);
  const editor = new LineEditor({
    stdin: io.stdin, output: io.stderr.isTTY === true ? io.stderr : io.stdout, history: session.history,
    complete: (before) => completion.complete(before), onInterrupt: () => stoppable.interrupt(), suspend: () => session.deps.suspend(),
  });
  stdin.editor = editor;
  session.forgetHistory = async () => {
    editor.clearHistory();
    if (historyPath !== undefined) await replaceHistory(historyPath, []);
  };
  session.lendTerminal = (call) => editor.lend(call);
  const release = session.deps.interrupts(() => editor.interrupt());
  try {
    return await readAndRun({
      session, editor, historyPath,
      // The history is written inside, so that Ctrl-C finds something to interrupt from the moment Enter is pressed.
      run: (text, line) => stoppable.run(async (streams) => {
        if (line !== undefined) await remember({ session, historyPath }, line);
        return interpreter.runText(text, streams);
      }),
    });
  } finally {
    release();
    editor.close();
  }
}

interface Loop {
  readonly session: ShellSession;
  readonly editor: LineEditor;
  readonly historyPath: string | undefined;
  /** `line` is the last line of the text, to be remembered. */
  run(text: string, line: string | undefined): Promise<number>;
}

async function readAndRun(loop: Loop): Promise<number> {
  const { session, editor } = loop;
  let ends = 0;
  let text = '';
  while (session.exitStatus === undefined) {
    const typed = await editor.readLine(text === '' ? prompts.first : prompts.more);
    if (typed.kind === 'hang-up') return session.lastStatus;
    if (typed.kind === 'interrupt') {
      session.lastStatus = exitStatus.interrupted;
      text = '';
      ends = 0;
      continue;
    }
    if (typed.kind === 'end') {
      // Bash's IGNOREEOF manner: once is a slip, twice is meant.
      ends += 1;
      if (text === '' && ends >= 2) return session.lastStatus;
      if (text === '') await say(session, 'Use "exit" to leave the shell.');
      else await loop.run(text, undefined);
      text = '';
      continue;
    }
    ends = 0;
    text += text === '' ? typed.text : `\n${typed.text}`;
    const parsed = parse(text);
    if (parsed.kind === 'problem' && parsed.problem.kind === 'incomplete' && text.length <= limits.shellLineBytesMax) {
      await remember(loop, typed.text);
      continue;
    }
    if (text.trim() !== '') session.lastStatus = await loop.run(text, typed.text);
    text = '';
  }
  return session.exitStatus;
}

async function say(session: ShellSession, text: string): Promise<void> {
  await session.options.stderr.write(`${text}\n`);
  await session.options.stderr.flush();
}

/** A disk that refuses the history must not stop the shell. What was pasted in one go is several lines. */
async function remember(loop: Pick<Loop, 'session' | 'historyPath'>, text: string): Promise<void> {
  for (const line of text.split('\n')) await rememberLine(loop, line);
}

async function rememberLine(loop: Pick<Loop, 'session' | 'historyPath'>, line: string): Promise<void> {
  if (containsSecret(line)) return;
  if (line.trim() === '' || line.startsWith(' ')) return;
  loop.session.history.push(line);
  if (loop.session.history.length > limits.historyLinesMax) loop.session.history.shift();
  if (loop.historyPath !== undefined) await appendHistory(loop.historyPath, line).catch(() => undefined);
}

/** The newest lines; a file twice as long as the bound is cut back. */
async function loadHistory(path: string | undefined): Promise<string[]> {
  if (path === undefined) return [];
  try {
    const lines = ((await readLocalText(path, historyBytesMax)) ?? '').split('\n').filter((line) => line !== '');
    const kept = lines.slice(-limits.historyLinesMax);
    if (lines.length > 2 * limits.historyLinesMax) await replaceHistory(path, kept);
    return kept;
  } catch (error) {
    // Grown past all sense by something else: begin anew.
    if (error instanceof OffshoreError && error.code === 'body-too-large') await replaceHistory(path, []).catch(() => undefined);
    return [];
  }
}
