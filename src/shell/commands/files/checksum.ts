// checksum: SHA-256, MD5 or CRC-32C of files, computed over the verified bytes, in the form that `sha256sum -c` reads; and such lists checked.

import { crc32c } from '../../../base/crc32c.ts';
import { isOffshoreError } from '../../../base/errors.ts';
import type { RemoteFile } from '../../../client/remote-files.ts';
import { Option, type Operand } from '../../framework/base-command.ts';
import { formatChecksumLine, parseChecksumLine } from '../../core/checksum-list.ts';
import { counted } from '../../core/format.ts';
import { exitStatus, quoteName, UsageProblem } from '../../failure.ts';
import { ByteInput, pullFrom } from '../../streams/input.ts';
import { LookCommand } from '../../framework/look-command.ts';
import { openNamed } from '../../files/remote-open.ts';
import type { StreamingHash } from '../../shell-io.ts';

const algorithms = ['sha256', 'md5', 'crc32c'] as const;
type Algorithm = (typeof algorithms)[number];
/** Hex digits of each, by which a list says what it is. */
const digits: Readonly<Record<Algorithm, number>> = { sha256: 64, md5: 32, crc32c: 8 };

export class Checksum extends LookCommand {
  static override readonly names = ['checksum', 'sha256sum'];
  static override readonly shorts = 'a';
  static readonly help = {
    category: 'Inspect',
    description: 'Print or check SHA-256, MD5, CRC-32C or content ids of files',
    examples: [
      ['print the SHA-256, like sha256sum', 'checksum /a'],
      ['verify the files in a checksum list', 'checksum -c /SHA256SUMS'],
      ['print the content id', 'checksum --content-id /a'],
    ],
  } as const;

  operands = Option.Rest({ name: 'path' });
  algorithm = Option.String('-a,--algorithm', { description: 'Hash algorithm: sha256 (default), md5 or crc32c' });
  check = Option.Boolean('-c,--check', false, { description: 'Read checksums from each PATH and verify the listed files' });
  contentId = Option.Boolean('--content-id', false, { description: 'Print the stored content id without reading the file' });

  async execute(): Promise<number> {
    const algorithm = algorithms.find((each) => each === (this.algorithm ?? 'sha256'));
    if (algorithm === undefined) throw new UsageProblem(`-a must be one of ${algorithms.join(', ')}`);
    const given = this.operands.length === 0 ? ['-'] : this.operands;
    await this.each(await this.remoteOperands(given), 'cannot read', (operand) => (this.check ? this.#compare(operand) : this.#print(operand, algorithm)));
    return this.statusFor(given.length);
  }

  async #print(operand: Operand, algorithm: Algorithm): Promise<void> {
    const file = await this.#open(operand.typed);
    const id = file?.node.contentId;
    if (this.contentId && file === undefined) throw new UsageProblem('--content-id requires a file in the cluster');
    const sum = this.contentId ? id ?? '' : await this.#sumOf(this.#bytesOf(file), algorithm);
    if (this.json) await this.jsonLine({ type: 'checksum', path: operand.path, ...(this.contentId ? {} : { [algorithm]: sum }), contentId: id });
    else await this.line(formatChecksumLine({ sum, name: this.safe(operand.typed) }));
  }

  /** Says of each name in a list whether it is as the list has it. */
  async #compare(list: Operand): Promise<void> {
    let lines = 0;
    let malformed = 0;
    for await (const line of this.#linesOf(await this.#open(list.typed))) {
      const listed = parseChecksumLine(line);
      const algorithm = algorithms.find((each) => digits[each] === listed?.sum.length);
      if (listed === undefined || algorithm === undefined) {
        if (!/^\s*(?:#|$)/.test(line)) malformed += 1;
        continue;
      }
      lines += 1;
      const { name, sum } = await this.#sumOfListed(listed.name, algorithm);
      const verdict = sum === undefined ? 'MISSING' : sum === listed.sum ? 'OK' : 'FAILED';
      if (this.json) await this.jsonLine({ type: 'check', path: name, verdict });
      else if (!this.quiet || verdict !== 'OK') await this.line(`${this.safe(name)}: ${verdict}`);
      if (verdict !== 'OK') await this.fail(`${quoteName(name)} ${verdict === 'MISSING' ? 'does not exist' : 'does not match its checksum'}`, { path: name, exit: verdict === 'MISSING' ? exitStatus.notFound : exitStatus.damaged });
    }
    if (lines === 0) throw new UsageProblem(`${quoteName(list.typed)} has no checksums: each line must contain a checksum and a file name`);
    if (malformed > 0) await this.warn(`${counted(malformed, 'line', 'lines')} of ${quoteName(list.typed)} could not be parsed`);
  }

  async *#linesOf(file: RemoteFile | undefined): AsyncGenerator<string> {
    const { pull, close } = pullFrom(this.#bytesOf(file));
    const input = new ByteInput(pull);
    const next = (): Promise<string | undefined> => input.nextLine({ prompt: '', signal: this.signal });
    try {
      for (let line = await next(); line !== undefined; line = await next()) yield line;
    } finally {
      await close();
    }
  }

  /** Trailing spaces are part of the name only if such a file exists. `sum` is undefined for a missing file. */
  async #sumOfListed(name: string, algorithm: Algorithm): Promise<{ readonly name: string; readonly sum: string | undefined }> {
    try {
      return { name, sum: await this.#sumOf(this.#bytesOf(await this.#open(name)), algorithm) };
    } catch (error) {
      if (!isOffshoreError(error, 'not-found')) throw error;
      return [name, ''].includes(name.trimEnd()) ? { name, sum: undefined } : this.#sumOfListed(name.trimEnd(), algorithm);
    }
  }

  async #sumOf(source: AsyncIterable<Uint8Array>, algorithm: Algorithm): Promise<string> {
    const { deps } = this.session;
    const hash = algorithm === 'crc32c' ? new Crc32cHash() : algorithm === 'md5' ? deps.md5() : deps.sha256();
    for await (const part of source) hash.update(part);
    return hash.hex();
  }

  /** Undefined: what comes through the pipe. */
  async #open(typed: string): Promise<RemoteFile | undefined> {
    return typed === '-' ? undefined : openNamed(await this.remote(), { typed, cwd: this.session.cwd }, this.signal);
  }

  #bytesOf(file: RemoteFile | undefined): AsyncIterable<Uint8Array> {
    return file === undefined ? this.run.stdin.bytes(this.signal) : file.read({ start: 0, end: file.node.bytes }, { signal: this.signal });
  }
}

class Crc32cHash implements StreamingHash {
  #crc = 0;

  update(bytes: Uint8Array): void {
    this.#crc = crc32c(bytes, this.#crc);
  }

  hex(): string {
    return this.#crc.toString(16).padStart(8, '0');
  }
}
