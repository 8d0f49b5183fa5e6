// status: is everything there, and is it safe. Exit 1 when anything is below its class or not up, 5 without a leader, 9 when bytes are lost.

import { encryptionText } from '../../../model/encryption.ts';
import type { ClusterStatus } from '../../../protocol/status-api.ts';
import { second } from '../../../base/limits.ts';
import { hasNamesOnOneDisk, historyBytes } from '../../../client/admin/usable-space.ts';
import { exitStatus } from '../../failure.ts';
import { Option, ShellCommand } from '../../framework/base-command.ts';
import { wrapWords } from '../../../base/wrap-words.ts';
import { fitTable } from '../../core/fit-table.ts';
import { counted, formatSize } from '../../core/format.ts';
import { historyNote, isWorthReporting } from '../../reports/history-note.ts';
import { overdueStandbysOf } from '../../../model/backup.ts';
import { sizeWarnings } from '../../../model/cluster-size.ts';
import { domainText } from '../../../model/domain.ts';
import { backupLines, classLines, headlineOf, repairLine, size } from '../../reports/health-text.ts';
import { adviceLines } from '../../reports/machine-advice.ts';
import { byName, trackerRow } from '../../reports/tracker-rows.ts';

export class Status extends ShellCommand {
  static override readonly names = ['status', 'cluster'];
  static override readonly side = 'none';
  static readonly help = {
    category: 'Cluster',
    description: 'Show the leader, all nodes, and how safe the data is',
    details: `The headline reports the most serious problem. If the cluster does not require authentication, an OPEN warning precedes it.
Exit status: 0 if the cluster is healthy, 1 if a node is down, a backup is overdue, the domain needs attention,
or data has fewer copies than its storage class requires, 5 if there is no leader, 9 if data is lost.`,
    examples: [
      ['refresh every two seconds', 'status --watch'],
    ],
  } as const;

  watch = Option.Boolean('--watch', false, { description: 'Refresh every two seconds until Ctrl-C' });

  override get saysOfCluster(): 'cluster-status' {
    return 'cluster-status';
  }

  async execute(): Promise<number> {
    const remote = await this.remote();
    for (;;) {
      const status = await remote.status(this.signal);
      if (this.json) await this.jsonLine(status);
      else await this.#show(status);
      if (!this.watch) return headlineOf(status).exit || (status.backups?.some(({ isOverdue }) => isOverdue) || overdueStandbysOf(status.backups).length > 0 || status.domain?.needsAttention ? exitStatus.failed : exitStatus.ok);
      await this.run.stdout.flush();
      await this.session.sleep(2 * second, this.signal);
    }
  }

  async #show(status: ClusterStatus): Promise<void> {
    if (this.quiet) return;
    const isSecretUnsaved = status.secret?.copy === 'unsaved' && status.leader !== undefined && (await (await this.remote()).access.me(this.signal).catch(() => undefined))?.uid === 0;
    if (this.watch && this.run.stdout.isTerminal) await this.print('\x1b[H\x1b[2J');
    const { alarm, word, text } = headlineOf(status);
    const width = this.run.stdout.isTerminal ? this.run.stdout.columns : Number.POSITIVE_INFINITY;
    const tell = async (line: string): Promise<void> => { for (const part of wrapWords(line, { width })) await this.line(part); };
    if (status.access === 'open') await tell('OPEN: any machine that can reach these addresses has full access (offshore secure)');
    const [headline = '', ...more] = wrapWords(`${word}: ${text}`, { width });
    await this.line(`${this.paint(word, alarm === 'none' ? 'green' : alarm === 'look' ? 'yellow' : 'red')}${headline.slice(word.length)}`);
    for (const line of more) await this.line(line);
    if (status.seeders.length === 1) await tell('ONE COPY: there is only one disk, and all files are lost if it fails. Add a machine, or keep a backup');
    else if (hasNamesOnOneDisk(status)) await tell(`ONE COPY of the names: all files are lost if the first disk of ${status.trackers[0]?.name} fails, because no other disk has a current copy. Check that the others work and have space`);
    else if (status.trackers.length === 1 && (status.trackers[0]?.nameCopies ?? 0) > 1) await tell(`names: on the first disk of ${status.trackers[0]?.name}, with a copy on each disk. If the first disk fails, the changes of the last minutes are lost`);
    for (const line of adviceLines(status)) await tell(this.safe(line));
    if (isSecretUnsaved) await tell('SECRET NOT SAVED: a backup cannot be restored without it (offshore secret --help)');
    for (const line of backupLines(status)) await tell(this.safe(line));
    for (const warning of sizeWarnings(status)) await tell(`NEAR THE LIMIT: ${warning}`);
    if (status.domain !== undefined) await tell(this.safe(`${status.domain.needsAttention ? 'DOMAIN NEEDS ATTENTION' : 'domain'} ${status.domain.name}: ${domainText(status.domain)}`));
    if (status.encryption !== undefined) for (const line of [`encryption: ${encryptionText(status.encryption)}`, ...status.encryption.notes.map((note) => `  ${note}`)]) await tell(this.safe(line));
    const repair = repairLine(status.repair);
    if (repair !== undefined) await tell(repair);
    await this.line(`cluster ${status.cluster.slice(0, 12)}  leader ${status.leader ?? this.paint('none', 'red')}  index ${status.index}`);
    const trackers = [...status.trackers].sort(byName).map(trackerRow);
    const seeders = [...status.seeders].sort(byName).map((seeder) => [
      String(seeder.name), seeder.wiped === true ? 'wiped' : seeder.state, seeder.condition ?? '-', seeder.chunks === undefined ? '- chunks' : counted(seeder.chunks, 'chunk', 'chunks'),
      seeder.freeBytes === undefined ? '' : `${formatSize(seeder.freeBytes, 'binary')} free`, `${seeder.url} zone ${seeder.zone}`,
    ]);
    // Without applied, term and commit; without chunks.
    const lines = [...fitTable(trackers, { width, optionalColumns: [4, 2, 3] }), ...fitTable(seeders, { width, optionalColumns: [3] })];
    for (const line of lines) await this.line(this.#tinted(line));
    for (const health of status.classes) for (const line of classLines(health)) await tell(line);
    await this.line(`${size(status.bytes)} in ${counted(status.inodes, 'file or directory', 'files and directories')}`);
    const kept = historyBytes(status);
    if (isWorthReporting(kept)) await tell(historyNote(kept));
  }

  #tinted(line: string): string {
    return /\b(unreachable|down|wiped|differs|hung)\b/.test(line) ? this.paint(line, 'red') : /\b(suspect|candidate|full|closed|low|critical)\b/.test(line) ? this.paint(line, 'yellow') : line;
  }
}
