// gc: what is kept although no file needs it, and having it go. The cluster collects by itself; this command looks, hurries it, and waits.

import type { CollectionAnswer } from '../../../protocol/collection-api.ts';
import { Option } from '../../framework/base-command.ts';
import { chunksText, historyText, stuckText, waitedText } from '../../reports/collection-text.ts';
import { counted, formatSize, formatSpan, toTable } from '../../core/format.ts';
import { size } from '../../reports/health-text.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { byName } from '../../reports/tracker-rows.ts';
import { CollectionCommand } from './collection-command.ts';

export class Gc extends CollectionCommand {
  static override readonly names = ['gc'];
  static override readonly side = 'none';
  static readonly help = {
    category: 'Cluster',
    description: 'Show or run garbage collection of unreferenced data',
    details: `gc [status]   show the age and size of the data that is awaiting deletion
gc run        wait until all expired data has been deleted
gc run --now  also delete unreferenced and quarantined chunks that have not expired (root only)
Garbage collection runs automatically. Three settings control how long data is kept: history-age for removed files, collect-grace for unreferenced chunks, and quarantine for deleted chunks (see \`config\`).
Existing files and files in the trash are not affected. An upload in progress resends any chunks that it still needs.`,
    examples: [
      ['show reclaimable space', 'gc'],
      ['reclaim all of it now', 'trash empty --yes && gc run --now'],
      ['show how much would be deleted', 'gc run --now --dry-run'],
    ],
  } as const;

  words = Option.Rest({ name: 'status|run' });
  now = Option.Boolean('--now', false, { description: 'run: do not wait for collect-grace and quarantine' });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Show what would be deleted without deleting anything' });
  detach = Option.Boolean('-d,--detach,--no-wait', false, { description: 'run: do not wait for completion' });

  async execute(): Promise<number> {
    const [verb = 'status', ...more] = this.words.map((word) => this.literal(word));
    if (more.length > 0 || (verb !== 'status' && verb !== 'run')) throw new UsageProblem('the subcommand must be status or run');
    const { collection } = await this.remote();
    const found = await collection.read(this.signal);
    if (verb === 'status') return this.#show(found);
    if (this.dryRun) return this.#plan(found);
    if (this.now) {
      // What the trash gave up must be loose before the mark is set: only what is loose by then need not wait.
      if (found.history.due) await this.waitFor('history');
      await collection.hurry('chunks', this.signal);
    }
    if (this.detach) {
      await this.note('Deletion continues in the background. To check progress: gc');
      return exitStatus.ok;
    }
    const done = await this.waitFor(this.now ? 'space' : 'chunks');
    if (this.json) await this.jsonLine({ type: 'collection', ...done });
    else await this.note(this.now ? 'Deleted all unreferenced data' : `Nothing to delete now. Still in the grace period: ${chunksText(done.waiting)}`);
    for (const { name } of done.seeders.filter(({ presence }) => presence === 'away')) await this.note(`${name} is down: it will delete its chunks when it is back up`);
    if (done.stuckChunks !== undefined) await this.note(stuckText(done.stuckChunks));
    return exitStatus.ok;
  }

  async #show(found: CollectionAnswer): Promise<number> {
    const { waiting, history, chunks, quarantineMs } = found;
    if (this.json) {
      await this.jsonLine({ type: 'collection', ...found });
      return exitStatus.ok;
    }
    const rows = [
      ['removed and replaced', historyText(waiting), waitedText(history)],
      ['unreferenced', chunksText(waiting), waitedText(chunks)],
    ];
    for (const line of toTable(rows, ['left', 'left', 'left'])) await this.line(this.safe(line));
    const seeders = [...found.seeders].sort(byName).map((seeder) => [
      String(seeder.name), String(seeder.condemnedChunks), `${counted(seeder.quarantinedChunks, 'chunk', 'chunks')}, ${formatSize(seeder.quarantinedBytes, 'binary')}`, String(seeder.freshChunks), seeder.presence === 'here' ? '' : 'away',
    ]);
    for (const line of toTable([['SEEDER', 'TO DELETE', `QUARANTINE (${formatSpan(quarantineMs)})`, 'UNPUBLISHED', ''], ...seeders], ['left', 'right', 'right', 'right', 'left'])) await this.line(this.safe(line));
    return exitStatus.ok;
  }

  async #plan(found: CollectionAnswer): Promise<number> {
    const kept = found.seeders.reduce((sum, { quarantinedBytes }) => sum + quarantinedBytes, 0);
    if (this.json) await this.jsonLine({ type: 'collection', dryRun: true, ...found });
    else if (this.now) await this.note(`Would delete unreferenced data (${chunksText(found.waiting)}), quarantined data (${size(kept)}) and chunks of unfinished uploads`);
    else await this.note(found.history.due || found.chunks.due ? 'The cluster is deleting expired data' : 'Nothing to delete now');
    return exitStatus.ok;
  }
}
