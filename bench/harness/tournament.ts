// Runs one task on OFFSHORE and several other systems in rotation, and compares each of them with OFFSHORE. A system
// that is unavailable or fails drops out, and its result gives the reason.

import type { Bench } from './bench.ts';
import { Contender } from './contender.ts';
import { type Problem, problemOf } from './problem.ts';
import type { RaceOptions } from './race.ts';
import type { Result } from './result.ts';
import { quotients, summarize } from './statistics.ts';

export interface Entrant {
  readonly name: string;
  /** Sets up the system, runs one turn, and cleans up. */
  run(contender: Contender): Promise<void>;
}

export interface Opponent extends Entrant {
  /** The target ratio of our result to the opponent's: a minimum, or a maximum if less is better. */
  readonly aim?: number | undefined;
  readonly note?: string;
}

export interface Entrants {
  readonly ours: Entrant;
  readonly others: readonly Opponent[];
}

type TournamentTask = Pick<RaceOptions, 'name' | 'unit' | 'better' | 'amount'>;

interface Participant<Kind extends Entrant> {
  readonly entrant: Kind;
  readonly contender: Contender;
  /** Why it dropped out. */
  problem?: Problem;
}

export class Tournament {
  readonly #task: TournamentTask;
  readonly #bench: Bench;
  readonly #ours: Participant<Entrant>;
  readonly #others: readonly Participant<Opponent>[];
  #rounds = 0;

  constructor(task: TournamentTask, { ours, others }: Entrants, bench: Bench) {
    this.#task = task;
    this.#bench = bench;
    const toParticipant = <Kind extends Entrant>(entrant: Kind): Participant<Kind> => ({
      entrant,
      contender: new Contender(entrant.name, task, bench),
    });
    this.#ours = toParticipant(ours);
    this.#others = others.map(toParticipant);
  }

  /** Rotates the starting entrant with every round. Throws if our own entrant fails. */
  async round(): Promise<void> {
    const all = [this.#ours, ...this.#others];
    const first = this.#rounds % all.length;
    this.#rounds += 1;
    for (const participant of [...all.slice(first), ...all.slice(0, first)])
      if (participant.problem === undefined) await this.#runTrial(participant);
  }

  /** Returns one result per opponent. Call it after the last round. */
  results(): readonly Result[] {
    const { name, unit, better = 'more' } = this.#task;
    const ours = this.#ours.contender;
    return this.#others.map(({ entrant, contender, problem }) => {
      const common = { name: `${name}, beside ${entrant.name}`, unit, better, ours: ours.side() };
      if (problem !== undefined) return { ...common, missing: { name: entrant.name, ...problem } };
      const ratio = summarize(quotients(ours.samples, contender.samples)).median;
      return {
        ...common,
        reference: contender.side(),
        ratio,
        ...(entrant.note === undefined ? {} : { note: entrant.note }),
        ...(entrant.aim === undefined ? {} : { aim: entrant.aim }),
      };
    });
  }

  async #runTrial(participant: Participant<Entrant>): Promise<void> {
    const { entrant, contender } = participant;
    const log = (line: string): void =>
      this.#bench.say(`${this.#task.name}, round ${this.#rounds}, ${entrant.name}: ${line}`);
    try {
      await entrant.run(contender);
      log(`${(contender.samples.at(-1) ?? 0).toPrecision(3)} ${this.#task.unit}`);
    } catch (error) {
      if (participant === this.#ours || this.#bench.signal.aborted) throw error;
      participant.problem = problemOf(error);
      log(`drops out: ${participant.problem.text}`);
    }
  }
}
