// Sums over the seeds of a run, as a report for people.

import type { PlayedSeed } from './fleet.ts';
import type { WorldName } from './worlds.ts';

export class Tally {
  readonly failures: PlayedSeed[] = [];
  readonly faults = new Map<string, number>();
  readonly #cpuMs: number[] = [];
  simulatedMs = 0;
  operations = 0;
  undecided = 0;
  events = 0;

  add(result: PlayedSeed): void {
    this.#cpuMs.push(result.cpuMs);
    this.simulatedMs += result.simulatedMs;
    this.operations += result.operations;
    this.events += result.events;
    if (result.problem === undefined && result.verdict === 'undecided') this.undecided += 1;
    for (const [name, count] of Object.entries(result.faults)) this.faults.set(name, (this.faults.get(name) ?? 0) + count);
    if (result.problem !== undefined) this.failures.push(result);
  }

  get seeds(): number {
    return this.#cpuMs.length;
  }

  get cpuSeconds(): number {
    return this.#cpuMs.reduce((sum, ms) => sum + ms, 0) / 1000;
  }

  /** Last line: `N passed, N failed`. */
  report(run: { readonly first: number; readonly world: WorldName }): string {
    const faults = [...this.faults].sort(([, left], [, right]) => right - left);
    const total = faults.reduce((sum, [, count]) => sum + count, 0);
    const median = [...this.#cpuMs].sort((left, right) => left - right)[this.seeds >> 1] ?? 0;
    return [
      `seeds ${run.first} to ${run.first + this.seeds - 1}: ${(this.simulatedMs / 3_600_000).toFixed(1)} simulated hours, ${this.operations} operations, ${this.events} events, ${this.undecided} histories too complex to check`,
      `${total} faults: ${faults.map(([name, count]) => `${name} ${count}`).join(', ')}`,
      `CPU: ${this.cpuSeconds.toFixed(0)} s, ${median.toFixed(0)} ms for the median seed`,
      ...this.failures.map(({ seed }) => `npm run sim -- ${{ trackers: '--trackers-only ', closed: '--closed ', encrypted: '--encrypted ', recovery: '--recovery ', volumes: '--volumes ', backup: '--backup ', cluster: '' }[run.world]}--seed ${seed} --trace`),
      `${this.seeds - this.failures.length} passed, ${this.failures.length} failed`,
      '',
    ].join('\n');
  }
}
