// What happened in a run, as it happens: also of one that breaks off there is something to tell.

import { allowances, type Footprint, type Measure } from './footprint.ts';
import { trendOf } from './growth.ts';
import type { Fault } from './saboteur.ts';

export class Diary {
  rounds = 0;
  /** Looked at in calm, each as often as that. */
  files = 0;
  /** The longest that the cluster took to be whole after a storm. */
  wholeAfterMsMax = 0;
  readonly problems: string[] = [];
  readonly #operations = new Map<string, Map<string, number>>();
  readonly #faults = new Map<Fault, number>();
  /** Of each node and measure, a value a round. */
  readonly #footprints = new Map<string, { readonly measure: Measure; readonly values: number[] }>();

  readonly say = (line: string): void => void process.stdout.write(`${new Date().toISOString().slice(11, 19)} ${line}\n`);

  readonly wrong = (what: string): void => {
    this.problems.push(what);
    this.say(`WRONG: ${what}`);
  };

  readonly countOperation = (operation: string, result: string): void => {
    const results = this.#operations.get(operation) ?? new Map<string, number>();
    this.#operations.set(operation, results.set(result, (results.get(result) ?? 0) + 1));
  };

  readonly countFault = (fault: Fault): void => void this.#faults.set(fault, (this.#faults.get(fault) ?? 0) + 1);

  measured(node: string, footprint: Footprint): void {
    this.say(`${node} uses ${Object.entries(footprint).map(([name, value]) => `${name} ${Math.round(value)}`).join(', ')}`);
    for (const [name, value] of Object.entries(footprint)) {
      const measure = name as Measure;
      const key = `${node}: ${measure}`;
      const { values } = this.#footprints.get(key) ?? { values: [] };
      this.#footprints.set(key, { measure, values: [...values, Math.round(value)] });
    }
  }

  /** For the end: what grew all the time. */
  growths(): readonly string[] {
    return [...this.#footprints].flatMap(([key, { measure, values }]) => (trendOf(values, allowances[measure]).kind === 'growing' ? [`${key} keeps growing: ${values.join(' ')}`] : []));
  }

  toText(): string {
    const counts = [...this.#operations].map(([operation, results]) => [operation, [...results].map(([result, count]) => `${count} ${result}`).join(', ')]);
    const footprints = [...this.#footprints].map(([key, { measure, values }]) => {
      const trend = trendOf(values, allowances[measure]);
      const verdict = trend.kind === 'too-short' ? 'too few rounds to judge' : `${trend.kind}, ${trend.early} to ${trend.late}`;
      return [key, `first ${values[0]}, last ${values.at(-1)}, most ${Math.max(...values)}; ${verdict}`];
    });
    const rows = [
      ['rounds', String(this.rounds)], ['files verified', String(this.files)], ['recovered after', `${(this.wholeAfterMsMax / 1000).toFixed(1)} s at most`],
      ['faults', [...this.#faults].map(([fault, count]) => `${count} ${fault}`).join(', ')], ...counts, ...footprints,
    ];
    return rows.map(([name = '', value]) => `${name.padEnd(28)}${value}\n`).join('');
  }
}
