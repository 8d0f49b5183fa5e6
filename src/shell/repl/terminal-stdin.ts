// Stdin of a session with a prompt: the line editor has the terminal, and commands read what it gives them.

import type { Input, LineRequest } from '../streams/input.ts';
import type { LineEditor } from './line-editor.ts';

export class TerminalStdin implements Input {
  readonly isTerminal = true;
  /** Set by `runRepl`: the editor needs the session first, and the session its input. */
  editor: LineEditor | undefined;

  nextLine(options: LineRequest): Promise<string | undefined> {
    return this.editor?.nextLine(options) ?? Promise.resolve(undefined);
  }

  async *bytes(signal: AbortSignal): AsyncGenerator<Uint8Array> {
    if (this.editor !== undefined) yield* this.editor.bytes(signal);
  }
}
