// du: how much is below a path. The total comes from the trackers' counters, not from a walk; details need one.

import type { NodeInfo } from '../../../model/node-info.ts';
import { parseStorageClass } from '../../../model/storage-class.ts';
import { Option, type Operand } from '../../framework/base-command.ts';
import { formatSize, type SizeStyle } from '../../core/format.ts';
import { parentOf } from '../../core/remote-path.ts';
import { quoteName, UsageProblem } from '../../failure.ts';
import { LookCommand } from '../../framework/look-command.ts';
import { checkTrailingSlash } from '../../files/path-operands.ts';
import { walkRemote, type WalkedNode } from '../../files/remote-walk.ts';

export class Du extends LookCommand {
  static override readonly names = ['du'];
  static override readonly humanShort = true;
  static override readonly shorts = 'd';
  static readonly help = {
    category: 'Inspect',
    description: 'Show the space used by files and directories',
    details: `Adds up file sizes. With --physical, reports the disk space used by all copies or shards, ignoring deduplication.`,
    examples: [
      ['print only the total', 'du -sh /'],
      ['list each top-level directory', 'du -h -d 1 /'],
    ],
  } as const;

  operands = Option.Rest({ name: 'path' });
  summarise = Option.Boolean('-s,--summarize', false, { description: 'Print only a total for each path' });
  human = Option.Boolean('--human-readable', false, { description: 'Print sizes like 1.5K and 20M' });
  si = Option.Boolean('--si', false, { description: 'Print human-readable sizes in powers of 1000' });
  exact = Option.Boolean('-b,--bytes', false, { description: 'Print sizes in bytes instead of 1K blocks' });
  depth = Option.String('-d,--max-depth', { description: 'List directories at most N levels deep' });
  all = Option.Boolean('-a,--all', false, { description: 'List files as well as directories' });
  apparent = Option.Boolean('--apparent-size', false, { description: 'Count file sizes (default)' });
  physical = Option.Boolean('--physical', false, { description: 'Count the disk space used by all copies or shards' });
  total = Option.Boolean('-c,--total', false, { description: 'Print a grand total' });

  async execute(): Promise<number> {
    if (this.depth !== undefined && !/^\d{1,6}$/.test(this.depth)) throw new UsageProblem('-d must be a non-negative integer');
    if (this.summarise && (this.all || Number(this.depth ?? 0) > 0)) throw new UsageProblem('-s cannot be used with -a or -d');
    if (this.apparent && this.physical) throw new UsageProblem('--apparent-size and --physical cannot be used together');
    const given = this.operands.length === 0 ? ['.'] : this.operands;
    let sum = 0;
    const remote = await this.remote();
    await this.each(await this.remoteOperands(given), 'cannot access', async (operand) => {
      await checkTrailingSlash(remote, operand, { follow: 'final-symlink', missing: 'reject' }, this.signal);
      const usage = { ...await remote.usage(operand.path, this.signal) };
      const hasDetails = !this.summarise && this.depth !== '0';
      // Trackers count what readers see.
      if (hasDetails || this.physical) usage.bytes = await this.#details(operand, hasDetails ? 'shown' : 'summed', usage.bytes);
      sum += usage.bytes;
      await this.#row(usage.bytes, operand.typed, { path: operand.path, inodes: usage.inodes });
    });
    if (this.total) await this.#row(sum, 'total', {});
    return this.statusFor(given.length);
  }

  #bytesOf({ bytes, storageClass }: NodeInfo): number {
    const parsed = this.physical ? parseStorageClass(storageClass ?? '') : undefined;
    if (parsed === undefined) return bytes;
    return parsed.kind === 'copies' ? bytes * parsed.copies : Math.ceil(bytes * (parsed.data + parsed.parity) / parsed.data);
  }

  /** Sums of directories, children before parents as du prints them. Answers the whole sum, which is known already unless copies count. */
  async #details(operand: Operand, manner: 'shown' | 'summed', known: number): Promise<number> {
    const maxDepth = manner === 'summed' ? 0 : this.depth === undefined ? Number.POSITIVE_INFINITY : Number(this.depth);
    let whole = 0;
    const directories = new Map<string, { bytes: number; readonly found: WalkedNode }>();
    const rows: { readonly found: WalkedNode; readonly bytes: () => number }[] = [];
    const walk = walkRemote(await this.remote(), operand.path, {
      signal: this.signal, onError: (path, error) => this.failWith(`cannot read directory ${quoteName(path)}`, path, error),
    });
    for await (const found of walk) {
      if (found.node.kind === 'directory') {
        const sums = { bytes: 0, found };
        directories.set(found.path, sums);
        if (found.depth > 0 && found.depth <= maxDepth) rows.push({ found, bytes: () => sums.bytes });
        continue;
      }
      const bytes = this.#bytesOf(found.node);
      whole += bytes;
      for (let path = parentOf(found.path); directories.has(path); path = parentOf(path)) {
        const sums = directories.get(path);
        if (sums !== undefined) sums.bytes += bytes;
        if (path === '/') break;
      }
      if (this.all && found.depth > 0 && found.depth <= maxDepth) rows.push({ found, bytes: () => bytes });
    }
    for (const row of rows.reverse()) await this.#row(row.bytes(), `${operand.typed.replace(/\/$/, '')}/${row.found.below}`, { path: row.found.path });
    return this.physical ? whole : known;
  }

  async #row(bytes: number, shown: string, more: { readonly path?: string; readonly inodes?: number }): Promise<void> {
    if (this.json) return this.jsonLine({ type: more.path === undefined ? 'total' : 'usage', ...more, bytes });
    const style: SizeStyle = this.si ? 'si' : 'binary';
    const size = this.exact ? String(bytes) : this.human || this.si ? formatSize(bytes, style) : String(Math.ceil(bytes / 1024));
    await this.line(`${size}\t${this.safe(shown)}`);
  }
}
