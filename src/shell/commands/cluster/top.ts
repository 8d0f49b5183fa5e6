// top: what every node does right now. On a terminal again and again until Ctrl-C, elsewhere once.

import type { NodeLoad } from '../../../client/admin/node-survey.ts';
import { Option, ShellCommand } from '../../framework/base-command.ts';
import { formatSize, parseDuration, toTable } from '../../core/format.ts';
import { ratesOf } from '../../core/node-rates.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { byName } from '../../reports/tracker-rows.ts';

const head = ['NODE', 'CPU', 'MEMORY', 'REQUESTS/S', 'IN/S', 'OUT/S'] as const;

export class Top extends ShellCommand {
  static override readonly names = ['top'];
  static override readonly side = 'none';
  static override readonly shorts = 'nd';
  static readonly help = {
    category: 'Cluster',
    description: 'Show the current CPU, memory, request rate and traffic of each node',
    details: 'IN/S and OUT/S count the bytes in request and response bodies: file data, and HTTP traffic between trackers. The leader is marked with *.',
    examples: [
      ['print five updates, one second apart', 'top -n 5 -d 1'],
    ],
  } as const;

  count = Option.String('-n,--count', { description: 'Number of updates (default: unlimited on a terminal, otherwise 1)' });
  delay = Option.String('-d,--delay', { description: 'Interval between updates (default: 2s)' });

  async execute(): Promise<number> {
    const delayMs = parseDuration(this.delay ?? '2s');
    if (delayMs === undefined || delayMs < 100) throw new UsageProblem('-d must be a duration of at least 0.1s');
    if (this.count !== undefined && !/^[1-9]\d{0,6}$/.test(this.count)) throw new UsageProblem('-n must be a positive integer');
    const rounds = this.count === undefined ? (this.run.stdout.isTerminal ? Number.POSITIVE_INFINITY : 1) : Number(this.count);
    const { nodes } = await this.remote();
    let before = await nodes.loads(this.signal);
    for (let round = 1; round <= rounds; round += 1) {
      await this.session.sleep(delayMs, this.signal);
      const now = await nodes.loads(this.signal);
      await this.#show(before, now);
      await this.run.stdout.flush();
      before = now;
    }
    return before.every(({ error }) => error === undefined) ? exitStatus.ok : exitStatus.failed;
  }

  async #show(before: readonly NodeLoad[], now: readonly NodeLoad[]): Promise<void> {
    const rows: string[][] = [];
    for (const load of [...now].sort((left, right) => (left.role === right.role ? byName(left, right) : left.role === 'tracker' ? -1 : 1))) {
      const rates = ratesOf(before.find(({ url }) => url === load.url), load);
      if (this.json) await this.jsonLine({ type: 'load', name: load.name, role: load.role, url: load.url, memoryBytes: load.memoryBytes, ...rates, error: load.error });
      const name = `${load.name}${load.isLeader ? '*' : ''}`;
      if (load.error !== undefined) rows.push([name, '-', '-', '-', '-', '-', load.error]);
      else rows.push([
        name, rates === undefined ? '-' : `${rates.cpuPercent.toFixed(0)}%`, load.memoryBytes === undefined ? '-' : formatSize(load.memoryBytes, 'binary'),
        rates === undefined ? '-' : rates.requests.toFixed(rates.requests < 10 ? 1 : 0), ...[rates?.bytesIn, rates?.bytesOut].map((bytes) => (bytes === undefined ? '-' : formatSize(Math.round(bytes), 'binary'))),
      ]);
    }
    if (this.json) return;
    if (this.run.stdout.isTerminal && this.count === undefined) await this.print('\x1b[H\x1b[2J');
    for (const line of toTable([[...head], ...rows], ['left', 'right', 'right', 'right', 'right', 'right', 'left'])) await this.line(this.safe(line));
  }
}
