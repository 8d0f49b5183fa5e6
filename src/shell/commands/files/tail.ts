// tail: the end of files. Remote files are read backwards in blocks, so the end of a terabyte costs one block; -f waits for changes.

import { forEachLimit } from '../../../async/for-each-limit.ts';
import { Mutex } from '../../../async/mutex.ts';
import { concatBytes, totalBytes } from '../../../base/bytes.ts';
import { limits } from '../../../base/limits.ts';
import { isOffshoreError } from '../../../base/errors.ts';
import type { LogIndex } from '../../../base/ids.ts';
import type { RemoteFile, RemoteFiles } from '../../../client/remote-files.ts';
import { Option, type Operand } from '../../framework/base-command.ts';
import { parseSize } from '../../core/format.ts';
import { startOfLastLines } from '../../core/lines.ts';
import { quoteName, UsageProblem } from '../../failure.ts';
import { LookCommand } from '../../framework/look-command.ts';
import { findNamed } from '../../files/remote-open.ts';

interface Followed {
  readonly path: string;
  readonly typed: string;
  bytes: number;
  version: LogIndex;
}

export class Tail extends LookCommand {
  static override readonly names = ['tail'];
  static override readonly shorts = 'nc';
  static override readonly digits = '--lines';
  static readonly help = {
    category: 'Inspect',
    description: 'Print the end of files',
    details: `With -f, prints data as it is appended, until interrupted with Ctrl-C. A file that is truncated is printed again from the beginning.`,
    examples: [
      ['print the last five lines', 'tail -5 /log'],
      ['start at line 10', 'tail -n +10 /log'],
      ['follow a log', 'tail -f /log'],
    ],
  } as const;

  operands = Option.Rest({ name: 'path' });
  lines = Option.String('-n,--lines', { description: 'Print the last N lines (default: 10); with +N, start at line N' });
  bytes = Option.String('-c,--bytes', { description: 'Print the last N bytes; with +N, start at byte N' });
  follow = Option.Boolean('-f,--follow', false, { description: 'Print appended data as the file grows' });

  /** The file whose lines were printed last. */
  #headed: string | undefined;

  async execute(): Promise<number> {
    const text = this.bytes ?? this.lines ?? '10';
    const count = parseSize(text.replace(/^[-+]/, ''));
    if (count === undefined) throw new UsageProblem(`invalid number: '${text}'`);
    const from = text.startsWith('+') ? 'start' : 'end';
    if (this.follow && this.at !== undefined) throw new UsageProblem('--at and -f cannot be used together');
    const given = this.operands.length === 0 ? ['-'] : this.operands;
    const operands = await this.remoteOperands(given);
    const followed: Followed[] = [];
    await this.each(operands, 'cannot read', async (operand) => {
      if (operand.typed === '-') {
        await this.#heading('-', { typed: 'standard input' }, operands.length);
        return this.#stdin(count, from);
      }
      const remote = await this.remote();
      const path = await findNamed(remote, { typed: operand.typed, cwd: this.session.cwd }, this.signal);
      const file = await remote.open(path, this.signal);
      await this.#heading(path, operand, operands.length);
      const start = from === 'start' ? await this.#startFrom(file, count) : await this.#startOfEnd(file, count);
      for await (const bytes of file.read({ start, end: file.node.bytes }, { signal: this.signal })) await this.print(bytes);
      followed.push({ path, typed: operand.typed, bytes: file.node.bytes, version: file.node.version });
    });
    if (this.follow && followed.length > 0) await this.#follow(followed);
    return this.statusFor(given.length);
  }

  async #heading(path: string, operand: Pick<Operand, 'typed'>, count: number): Promise<void> {
    if ((count > 1 || this.verbose > 0) && !this.quiet) await this.line(`${this.#headed === undefined ? '' : '\n'}==> ${this.safe(operand.typed)} <==`);
    this.#headed = path;
  }

  async #startFrom(file: RemoteFile, count: number): Promise<number> {
    if (this.bytes !== undefined) return Math.min(file.node.bytes, Math.max(0, count - 1));
    let line = 1;
    let at = 0;
    if (count <= 1) return 0;
    for await (const bytes of file.read({ start: 0, end: file.node.bytes }, { signal: this.signal })) {
      for (let next = bytes.indexOf(10); next >= 0; next = bytes.indexOf(10, next + 1)) {
        line += 1;
        if (line === count) return at + next + 1;
      }
      at += bytes.length;
    }
    return at;
  }

  async #startOfEnd(file: RemoteFile, count: number): Promise<number> {
    if (this.bytes !== undefined) return Math.max(0, file.node.bytes - count);
    if (count === 0) return file.node.bytes;
    let left = count;
    for (let end = file.node.bytes; end > 0;) {
      const start = Math.max(0, end - limits.blockBytes);
      const found = startOfLastLines(await this.#block(file, start, end), { count: left, isLastBlock: end === file.node.bytes });
      if (found.left === 0) return start + found.start;
      left = found.left;
      end = start;
    }
    return 0;
  }

  async #block(file: RemoteFile, start: number, end: number): Promise<Uint8Array> {
    const parts: Uint8Array[] = [];
    for await (const bytes of file.read({ start, end }, { signal: this.signal })) parts.push(bytes);
    return concatBytes(parts);
  }

  /** A stream has no end to start from: the last lines (or bytes) are held while it runs. */
  async #stdin(count: number, from: 'start' | 'end'): Promise<void> {
    if (from === 'start') throw new UsageProblem('+N is not supported for standard input');
    let held: Uint8Array[] = [];
    for await (const bytes of this.run.stdin.bytes(this.signal)) {
      held.push(bytes);
      if (held.length < 64 && totalBytes(held) < limits.pipeBytesMax) continue;
      held = [this.#end(concatBytes(held), count)];
    }
    await this.print(this.#end(concatBytes(held), count));
  }

  #end(bytes: Uint8Array, count: number): Uint8Array {
    if (count === 0) return bytes.subarray(bytes.length);
    if (this.bytes !== undefined) return bytes.subarray(Math.max(0, bytes.length - count));
    return bytes.subarray(startOfLastLines(bytes, { count, isLastBlock: true }).start);
  }

  /** Every file has a watch of its own; what they print takes turns. */
  async #follow(files: readonly Followed[]): Promise<void> {
    await this.run.stdout.flush();
    const remote = await this.remote();
    const turn = new Mutex({ waitersMax: files.length });
    await forEachLimit(files, files.length, async (file, signal) => {
      for (;;) {
        try {
          // The first answer is the start of the watch. The file's version is no cursor: it may be older than the history.
          for await (const _ of remote.watch(file.path, { scope: 'itself', signal })) {
            await turn.run(signal, () => this.attempt(`cannot read ${quoteName(file.typed)}`, file.path, () => this.#added(remote, file, files.length)));
          }
        } catch (error) {
          if (!isOffshoreError(error, 'pruned')) throw error;
          await this.warn(`changes to ${quoteName(file.typed)} may have been missed: ${error.message}`);
        }
      }
    }, this.signal);
  }

  async #added(remote: RemoteFiles, file: Followed, count: number): Promise<void> {
    const opened = await remote.open(file.path, this.signal);
    const { node } = opened;
    if (node.version === file.version) return;
    const start = node.bytes < file.bytes ? 0 : file.bytes;
    if (node.bytes > start && this.#headed !== file.path) await this.#heading(file.path, file, count);
    for await (const bytes of opened.read({ start, end: node.bytes }, { signal: this.signal })) await this.print(bytes);
    await this.run.stdout.flush();
    file.bytes = node.bytes;
    file.version = node.version;
  }
}
