// metrics: what nodes count, a row a metric and a column a node.

import type { NodeMetrics } from '../../../client/admin/node-survey.ts';
import { Option, ShellCommand } from '../../framework/base-command.ts';
import { metricTable } from '../../core/metric-table.ts';
import { toTable } from '../../core/format.ts';
import { matchesName } from '../../../base/name-pattern.ts';
import { exitStatus } from '../../failure.ts';
import { chosenNodes } from '../../cluster/node-choice.ts';

export class Metrics extends ShellCommand {
  static override readonly names = ['metrics'];
  static override readonly side = 'node';
  static readonly help = {
    category: 'Cluster',
    description: 'Show node metrics: requests, bytes, latency, consensus, chunks',
    details: `PATTERN is a substring of a metric name, or a glob pattern. Durations are shown as a count and a mean. --json prints every sample, as exposed to Prometheus at each node's /metrics endpoint.`,
    examples: [
      ['show consensus metrics', 'metrics raft'],
      ['show the storage metrics of one node', 'metrics --node seeder-1 store'],
      ['print all counters as JSON', "metrics --json '*_total'"],
    ],
  } as const;

  patternOperand = Option.String({ name: 'pattern', required: false });
  node = Option.Array('--node', [], { description: 'Show only this node; can be repeated' });
  all = Option.Boolean('-a,--all', false, { description: 'Include process and Node.js metrics' });

  async execute(): Promise<number> {
    const { nodes } = await this.remote();
    const found = chosenNodes(await nodes.metrics(this.signal), this.node);
    const wanted = found.map((node) => ({ ...node, samples: (node.samples ?? []).filter(({ name }) => this.#isWanted(name)) }));
    if (this.json) await this.#printJson(wanted);
    else for (const line of toTable(metricTable(wanted), ['left', ...wanted.map(() => 'right' as const)])) await this.line(this.safe(line));
    const silent = found.filter(({ error }) => error !== undefined);
    for (const { name, error = '' } of silent) await this.fail(`${name}: ${error}`, { exit: exitStatus.unavailable });
    return this.statusFor(found.length);
  }

  #isWanted(name: string): boolean {
    const pattern = this.patternOperand === undefined ? undefined : this.literal(this.patternOperand);
    if (pattern === undefined) return this.all || name.startsWith('offshore_');
    return matchesName(/[*?[]/.test(pattern) ? pattern : `*${pattern}*`, name);
  }

  async #printJson(found: readonly NodeMetrics[]): Promise<void> {
    for (const { name: node, samples = [] } of found) {
      for (const { name, labels, value } of samples) await this.jsonLine({ type: 'metric', node, name, labels, value });
    }
  }
}
