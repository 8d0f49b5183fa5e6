// xattr: extended attributes of files and directories, which cp keeps and every version has its own of.

import { unreachable } from '../../../base/assert.ts';
import { fromBase64, toBase64 } from '../../../base/base64.ts';
import { concatBytes } from '../../../base/bytes.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { decodeUtf8, encodeUtf8 } from '../../../base/utf8.ts';
import { isSystemAttribute, type ExtendedAttribute, usersAttributes } from '../../../model/extended-attribute.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import { mustOk, Option, ShellCommand, type Operand } from '../../framework/base-command.ts';
import { quoteName, UsageProblem } from '../../failure.ts';

export class Xattr extends ShellCommand {
  static override readonly names = ['xattr'];
  static readonly help = {
    category: 'Change',
    description: 'List, read, set and remove extended attributes',
    details: `xattr ls PATH…  list attribute names
xattr get PATH NAME  print the value of an attribute
xattr set PATH NAME VALUE  set an attribute; if VALUE is \`-\`, read standard input
xattr rm PATH NAME…  remove attributes
Names and values are limited to a total of 16 KiB per file (4 KiB before format level 2). Attributes are preserved when the file is copied or modified.`,
    examples: [
      ['set an attribute', 'xattr set /report user.author Ann'],
      ['print its value', 'xattr get /report user.author'],
      ['list all names and values', 'xattr ls -l /report'],
    ],
  } as const;

  words = Option.Rest({ name: 'ls|get|set|rm PATH …', required: 2 });
  long = Option.Boolean('-l,--long', false, { description: 'ls: print values too' });
  noDereference = Option.Boolean('-P,--no-dereference', false, { description: 'Do not follow symbolic links' });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Show what would be done without changing anything' });

  async execute(): Promise<number> {
    const [verb, path = '', ...rest] = this.words;
    if (verb === 'ls') return this.each(await this.remoteOperands([path, ...rest]), 'cannot list attributes of', async (operand) => this.#list(operand, rest.length > 0));
    const operand = await this.oneRemote(path);
    if (verb !== 'get' && verb !== 'set' && verb !== 'rm') throw new UsageProblem('the subcommand must be ls, get, set or rm');
    const names = rest.map((word) => this.literal(word));
    const [name, value] = names;
    if (name === undefined) throw new UsageProblem(`xattr ${verb} requires an attribute name`);
    switch (verb) {
      case 'get':
        if (names.length > 1) throw new UsageProblem('xattr get requires exactly one attribute name');
        return this.each([operand], `cannot read attribute ${quoteName(name)} of`, async ({ path: at }) => this.#show(at, name));
      case 'set': {
        if (value === undefined || names.length > 2) throw new UsageProblem('xattr set requires a path, a name and a value');
        const bytes = value === '-' ? await this.#stdin() : encodeUtf8(value);
        return this.each([operand], `cannot set attribute ${quoteName(name)} of`, async ({ path: at }) => this.#set(at, name, toBase64(bytes)));
      }
      case 'rm': return this.each([operand], 'cannot remove attribute of', async ({ path: at }) => { for (const each of names) await this.#set(at, each, undefined); });
      default: return unreachable(verb);
    }
  }

  async #node(path: string): Promise<NodeInfo> {
    return (await this.remote()).stat(path, this.noDereference ? 'never' : 'final-symlink', this.signal);
  }

  async #list({ path, typed }: Operand, isOneOfSeveral: boolean): Promise<void> {
    for (const { name, value } of usersAttributes((await this.#node(path)).extended) ?? []) {
      if (this.json) await this.jsonLine({ type: 'xattr', path, name, value });
      else await this.line(`${isOneOfSeveral ? `${this.safe(typed)}: ` : ''}${this.safe(name)}${this.long ? `=${this.safe(textOf(value))}` : ''}`);
    }
  }

  /** Exactly the bytes into pipes and files, harmless text on a terminal. */
  async #show(path: string, name: string): Promise<void> {
    const found = usersAttributes((await this.#node(path)).extended)?.find((each: ExtendedAttribute) => each.name === name);
    if (found === undefined) throw new OffshoreError('no-attribute', { path, name });
    if (this.json) await this.jsonLine({ type: 'xattr', path, ...found });
    else if (this.run.stdout.isTerminal) await this.line(this.safe(textOf(found.value)));
    else await this.print(fromBase64(found.value) ?? '');
  }

  async #set(path: string, name: string, value: string | undefined): Promise<void> {
    if (isSystemAttribute(name)) throw new UsageProblem(`${quoteName(name)} is reserved: use a name that does not begin with offshore.`);
    const operation = { kind: 'set-extended', path, name, follow: this.noDereference ? 'never' : 'final-symlink', ...(value === undefined ? {} : { value }) } as const;
    if (!this.dryRun) mustOk((await (await this.remote()).run([operation], { signal: this.signal, operationId: this.run.operationId }))[0]);
    if (this.json) await this.jsonLine({ type: 'set-xattr', path, name, value, dryRun: this.dryRun });
    else if (this.verbose > 0 || this.dryRun) await this.line(`${quoteName(path)}: ${quoteName(name)}${value === undefined ? ' removed' : ' set'}`);
  }

  async #stdin(): Promise<Uint8Array> {
    const parts: Uint8Array[] = [];
    let length = 0;
    for await (const part of this.run.stdin.bytes(this.signal)) {
      parts.push(part);
      length += part.length;
      if (length > limits.extendedBytesMax) throw new OffshoreError('attributes-full', {});
    }
    return concatBytes(parts);
  }
}

/** Values that are no text as base64, with a mark that tells. */
function textOf(value: string): string {
  const bytes = fromBase64(value);
  const text = bytes === undefined ? undefined : decodeUtf8(bytes);
  return text ?? `base64:${value}`;
}
