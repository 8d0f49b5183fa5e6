// Lines typed on a terminal: node:readline behind a filter of ours, which takes Ctrl-C, Ctrl-D, Ctrl-R and Ctrl-Z before readline
// sees them and keeps what is typed while a command runs. The only file that imports node:readline. Knows nothing of commands.

import { createInterface, type Interface } from 'node:readline';
import { Stream } from 'node:stream';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { Completion } from '../completion/completion-source.ts';
import { escapeControls, paint } from '../core/format.ts';
import { editHiddenLine } from '../streams/hidden-line.ts';
import type { Input, LineRequest } from '../streams/input.ts';
import type { TerminalInput, TerminalOutput } from '../shell-io.ts';
import { HistorySearch } from './history-search.ts';
import { PasteFilter, pasteMode } from './paste-filter.ts';

export type Typed = { readonly kind: 'line'; readonly text: string } | { readonly kind: 'interrupt' } | { readonly kind: 'end' } | { readonly kind: 'hang-up' };

export interface LineEditorOptions {
  readonly stdin: TerminalInput;
  readonly output: TerminalOutput;
  /** Oldest first. */
  readonly history: readonly string[];
  complete(before: string): Promise<Completion>;
  /** Ctrl-C while nobody reads a line. */
  onInterrupt(): void;
  /** Ctrl-Z: resolves when the process goes on. */
  suspend(): Promise<void>;
}

const ctrlC = '\x03';
const ctrlD = '\x04';
const ctrlR = '\x12';
const ctrlZ = '\x1a';

/** Stands where output stopped in the middle of a line. */
const unfinishedMark = '\x1b[7m%\x1b[0m';

/** What readline reads from: events are synchronous, so that each key is handled in the state that the one before left. */
class Keys extends Stream {
  readonly isTTY = true;
  /** readline waits for candidates: what is typed meanwhile comes after them. */
  isPaused = false;
  readonly #stdin: TerminalInput;
  readonly #onResume: () => void;

  constructor(stdin: TerminalInput, onResume: () => void) {
    super();
    this.#stdin = stdin;
    this.#onResume = onResume;
  }

  setRawMode(mode: boolean): this {
    this.#stdin.setRawMode?.(mode);
    return this;
  }

  resume(): this {
    this.isPaused = false;
    // readline puts the candidates into the line right after it has called this.
    queueMicrotask(this.#onResume);
    return this;
  }

  pause(): this {
    this.isPaused = true;
    return this;
  }
}

export class LineEditor implements Input {
  readonly isTerminal = true;
  readonly #options: LineEditorOptions;
  readonly #keys: Keys;
  readonly #readline: Interface;
  readonly #decoder = new TextDecoder();
  readonly #pastes = new PasteFilter();
  readonly #lines: string[] = [];
  /** Lines of a paste before the one that is being edited: nothing of it runs before Enter. */
  #held: string[] = [];
  #history: string[];
  #typeAhead = '';
  /** Keys behind a TAB whose candidates have not come. */
  #delayed = '';
  #reader: ((typed: Typed) => void) | undefined;
  #search: HistorySearch | undefined;
  /** What was typed of a line that is not shown. readline never receives it. */
  #hidden: string | undefined;
  #redraw: () => void = () => undefined;
  #state: 'open' | 'ended' = 'open';

