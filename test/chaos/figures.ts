// What a chaos run counted, and the report at its end.

import type { FaultKind } from './faults.ts';
import type { StruckFault } from './storm.ts';

const nameWidth = 44;

export class Figures {
  readonly #operations = new Map<string, Map<string, number>>();
  readonly #struck: StruckFault[] = [];
  readonly histories = { linearizable: 0, 'not-linearizable': 0, undecided: 0 };
  acknowledged = 0;
  comparedAt = 0;

  readonly countOperation = (kind: string, end: string): void => {
    const ends = this.#operations.get(kind) ?? new Map<string, number>();
    ends.set(end, (ends.get(end) ?? 0) + 1);
    this.#operations.set(kind, ends);
  };

  addFault(fault: StruckFault): void {
    this.#struck.push(fault);
  }

  /** Faults that the cluster recovered from, and histories that were judged. */
  get passed(): number {
    return this.#struck.length + this.histories.linearizable;
  }

  toText(): string {
    const operations = [...this.#operations].map(([kind, ends]) => `  ${kind.padEnd(nameWidth)}${[...ends].map(([end, count]) => `${end} ${count}`).join(', ')}`);
    const faults = this.#byKind().map(([kind, { count, cluster, client }]) =>
      `  ${kind.padEnd(nameWidth)}${String(count).padStart(4)}${seconds(cluster.median)}${seconds(cluster.worst)}${seconds(client.median)}${seconds(client.worst)}`);
    return [
      'client operations by outcome', ...operations,
      `${'faults, and seconds without a write'.padEnd(nameWidth + 2)}${'count'.padStart(4)}  median   worst  (of a client:)`, ...faults,
      `histories: ${Object.entries(this.histories).map(([verdict, count]) => `${count} ${verdict}`).join(', ')}`,
      `ledger: ${this.acknowledged} acknowledged creates checked on every tracker; states compared at index ${this.comparedAt}`,
    ].join('\n');
  }

  #byKind(): [FaultKind, { readonly count: number; readonly cluster: Spread; readonly client: Spread }][] {
    return [...new Set(this.#struck.map((each) => each.kind))].sort().map((kind) => {
      const same = this.#struck.filter((each) => each.kind === kind);
      return [kind, { count: same.length, cluster: spreadOf(same.map((each) => each.clusterGapMs)), client: spreadOf(same.map((each) => each.clientGapMs)) }];
    });
  }
}

/** Whole milliseconds. */
interface Spread {
  readonly median: number;
  readonly worst: number;
}

function spreadOf(values: readonly number[]): Spread {
  const sorted = [...values].sort((left, right) => left - right);
  const [lower, upper] = [sorted[Math.floor((sorted.length - 1) / 2)] ?? 0, sorted[Math.floor(sorted.length / 2)] ?? 0];
  return { median: Math.round((lower + upper) / 2), worst: Math.round(sorted.at(-1) ?? 0) };
}

function seconds(ms: number): string {
  return (ms / 1000).toFixed(2).padStart(8);
}
