// Two contenders do the same work in turns, so that whatever else the machine does hits both alike.

import type { Bench } from './bench.ts';
import { Contender, type Task, type Trial } from './contender.ts';
import type { Better, Result, Unit } from './result.ts';
import { quotients, summarize } from './statistics.ts';

export interface RaceOptions extends Task {
  readonly name: string;
  readonly unit: Unit;
  readonly better?: Better;
  /** What the two are called. */
  readonly ours?: string;
  readonly reference: string;
  /** Of the ratio ours / reference: at least, or at most where less is better. */
  readonly aim?: number;
  /** Of our own figure. */
  readonly figureAim?: number;
  readonly note?: string;
}

export class Race {
  readonly #options: RaceOptions;
  readonly #bench: Bench;
  readonly #ours: Contender;
  readonly #reference: Contender;

  constructor(options: RaceOptions, bench: Bench) {
    this.#options = options;
    this.#bench = bench;
    this.#ours = new Contender(options.ours ?? 'offshore', options, bench);
    this.#reference = new Contender(options.reference, options, bench);
  }

  get name(): string {
    return this.#options.name;
  }

  /** Who begins changes with every round. */
  async round(turns: { readonly ours: Trial; readonly reference: Trial }): Promise<void> {
    const round = this.#ours.samples.length;
    const both = [() => this.#ours.measure(turns.ours), () => this.#reference.measure(turns.reference)];
    for (const take of round % 2 === 0 ? both : both.reverse()) await take();
    const figure = ({ samples }: Contender): string => (samples.at(-1) ?? 0).toPrecision(3);
    this.#bench.say(`${this.#options.name}, round ${round + 1}: ${figure(this.#ours)} and ${figure(this.#reference)} ${this.#options.unit}`);
  }

  result(): Result {
    const { name, unit, better = 'more', aim, figureAim, note } = this.#options;
    return {
      name, unit, better, ours: this.#ours.side(), reference: this.#reference.side(), ratio: summarize(quotients(this.#ours.samples, this.#reference.samples)).median,
      ...(aim === undefined ? {} : { aim }), ...(figureAim === undefined ? {} : { figureAim }), ...(note === undefined ? {} : { note }),
    };
  }
}
