// quota: how much a tree may hold, and how much it does. Writes that would exceed it are refused as a whole.

import type { QuotaUse, TreeQuota } from '../../../model/tree-quota.ts';
import { mustOk, Option, ShellCommand } from '../../framework/base-command.ts';
import { formatSize, parseSize, toTable } from '../../core/format.ts';
import { quoteName, UsageProblem } from '../../failure.ts';
import { percentUsed, quotaText } from '../../reports/quota-text.ts';

/** Bounds as they were named; absent ones stay as they are. */
interface Wish {
  readonly bytes?: number | 'none';
  readonly inodes?: number | 'none';
}

export class Quota extends ShellCommand {
  static override readonly names = ['quota'];
  static override readonly humanShort = true;
  static readonly help = {
    category: 'Inspect',
    description: 'Show or set directory quotas',
    details: `quota  list all quotas
quota PATH  list the quotas that apply to PATH, nearest first
quota set PATH --space SIZE --inodes N  set either limit, or both
quota rm PATH  remove the quota
A quota limits the total size or number of files in a directory tree; redundant copies do not count. A write that would exceed it fails with exit status 8. Existing files are never removed.
In a closed cluster, only root can set or remove a quota.`,
    examples: [
      ['limit a directory to 10 GiB', 'quota set /projects --space 10G'],
      ['remove the quota', 'quota rm /projects'],
      ['list the quotas that apply to a file', 'quota /projects/a/b'],
    ],
  } as const;

  words = Option.Rest({ name: '[set|rm] [PATH]' });
  space = Option.String('--space', { description: 'set: maximum total size, such as 500M, or none' });
  inodes = Option.String('--inodes', { description: 'set: maximum number of files and directories, or none' });
  human = Option.Boolean('--human-readable', false, { description: 'Print sizes like 1.5K and 20M' });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Show what would be done without changing anything' });

  async execute(): Promise<number> {
    const [verb, ...rest] = this.words;
    const change = verb === 'set' ? this.#wish() : {};
    if (verb === 'set') await this.warnOfMissingUnit(this.space);
    if (verb === 'set' || (verb === 'rm' && rest.length > 0)) return this.#set(verb, change, rest);
    if (this.space !== undefined || this.inodes !== undefined) throw new UsageProblem('--space and --inodes can only be used with quota set');
    if (this.words.length === 0) {
      await this.#show(await (await this.remote()).quotas(undefined, this.signal));
      return 0;
    }
    return this.each(await this.remoteOperands(this.words), 'cannot read quota of', async ({ path }) => this.#show(await (await this.remote()).quotas(path, this.signal)));
  }

  #wish(): Wish {
    if (this.space === undefined && this.inodes === undefined) throw new UsageProblem('quota set requires --space or --inodes');
    const bytes = this.space === 'none' ? 'none' : parseSize(this.space ?? '0');
    const inodes = this.inodes === 'none' ? 'none' : parseSize(this.inodes ?? '0');
    if (bytes === undefined || inodes === undefined) throw new UsageProblem(bytes === undefined ? `invalid size: '${this.space}' (use 500M or none)` : `invalid number: '${this.inodes}' (use 10000 or none)`);
    return { ...(this.space === undefined ? {} : { bytes }), ...(this.inodes === undefined ? {} : { inodes }) };
  }

  async #set(verb: 'set' | 'rm', wish: Wish, given: readonly string[]): Promise<number> {
    if (given.length === 0) throw new UsageProblem('missing path operand');
    const remote = await this.remote();
    return this.each(await this.remoteOperands(given), 'cannot set quota of', async ({ path }) => {
      const { quota: old, version, ino } = await remote.stat(path, 'final-symlink', this.signal);
      const quota = verb === 'rm' ? undefined : merged(old, wish);
      if (!this.dryRun) {
        // Named by version, so that two administrators do not undo each other's bound.
        const operation = { kind: 'set-quota', path, expect: { kind: 'version', version, ino }, ...(quota === undefined ? {} : { quota }) } as const;
        mustOk((await remote.run([operation], { signal: this.signal, operationId: this.run.operationId }))[0]);
      }
      if (this.json) await this.jsonLine({ type: 'set-quota', path, quota, dryRun: this.dryRun });
      else if (this.verbose > 0 || this.dryRun) await this.line(`${quoteName(path)}: ${quota === undefined ? 'no quota' : quotaText(quota)}`);
    });
  }

  async #show(quotas: readonly QuotaUse[]): Promise<void> {
    if (this.json) {
      for (const each of quotas) await this.jsonLine({ type: 'quota', ...each });
      return;
    }
    if (quotas.length === 0) return this.note('There are no quotas');
    const size = (bytes: number | undefined): string => (bytes === undefined ? '-' : this.human ? formatSize(bytes, 'binary') : String(bytes));
    const rows = quotas.map(({ path, quota, bytes, inodes }) => [
      size(quota.bytes), size(bytes), percentUsed(bytes, quota.bytes), String(quota.inodes ?? '-'), String(inodes), percentUsed(inodes, quota.inodes), this.safe(path),
    ]);
    for (const line of toTable([['Space', 'Used', 'Use%', 'Inodes', 'Used', 'Use%', 'Path'], ...rows], ['right', 'right', 'right', 'right', 'right', 'right', 'left'])) await this.line(line);
  }
}

function merged(old: TreeQuota | undefined, wish: Wish): TreeQuota {
  const bytes = wish.bytes ?? old?.bytes ?? 'none';
  const inodes = wish.inodes ?? old?.inodes ?? 'none';
  return { ...(bytes === 'none' ? {} : { bytes }), ...(inodes === 'none' ? {} : { inodes }) };
}
