// The end of a pipe on a terminal. `ls | grep x` prints names that somebody else chose: text and colours pass, everything else that could
// steer the terminal is shown as `\x1b`. A command alone decides itself (`cat` prints what a file holds).

import { escapeControls } from '../core/format.ts';
import type { Sink } from './sink.ts';

/** Colours and weights (ECMA-48, SGR). */
const colour = /^\x1b\[[0-9;]{0,32}m$/;
const pieces = /(\n|\x1b\[[0-9;]{0,32}m)/;
const plain = '\x1b[0m';
const unfinished = /\x1b(?:\[[0-9;]{0,32})?$/;

export class HarmlessSink implements Sink {
  readonly isTerminal = true;
  readonly #inner: Sink;
  readonly #decoder = new TextDecoder();
  /** The beginning of a sequence whose end has not come. */
  #held = '';
  #state: 'plain' | 'painted' = 'plain';

  constructor(inner: Sink) {
    this.#inner = inner;
  }

  get columns(): number {
    return this.#inner.columns;
  }

  async write(data: string | Uint8Array): Promise<void> {
    const text = this.#held + (typeof data === 'string' ? data : this.#decoder.decode(data, { stream: true }));
    const at = unfinished.exec(text)?.index ?? text.length;
    this.#held = text.slice(at);
    if (at > 0) await this.#inner.write(this.#harmless(text.slice(0, at)));
  }

  async flush(): Promise<void> {
    const rest = this.#held;
    this.#held = '';
    if (rest !== '') await this.#inner.write(this.#harmless(rest));
    await this.#inner.flush();
  }

  /** A colour ends with its line: a name could paint all that follows in the colour of the background. */
  #harmless(text: string): string {
    return text.split(pieces).map((part) => {
      if (colour.test(part)) {
        this.#state = part === plain || part === '\x1b[m' ? 'plain' : 'painted';
        return part;
      }
      if (part !== '\n') return part.replace(/[^\t]+/g, escapeControls);
      const end = this.#state === 'painted' ? `${plain}\n` : '\n';
      this.#state = 'plain';
      return end;
    }).join('');
  }
}
