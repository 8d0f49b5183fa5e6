// Standard input of a process without a line editor. On a terminal it shows prompts, and turns echo off for secrets.
// The terminal is back in its usual mode whenever a read has ended.

import { OffshoreError } from '../../base/errors.ts';
import type { TerminalInput } from '../shell-io.ts';
import { editHiddenLine } from './hidden-line.ts';
import { ByteInput, type Input, type LineRequest, type Pull } from './input.ts';

interface PromptingDeps {
  readonly pull: Pull;
  /** Writes to the terminal. */
  readonly write: (text: string) => Promise<void>;
}

/** Standard input, whether it is a terminal or not. */
export function openStdin(stream: TerminalInput, deps: PromptingDeps): Input {
  return stream.isTTY === true ? new PromptingInput(stream, deps) : new ByteInput(deps.pull);
}

class PromptingInput implements Input {
  readonly isTerminal = true;
  readonly #terminal: TerminalInput;
  readonly #pull: Pull;
  readonly #write: (text: string) => Promise<void>;
  readonly #lines: ByteInput;
  readonly #decoder = new TextDecoder();
  /** The keys that followed a hidden line, such as the rest of a paste. They belong to the next hidden line. */
  #typeAhead = '';

  constructor(terminal: TerminalInput, deps: PromptingDeps) {
    this.#terminal = terminal;
    this.#pull = deps.pull;
    this.#write = deps.write;
    this.#lines = new ByteInput(deps.pull);
  }

  async nextLine(request: LineRequest): Promise<string | undefined> {
    if (request.echo === 'off') return this.#nextHiddenLine(request);
    this.#typeAhead = '';
    await this.#write(request.prompt);
    return this.#lines.nextLine(request);
  }

  bytes(signal: AbortSignal): AsyncIterable<Uint8Array> {
    return this.#lines.bytes(signal);
  }

  async #nextHiddenLine({ prompt, signal }: LineRequest): Promise<string | undefined> {
    // Before the prompt, because a program that waits for it may answer at once.
    this.#terminal.setRawMode?.(true);
    try {
      await this.#write(prompt);
      let edit = editHiddenLine('', this.#typeAhead);
      while (edit.kind === 'editing') {
        const keys = await this.#pull(signal);
        if (keys === undefined) return undefined;
        edit = editHiddenLine(edit.text, this.#decoder.decode(keys, { stream: true }));
      }
      this.#typeAhead = edit.kind === 'line' ? edit.rest : '';
      if (edit.kind === 'interrupt') throw new OffshoreError('aborted');
      return edit.kind === 'line' ? edit.text : undefined;
    } finally {
      this.#terminal.setRawMode?.(false);
      await this.#write('\n');
    }
  }
}
