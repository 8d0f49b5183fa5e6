// touch: sets the time of paths, and makes empty files where nothing is.

import { isOffshoreError } from '../../../base/errors.ts';
import type { WallMillis } from '../../../base/ids.ts';
import { emptyBytes } from '../../../base/bytes.ts';
import { mustOk, Option, ShellCommand } from '../../framework/base-command.ts';
import { parseStamp, parseTime } from '../../core/parse-time.ts';
import { UsageProblem } from '../../failure.ts';
import { checkTrailingSlash } from '../../files/path-operands.ts';

export class Touch extends ShellCommand {
  static override readonly names = ['touch'];
  static override readonly shorts = 'drt';
  static readonly help = {
    category: 'Change',
    description: 'Update modification times, or create empty files',
    examples: [
      ['set a specific time', 'touch -d 2026-01-31T12:00 /a'],
    ],
  } as const;

  operands = Option.Rest({ name: 'path', required: 1 });
  noCreate = Option.Boolean('-c,--no-create', false, { description: 'Do not create missing files' });
  date = Option.String('-d,--date', { description: 'Use TIME instead of now: 2026-01-31, 2026-01-31T12:00:00Z or @SECONDS' });
  stamp = Option.String('-t', { description: 'Like -d, in the format [[CC]YY]MMDDhhmm[.ss]' });
  reference = Option.String('-r,--reference', { description: 'Use the modification time of PATH' });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Show what would be done without changing anything' });

  async execute(): Promise<number> {
    const remote = await this.remote();
    const mtimeMs = await this.#time();
    await this.each(await this.remoteOperands(this.operands), 'cannot touch', async ({ path, typed }) => {
      await checkTrailingSlash(remote, { path, typed }, { follow: 'final-symlink', missing: this.noCreate ? 'allow' : 'reject' }, this.signal);
      if (this.json && this.dryRun) await this.jsonLine({ type: 'touch', path, mtimeMs, dryRun: true });
      else if (!this.json && (this.verbose > 0 || this.dryRun)) await this.line(`touch ${this.safe(typed)}`);
      if (this.dryRun) return;
      const [outcome] = await remote.run([{ kind: 'set-attributes', path, change: { mtimeMs }, follow: 'final-symlink' }], { signal: this.signal, operationId: this.run.operationId });
      if (outcome?.ok === false && outcome.code === 'not-found') {
        if (!this.noCreate) await this.#create(path, mtimeMs);
      } else {
        mustOk(outcome);
      }
      if (this.json) await this.jsonLine({ type: 'touch', path, mtimeMs });
    });
    return this.statusFor(this.operands.length);
  }

  /** Only if nothing is there still: a file that somebody made meanwhile keeps its bytes. */
  async #create(path: string, mtimeMs: WallMillis): Promise<void> {
    const remote = await this.remote();
    try {
      await remote.upload({ kind: 'file', bytes: 0, read: async () => emptyBytes }, path, {
        signal: this.signal, operationId: this.run.operationId, attributes: { mtimeMs }, expect: { kind: 'absent' },
      });
    } catch (error) {
      if (!isOffshoreError(error, 'precondition-failed') && !isOffshoreError(error, 'exists')) throw error;
    }
  }

  async #time(): Promise<WallMillis> {
    const { clock, zone } = this.session.deps;
    if (this.reference !== undefined) return (await (await this.remote()).stat(this.remotePath(this.reference), 'final-symlink', this.signal)).mtimeMs;
    const text = this.date ?? this.stamp;
    if (text === undefined) return Math.floor(clock.wallMs()) as WallMillis;
    const parsed = (this.date === undefined ? parseStamp : parseTime)(text, { nowMs: clock.wallMs(), zone });
    if (parsed === undefined) throw new UsageProblem(`invalid date: '${text}' (use 2026-01-31 or 2026-01-31T12:00)`);
    return parsed as WallMillis;
  }
}
