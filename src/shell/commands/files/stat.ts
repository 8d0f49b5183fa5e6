// stat: everything the namespace knows of a path.

import { usersAttributes } from '../../../model/extended-attribute.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import { Option } from '../../framework/base-command.ts';
import { nameOf, parseAccounts } from '../../core/accounts.ts';
import { counted } from '../../core/format.ts';
import { LookCommand } from '../../framework/look-command.ts';
import { checkTrailingSlash } from '../../files/path-operands.ts';
import { modeText, nodeJson } from '../../reports/node-view.ts';
import { quotaText } from '../../reports/quota-text.ts';
import { retentionText } from '../../reports/retention-text.ts';

export class Stat extends LookCommand {
  static override readonly names = ['stat'];
  static override readonly shorts = 'c';
  static readonly help = {
    category: 'Inspect',
    description: 'Show size, times, mode, storage class and content id of a path',
    details: `--format accepts these sequences:
%n  file name
%N  target of a symbolic link
%F  file type
%s  size in bytes
%a, %A  mode, in octal and in symbolic form
%u, %U  user id and name of the owner
%g, %G  group id and name
%i  inode number
%h  number of hard links
%y, %Y  modification time, human-readable and in seconds since the epoch
%C  content id
%S  storage class
%v  version
%%  a percent sign`,
    examples: [
      ['print the size in bytes', 'stat -c %s /a'],
    ],
  } as const;

  operands = Option.Rest({ name: 'path', required: 1 });
  format = Option.String('-c,--format', { description: 'Use FORMAT instead of the default output' });
  dereference = Option.Boolean('-L,--dereference', false, { description: 'Follow symbolic links' });

  #accounts = parseAccounts('', '');

  async execute(): Promise<number> {
    const remote = await this.remote();
    this.#accounts = await this.session.accounts(this.signal);
    const status = await this.each(await this.remoteOperands(this.operands), 'cannot stat', async (operand) => {
      await checkTrailingSlash(remote, operand, { follow: 'final-symlink', missing: 'reject' }, this.signal);
      const node = await remote.stat(operand.path, this.dereference ? 'final-symlink' : 'never', this.signal);
      if (this.json) await this.jsonLine(nodeJson(operand.path, node));
      else if (this.format !== undefined) await this.line(this.#formatted(this.format, operand.typed, node));
      else for (const line of this.#described(operand.path, node)) await this.line(line);
    });
    return status === 0 ? this.statusFor(this.operands.length) : status;
  }

  #described(path: string, node: NodeInfo): string[] {
    const row = (label: string, value: string | number | undefined): string[] => (value === undefined ? [] : [`${label.padStart(12)}: ${value}`]);
    return [
      ...row('Path', this.safe(path)), ...row('Kind', node.kind), ...row('Target', node.target === undefined ? undefined : this.safe(node.target)),
      ...row('Size', counted(node.bytes, 'byte', 'bytes')), ...row('Mode', `${(node.mode & 0o7777).toString(8).padStart(4, '0')} (${modeText(node)})`),
      ...row('Owner', `${node.uid}:${node.gid} (${nameOf(this.#accounts.users, node.uid)}:${nameOf(this.#accounts.groups, node.gid)})`), ...row('Modified', this.#time(node.mtimeMs)), ...row('Changed', this.#time(node.movedMs ?? node.ctimeMs)),
      ...row('Inode', node.ino), ...row('Links', node.links), ...row('Version', node.version), ...row('Class', node.storageClass), ...row('Content id', node.contentId),
      ...row('Entries', node.children), ...row('Tree', node.treeBytes === undefined ? undefined : `${counted(node.treeBytes, 'byte', 'bytes')} in ${counted(node.treeInodes ?? 0, 'inode', 'inodes')}`),
      ...row('Attributes', usersAttributes(node.extended)?.map(({ name }) => this.safe(name)).join(', ')),
      ...row('Quota', node.quota && quotaText(node.quota)), ...row('Retention', node.retention && retentionText(node.retention)),
    ];
  }

  #time(wallMs: number): string {
    return this.timeText(wallMs, 'full-iso');
  }

  #formatted(format: string, typed: string, node: NodeInfo): string {
    const values: Readonly<Record<string, string>> = {
      'n': this.safe(typed), 's': String(node.bytes), 'F': node.kind, 'a': (node.mode & 0o7777).toString(8), 'A': modeText(node), 'u': String(node.uid),
      'g': String(node.gid), 'U': nameOf(this.#accounts.users, node.uid), 'G': nameOf(this.#accounts.groups, node.gid), 'i': String(node.ino), 'h': String(node.links), 'Y': String(Math.floor(node.mtimeMs / 1000)), 'y': this.#time(node.mtimeMs),
      'C': node.contentId ?? '', 'S': node.storageClass ?? '', 'v': String(node.version), 'N': this.safe(node.target ?? ''), '%': '%',
    };
    return this.safe(format.replace(/\\n/g, '\n')).replaceAll('\\x0a', '\n').replace(/%(.)/g, (whole, letter: string) => (Object.hasOwn(values, letter) ? values[letter] ?? '' : whole));
  }
}