  constructor(options: LineEditorOptions) {
    this.#options = options;
    this.#keys = new Keys(options.stdin, () => {
      const delayed = this.#delayed;
      this.#delayed = '';
      if (delayed !== '') this.#feedKeys(delayed);
    });
    this.#history = [...options.history].reverse();
    const others = new Set(options.output.listeners('resize'));
    this.#readline = createInterface({
      input: this.#keys as unknown as NodeJS.ReadableStream, output: options.output, terminal: true, history: this.#history, historySize: limits.historyLinesMax,
      removeHistoryDuplicates: true, tabSize: 8,
      completer: (before: string, done: (error: null, result: [string[], string]) => void) => {
        options.complete(before).then(
          // Ctrl-C may have taken the line away in the meantime.
          (found) => done(null, this.#readline.line.startsWith(before) ? [[...found.candidates], before.slice(found.start)] : [[], before]),
          () => done(null, [[], before]),
        );
      },
    });
    // readline draws its line anew when the window changes, also in the middle of what a command prints.
    for (const redraw of options.output.listeners('resize').filter((each) => !others.has(each))) {
      options.output.off('resize', redraw as () => void);
      this.#redraw = redraw as () => void;
    }
    options.output.on('resize', this.#onResize);
    this.#readline.on('line', (text) => this.#onLine(text));
    this.#readline.on('history', (history) => {
      // A line that begins with a space is not remembered.
      if (history[0]?.startsWith(' ') === true) history.shift();
      this.#history = history;
    });
    options.stdin.on('data', this.#onData);
    options.stdin.on('end', this.#onEnd);
    options.stdin.on('close', this.#onEnd);
    options.stdin.resume();
  }

  /** Shows the prompt and waits for a line, Ctrl-C, Ctrl-D on an empty line, or the terminal going away. */
  readLine(prompt: string, echo: LineRequest['echo'] = 'on'): Promise<Typed> {
    const waiting = this.#lines.shift();
    if (waiting !== undefined) return Promise.resolve({ kind: 'line', text: waiting });
    if (this.#state === 'ended') return Promise.resolve({ kind: 'hang-up' });
    return new Promise((resolve) => {
      this.#reader = resolve;
      this.#hidden = echo === 'off' ? '' : undefined;
      this.#options.output.write(`${this.#freshLine}${pasteMode.on}`);
      this.#readline.setPrompt(prompt);
      this.#readline.prompt();
      const typed = this.#typeAhead;
      this.#typeAhead = '';
      if (typed !== '') this.#feed(typed);
    });
  }

  async nextLine(options: LineRequest): Promise<string | undefined> {
    options.signal.throwIfAborted();
    const onAbort = (): void => this.#settle({ kind: 'interrupt' });
    options.signal.addEventListener('abort', onAbort, { once: true });
    try {
      const typed = await this.readLine(options.prompt, options.echo);
      // An answer is no command: it is not remembered.
      if (typed.kind === 'line' && options.echo !== 'off' && this.#history[0] === typed.text) this.#history.shift();
      if (typed.kind === 'interrupt') {
        // A --timeout ends its own command only.
        if (!options.signal.aborted) this.#options.onInterrupt();
        throw new OffshoreError('aborted');
      }
      return typed.kind === 'line' ? typed.text : undefined;
    } finally {
      options.signal.removeEventListener('abort', onAbort);
    }
  }

  async *bytes(signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const encoder = new TextEncoder();
    for (let line = await this.nextLine({ prompt: '', signal }); line !== undefined; line = await this.nextLine({ prompt: '', signal })) {
      yield encoder.encode(`${line}\n`);
    }
  }

  clearHistory(): void {
    this.#history.length = 0;
  }

  /** Gives the terminal to another program until `call` ends. */
  async lend<T>(call: () => Promise<T>): Promise<T> {
    const { stdin } = this.#options;
    stdin.off('data', this.#onData);
    stdin.pause();
    stdin.setRawMode?.(false);
    try {
      return await call();
    } finally {
      stdin.setRawMode?.(true);
      stdin.on('data', this.#onData);
      stdin.resume();
    }
  }

  /** A signal from outside counts as Ctrl-C. */
  interrupt(): void {
    this.#feed(ctrlC);
  }

  close(): void {
    this.#options.stdin.off('data', this.#onData);
    this.#options.stdin.off('end', this.#onEnd);
    this.#options.stdin.off('close', this.#onEnd);
    this.#options.output.off('resize', this.#onResize);
    this.#readline.close();
    this.#options.stdin.pause();
  }

  readonly #onResize = (): void => {
    if (this.#search !== undefined) this.#showSearch(this.#search);
    else if (this.#reader !== undefined) this.#redraw();
  };

  readonly #onData = (chunk: Uint8Array | string): void => {
    this.#feed(typeof chunk === 'string' ? chunk : this.#decoder.decode(chunk, { stream: true }));
  };

  readonly #onEnd = (): void => {
    if (this.#state === 'ended') return;
    this.#state = 'ended';
    if (this.#reader === undefined) this.#options.onInterrupt();
    else this.#settle({ kind: 'hang-up' });
  };

  #feed(text: string): void {
    for (const arrived of this.#pastes.take(text)) {
      if (arrived.kind === 'keys') this.#feedKeys(arrived.text);
      else this.#paste(arrived.lines);
    }
  }

  /** Keys one by one where one of ours, or a TAB, is among them; runs of others in one piece, so that escape sequences stay whole. */
  #feedKeys(text: string): void {
    for (const [piece] of text.matchAll(/[\x03\x04\t\x12\x1a]|[^\x03\x04\t\x12\x1a]+?(?:\r\n?|\n|(?=[\x03\x04\t\x12\x1a])|$)/g)) this.#key(piece);
  }

  /**
   * Text without a newline at its end would be lost under the prompt. Nobody can ask a terminal cheaply where its cursor is, but as many characters
   * as a row has lead to the next one unless the cursor stood at the beginning (zsh's way).
   */
  get #freshLine(): string {
    const { columns = 0 } = this.#options.output;
    return columns < 2 ? '' : `${unfinishedMark}${' '.repeat(columns - 1)}\r`;
  }

  #key(piece: string): void {
    if (piece === ctrlZ) return void this.#suspend();
    if (this.#reader === undefined) return this.#keyWhileBusy(piece);
    if (this.#hidden !== undefined) return this.#hiddenKey(this.#hidden, piece);
    if (this.#search !== undefined) return this.#searchKey(this.#search, piece);
    if (piece === ctrlC) {
      this.#delayed = '';
      this.#replaceLine('');
      this.#options.output.write('^C\n');
      return this.#settle({ kind: 'interrupt' });
    }
    if (piece === ctrlD && this.#readline.line === '') {
      // readline would close for good.
      if (this.#held.length > 0) return;
      this.#options.output.write('\n');
      return this.#settle({ kind: 'end' });
    }
    if (piece === ctrlR) {
      this.#search = new HistorySearch(this.#history);
      return this.#showSearch(this.#search);
    }
    if (this.#keys.isPaused) this.#delayed += piece;
    else this.#keys.emit('data', Buffer.from(piece));
  }

  /** readline would wait for somebody to resume it afterwards, and know nothing of commands that run. */
  async #suspend(): Promise<void> {
    if (this.#reader !== undefined) this.#options.output.write(pasteMode.off);
    await this.lend(() => this.#options.suspend());
    if (this.#reader === undefined) return;
    this.#options.output.write(pasteMode.on);
    if (this.#search === undefined) this.#readline.prompt(true);
    else this.#showSearch(this.#search);
  }

  /** Into the line at the cursor; lines before the last one are shown above it, as lines that go on are. */
  #paste(lines: readonly string[]): void {
    if (this.#reader === undefined) return this.#keyWhileBusy(lines.join('\r'));
    if (this.#hidden !== undefined) {
      this.#hidden += lines.join('\n');
      return;
    }
    if (this.#search !== undefined) return this.#searchKey(this.#search, lines[0] ?? '');
    if (lines.length > 1) {
      const { line, cursor } = this.#readline;
      const [first = '', ...rest] = lines;
      const above = [line.slice(0, cursor) + first, ...rest.slice(0, -1)];
      this.#replaceLine('');
      this.#options.output.write(`\r\x1b[J${above.map((text, at) => `${at === 0 ? this.#readline.getPrompt() : prompts.more}${escapeControls(text)}\n`).join('')}`);
      this.#held.push(...above);
      this.#readline.setPrompt(prompts.more);
      this.#readline.prompt();
      this.#readline.write(line.slice(cursor));
      this.#readline.write(null, { ctrl: true, name: 'a' });
    }
    const last = lines.at(-1) ?? '';
    if (last !== '') this.#readline.write(last);
  }

  #keyWhileBusy(piece: string): void {
    if (piece === ctrlC) {
      this.#typeAhead = '';
      this.#options.output.write('^C\n');
      this.#options.onInterrupt();
    } else if (this.#typeAhead.length + piece.length <= limits.typeAheadBytesMax) {
      this.#typeAhead += piece;
    }
  }

  #hiddenKey(typed: string, piece: string): void {
    const edit = editHiddenLine(typed, piece);
    if (edit.kind === 'editing') {
      this.#hidden = edit.text;
      return;
    }
    this.#options.output.write(edit.kind === 'interrupt' ? '^C\n' : '\n');
    this.#settle(edit);
  }

  #searchKey(search: HistorySearch, piece: string): void {
    const result = search.key(piece);
    if (result.kind === 'searching') return this.#showSearch(search);
    this.#search = undefined;
    this.#options.output.write('\r\x1b[2K');
    this.#replaceLine(result.kind === 'cancelled' ? '' : result.line);
    this.#readline.prompt(true);
    if (result.kind === 'accepted' && result.rest !== '') this.#feed(result.rest);
  }

  #showSearch(search: HistorySearch): void {
    this.#options.output.write(`\r\x1b[2K${search.shown(this.#options.output.columns ?? 80)}`);
  }

  #replaceLine(text: string): void {
    this.#readline.write(null, { ctrl: true, name: 'e' });
    this.#readline.write(null, { ctrl: true, name: 'u' });
    if (text !== '') this.#readline.write(text);
  }

  #onLine(text: string): void {
    if (this.#reader === undefined) {
      this.#lines.push(text);
      return;
    }
    const held = this.#held;
    // readline remembers the last line only.
    this.#history.splice(1, 0, ...held.filter((line) => line.trim() !== '' && !line.startsWith(' ')).reverse());
    this.#settle({ kind: 'line', text: [...held, text].join('\n') });
  }

  #settle(typed: Typed): void {
    const reader = this.#reader;
    this.#reader = undefined;
    this.#search = undefined;
    this.#hidden = undefined;
    this.#held = [];
    // Programs that run now, and whatever comes after the shell, want their pastes as keys.
    if (reader !== undefined) this.#options.output.write(pasteMode.off);
    reader?.(typed);
  }
}

/** The prompts: bold green `$ `, and `> ` for a line that goes on. */
export const prompts = { first: paint('$ ', 'bold-green'), more: '> ' } as const;
