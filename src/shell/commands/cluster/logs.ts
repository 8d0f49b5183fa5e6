// logs and events: what nodes remember of their own logs. `logs` has everything, `events` what concerns the whole cluster, jobs included.

import { limits } from '../../../base/limits.ts';
import type { LogQuery, NodeLog } from '../../../client/admin/node-survey.ts';
import { logLevels, type LogLevel, type LogRecord } from '../../../observe/log.ts';
import type { RecordsWanted } from '../../../observe/log-memory.ts';
import type { JobStatus } from '../../../protocol/job-api.ts';
import { Option, ShellCommand } from '../../framework/base-command.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { chosenNodes } from '../../cluster/node-choice.ts';

abstract class RecordsCommand extends ShellCommand {
  static override readonly side = 'node';
  static override readonly shorts = 'n';
  static override readonly digits = '--lines';

  nodeOperands = Option.Rest({ name: 'node' });
  lines = Option.String('-n,--lines', { description: 'Show the N most recent lines (default: 20)' });
  follow = Option.Boolean('-f,--follow', false, { description: 'Keep printing new lines until Ctrl-C' });
  level = Option.String('--level', { description: 'Minimum severity to show: debug, info, warn or error' });

  protected abstract readonly scope: RecordsWanted['scope'];
  readonly #marks = new Map<string, NodeLog['mark']>();

  /** Records that no node logged, of the time after `sinceMs`. */
  protected abstract others(sinceMs: number): Promise<readonly LogRecord[]>;

  protected tells(_record: LogRecord): boolean {
    return true;
  }

  protected async tell(order: 'newest-first' | 'newest-last'): Promise<number> {
    const count = this.lines ?? '20';
    if (!/^\d{1,4}$/.test(count) || Number(count) > limits.logRecordsKept) throw new UsageProblem(`-n must be an integer from 0 to ${limits.logRecordsKept}`);
    const level = logLevels.find((each) => each === (this.level ?? 'debug'));
    if (level === undefined) throw new UsageProblem('--level must be debug, info, warn or error');
    const { records, asked } = await this.#read(level, 0, 'told');
    const newest = Number(count) === 0 ? [] : records.slice(-Number(count));
    for (const record of order === 'newest-first' && !this.follow ? newest.reverse() : newest) await this.#print(record);
    while (this.follow) {
      const sinceMs = this.session.deps.clock.wallMs();
      await this.run.stdout.flush();
      await this.session.sleep(limits.logPollMs, this.signal);
      // Whoever is away now was told about, or comes back.
      for (const record of (await this.#read(level, sinceMs, 'passed-over')).records) await this.#print(record);
    }
    return this.statusFor(asked);
  }

  /** In the order of time, as the nodes' clocks have it. */
  async #read(level: LogLevel, sinceMs: number, silence: 'told' | 'passed-over'): Promise<{ readonly records: LogRecord[]; readonly asked: number }> {
    const { nodes } = await this.remote();
    const query: LogQuery = { scope: this.scope, level, limit: limits.logRecordsKept, marks: this.#marks };
    const found = chosenNodes(await nodes.logs(query, this.signal), this.nodeOperands.map((name) => this.literal(name)));
    for (const { url, name, mark, error } of found) {
      if (mark !== undefined) this.#marks.set(url, mark);
      if (error !== undefined && silence === 'told') await this.fail(`${name}: ${error}`, { exit: exitStatus.unavailable });
    }
    const records = [...found.flatMap((node) => node.records ?? []).filter((record) => this.tells(record)), ...await this.others(sinceMs)];
    return { records: records.sort((left, right) => Date.parse(left.time) - Date.parse(right.time)), asked: found.length };
  }

  async #print(record: LogRecord): Promise<void> {
    if (this.json) return this.jsonLine({ type: 'log', ...record });
    const { time, level, node, event, number: _, ...fields } = record;
    const told = Object.entries(fields).flatMap(([name, value]) => (value === undefined ? [] : [`${name}=${typeof value === 'string' ? value : JSON.stringify(value)}`]));
    const colour = level === 'error' ? 'red' : level === 'warn' ? 'yellow' : undefined;
    const text = `${this.timeText(Date.parse(time), 'full-iso')}  ${node}  ${level}  ${event}${told.length === 0 ? '' : `  ${told.join(' ')}`}`;
    await this.line(colour === undefined ? this.safe(text) : this.paint(this.safe(text), colour));
  }
}

export class Logs extends RecordsCommand {
  static override readonly names = ['logs'];
  static readonly help = {
    category: 'Cluster',
    description: 'Show recent log lines from nodes',
    details: 'Without NODE, shows the logs of all nodes. Each node keeps a limited number of recent lines in memory. For older lines and stack traces, see its log file.',
    examples: [
      ['show warnings and errors', 'logs --level warn'],
      ['follow the log of one node', 'logs -f seeder-1'],
    ],
  } as const;

  protected readonly scope = 'node';

  execute(): Promise<number> {
    return this.tell('newest-last');
  }

  protected async others(): Promise<readonly LogRecord[]> {
    return [];
  }
}

export class Events extends RecordsCommand {
  static override readonly names = ['events'];
  static readonly help = {
    category: 'Cluster',
    description: 'Show cluster events: elections, lost seeders, layout changes, damage, jobs',
    details: 'Lists the newest events first, or the oldest first with -f. Nodes keep events in memory until they restart. Job events are stored by the trackers.',
    examples: [
      ['follow new events', 'events -f'],
      ['show the last five events', 'events -5'],
    ],
  } as const;

  protected readonly scope = 'cluster';

  execute(): Promise<number> {
    return this.tell('newest-first');
  }

  /** An election is told once, by who won it. */
  protected override tells(record: LogRecord): boolean {
    return record.event !== 'raft.role-changed' || record['role'] === 'leader';
  }

  protected async others(sinceMs: number): Promise<readonly LogRecord[]> {
    if (this.nodeOperands.length > 0) return [];
    const jobs = await (await this.remote()).jobs.list(this.signal);
    return jobs.flatMap(storyOf).filter(({ time }) => Date.parse(time) > sinceMs);
  }
}

function storyOf({ id, about, state, user, startedMs, endedMs, problem }: JobStatus): LogRecord[] {
  const common = { level: 'info', node: 'cluster', job: id, about } as const;
  const began: LogRecord = { ...common, time: new Date(startedMs).toISOString(), event: 'job.started', user };
  return endedMs === undefined ? [began] : [began, { ...common, time: new Date(endedMs).toISOString(), event: `job.${state}`, problem }];
}
