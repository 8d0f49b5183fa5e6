// Our work beside that of several others, in turns. Each of them is compared with ours by itself. One that cannot take part, or fails, drops out, and
// its result says why.

import type { Bench } from './bench.ts';
import { Contender } from './contender.ts';
import { type Problem, problemOf } from './problem.ts';
import type { RaceOptions } from './race.ts';
import type { Result } from './result.ts';
import { quotients, summarize } from './statistics.ts';

export interface Entrant {
  readonly name: string;
  /** Sets up what it needs, takes a turn there, and clears it away. */
  play(contender: Contender): Promise<void>;
}

export interface Opponent extends Entrant {
  /** Of the ratio ours / its: at least, or at most where less is better. */
  readonly aim?: number | undefined;
}

export interface Entrants {
  readonly ours: Entrant;
  readonly others: readonly Opponent[];
}

type TournamentTask = Pick<RaceOptions, 'name' | 'unit' | 'better' | 'amount'>;

interface Place<Who extends Entrant> {
  readonly entrant: Who;
  readonly contender: Contender;
  /** Why it dropped out. */
  problem?: Problem;
}

export class Tournament {
  readonly #task: TournamentTask;
  readonly #bench: Bench;
  readonly #ours: Place<Entrant>;
  readonly #others: readonly Place<Opponent>[];
  #rounds = 0;

  constructor(task: TournamentTask, { ours, others }: Entrants, bench: Bench) {
    this.#task = task;
    this.#bench = bench;
    const placeOf = <Who extends Entrant>(entrant: Who): Place<Who> => ({
      entrant,
      contender: new Contender(entrant.name, task, bench),
    });
    this.#ours = placeOf(ours);
    this.#others = others.map(placeOf);
  }

  /** Who begins changes with every round. Throws when ours fails. */
  async round(): Promise<void> {
    const all = [this.#ours, ...this.#others];
    const first = this.#rounds % all.length;
    this.#rounds += 1;
    for (const place of [...all.slice(first), ...all.slice(0, first)])
      if (place.problem === undefined) await this.#play(place);
  }

  /** One for each of the others, after the last round. */
  results(): readonly Result[] {
    const { name, unit, better = 'more' } = this.#task;
    const ours = this.#ours.contender;
    return this.#others.map(({ entrant, contender, problem }) => {
      const about = { name: `${name}, beside ${entrant.name}`, unit, better, ours: ours.side() };
      if (problem !== undefined) return { ...about, missing: { name: entrant.name, ...problem } };
      const ratio = summarize(quotients(ours.figures, contender.figures)).median;
      return {
        ...about,
        reference: contender.side(),
        ratio,
        ...(entrant.aim === undefined ? {} : { aim: entrant.aim }),
      };
    });
  }

  async #play(place: Place<Entrant>): Promise<void> {
    const { entrant, contender } = place;
    const say = (line: string): void =>
      this.#bench.say(`${this.#task.name}, round ${this.#rounds}, ${entrant.name}: ${line}`);
    try {
      await entrant.play(contender);
      say(`${(contender.figures.at(-1) ?? 0).toPrecision(3)} ${this.#task.unit}`);
    } catch (error) {
      if (place === this.#ours || this.#bench.signal.aborted) throw error;
      place.problem = problemOf(error);
      say(`drops out: ${place.problem.text}`);
    }
  }
}
