// df: space of the cluster, and of every seeder with -v.

import { historyBytes, usableSpace } from '../../../client/admin/usable-space.ts';
import { defaultClass, parseStorageClass } from '../../../model/storage-class.ts';
import { Option, ShellCommand } from '../../framework/base-command.ts';
import { counted, formatSize, toTable, type SizeStyle } from '../../core/format.ts';
import { size } from '../../reports/health-text.ts';
import { historyNote, isWorthReporting } from '../../reports/history-note.ts';
import { percentUsed } from '../../reports/quota-text.ts';

export class Df extends ShellCommand {
  static override readonly names = ['df'];
  static override readonly humanShort = true;
  static override readonly side = 'none';
  static readonly help = {
    category: 'Inspect',
    description: 'Show free and used space in the cluster',
    details: `Sizes are usable space: raw disk space divided by the redundancy factor of the root directory's storage class. A mount reports the same figures.
Removed files and older versions count as used. The cluster deletes them when new files need the space.
Each directory with a quota is listed on its own row. With -v, so is each seeder, with its raw disk space.`,
    examples: [
      ['print human-readable sizes', 'df -h'],
      ['list every seeder', 'df -hv'],
    ],
  } as const;

  human = Option.Boolean('--human-readable', false, { description: 'Print sizes like 1.5K and 20M' });
  si = Option.Boolean('--si', false, { description: 'Print human-readable sizes in powers of 1000' });
  exact = Option.Boolean('-b,--bytes', false, { description: 'Print sizes in bytes instead of 1K blocks' });
  inodes = Option.Boolean('-i,--inodes', false, { description: 'Show inode counts instead of space' });

  async execute(): Promise<number> {
    const remote = await this.remote();
    const status = await remote.status(this.signal);
    const quotas = await remote.quotas(undefined, this.signal);
    if (this.inodes) {
      const bounded = quotas.filter(({ quota }) => quota.inodes !== undefined);
      if (this.json) await this.jsonLine({ type: 'inodes', inodes: status.inodes });
      if (this.json) for (const each of bounded) await this.jsonLine({ type: 'quota', ...each });
      const rows = bounded.map(({ path, quota, inodes }) => [this.safe(path), String(inodes), String(quota.inodes), percentUsed(inodes, quota.inodes)]);
      if (!this.json) for (const row of toTable([['Name', 'Inodes', 'Quota', 'Use%'], ['offshore', String(status.inodes), '-', '-'], ...rows], ['left', 'right', 'right', 'right'])) await this.line(row);
      return 0;
    }
    const seeders = status.seeders.map((seeder) => ({ name: String(seeder.name), total: seeder.totalBytes ?? 0, free: seeder.freeBytes ?? 0, chunk: seeder.chunkBytes ?? 0, saved: seeder.savedBytes ?? 0 }))
      .sort((left, right) => left.name.localeCompare(right.name, 'en', { numeric: true }));
    const sum = (key: 'total' | 'free' | 'chunk' | 'saved'): number => seeders.reduce((total, seeder) => total + seeder[key], 0);
    const root = await remote.stat('/', 'final-symlink', this.signal);
    const usable = usableSpace(status, parseStorageClass(root.storageClass ?? '') ?? defaultClass);
    const kept = historyBytes(status);
    const whole = { name: 'offshore', total: sum('total'), free: sum('free'), chunk: sum('chunk'), saved: sum('saved') };
    const rows = this.verbose > 0 ? [...seeders, whole] : [whole];
    if (this.json) {
      for (const each of quotas) await this.jsonLine({ type: 'quota', ...each });
      for (const row of rows) await this.jsonLine({ type: row === whole ? 'cluster' : 'seeder', name: row.name, totalBytes: row.total, freeBytes: row.free, chunkBytes: row.chunk, ...(row.saved > 0 && { savedBytes: row.saved }), ...(row === whole ? { fileBytes: status.bytes, usableBytes: usable.totalBytes, usableFreeBytes: usable.freeBytes, historyBytes: kept } : {}) });
      return 0;
    }
    const shown = [...rows.filter((row) => row !== whole).map((row) => ({ ...row, chunk: row.chunk - row.saved })), { name: whole.name, total: usable.totalBytes, free: usable.freeBytes, chunk: usable.totalBytes - usable.freeBytes }];
    const table = shown.map((row) => [row.name, this.#size(row.total), this.#size(row.chunk), this.#size(row.free), percentUsed(row.total - row.free, row.total === 0 ? undefined : row.total)]);
    for (const { path, quota, bytes } of quotas) {
      if (quota.bytes !== undefined) table.push([this.safe(path), this.#size(quota.bytes), this.#size(bytes), this.#size(Math.max(0, quota.bytes - bytes)), percentUsed(bytes, quota.bytes)]);
    }
    for (const line of toTable([['Name', this.human || this.si ? 'Size' : this.exact ? 'Bytes' : '1K-blocks', 'Used', 'Free', 'Use%'], ...table], ['left', 'right', 'right', 'right', 'right'])) await this.line(line);
    if (this.verbose === 0 && !this.quiet) await this.note(`${size(status.bytes)} in ${counted(status.inodes, 'file or directory', 'files and directories')}`);
    if (!this.quiet && isWorthReporting(kept)) await this.note(historyNote(kept));
    if (!this.quiet && whole.saved > 0) await this.note(`Compression saves ${size(whole.saved)} of ${size(whole.chunk)} on the disks (${Math.round(100 * whole.saved / whole.chunk)}%)`);
    return 0;
  }

  #size(bytes: number): string {
    const style: SizeStyle = this.si ? 'si' : 'binary';
    return this.exact ? String(bytes) : this.human || this.si ? formatSize(bytes, style) : String(Math.ceil(bytes / 1024));
  }
}
