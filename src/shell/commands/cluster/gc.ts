// gc: what is kept although no file needs it, and having it go. The cluster collects by itself; this command looks, hurries it, and waits.

import type { CollectionAnswer } from '../../../protocol/collection-api.ts';
import { Option } from '../../framework/base-command.ts';
import { chunksText, historyText, stuckText, waitedText } from '../../reports/collection-text.ts';
import { formatSize, formatSpan, toTable } from '../../core/format.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { byName } from '../../reports/tracker-rows.ts';
import { CollectionCommand } from './collection-command.ts';

export class Gc extends CollectionCommand {
  static override readonly names = ['gc'];
  static override readonly side = 'none';
  static readonly help = {
    category: 'Cluster',
    description: 'Show and hurry the deletion of data that no file needs',
    details: `gc [status]    what waits to be deleted, since when, and how much space it takes
gc run         waits until everything is deleted whose time is over
gc run --now   also deletes, at once, chunks that no file and no history needs, and what seeders keep in quarantine
Removed files are kept for history-age, chunks without a file for collect-grace, deleted chunks for quarantine (see config). Existing files and files in the trash are never touched; an upload under way sends again what it needs.`,
    examples: [
      ['what takes the space', 'gc'],
      ['free all of it at once', 'trash empty --yes && gc run --now'],
      ['how much that would be', 'gc run --now --dry-run'],
    ],
  } as const;

  words = Option.Rest({ name: 'status|run' });
  now = Option.Boolean('--now', false, { description: 'run: do not wait for collect-grace and quarantine' });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Print what would be deleted, and delete nothing' });
  detach = Option.Boolean('-d,--detach,--no-wait', false, { description: 'Do not wait until it is done' });

  async execute(): Promise<number> {
    const [verb = 'status', ...more] = this.words.map((word) => this.literal(word));
    if (more.length > 0 || (verb !== 'status' && verb !== 'run')) throw new UsageProblem('gc is followed by status or run');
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
      await this.note('The cluster goes on deleting. To see how far it is: gc');
      return exitStatus.ok;
    }
    const done = await this.waitFor(this.now ? 'space' : 'chunks');
    if (this.json) await this.jsonLine({ type: 'collection', ...done });
    else await this.note(this.now ? 'Deleted everything that no file needs' : `Nothing to delete now. Waiting for their time: ${chunksText(done.waiting)}`);
    for (const { name } of done.seeders.filter(({ presence }) => presence === 'away')) await this.note(`${name} is down: it deletes its part when it is up again`);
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
      ['without a file', chunksText(waiting), waitedText(chunks)],
    ];
    for (const line of toTable(rows, ['left', 'left', 'left'])) await this.line(this.safe(line));
    const seeders = [...found.seeders].sort(byName).map((seeder) => [
      String(seeder.name), String(seeder.condemnedChunks), `${seeder.quarantinedChunks} chunks, ${formatSize(seeder.quarantinedBytes, 'binary')}`, String(seeder.freshChunks), seeder.presence === 'here' ? '' : 'away',
    ]);
    for (const line of toTable([['SEEDER', 'TO DELETE', `QUARANTINE (${formatSpan(quarantineMs)})`, 'UNPUBLISHED', ''], ...seeders], ['left', 'right', 'right', 'right', 'left'])) await this.line(this.safe(line));
    return exitStatus.ok;
  }

  async #plan(found: CollectionAnswer): Promise<number> {
    const kept = found.seeders.reduce((sum, { quarantinedBytes }) => sum + quarantinedBytes, 0);
    if (this.json) await this.jsonLine({ type: 'collection', dryRun: true, ...found });
    else if (this.now) await this.note(`Would delete ${chunksText(found.waiting)}, ${formatSize(kept, 'binary')} in quarantine, and chunks of unfinished uploads`);
    else await this.note(found.history.due || found.chunks.due ? 'The cluster is deleting what is due' : 'Nothing to delete now');
    return exitStatus.ok;
  }
}
