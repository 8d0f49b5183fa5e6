// One line that says how far something is: redrawn in place on a terminal, elsewhere written anew now and then when it changed.
// For work of the cluster that this process only watches; transfers have `progress.ts`.

import type { Clock } from '../../base/clock.ts';
import { limits } from '../../base/limits.ts';
import { escapeControls, fit } from '../core/format.ts';
import type { Sink } from '../streams/sink.ts';

export class StatusLine {
  readonly #sink: Sink;
  readonly #clock: Clock;
  #text = '';
  #writtenMs: number | undefined;

  constructor(deps: { readonly sink: Sink; readonly clock: Clock }) {
    this.#sink = deps.sink;
    this.#clock = deps.clock;
  }

  async show(text: string): Promise<void> {
    const nowMs = this.#clock.monotonicMs();
    if (text === this.#text) return;
    if (this.#sink.isTerminal) await this.#write(`\r\x1b[2K${fit(escapeControls(text), this.#sink.columns - 1)}`);
    else if (this.#writtenMs !== undefined && nowMs - this.#writtenMs < limits.progressPlainMs) return;
    else await this.#write(`${escapeControls(text)}\n`);
    this.#text = text;
    this.#writtenMs = nowMs;
  }

  /** Leaves the screen to whoever writes next. */
  async clear(): Promise<void> {
    if (this.#sink.isTerminal && this.#text !== '') await this.#write('\r\x1b[2K');
    this.#text = '';
  }

  async #write(text: string): Promise<void> {
    await this.#sink.write(text);
    await this.#sink.flush();
  }
}
